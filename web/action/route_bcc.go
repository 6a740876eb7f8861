package action

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// A route with BCC goes through the default exchange, which also gives the message to a queue that is named like its
// routing key. Where such a queue cannot be ruled out, the route needs consent. A command leaves those messages, and a
// page plans them and asks.

const uncheckedKey = "a queue named like the routing key could not be ruled out, and would get the messages too"

// withoutBCC names all that the better route needs. The broker tells only the first permission that is missing.
func withoutBCC(t *target) string {
	if t.facts.Exclusive {
		return "the management API, or configure permission on queues named like the routing keys"
	}
	return fmt.Sprintf("configure, write and read permission on exchange %q, and write permission on queue %q", ownExchangePrefix+t.queue, t.queue)
}

// refuseUnchecked takes a route away unless its user has consented, or is going to be asked.
func (l *lookup) refuseUnchecked(r *chosenRoute, t *target) {
	switch {
	case !r.unchecked || l.accepts(source.RiskBCC):
	case l.asksForBCC:
		r.needsConsent = true
		r.warning += fmt.Sprintf(" This question ends once the user has %s.", withoutBCC(t))
	default:
		*r = chosenRoute{unchecked: true, refusal: fmt.Sprintf("on the route with BCC, %s; give the user %s, or add --accept %s",
			uncheckedKey, withoutBCC(t), source.RiskBCC)}
	}
}

// missingConsent returns the refusal of a route that needs consent, or nil.
func (t *target) missingConsent() error {
	for _, r := range t.routes {
		if r.unchecked && r.refusal != "" {
			return errors.New("nothing was sent: " + r.refusal)
		}
	}
	return nil
}

func (p *queuePlan) needsBCC() bool {
	return slices.ContainsFunc(p.targets, func(t *target) bool {
		return slices.ContainsFunc(t.items, func(it *item) bool { return it.route.needsConsent })
	})
}

// restoreForecast has the routes that the restore of a delete would choose, with the number of messages on each.
type restoreForecast struct {
	target
	messages map[*chosenRoute]int
}

func newRestoreForecast(queue string) *restoreForecast {
	return &restoreForecast{target{queue: queue, routes: map[address]*chosenRoute{}}, map[*chosenRoute]int{}}
}

func (f *restoreForecast) add(p *preparer, m archive.Message) {
	if key := string(m.RoutingKey()); key != f.queue {
		f.messages[f.routeFor(address{key: key, keyIsOrigin: p.keyIsOrigin(m)})]++
	}
}

// warnings says whether that restore will need consent.
func (f *restoreForecast) warnings(ctx context.Context, l *lookup) []string {
	// Each look-up and each probe of a permission is an error in the broker's log, so the fewer of them go first.
	const permissionProbes = 3

	t := &f.target
	facts, _ := l.routeFacts(ctx, &queuePlan{Verb: Restore}, t) // what fails here is not worth refusing the delete
	facts.original = func() (usable, copied bool) { return false, false }
	if len(t.routes) > permissionProbes && facts.missing(true) == "" {
		return nil
	}

	unchecked := 0
	for a, r := range t.routes {
		facts.address = a
		facts.queueLikeKey = func() answer { return l.queueLikeKey(ctx, t, a) }
		if facts.queueLikeKey() == unknown && chooseRoute(facts).unchecked {
			unchecked += f.messages[r]
		}
	}
	if unchecked == 0 {
		return nil
	}
	return []string{fmt.Sprintf("A restore of %s will need --accept %s, or a tick on the page: on its route with BCC, %s. "+
		"To avoid that, give the user %s.", plural.Of(unchecked, "message"), source.RiskBCC, uncheckedKey, withoutBCC(t))}
}
