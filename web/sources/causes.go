package sources

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// CauseOverview is one cause in all of its queues. Its Queue is that with the most messages.
type CauseOverview struct {
	FailureGroup
	// Queues has its groups, the largest first.
	Queues []FailureGroup
	// Explained is the messages that Explanations or Oddities are about.
	Explained ExplainedPart
}

// ExplainedPart is the queues of a cause that have the same explanation.
type ExplainedPart struct {
	// Queues and Filter are empty if that is all of them.
	Queues []string
	Filter string
	// Count is their messages, and During those in the rise.
	Count, During uint64
}

// ByCause merges the groups of each cause. Those that are new or rising come first, led by those that began on the
// last day. Then come those that were rising, and the others. Within each kind the largest is first.
func (f *Failures) ByCause() (causes []CauseOverview) {
	index := map[string]int{}
	for _, g := range f.Groups {
		key := cmp.Or(g.ID, g.Filter())
		i, known := index[key]
		if !known {
			i, index[key] = len(causes), len(causes)
			causes = append(causes, CauseOverview{FailureGroup: FailureGroup{Cause: g.Cause, Example: g.Example}})
		}
		c := &causes[i]
		if g.Last.After(c.Last) {
			c.Example = g.Example
		}
		c.Add(g.Timeline)
		c.TimesOf |= g.TimesOf
		c.Text = c.SharedText(c.Text, g.Text)
		c.Queues = append(c.Queues, g)
		for _, name := range g.Publishers {
			if !slices.Contains(c.Publishers, name) {
				c.Publishers = append(c.Publishers, name)
			}
		}
	}
	var newest time.Time
	for i := range causes {
		if causes[i].Last.After(newest) {
			newest = causes[i].Last
		}
		causes[i].mergeTimes()
		causes[i].mergeExplanations()
		causes[i].mergeShared()
	}
	slices.SortStableFunc(causes, func(a, b CauseOverview) int {
		return cmp.Or(cmp.Compare(b.urgency(newest), a.urgency(newest)), cmp.Compare(b.Count, a.Count))
	})
	return causes
}

func (c *CauseOverview) urgency(newest time.Time) int {
	const worthALook = 5 // messages; fewer are not ahead of a large old cause
	switch {
	case c.Since.IsZero() && !c.New, c.Count < worthALook:
		return 0
	case !c.Until.IsZero() || c.Ended:
		return 1
	case newest.Sub(cmp.Or(c.Since, c.First)) > 24*time.Hour:
		return 2
	}
	return 3
}

// mergeTimes makes a cause new if it is in all queues, and rising if it is new or rising in a good part of them.
func (c *CauseOverview) mergeTimes() {
	var changed uint64
	var since, until time.Time
	open := false
	c.New, c.Ended = true, true
	for _, g := range c.Queues {
		c.New, c.Ended = c.New && g.New, c.Ended && g.Ended
		from := g.Since
		to := g.Until
		n := g.During
		if g.New {
			from, n = g.First, g.Count
			if g.Ended {
				to = g.Last
			}
		}
		if from.IsZero() {
			continue
		}
		changed, open = changed+n, open || to.IsZero()
		if since.IsZero() || from.Before(since) {
			since = from
		}
		if to.After(until) {
			until = to
		}
	}
	if len(c.Queues) == 1 {
		c.Factor = c.Queues[0].Factor
	} else if 10*changed < c.Count {
		return
	}
	if c.New {
		return
	}
	c.Since, c.During = since, changed
	if !open {
		c.Until = until
	}
}

// mergeExplanations takes those of the largest queue that has any, and adds up the queues that agree with it.
func (c *CauseOverview) mergeExplanations() {
	list := func(g *FailureGroup) *[]Explanation { return &g.Explanations }
	if !slices.ContainsFunc(c.Queues, func(g FailureGroup) bool { return len(g.Explanations) > 0 }) {
		list = func(g *FailureGroup) *[]Explanation { return &g.Oddities }
	}
	merged, part := list(&c.FailureGroup), &c.Explained
	var conditions []string
	for i := range c.Queues {
		g := &c.Queues[i]
		c.Baseline = max(c.Baseline, g.Baseline)
		own := *list(g)
		switch {
		case len(own) == 0, len(*merged) > 0 && own[0].Filter != (*merged)[0].Filter:
			continue
		case len(*merged) == 0:
			*merged = slices.Clone(own)
		default:
			*merged = addExplanations(*merged, own)
		}
		part.Queues = append(part.Queues, g.Queue)
		part.Count = part.Count + g.Count
		part.During = part.During + g.During
		conditions = append(conditions, FailedIn(g.Queue))
	}
	if len(part.Queues) == len(c.Queues) {
		part.Queues = nil
	} else if len(c.Explanations) == 0 { // what only some queues share is not in common
		c.Oddities, *part = nil, ExplainedPart{}
	} else {
		part.Filter = strings.Join(conditions, " OR ")
	}
}

// mergeShared leaves Shared empty unless all groups were counted, since a part must not stand for the cause.
func (c *CauseOverview) mergeShared() {
	switch first := &c.Queues[0]; {
	case len(c.Queues) == 1:
		c.Shared = first.Shared
	case first.SharedByCause != nil && c.Queues[len(c.Queues)-1].explained:
		c.Shared = *first.SharedByCause
	}
}

// addExplanations keeps those that both have.
func addExplanations(to, more []Explanation) (sum []Explanation) {
	for _, e := range to {
		if i := slices.IndexFunc(more, func(other Explanation) bool { return other.Filter == e.Filter }); i >= 0 {
			e.Count, e.During = e.Count+more[i].Count, e.During+more[i].During
			sum = append(sum, e)
		}
	}
	return sum
}

// InQueue is the condition for the messages that are not known to have left their queue.
const InQueue = "$left = false"

// OfCause returns the condition for the messages of a cause, in whichever queue they failed.
func OfCause(id string) string { return query.KindValue{Text: id, Set: true}.Filter("$failure.cause") }

// FailedIn returns the condition for the messages that failed in a queue, or in an unknown one for "".
func FailedIn(queue string) string {
	return query.KindValue{Text: queue, Set: queue != ""}.Filter("$failure.queue")
}
