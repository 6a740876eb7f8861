package listing

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
)

// List is one page of messages, newest first.
type List struct {
	Rows    []Row
	Columns []Column // each Row has as many Cells; without any, rows show their route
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
	// Rewound says that this is the first page, because the one that was asked for is of an earlier run.
	Rewound bool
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
	// Provisional is set if the columns were chosen from so few messages that arrivals may change them.
	Provisional bool
	// Sourced: the rows say which source they come from.
	Sourced bool
	// Checkboxes lets the user choose rows for an action.
	Checkboxes bool

	shared sharedByRows // set by Fit; rows that arrive later are drawn in full
}

// Search is a search that took longer than a page may, and goes on.
type Search struct {
	// Looked is how many messages were looked at, of All; 0: it is not known, since they are put in
	// order and what comes first is known in the end.
	Looked, All uint64
	Back        time.Time // whatever was received after it was looked at
	Onward      string    // the address that the page's script asks for more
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
	SourceLabel string // what the page calls that source, if not Source
	Seq         uint64
	Fingerprint string // as in address.Key
	Received    time.Time
	Said        *time.Time // shown instead, zero where the message says none; nil: Received is shown
	SaysRead    bool       // Said is only the time of reading
	SaysFirst   bool       // Said is the time of the first of several failures
	Exchange    []byte
	RoutingKey  []byte
	Method      wire.Method // drawn where it is not basic.deliver
	Redelivered bool
	HeaderBytes int          // the table with its length octets
	Damaged     bool         // somewhere in the table or in the other properties
	Duplicates  bool         // a name more than once at top level
	Redacted    bool         // stored without some of its values
	Left        bool         // it is no longer in its queue
	Violates    bool         // its headers are not as agreed
	Undecided   bool         // listed although the filter cannot decide it
	Cells       []query.Cell // one for each column
	Excerpts    []Excerpt    // what is shown of each cell; nil: its beginning
	KeepsEnd    []bool       // the cells that lose their start if they are too narrow; nil: none
	More        []string     // counts the values under a [*] that each cell leaves out; it may be shorter than Cells
	BodyLead    int          // the bytes at the start of the body's excerpt that a narrow list hides
	Moments     []time.Time  // the times that cells say, zero where they say none; nil: none does
	New         bool         // arrived while the page was open: fades in
	Gaps        []source.Gap // between this message and the one below it, newest first
	// Reached is who got it. It is nil unless the list has that column.
	Reached *routereport.Reached
	// CheckboxValue names the message to an action. It is empty if no action can take the message.
	CheckboxValue string
	drawn         string // the row and its gaps as they are drawn, from Fit; "": not yet
}

// moment is the time that the i-th cell says; zero: it says none.
func (r *Row) moment(i int) (t time.Time) {
	if i < len(r.Moments) {
		t = r.Moments[i]
	}
	return t
}

func (r *Row) more(i int) string {
	if i < len(r.More) {
		return r.More[i]
	}
	return ""
}

// Key names the message.
func (r *Row) Key() address.Key { return address.KeyOf(r.Source, r.Seq, r.Fingerprint, r.Received) }

// marked reports whether a row has a mark, whose word needs room.
func (l *List) marked() bool {
	shared := l.allRedelivered()
	return slices.ContainsFunc(l.Rows, func(r Row) bool {
		return r.Undecided || r.Damaged || r.Violates || r.Duplicates || (r.Redelivered && !shared) || r.Redacted || r.Left ||
			r.Method != wire.Deliver
	})
}

// rowBytes is what a row takes as it is drawn, as a rule.
const rowBytes = 1 << 10

// Fit draws the rows of l and leaves out the last ones, so that those drawn take size bytes at
// most; one stays, however large.
func (l *List) Fit(ctx context.Context, links address.Links, size int) error {
	ctx = templ.InitializeContext(ctx) // once for all of them
	message, zone := links.Messages(), links.State.Location()
	l.findShared(zone)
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
func (l *List) selects(r Row) bool { return r.Key().Is(l.Selected) && r.Seq != 0 }
