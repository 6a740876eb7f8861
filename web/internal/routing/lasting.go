package routing

import (
	"slices"
	"strings"
)

// A new binding changes no routing if every message that it matches reaches a queue anyway. Nothing is then confirmed
// that would have been returned, and nothing is kept from an alternate exchange. The queue must be a lasting one: a
// temporary queue goes with its consumer, and the new binding would stay.

// IsLasting reports whether a queue is known to outlive its consumers.
func (m *Model) IsLasting(queue string) bool {
	q := m.queues[queue]
	return q != nil && !q.Temporary && !q.Copy
}

// LastingKeys are the routing keys whose messages are certain to reach a lasting queue.
type LastingKeys struct {
	keys []key
	// Partial says that other messages may reach one too, which no key selects.
	Partial bool
}

// Keys returns them as binding keys.
func (l LastingKeys) Keys() (keys []string) {
	for _, k := range l.keys {
		keys = append(keys, k.text)
	}
	return keys
}

// LastingWalk follows bindings to lasting queues, and visits each exchange once.
type LastingWalk struct {
	model   *Model
	visited map[string]LastingKeys
}

// WalkFrom returns a walk for the bindings of one exchange.
func (m *Model) WalkFrom(exchange string) *LastingWalk {
	return &LastingWalk{model: m, visited: map[string]LastingKeys{exchange: {}}}
}

// Through returns the keys with which a twin of the binding matches only what the binding takes to a lasting queue.
// The twin needs the binding's arguments too.
func (w *LastingWalk) Through(b *Binding) (twin LastingKeys) {
	x, _ := w.model.Exchange(b.Source)
	beyond := w.beyond(b)
	if slices.Contains(beyond.keys, anyKey()) {
		return LastingKeys{keys: []key{{b.Key, x.Type == Topic}}}
	}
	if x.Type != Direct && x.Type != Topic { // no key narrows it
		return LastingKeys{Partial: beyond.Partial || len(beyond.keys) > 0}
	}

	twin = intersect(key{b.Key, x.Type == Topic}, beyond)
	if x.Type == Topic { // a direct exchange takes * and # literally, and this one cannot
		before := len(twin.keys)
		twin.keys = slices.DeleteFunc(twin.keys, func(k key) bool { return !k.isPattern && strings.ContainsAny(k.text, "*#") })
		twin.Partial = twin.Partial || len(twin.keys) < before
	}
	return twin
}

// beyond is about the messages that have passed a binding.
func (w *LastingWalk) beyond(b *Binding) LastingKeys {
	switch {
	case b.ToExchange:
		return w.from(b.Destination)
	case w.model.IsLasting(b.Destination):
		return LastingKeys{keys: []key{anyKey()}}
	}
	return LastingKeys{}
}

func (w *LastingWalk) from(exchange string) LastingKeys {
	all, visited := w.visited[exchange]
	x := w.model.exchanges[exchange]
	if visited || x == nil {
		return all
	}
	w.visited[exchange] = LastingKeys{Partial: true} // for a cycle that leads back here

	found := map[key]bool{}
	all.Partial = x.HasAlternate() != No
	for _, b := range x.bindings {
		passed := w.beyond(b)
		switch x.Type {
		case Fanout:
		case Direct, Topic:
			passed = intersect(key{b.Key, x.Type == Topic}, passed)
		default:
			passed = LastingKeys{Partial: passed.Partial || len(passed.keys) > 0}
		}

		all.Partial = all.Partial || passed.Partial
		for _, k := range passed.keys {
			if !found[k] {
				found[k] = true
				all.keys = append(all.keys, k)
			}
		}
	}

	w.visited[exchange] = all
	return all
}

// intersect keeps the narrower of two keys. Two patterns that only overlap give no key.
func intersect(own key, others LastingKeys) (both LastingKeys) {
	for _, other := range others.keys {
		switch covered := own.covers(other); {
		case covered == No:
		case covered == Yes:
			both.keys = append(both.keys, other)
		case other.covers(own) == Yes:
			return LastingKeys{keys: []key{own}}
		default:
			both.Partial = true
		}
	}

	both.Partial = both.Partial || others.Partial
	return both
}

// covers is unknown if k matches only some routing keys of other.
func (k key) covers(other key) Answer {
	covered := No
	indexKeys([]*Binding{{Key: k.text}}, k.isPattern).match(other, func(_ *Binding, answer Answer) {
		covered = max(covered, answer)
	})
	return covered
}
