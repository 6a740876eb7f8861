package routing

import (
	"cmp"
	"slices"
	"strings"
)

// The broker may route one dead letter to several queues. Sending each copy back would multiply it, and comparing
// the queues would not help the next run, which finds one of them emptied. So one queue is the dead letter's home,
// by a ranking that reads only names and bindings, and the others hold copies even while the home is empty.

// breadth is how much a binding takes.
type breadth int

const (
	oneKey breadth = iota
	someKeys
	everyKey
)

type candidate struct {
	*classifiedQueue
	breadth breadth
	reached Answer
}

// Home returns the home of a dead letter that has taken a route and was found in a queue. origin is the queue that
// it has failed in, or empty. A message that the route does not explain is at home where it is.
func (r *Roles) Home(found, origin string, route Route) string {
	all := slices.DeleteFunc(r.candidates(route), func(c candidate) bool { return c.reached != Yes && c.Name != found })
	if !slices.ContainsFunc(all, func(c candidate) bool { return c.Name == found }) {
		return found
	}
	return bestHome(all, readName(origin).stem)
}

// candidates includes retry queues: what is being retried must not also be sent from a catch-all.
func (r *Roles) candidates(route Route) (all []candidate) {
	narrowest := map[string]breadth{}
	for _, hop := range route.Hops {
		known, seen := narrowest[hop.Destination]
		if b := r.breadthOf(hop.Binding); !hop.ToExchange && (!seen || b < known) {
			narrowest[hop.Destination] = b
		}
	}

	for _, reached := range route.Queues {
		if q := r.queues[reached.Name]; q != nil && (q.role != WorkQueue || (q.returns && q.passesOn())) {
			all = append(all, candidate{q, narrowest[q.Name], reached.Answer})
		}
	}
	return all
}

func (r *Roles) breadthOf(b *Binding) breadth {
	x, _ := r.model.Exchange(b.Source)
	switch {
	case x.Type == Fanout, x.Type == Topic && b.Key == anyWords:
		return everyKey
	case x.Type == Headers, x.Type == Topic && strings.ContainsAny(b.Key, oneWord+anyWords):
		return someKeys
	}
	return oneKey
}

// bestHome must keep its order from release to release: another choice would send the copies of what was sent.
func bestHome(all []candidate, originStem string) string {
	lasting := func(c candidate) bool { return !c.Temporary && c.Type != "stream" }
	namesake := func(c candidate) bool { return originStem != "" && c.name.stem == originStem }
	prefer := func(a, b bool) int { return cmp.Compare(AnswerOf(b), AnswerOf(a)) }

	return slices.MinFunc(all, func(a, b candidate) int {
		return cmp.Or(
			prefer(lasting(a), lasting(b)),
			prefer(namesake(a), namesake(b)),
			prefer(!a.name.observes, !b.name.observes),
			cmp.Compare(a.breadth, b.breadth),
			cmp.Compare(b.name.role, a.name.role),
			cmp.Compare(a.Name, b.Name),
		)
	}).Name
}

// Copies is what the wiring says about the dead letters that a queue receives, with no message at hand.
type Copies struct {
	Homes []string // of its copies, by name
	Own   bool     // it is also the home of some
}

// CopiesIn returns the copies that dead-letter exchanges route to a queue.
func (r *Roles) CopiesIn(queue string) Copies { return *cmp.Or(r.copies()[queue], &Copies{}) }

func (r *Roles) findCopies() map[string]*Copies {
	found := map[string]*Copies{}
	homes := map[*deadLetterFlow][]string{}
	for name, q := range r.queues {
		if q.role == WorkQueue {
			continue
		}

		var all []string
		own := r.subscribes(q)
		for _, flow := range r.index.to[name] {
			if flow.route.Reaches(name) != Yes { // each message's key or headers decide
				own = true
				continue
			}

			if _, known := homes[flow]; !known {
				homes[flow] = r.homesOf(flow)
			}
			all = append(all, homes[flow]...)
			own = own || slices.Contains(homes[flow], name)
		}

		all = slices.DeleteFunc(all, func(home string) bool { return home == name })
		slices.Sort(all)
		found[name] = &Copies{slices.Compact(all), own}
	}
	return found
}

func (r *Roles) homesOf(flow *deadLetterFlow) (homes []string) {
	certain := slices.DeleteFunc(r.candidates(flow.route), func(c candidate) bool { return c.reached != Yes })
	for _, sender := range flow.senders {
		q := r.queues[sender.Name]
		if !q.forwards || len(certain) == 0 {
			continue
		}

		homes = append(homes, bestHome(certain, q.name.stem))
	}

	slices.Sort(homes)
	return slices.Compact(homes)
}

// MayHaveRival reports whether names suggest that another queue may be the home of a queue's dead letters. It is all
// that can be said without the bindings.
func (r *Roles) MayHaveRival(queue string) bool {
	for name, q := range r.queues {
		if name != queue && q.role != WorkQueue {
			return true
		}
	}
	return readName(queue).observes
}
