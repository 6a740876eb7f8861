package listing

import (
	"context"
	"html"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

// Column shows the value at a path.
type Column struct {
	Path string
	Tags []byte // the types of its values on this page
	// Automatic is set if the user has not chosen the column, and Required if it cannot be removed either.
	Automatic, Required bool
	// Rank orders the columns by importance, from 0. A narrow list keeps the lowest.
	Rank int
}

// Excerpt is the part of a value that a row shows, split at what matched the filter.
type Excerpt struct{ Before, Match, After string }

const (
	bodyPath     = "$body"
	matchPath    = "$match"
	anyTypePath  = "$anytype"
	checksumPath = "$checksum"

	maxCellBytes = 120
	// longCell is the length from which a cell may be truncated, and therefore has a tooltip.
	longCell = 24

	// The content security policy forbids inline styles, so class w6 stands for six steps of width.
	stepLetters = 4
	minSteps    = 2
	maxSteps    = 14
	// maxAutomaticSteps keeps one long value from displacing the other columns.
	maxAutomaticSteps = 9
	// roomySteps fit beside the body on a laptop's screen.
	roomySteps  = 21
	sourceSteps = 4
	// tagLetters is the width of a type's letter, or of the link that removes a column.
	tagLetters = 3

	// Columns below alwaysShown fit any list. The style sheet knows ranks up to maxRank.
	alwaysShown = 2
	maxRank     = 5
)

func (c *Column) label() string {
	switch c.Path {
	case "$failure.reason":
		return "Reason"
	case "$failure.queue":
		return "Origin"
	case "$failure.message", "$failure.root_message":
		return "Exception"
	case "$failure.attempts":
		return "Attempts"
	case "$routing_key":
		return "Routing key"
	case "$exchange":
		return "Exchange"
	case "$type", anyTypePath, "$body.messageType[0]":
		return "Type"
	case bodyPath:
		return "Body"
	case matchPath:
		return "Match"
	case checksumPath:
		return "Body CRC"
	}
	return c.Path
}

func (c *Column) sortable() bool {
	return !slices.Contains([]string{matchPath, anyTypePath, checksumPath}, c.Path) && (c.Path != bodyPath || !c.Automatic)
}

func (c *Column) class() string {
	class := "col"
	if c.Path == bodyPath {
		class = "col text"
	}

	switch {
	case c.Rank < alwaysShown:
		return class
	case !c.Automatic:
		return class + " chosen"
	}
	return class + " r" + strconv.Itoa(min(c.Rank, maxRank))
}

// column returns the i-th column. Rows can be rendered without their columns.
func (l *List) column(i int) *Column {
	if i < len(l.Columns) {
		return &l.Columns[i]
	}
	return &Column{}
}

// headClass makes the i-th column as wide as its heading and its cells need.
func (l *List) headClass(i int) string {
	c := &l.Columns[i]
	if c.Path == bodyPath {
		return c.class()
	}

	return c.class() + " w" + strconv.Itoa(l.steps(i))
}

// crowded reports whether automatic columns must shrink to leave room for the body.
func (l *List) crowded() bool {
	total := 0
	if l.Sourced {
		total = sourceSteps
	}

	for i, c := range l.Columns {
		if c.Path != bodyPath {
			total += l.steps(i)
		}
	}
	return total > roomySteps && !l.hasChosenColumns()
}

func (l *List) steps(i int) int {
	c := &l.Columns[i]
	letters := 0
	for j := range l.Rows {
		letters = max(letters, l.Rows[j].cellLetters(i))
	}

	heading := utf8.RuneCountInString(c.label())
	limit := maxAutomaticSteps
	if !c.Automatic {
		heading += tagLetters * (len(c.Tags) + 1)
		letters += tagLetters * min(len(c.Tags), 1)
		limit = maxSteps
	}

	letters = max(letters, heading)
	return min(max((letters+stepLetters-1)/stepLetters, minSteps), limit)
}

func (l *List) hasChosenColumns() bool {
	return slices.ContainsFunc(l.Columns, func(c Column) bool { return !c.Automatic })
}

// dropLink leads to the list without a column. The other automatic columns become the user's choice.
func (l *List) dropLink(path string, links address.Links) string {
	links.State.Columns = slices.Clone(links.State.Columns)
	for _, c := range l.Columns {
		if c.Automatic && !c.Required {
			links.State.Columns = append(links.State.Columns, c.Path)
		}
	}

	if len(links.State.Columns) == 1 && !l.hasChosenColumns() { // no columns would mean automatic ones
		links.State.Columns = []string{bodyPath}
	}
	return links.DropColumn(path)
}

func (r *Row) excerpt(i int) Excerpt {
	if i < len(r.Excerpts) {
		return r.Excerpts[i]
	}
	return Excerpt{After: string(kit.Clip(r.Cells[i].Text, maxCellBytes))}
}

func (r *Row) cellLetters(i int) int {
	switch {
	case i >= len(r.Cells):
		return 0
	case !r.moment(i).IsZero():
		return len(time.DateTime)
	}

	e := r.excerpt(i)
	return utf8.RuneCountInString(e.Before) + utf8.RuneCountInString(e.Match) + utf8.RuneCountInString(e.After)
}

// textCell renders the usual cell, which has only a text. In a template, its class would cost as much as that text.
func (r *Row) textCell(i int, column *Column) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		_, err := io.WriteString(w, `<td class="`+column.class()+`">`)
		if err == nil {
			err = r.writeText(ctx, w, i)
		}
		if err == nil {
			_, err = io.WriteString(w, "</td>")
		}
		return err
	})
}

func (r *Row) cellHTML(i int) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error { return r.writeText(ctx, w, i) })
}

// writeText renders a publisher's text. A template would cost several components for each cell.
func (r *Row) writeText(ctx context.Context, w io.Writer, i int) error {
	e, whole := r.excerpt(i), r.Cells[i].Text
	keepsEnd := i < len(r.KeepsEnd) && r.KeepsEnd[i]

	opening := "<bdi>"
	if len(whole) > longCell || (len(whole) > 0 && strings.HasPrefix(e.Before, "…")) {
		opening = `<bdi title="` + html.EscapeString(kit.VisibleText(whole)) + `">`
	}
	if keepsEnd {
		_, err := io.WriteString(w, `<bdi class="tail"`+opening[len("<bdi"):]+kit.NameHTML(e.Before+e.After)+"</bdi>")
		return err
	}

	parts := [][2]string{{opening, e.Before}, {"<mark>", e.Match}, {"</mark>", e.After}, {"</bdi>", ""}}
	if e.Match == "" {
		parts = [][2]string{{opening, e.Before + e.After}, {"</bdi>", ""}}
	}

	for _, part := range parts {
		markup, text := part[0], part[1]
		_, err := io.WriteString(w, markup)
		if err == nil && text != "" {
			err = kit.WriteVisible(ctx, w, text)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
