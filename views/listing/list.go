package listing

import (
	"bytes"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
)

// List is one page of messages, newest first.
type List struct {
	Rows    []Row
	Columns []Column // extra columns, in order; each Row has as many Cells
	// Newer and Older are cursors for the links of that name; "" = there is nothing there. Newer is
	// a place to show what came after, Older one to show what came before. NewerIsLatest leads the
	// Newer link to the newest page instead.
	Newer, Older  address.Cursor
	NewerIsLatest bool
	Total         uint64 // messages kept, filter or not
	// Count is how many match; nil where nothing filters.
	Count      *query.Count
	Selected   address.Key // the opened message; the zero Key = none
	Incomplete bool        // the time budget ended before the page was full; Older goes on from there
	Search     *Search     // how far that search has come; nil: it is over, or does not go on by itself
	Cut        bool        // more rows were asked for than a page has room for; Older goes on from there
	// Unreadable counts the matches whose sort key cannot be read.
	Unreadable uint64
	// Ahead are matches that an index has found in what Search has still to read.
	Ahead []address.Key
	// Empty says why there are no rows; ignored while there are some.
	Empty EmptyReason
	// Text is what the filter looks for everywhere, and Where is where it was found: nil where that
	// took too long.
	Text  string
	Where []query.Whereabouts
	// Notes say what a filter that matched nothing may have been meant to be.
	Notes []query.Note
	// Last is the place of the newest message that this page has taken into account: there live
	// begins. "": nothing has arrived yet.
	Last address.Cursor
	// Telling are the names of what the rows tell of their messages.
	Telling []string
	// Sourced: the rows say which source they come from.
	Sourced bool
	// Steps is how many messages a story has room for; 0: the list is none. Later is the place that
	// the next steps are after, "" where these are the last ones.
	Steps int
	Later address.Cursor
}

// Search is a search that took longer than a page may, and goes on.
type Search struct {
	// Looked is how many messages were looked at, of All; 0: it is not known, since they are put in
	// order and what comes first is known in the end.
	Looked, All uint64
	Back        time.Time // whatever was received after it was looked at
	Onward      string    // the address that the page's script asks for more
}

// Column is an extra column: the value at a path.
type Column struct {
	Path string
	Tags []byte // the types of its values on this page
}

// EmptyReason tells the empty states of a list apart.
type EmptyReason uint8

const (
	EmptyNoMessages EmptyReason = iota // nothing has arrived yet
	EmptyNoMatch                       // the filter matches nothing that is kept
	EmptyEndOfList                     // the cursor stands past the oldest message kept
)

// Row is one message in the list. Nothing of it needs a decoded table.
type Row struct {
	Source      string // the name of where it comes from; "": the only one
	Seq         uint64
	Received    time.Time
	Said        *time.Time // shown instead, zero where the message says none; nil: Received is shown
	Exchange    []byte
	RoutingKey  []byte
	Method      wire.Method // drawn where it is not basic.deliver
	Redelivered bool
	NoHeaders   bool         // the headers property is not set
	HeaderCount int          // top-level fields before any damage
	HeaderBytes int          // the table with its length octets
	BodyBytes   uint64       // as declared by the content header
	BodyKept    int          // how many of them are kept
	Damaged     bool         // somewhere in the table or in the other properties
	Duplicates  bool         // a name more than once at top level
	Redacted    bool         // stored without some of its values
	Left        bool         // it is no longer in its queue
	Violates    bool         // its headers are not as agreed
	Undecided   bool         // listed although the filter cannot decide it
	Keys        []string     // the first few names, a preview; nil leaves it out
	Told        []Told       // what tells it from the other messages of the page
	Cells       []query.Cell // one for each column
	Moments     []time.Time  // the times that cells say, zero where they say none; nil: none does
	New         bool         // arrived while the page was open: fades in
	Gaps        []source.Gap // between this message and the one below it, newest first
	// Step is what led to this message from the one above it in a story; nil: there is none.
	Step  *Step
	drawn string // the row and its gaps as they are drawn, from Fit; "": not yet
}

// Told is a value that tells a message from others. Plain: it says enough without its name.
type Told struct {
	Name, Value string
	Plain       bool
}

// moment is the time that the i-th cell says; zero: it says none.
func (r *Row) moment(i int) (t time.Time) {
	if i < len(r.Moments) {
		t = r.Moments[i]
	}
	return t
}

// Key names the message.
func (r *Row) Key() address.Key { return address.Key{Source: r.Source, Seq: r.Seq} }

// Widths of columns are told to the style sheet in steps, since a page has no style of its own:
// class w6 is 6 steps wide.
const (
	widthStep  = 40 // pixels
	widthLeast = 3
	widthMost  = 12
	routeLeast = 4
	routeRune  = 6.6 // pixels that a letter takes as a rule
	cellRune   = 7.3 // the same of a cell, whose letters are all as wide
)

// widthClass is the class of a column with texts of this many pixels.
func widthClass(pixels float64, least int) string {
	return "w" + strconv.Itoa(min(max(int((pixels+16)/widthStep)+1, least), widthMost))
}

// cellTime is how a cell writes a time.
const cellTime = "2006-01-02 15:04:05"

// columnClass is the class of the i-th extra column, as wide as its head and its cells need.
func (l *List) columnClass(i int) string {
	const tag = 3 // letters that a type's mark takes the room of
	c := l.Columns[i]
	most := utf8.RuneCountInString(columnLabel(c.Path)) + tag*(len(c.Tags)+1) // with the way to drop it
	for _, r := range l.Rows {
		if !r.moment(i).IsZero() {
			most = max(most, tag+len(cellTime))
		} else if i < len(r.Cells) {
			most = max(most, tag+utf8.RuneCount(r.Cells[i].Text))
		}
	}
	return "col " + widthClass(float64(most)*cellRune, widthLeast)
}

// columnLabel is the heading of a column.
func columnLabel(path string) string {
	switch path {
	case "$failure.reason":
		return "Reason"
	case "$failure.queue":
		return "Origin"
	case "$failure.message":
		return "Exception"
	case "$failure.attempts":
		return "Attempts"
	}
	return path
}

// routeClass is the class of the column of routes, as wide as those of the page need.
func (l *List) routeClass() string {
	most := 0
	for i := range l.Rows {
		r := &l.Rows[i]
		exchange := len(r.Exchange)
		if exchange == 0 {
			exchange = len("default")
		}
		most = max(most, exchange+len(" to ")+len(r.RoutingKey))
	}
	if most == 0 {
		return "route"
	}
	return "route " + widthClass(float64(most)*routeRune, routeLeast)
}

// alike reports whether all rows went the same way, and say what tells them apart.
func (l *List) alike() bool {
	return len(l.Rows) > 0 && l.sameRoute() && !slices.ContainsFunc(l.Rows, func(r Row) bool { return len(r.Told) == 0 })
}

// oneRoute reports whether the column of routes would only repeat itself.
func (l *List) oneRoute() bool { return len(l.Rows) > 1 && l.sameRoute() }

func (l *List) sameRoute() bool {
	return !slices.ContainsFunc(l.Rows, func(r Row) bool {
		return !bytes.Equal(r.Exchange, l.Rows[0].Exchange) || !bytes.Equal(r.RoutingKey, l.Rows[0].RoutingKey)
	})
}

// marked reports whether a row has a mark, whose word needs room.
func (l *List) marked() bool {
	return slices.ContainsFunc(l.Rows, func(r Row) bool {
		return r.Undecided || r.Damaged || r.Violates || r.Duplicates || r.Redelivered || r.Redacted || r.Left
	})
}

// rowBytes is what a row takes as it is drawn, as a rule.
const rowBytes = 1 << 10

// Fit draws the rows of l and leaves out the last ones, so that those drawn take size bytes at
// most; one stays, however large.
func (l *List) Fit(ctx context.Context, links address.Links, size int) error {
	ctx = templ.InitializeContext(ctx) // once for all of them
	message, zone := links.Messages(), links.State.Location()
	var drawn strings.Builder
	drawn.Grow(min(size, len(l.Rows)*rowBytes))
	ends := make([]int, 0, len(l.Rows))
	for i, r := range l.Rows {
		if err := rowAndGaps(r, l, zone, message).Render(ctx, &drawn); err != nil {
			return err
		}
		if drawn.Len() > size && i > 0 {
			break
		}
		ends = append(ends, drawn.Len())
	}
	l.Rows = l.Rows[:len(ends)]
	all, start := drawn.String(), 0
	for i, end := range ends {
		l.Rows[i].drawn = all[start:end]
		start = end
	}
	return nil
}

// selects reports whether r is the opened message.
func (l *List) selects(r Row) bool { return r.Key() == l.Selected && r.Seq != 0 }
