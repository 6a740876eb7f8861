package listing

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/kit"
)

// Conversation says how the rows of a list belong together. They are oldest first, with the cells $app_id and $body.
type Conversation struct {
	// Turns has one for each row.
	Turns []Turn
	// Live is set if every message was seen as it was published.
	Live bool
	// StoppedAt is how many stored messages are shown, if more match.
	StoppedAt int
	TimedOut  bool
	// Outside counts the requests and replies of the rows that the filter leaves out.
	Outside int
	// Cut is set if the filter has no room for those.
	Cut bool
	// Untraced is set if nested calls cannot be found. OtherIDs are then offered instead of a trace id.
	Untraced bool
	OtherIDs []OtherID
}

// OtherID is a header's name, and the condition that selects its value.
type OtherID struct{ Name, Condition string }

// Turn is the part of one message in a conversation.
type Turn struct {
	// At is when it was read, or the time that it records if Recorded is set.
	At       time.Time
	Recorded bool
	Queues   []string
	Unrouted bool // it has reached no queue

	IsRequest, IsReply, Unanswered bool
	// Request is where a reply's request went, or nil if that is unknown.
	Request *Route
	// ReplyTime is how long after its request a reply came, if IsTimed.
	ReplyTime time.Duration
	IsTimed   bool

	// Repeat is nil unless the message has appeared before.
	Repeat *Repeat
}

// Route is where a message was published.
type Route struct{ Exchange, Key []byte }

// Repeat is what has changed since a message's previous appearance.
type Repeat struct {
	facts.Step

	CompareURL string
	TooLarge   bool // the headers were not compared
}

// The cells of a conversation's rows.
const (
	appCell = iota
	bodyCell
)

const (
	// maxChanges and maxQueues are how many a row names. maxChanges is for each kind.
	maxChanges = 3
	maxQueues  = 6
)

// change is what has happened to some headers or properties.
type change struct {
	verb   string
	fields []facts.StepField
}

func (r *Repeat) changes() []change {
	all := []change{{"", r.Changed}, {"added ", r.Added}, {"removed ", r.Removed}}
	return slices.DeleteFunc(all, func(c change) bool { return len(c.fields) == 0 })
}

// before returns what stands before the j-th field of a row's i-th change.
func (c change) before(i, j int) string {
	switch {
	case j > 0:
		return ", "
	case i > 0:
		return "; " + c.verb
	}
	return " " + c.verb
}

func (c *Conversation) heading() string {
	heading := kit.Plural(len(c.Turns), "message")
	if c.Live && len(c.Turns) > 1 {
		heading += " in " + elapsed(c.Turns[len(c.Turns)-1].At.Sub(c.Turns[0].At))
	}
	return heading
}

func (c *Conversation) timeHeading() string {
	switch {
	case c.Live:
		return "After"
	case slices.ContainsFunc(c.Turns, func(t Turn) bool { return t.Recorded }):
		return "Time"
	}
	return "Read"
}

func (l *List) hasApps() bool {
	return slices.ContainsFunc(l.Rows, func(r Row) bool { return r.Cells[appCell].Set })
}

// newestFirst leads to the ordinary list of the same messages, which would hide those that have left their queue.
func (p *Page) newestFirst() string {
	links := p.Links
	links.State.Left = links.State.Left || slices.ContainsFunc(p.List.Rows, func(r Row) bool { return r.Left })
	return links.NewestFirst()
}

func (t *Turn) role() string {
	switch {
	case t.IsTimed:
		return "reply after " + elapsed(t.ReplyTime)
	case t.IsReply:
		return "reply"
	case t.IsRequest && !t.Unanswered:
		return "request"
	}
	return ""
}

// seenIn is "" where the queue is the key on the default exchange, which the row shows or has in its tooltip.
func (t *Turn) seenIn(r *Row) string {
	if len(t.Queues) == 0 || (len(t.Queues) == 1 && len(r.Exchange) == 0 && t.Queues[0] == string(r.RoutingKey)) {
		return ""
	}

	named := t.Queues[:min(len(t.Queues), maxQueues)]
	text := "seen in " + strings.Join(named, ", ")
	if more := len(t.Queues) - len(named); more > 0 {
		text += " and " + kit.Num(more) + " more"
	}
	return text
}

func elapsed(d time.Duration) string {
	const day = 24 * time.Hour

	switch {
	case d <= 0:
		return "0"
	case d < time.Millisecond:
		return "<1 ms"
	case d < time.Second:
		return kit.Itoa(d.Milliseconds()) + " ms"
	case d < time.Minute:
		return kit.Span(d)
	case d < day:
		return d.Round(time.Second).String()
	}
	return strconv.FormatFloat(float64(d)/float64(day), 'f', 1, 64) + " days"
}
