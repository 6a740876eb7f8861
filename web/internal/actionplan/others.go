package actionplan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// Selection is the filter of a page, in the form in which a plan applies it to the messages that the page has not stored.
type Selection struct {
	// Filter has the conditions that can be judged at the queue.
	Filter *query.Filter
	// From and To are the page's time range, which Filter or Obstacle includes. A zero time is an open end.
	From, To time.Time
	// Obstacle names what a further condition reads, such as $received. Whether an unstored message matches is then unknown.
	Obstacle string
	// Leave, if set, returns why the page would not list a message, or "".
	Leave func(archive.Message) (why string)
	// EachStored visits the stored messages that may be in the queue, so that the page's verdict on them stands.
	// It is nil if Filter gives the same verdicts.
	EachStored func(do func(archive.Message)) error
	// Include puts the other matches into the plan. Otherwise they are only counted.
	Include bool
	// Unread are further sources of the page that the plan does not read.
	Unread []UnreadSource
}

// Range says which times the range stands for, or returns "" if there is none.
func (s *Selection) Range() string {
	const layout = time.DateTime + " UTC"

	var ends []string
	if !s.From.IsZero() {
		ends = append(ends, "begins at "+s.From.UTC().Format(layout))
	}
	if !s.To.IsZero() {
		ends = append(ends, "ends at "+s.To.UTC().Format(layout))
	}
	if ends == nil {
		return ""
	}
	return "The time range " + strings.Join(ends, " and ") + "."
}

// UnreadSource is a source that may have matches, although none was chosen in it.
type UnreadSource struct {
	Name string
	// Offered says that a plan with Selection.Include reads it.
	Offered bool
}

// Others is what a plan has found out about the matches that the page had not chosen.
type Others struct {
	// Omitted matches stay in the queue. Included ones are part of the plan.
	Omitted, Included int
	// Undecided counts the unstored messages that may match, and Obstacle is what the filter cannot read of them.
	Undecided int
	Obstacle  string
	Unread    []UnreadSource
	// Uncounted says that a part of the queue could not be read.
	Uncounted bool
}

// Unknown reports whether there may be more matches than were counted.
func (o *Others) Unknown() bool { return o.Undecided > 0 || len(o.Unread) > 0 || o.Uncounted }

// Offered reports whether a plan with Selection.Include can find more.
func (o *Others) Offered() bool {
	return o.Omitted > 0 || slices.ContainsFunc(o.Unread, func(s UnreadSource) bool { return s.Offered })
}

// Omissions says what the action leaves out. The sentences suit both its plan and its report.
func (o *Others) Omissions(queue string) (lines []string) {
	if n := o.Omitted; n > 0 {
		lines = append(lines, fmt.Sprintf("This action is partial: it leaves %s in queue %q, which the page had not stored.",
			plural.Of(n, "other matching message"), queue))
	}
	if n := o.Undecided; n > 0 {
		lines = append(lines, fmt.Sprintf("This action may be partial: it leaves %s in queue %q, which the page had not stored. "+
			"Whether %s is unknown, because %s cannot be judged at the queue. To include %s, select without that condition.",
			plural.Of(n, "message"), queue, plural.Verb(n, "it matches", "they match"), o.Obstacle, plural.Verb(n, "it", "them")))
	}

	for _, source := range o.Unread {
		line := fmt.Sprintf("This action may be partial: it does not read %q, where the number of other matches is unknown.", source.Name)
		if !source.Offered {
			line += " Act on that queue from its own page."
		}
		lines = append(lines, line)
	}
	return lines
}

// Lines is what the plan says.
func (o *Others) Lines(queue string) []string {
	lines := o.Omissions(queue)
	if o.Included > 0 {
		lines = append(lines, fmt.Sprintf("The selection includes %s of queue %q that the page had not stored.",
			plural.Of(o.Included, "matching message"), queue))
	}
	return lines
}
