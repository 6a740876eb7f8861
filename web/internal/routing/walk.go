package routing

import (
	"cmp"
	"slices"
)

// walk follows one message through the exchanges.
type walk struct {
	model    *Model
	envelope *envelope
	order    []string         // of the exchanges
	hops     map[string][]Hop // by source
	reached  map[destination]Answer
	open     bool
}

// arrive passes an exchange a second time only if the answer has risen from unknown to yes, so cycles end.
func (w *walk) arrive(at destination, answer Answer) {
	before, visited := w.reached[at]
	if visited && before >= answer {
		return
	}
	w.reached[at] = answer
	if !at.isExchange {
		return
	}

	if !visited {
		w.order = append(w.order, at.name)
		w.hops[at.name] = slices.DeleteFunc(w.leave(at.name), func(h Hop) bool { return w.model.leadsToCopy(h.Binding) })
	}
	for _, hop := range w.hops[at.name] {
		w.arrive(destination{hop.Destination, hop.ToExchange}, min(answer, hop.Matched))
	}
}

func (m *Model) leadsToCopy(b *Binding) bool {
	q := m.queues[b.Destination]
	return !b.ToExchange && q != nil && q.Copy
}

// leave returns the hops from one exchange.
func (w *walk) leave(name string) []Hop {
	if name == "" {
		return w.leaveDefault()
	}

	x := w.model.exchanges[name]
	if x == nil {
		w.open = w.open || w.model.facts.Exchanges == nil
		return nil
	}

	hops := x.match(w.envelope)
	matched := No
	if w.model.facts.Bindings == nil {
		w.open = true
		matched = Unknown
	}
	for _, hop := range hops {
		matched = max(matched, hop.Matched)
	}

	// A match that leads to another exchange and ends there still keeps the message from the alternate exchange.
	if matched == Yes {
		return hops
	}
	return append(hops, w.alternates(x, -matched)...)
}

func (w *walk) alternates(x *indexedExchange, unmatched Answer) (hops []Hop) {
	w.open = w.open || x.Alternates == nil
	for _, name := range x.Alternates {
		if name.Set {
			hops = append(hops, Hop{
				Binding:   &Binding{Source: x.Name, Destination: name.Value, ToExchange: true},
				Alternate: true,
				Matched:   min(unmatched, yesIf(len(x.Alternates) == 1)),
			})
		}
	}
	return hops
}

func (w *walk) leaveDefault() (hops []Hop) {
	if w.envelope.Exchange != "" { // as an alternate exchange it is an ordinary one without bindings
		return nil
	}

	for i, k := range w.envelope.keys {
		_, exists := w.model.Queue(k.text)
		switch {
		case k.isPattern:
			w.open = true
		case exists != No && !slices.Contains(w.envelope.keys[:i], k):
			hops = append(hops, Hop{Binding: &Binding{Destination: k.text, Key: k.text}, Matched: exists})
		}
	}
	return hops
}

// match returns the bindings that match or may match, by destination.
func (x *indexedExchange) match(e *envelope) (hops []Hop) {
	position := map[*Binding]int{}
	found := func(b *Binding, answer Answer) {
		if at, again := position[b]; again {
			hops[at].Matched = max(hops[at].Matched, answer)
		} else if answer != No {
			position[b] = len(hops)
			hops = append(hops, Hop{Binding: b, Matched: answer})
		}
	}

	switch x.Type {
	case Direct, Topic:
		for _, k := range e.keys {
			x.byKey().match(k, found)
		}
	case Headers:
		x.byHeader().match(e, found)
	default:
		for _, b := range x.bindings {
			hops = append(hops, Hop{Binding: b, Matched: yesIf(x.Type == Fanout)})
		}
	}

	slices.SortFunc(hops, func(a, b Hop) int {
		return cmp.Or(cmp.Compare(a.Destination, b.Destination), cmp.Compare(a.Key, b.Key), slices.Compare(a.Arguments, b.Arguments))
	})
	return hops
}
