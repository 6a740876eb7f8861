package action

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// Plan is what an action is about to do.
type Plan struct {
	Verb Verb
	// Count is how many messages will be acted on.
	Count int
	// Trial is how many of them go first.
	Trial int
	// Lines describe it. They may quote publishers.
	Lines []string
	// Summary has the lines that matter most, and Targets the queues that get messages.
	Summary, Targets []string

	// Question, if not empty, is a doubt that a general consent does not cover. It is the last of Lines too.
	Question string

	// targets are in the order of their first messages, which is the order of sending. For Delete there is
	// one, without a name.
	targets []*target
	byQueue map[string]*target
	refused refusals
	skipped refusals       // they stay on purpose
	changes map[string]int // the number of messages, by what is done to a header
	notes   []string
	partial bool
	trial   *trial // nil: there is none

	readyOnly bool // see Report.ReadyOnly
	quorum    bool // the queue counts deliveries
}

func newPlan(v Verb) *Plan {
	return &Plan{Verb: v, byQueue: map[string]*target{}, changes: map[string]int{}}
}

// item is a planned message. Its bytes are in the journal.
type item struct {
	original // without the bytes
	tag      uint64
	size     int // in bytes, as it counts toward the limit of its target
	// headerBytes is the size of the content header that is published, or for Delete that a restore would publish.
	headerBytes int
	name        string // for the user
	repeat      bool   // an interrupted run has or may have published one like it
	route       *chosenRoute
	traits      traits
	blind       string // in a trial: why its failure could go unnoticed
	state       state
	stored      uint64 // its number in the explorer, if it was chosen there
}

// target is a queue with the messages for it, in their order.
type target struct {
	queue string
	items []*item
	facts Target
	// expiring is set if one of the messages has an expiration of its own.
	expiring bool
	// routes are shared by the messages with the same address.
	routes map[address]*chosenRoute
	// deadLetterKeySeen is set if a message shows that the queue dead-letters with a key of its own.
	deadLetterKeySeen bool
}

// Limits on what is counted by name, so that a publisher cannot make a plan of any size.
const (
	maxKeys     = 200
	maxChanges  = 100
	maxReasons  = 100
	maxExamples = 20
	maxNames    = 1000

	furtherChanges = "change further headers"
	dropHeader     = "drop header "
	countRedrive   = "count the redrive in header "
)

func (p *Plan) add(it *item, out *outgoing) {
	t := p.byQueue[out.queue]
	if t == nil {
		t = &target{queue: out.queue, routes: map[address]*chosenRoute{}}
		p.byQueue[out.queue], p.targets = t, append(p.targets, t)
	}
	it.size, it.headerBytes = len(out.body), len(out.header)+routeBytes(out.key, out.queue, out.celery)
	it.traits, t.expiring = traitsOf(out.header), t.expiring || expires(out.header)
	t.deadLetterKeySeen = t.deadLetterKeySeen || (out.trail != nil && out.trail.rekeyedBy == t.queue)
	a := address{key: out.key, celery: out.celery, spring: out.trail.parkedBySpring()}
	if t.routes[a] == nil && len(t.routes) >= maxKeys && out.key != t.queue {
		a.key, a.manyKeys = "", true
	}
	if t.routes[a] == nil {
		t.routes[a] = new(chosenRoute)
	}
	it.route, t.items = t.routes[a], append(t.items, it)
	for _, change := range out.changes {
		if p.changes[change] == 0 && len(p.changes) >= maxChanges {
			change = furtherChanges
		}
		p.changes[change]++
	}
}

// named returns the names of the planned messages for which is reports true.
func (p *Plan) named(is func(*item) bool) (names []string) {
	for _, t := range p.targets {
		for _, it := range t.items {
			if is(it) {
				names = append(names, it.name)
			}
		}
	}
	return names
}

// refuse takes the messages out for which why returns a reason.
func (p *Plan) refuse(t *target, why func(*item) string) {
	t.items = slices.DeleteFunc(t.items, func(it *item) bool {
		reason := why(it)
		if reason != "" {
			p.refused.add(it.name, reason)
		}
		return reason != ""
	})
}

// listed joins up to maxNames names.
func listed(names []string) string {
	text := strings.Join(names[:min(len(names), maxNames)], ", ")
	if more := len(names) - maxNames; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// refusals are the messages that cannot go, by reason.
type refusals struct {
	total   int
	reasons []string
	counts  map[string]int
	names   map[string][]string
}

func (r *refusals) add(name, reason string) {
	if r.counts == nil {
		r.counts, r.names = map[string]int{}, map[string][]string{}
	}
	if r.counts[reason] == 0 && len(r.reasons) >= maxReasons {
		reason = "other reasons"
	}
	if r.counts[reason] == 0 {
		r.reasons = append(r.reasons, reason)
	}
	r.total++
	r.counts[reason]++
	if r.counts[reason] <= maxExamples {
		r.names[reason] = append(r.names[reason], name)
	}
}

func (r *refusals) lines(what string) (lines []string) {
	for _, reason := range r.reasons {
		names := strings.Join(r.names[reason], ", ")
		if more := r.counts[reason] - maxExamples; more > 0 {
			names += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, fmt.Sprintf("%s %s: %s (%s)", plural.Of(r.counts[reason], "message"), what, reason, names))
	}
	return lines
}

// describe fills in Count and Lines, given the sentence about the source.
func (p *Plan) describe(heading string) {
	p.Lines = []string{heading}
	for _, t := range slices.SortedFunc(slices.Values(p.targets), func(a, b *target) int { return strings.Compare(a.queue, b.queue) }) {
		p.Count += len(t.items)
		if p.Verb != Delete {
			lines, warnings := t.routeLines(p.Verb)
			p.Lines, p.notes = append(p.Lines, lines...), append(p.notes, warnings...)
		} else if len(t.items) > 0 {
			p.Lines = append(p.Lines, "delete "+plural.Of(len(t.items), "message"))
		}
	}
	for _, change := range slices.Sorted(maps.Keys(p.changes)) {
		if p.Count > 0 {
			p.Lines = append(p.Lines, fmt.Sprintf("%s (%s)", change, plural.Of(p.changes[change], "message")))
		}
	}
	p.Lines = slices.Concat(p.Lines, p.refused.lines("cannot go"), p.skipped.lines("skipped"), p.notes)
	switch {
	case p.Count == 0 && p.partial:
		p.Lines = append(p.Lines, "No message that could be read will be "+p.Verb.past()+".")
	case p.Count == 0:
		p.Lines = append(p.Lines, "There is nothing to "+string(p.Verb)+".")
	case p.Question != "":
		p.Lines = append(p.Lines, p.Question)
	}
}
