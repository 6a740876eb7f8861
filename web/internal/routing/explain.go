package routing

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/routereport"
)

// Loader returns the current model of a virtual host. Beside an error it returns a model of what is known.
type Loader func(context.Context) (*Model, error)

// maxListed is how many matches, and how many misses, a leg lists.
const maxListed = 100

// Explain returns the route of a stored message, with a reason for each binding on the way. listing is the error that
// the model was loaded with, or nil.
func (m *Model) Explain(stored archive.Message, listing error) *routereport.Report {
	j := m.journeyOf(stored)
	report := &routereport.Report{Notes: j.gaps}
	if listing != nil {
		report.Notes = append(report.Notes, "This route is incomplete: "+withoutBackticks(listing.Error())+".")
	}
	report.Complete = len(report.Notes) == 0

	encoded, _ := stored.Unwrapped().HeaderTable()
	for i, l := range j.legs {
		x := legExplainer{model: m, journey: j, leg: l, envelope: j.envelopeOn(i, encoded)}
		x.route = m.route(x.envelope)
		report.Legs = append(report.Legs, x.explain())

		queues, complete := x.route.Certain()
		report.Queues = append(report.Queues, queues...)
		report.Complete = report.Complete && complete
	}

	slices.Sort(report.Queues)
	report.Queues = slices.Compact(report.Queues)
	return report
}

// legExplainer finds reasons for the verdicts in route. It never decides whether a binding matches.
type legExplainer struct {
	model    *Model
	journey  *journey
	leg      leg
	envelope *envelope
	route    Route
}

// distance is how far a message is from a binding: the words or headers that are wrong, then how wrong they are.
type distance struct{ faults, degree int }

func (d distance) compare(other distance) int {
	return cmp.Or(cmp.Compare(d.faults, other.faults), cmp.Compare(d.degree, other.degree))
}

// finding is a verdict whose reason is worded only if it is listed.
type finding struct {
	Hop
	distance distance
	why      func() string
}

func (x *legExplainer) explain() routereport.Leg {
	var taken, missed []finding
	for _, f := range x.findings() {
		if f.Matched == No {
			missed = append(missed, f)
		} else {
			taken = append(taken, f)
		}
	}

	slices.SortStableFunc(taken, func(a, b finding) int {
		return cmp.Or(cmp.Compare(x.essential(b), x.essential(a)), cmp.Compare(b.Matched, a.Matched), byDestination(a, b))
	})
	slices.SortFunc(missed, func(a, b finding) int { return cmp.Or(a.distance.compare(b.distance), byDestination(a, b)) })

	l := routereport.Leg{Taken: worded(taken), Missed: worded(missed), Notes: x.notes()}
	l.Root = x.node(destination{x.leg.exchange, true}, l.Taken, map[string]bool{})
	for _, k := range x.envelope.keys {
		if !k.isPattern {
			l.Keys = append(l.Keys, k.text)
		}
	}

	l.Omitted = len(taken) + len(missed) - len(l.Taken) - len(l.Missed)
	if len(taken) > maxListed {
		l.Notes = append(l.Notes, fmt.Sprintf("Only %d of the %d bindings that match or may match are shown.", maxListed, len(taken)))
	}
	if len(missed) > maxListed {
		l.Notes = append(l.Notes, fmt.Sprintf("Only the nearest %d of the %d bindings that do not match are shown.", maxListed, len(missed)))
	}
	return l
}

func byDestination(a, b finding) int { return cmp.Compare(a.Destination, b.Destination) }

// essential keeps the way to the message's own queue in a list that is cut.
func (x *legExplainer) essential(f finding) Answer {
	return AnswerOf(f.ToExchange || f.Destination == x.leg.queue)
}

func worded(findings []finding) (list []routereport.Binding) {
	for _, f := range findings[:min(len(findings), maxListed)] {
		list = append(list, routereport.Binding{
			Source: f.Source, Destination: f.Destination, Key: f.Key, ToExchange: f.ToExchange, Alternate: f.Alternate,
			Matched: routereport.Verdict(f.Matched.String()), Why: f.why(),
		})
	}
	return list
}

// findings covers every binding of every exchange that the message reaches.
func (x *legExplainer) findings() (all []finding) {
	verdicts := map[*Binding]Answer{}
	for _, hop := range x.route.Hops {
		verdicts[hop.Binding] = hop.Matched
		if hop.Alternate || hop.Source == "" {
			all = append(all, finding{Hop: hop, why: func() string { return whyImplied(hop) }})
		}
	}

	for _, reached := range x.route.Exchanges {
		exchange := x.model.exchanges[reached.Name]
		if exchange == nil {
			continue
		}

		examine := x.examiner(exchange)
		for i, b := range exchange.bindings {
			verdict, taken := verdicts[b]
			if !taken {
				verdict = No
			}
			if !x.model.leadsToCopy(b) {
				all = append(all, examine(i, Hop{Binding: b, Matched: verdict}))
			}
		}
	}
	return all
}

// examiner returns the function that explains an exchange's binding, given its position and verdict.
func (x *legExplainer) examiner(exchange *indexedExchange) func(int, Hop) finding {
	why := "The rules of the exchange type " + code(exchange.Type) + " are not known."
	switch exchange.Type {
	case Direct, Topic:
		keys := newKeyExaminer(x.envelope.keys, exchange.Type == Topic)
		return func(_ int, hop Hop) finding { return keys.examine(hop) }
	case Headers:
		index := exchange.byHeader()
		headers := &headerExaminer{journey: x.journey, rules: index.rules, values: index.read(x.envelope)}
		return func(i int, hop Hop) finding { return headers.examine(index.bindings[i], hop) }
	case Fanout:
		why = "A fanout exchange sends every message to every binding."
	case "":
		why = "The type of the exchange is not known."
	}
	return func(_ int, hop Hop) finding { return finding{Hop: hop, why: func() string { return why }} }
}

func whyImplied(hop Hop) string {
	switch {
	case hop.Alternate && hop.Matched == Yes:
		return "No binding of " + code(hop.Source) + " matches, and this is its alternate exchange."
	case hop.Alternate:
		return "It may get the message as the alternate exchange of " + code(hop.Source) + "."
	case hop.Matched == Yes:
		return "The default exchange sends to the queue that the key names."
	}
	return "The key names this queue, but the queues could not be listed."
}

// node draws the path from an exchange or queue on. It continues each exchange once, so that cycles end.
func (x *legExplainer) node(at destination, taken []routereport.Binding, drawn map[string]bool) routereport.Node {
	n := routereport.Node{Name: at.name, IsExchange: at.isExchange, Kind: "queue"}
	if !at.isExchange {
		if at.name == x.leg.queue {
			n.Event = x.leg.event
		}
		return n
	}

	n.Kind = x.exchangeKind(at.name)
	if drawn[at.name] {
		n.Kind += ", as above"
		return n
	}
	drawn[at.name] = true

	for _, b := range taken {
		if b.Source == at.name {
			next := x.node(destination{b.Destination, b.ToExchange}, taken, drawn)
			next.Via = b
			n.Next = append(n.Next, next)
		}
	}
	return n
}

func (x *legExplainer) exchangeKind(name string) string {
	switch exchange, exists := x.model.Exchange(name); {
	case name != "" && exists == No:
		return "missing exchange"
	case name == "", exchange.Type == "":
		return "exchange"
	default:
		return exchange.Type + " exchange"
	}
}

func (x *legExplainer) notes() (notes []string) {
	for _, reached := range x.route.Exchanges {
		if _, exists := x.model.Exchange(reached.Name); exists == No && reached.Name != "" {
			notes = append(notes, "The exchange "+code(reached.Name)+" does not exist.")
		}
	}

	switch routed := x.route.Routed(); {
	case routed == No && x.leg.exchange == "":
		notes = append(notes, "No queue is named "+code(x.envelope.keys[0].text)+".")
	case routed == No:
		notes = append(notes, "It reaches no queue.")
	case x.route.Open:
		notes = append(notes, "It may reach queues that are not shown.")
	}

	if x.leg.queue != "" && x.route.Reaches(x.leg.queue) == No {
		notes = append(notes, "It arrived in "+code(x.leg.queue)+", but no binding leads there now. "+
			"The bindings may have changed, or it had a `BCC` key, which the broker removes on delivery.")
	}
	return notes
}
