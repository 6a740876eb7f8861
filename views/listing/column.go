package listing

import (
	"context"
	"html"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listwidth"
)

// Column shows the value at a path.
type Column struct {
	Path string
	Tags []byte // the types of its values
	// Automatic is set if the user has not chosen the column, and Required if it cannot be removed either.
	Automatic, Required bool
	// Rank says how wide a list must be to show the column, from 0. A narrow list keeps the lowest.
	Rank int
	// NarrowOnly is set for a column that stands in for those that a narrow list hides.
	NarrowOnly bool
	// Width is what the column needs, in steps of four letters, and LaptopWidth is what it gets in a window of
	// 1280 pixels.
	Width, LaptopWidth int
	// WholeWidth is what its values need with nothing left out. It gets that only from room that is spare.
	WholeWidth int
}

// Excerpt is the part of a value that a row shows, split at what matched the filter.
type Excerpt struct{ Before, Match, After string }

const (
	bodyPath     = "$body"
	matchPath    = "$match"
	anyTypePath  = "$anytype"
	checksumPath = "$checksum"

	maxCellBytes = 120
	// maxWholeBytes is the length below which the text of a cell is all of its value.
	maxWholeBytes = 156
	// longCell is the length from which a cell may be truncated, and therefore has a tooltip.
	longCell = 24

	// Columns below alwaysShown fit any list. No list shows one of maxRank.
	alwaysShown = int(listwidth.Narrowest) + 1
	maxRank     = int(listwidth.Never)
)

func (c *Column) label() string {
	switch c.Path {
	case "$failure.reason":
		return "Reason"
	case "$failure.queue":
		return "Origin"
	case "$failure.message", "$failure.root_message", "$failure.root_type":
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
	case kit.ReachedPath:
		return "Reached"
	case checksumPath:
		return "Body CRC"
	}
	if c.Path == "$seq" && c.NarrowOnly {
		return "Number"
	}
	return c.Path
}

func (c *Column) sortable() bool {
	return !slices.Contains([]string{matchPath, anyTypePath, checksumPath, kit.ReachedPath}, c.Path) && (c.Path != bodyPath || !c.Automatic)
}

func (c *Column) class() string {
	class := "col"
	if c.Path == bodyPath {
		class = "col text"
	}

	if c.NarrowOnly {
		class += " spare"
	}

	if c.Rank < alwaysShown {
		return class
	}
	return class + " r" + strconv.Itoa(min(c.Rank, maxRank))
}

// showsType reports whether a cell has a badge: its column has several types, or it has arrived with a new one.
func (c *Column) showsType(cell *query.Cell) bool {
	hasType := (cell.Set || cell.Removed) && cell.IsHeader()
	return hasType && slices.ContainsFunc(c.Tags, func(tag byte) bool { return tag != cell.Value.Tag() })
}

// column returns the i-th column. Rows can be rendered without their columns.
func (l *List) column(i int) *Column {
	if i < len(l.Columns) {
		return &l.Columns[i]
	}
	return &Column{}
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

// textCell renders the usual cell, which has only a text. In a template, its class would cost as much as that text.
func (r *Row) textCell(i int, column *Column) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error {
		_, err := io.WriteString(w, `<td class="`+column.class()+`">`)
		if err == nil {
			err = r.writeText(ctx, w, i, column)
		}
		if err == nil {
			_, err = io.WriteString(w, "</td>")
		}
		return err
	})
}

func (r *Row) cellHTML(i int, column *Column) templ.Component {
	return templ.ComponentFunc(func(ctx context.Context, w io.Writer) error { return r.writeText(ctx, w, i, column) })
}

// writeText renders a publisher's text. A template would cost several components for each cell.
func (r *Row) writeText(ctx context.Context, w io.Writer, i int, column *Column) error {
	e, whole := r.excerpt(i), r.Cells[i].Text
	keepsEnd := i < len(r.KeepsEnd) && r.KeepsEnd[i]

	attributes := ""
	if len(whole) > longCell || (len(whole) > 0 && strings.HasPrefix(e.Before, "…")) {
		attributes = ` title="` + html.EscapeString(kit.VisibleText(whole)) + `"`
	}

	// A cell that can drop parts is a block, which would not share its line with a badge.
	var start, end string
	hasLead := column.Path == bodyPath && r.BodyLead > 0 && r.BodyLead < len(e.Before)+len(e.After)
	if len(whole) < maxWholeBytes && !hasLead && !column.showsType(&r.Cells[i]) {
		start, end = e.takeEnds(whole)
	}

	if keepsEnd {
		_, err := io.WriteString(w, `<bdi class="tail"`+attributes+">"+start+kit.NameHTML(e.Before+e.After)+end+"</bdi>")
		return err
	}
	if start != "" || end != "" {
		attributes = ` class="tail start"` + attributes
	}

	opening, closing := "<bdi"+attributes+">"+start, end+"</bdi>"
	parts := [][2]string{{opening, e.Before}, {"<mark>", e.Match}, {"</mark>", e.After}, {closing, ""}}
	if e.Match == "" {
		parts = [][2]string{{opening, e.Before + e.After}, {closing, ""}}
	}
	if hasLead {
		text := e.Before + e.After
		parts = [][2]string{{opening + `<span class="lead-in">`, text[:r.BodyLead]}, {"</span>", text[r.BodyLead:]}, {closing, ""}}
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
