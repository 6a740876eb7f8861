package action

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// queuePlan is the plan of one queue with its messages.
type queuePlan struct {
	actionplan.Queue
	Verb Verb
	// targets are in the order of their first messages, which is the order of sending. For Delete there is
	// one, without a name.
	targets []*target
	byQueue map[string]*target
	causes  map[string]string // names by id
	rows    []archive.Message // see Plan.Rows

	question string // see Plan.Question
	mistaken int    // see Plan.Mistaken

	foreignFilter bool // see redactedFilter.foreign
	readyOnly     bool // see Report.ReadyOnly
}

func newPlan(v Verb, of *Record) *queuePlan {
	return &queuePlan{
		Queue:   actionplan.Queue{Name: of.Queue, VHost: of.VHost, Broker: of.Broker, Changes: map[actionplan.Change]int{}},
		Verb:    v,
		byQueue: map[string]*target{},
		causes:  map[string]string{},
	}
}

// source returns the queue that the messages are taken from, which a restore has not.
func (p *queuePlan) source() string {
	if p.Verb == Restore {
		return ""
	}
	return p.Name
}

// item is a planned message. Its bytes are in the journal.
type item struct {
	journal.Original        // without the bytes
	tag              uint64 // in the current reading; 0 if that has not found it
	size             int    // in bytes, as it counts toward the limit of its target
	// headerBytes is the size of the content header that is published, or for Delete that a restore would publish.
	headerBytes    int
	name           string // for the user
	repeat         bool   // an interrupted run has or may have published one like it
	route          *chosenRoute
	recipe         *recipe // nil: it is prepared again when it is sent
	originUnproven bool    // see trail
	traits         traits
	cause          string              // its name, if it is redriven
	causeID        string              // as the page shows it
	failedAt       time.Time           // $time
	second         *secondFailure      // nil unless it is redriven
	deadline       *framework.Deadline // nil if it has none
	foreignWay     string              // empty unless it is redriven, and has failed at another site
	state          journal.State
	stored         uint64 // its number in the explorer, if it was chosen there
	// signature and checksum are those of sentRecord.
	signature signature
	checksum  uint64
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
	// furtherKeys are those of the messages whose address has manyKeys.
	furtherKeys []string
	// deadLetterKeySeen is set if a message shows that the queue dead-letters with a key of its own.
	deadLetterKeySeen bool
	// deadLettersHere is set if the queue dead-letters into the one being read, as all of these messages show.
	deadLettersHere bool
}

// Limits on what is counted by name, so that a publisher cannot make a plan of any size.
const (
	maxKeys    = 200
	maxChanges = 100

	furtherChanges = "change further headers"
)

// add returns the target to which it has added the message.
func (p *queuePlan) add(it *item, out *outgoing) *target {
	t := p.byQueue[out.queue]
	if t == nil {
		t = &target{queue: out.queue, routes: map[address]*chosenRoute{}, deadLettersHere: true}
		p.byQueue[out.queue], p.targets = t, append(p.targets, t)
	}
	it.size, it.headerBytes = len(out.body), len(out.header)+routeBytes(out.key, out.queue, out.needs)
	it.traits, t.expiring = traitsOf(out.header), t.expiring || expires(out.header)
	t.deadLetterKeySeen = t.deadLetterKeySeen || (out.trail != nil && out.trail.rekeyedBy == t.queue)
	t.deadLettersHere = t.deadLettersHere && out.trail.cameStraightFrom(t.queue)
	a := address{exchange: out.exchange, key: out.key, keyRecorded: out.keyRecorded, keyIsOrigin: out.keyIsOrigin, needs: out.needs}
	if out.key == t.queue {
		a.exchange = ""
	}
	it.route, t.items = t.routeFor(a), append(t.items, it)
	it.originUnproven = out.trail != nil && out.trail.originUnproven
	p.noteCause(it, out.trail)
	p.countChanges(out.changes)
	return t
}

// countChanges counts what is done to one message.
func (p *queuePlan) countChanges(changes []actionplan.Change) {
	for _, change := range changes {
		if p.Changes[change] == 0 && len(p.Changes) >= maxChanges {
			change = actionplan.Change{Text: furtherChanges}
		}
		p.Changes[change]++
	}
}

// routeFor returns the route that the messages with an address share.
func (t *target) routeFor(a address) *chosenRoute {
	if t.routes[a] == nil && len(t.routes) >= maxKeys && a.key != t.queue {
		t.furtherKeys = append(t.furtherKeys, a.key)
		a = address{manyKeys: true, keyRecorded: a.keyRecorded, needs: a.needs}
	}
	if t.routes[a] == nil {
		t.routes[a] = new(chosenRoute)
	}
	return t.routes[a]
}

// named returns the names of the planned messages for which is reports true.
func (p *queuePlan) named(is func(*item) bool) (names []string) {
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
func (p *queuePlan) refuse(t *target, why func(*item) string) {
	t.items = slices.DeleteFunc(t.items, func(it *item) bool {
		reason := why(it)
		if reason != "" {
			p.Refused.Add(it.name, reason)
		}
		return reason != ""
	})
}

// complete sets Count and Sends, once no further message is refused.
func (p *queuePlan) complete() {
	byName := func(a, b *target) int { return strings.Compare(a.queue, b.queue) }
	for _, t := range slices.SortedFunc(slices.Values(p.targets), byName) {
		counts := map[string]int{}
		for _, it := range t.items {
			counts[it.route.text]++
			if it.route.warning != "" {
				p.Warnings = appendNew(p.Warnings, it.route.warning)
			}
			if it.route.harmless {
				p.RouteRemarks = appendNew(p.RouteRemarks, it.route.warning)
			}
		}

		for _, text := range slices.Sorted(maps.Keys(counts)) {
			p.Sends = append(p.Sends, actionplan.Send{Target: t.queue, Route: text, Count: counts[text]})
		}
		p.Count += len(t.items)
	}
}

func appendNew(list []string, more ...string) []string {
	for _, one := range more {
		if !slices.Contains(list, one) {
			list = append(list, one)
		}
	}
	return list
}
