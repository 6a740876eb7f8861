package routing

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// deadLetterIndex is where each queue's dead letters go, with no message at hand. Queues that dead-letter alike share
// one flow, so that a thousand queues on one exchange cost one walk.
type deadLetterIndex struct {
	from map[string][]*deadLetterFlow // by the queue that dead-letters
	to   map[string][]*deadLetterFlow // by the queue that receives
}

// deadLetterFlow is the dead letters that go to one exchange with one key or pattern.
type deadLetterFlow struct {
	route   Route
	senders []Reached
}

// arrivalKey is a key that messages reach a queue with, and whether the wiring shows it to be in use.
type arrivalKey struct {
	key
	used Answer
}

func (m *Model) indexDeadLetters() *deadLetterIndex {
	type address struct {
		exchange string
		key      key
	}
	index := &deadLetterIndex{from: map[string][]*deadLetterFlow{}, to: map[string][]*deadLetterFlow{}}
	flows := map[address]*deadLetterFlow{}

	flowTo := func(a address) *deadLetterFlow {
		if flows[a] == nil {
			e := &envelope{Message: Message{Exchange: a.exchange, Hidden: AnyHeaders}, keys: []key{a.key}}
			flows[a] = &deadLetterFlow{route: m.route(e)}
			for _, q := range flows[a].route.Queues {
				index.to[q.Name] = append(index.to[q.Name], flows[a])
			}
		}
		return flows[a]
	}

	for _, q := range m.facts.Queues {
		for _, d := range q.DeadLettering {
			if !d.Exchange.Set || q.Copy {
				continue
			}
			for _, k := range m.deadLetterKeys(q.Name, d) {
				flow := flowTo(address{d.Exchange.Value, k.key})
				flow.senders = append(flow.senders, Reached{q.Name, min(k.used, yesIf(len(q.DeadLettering) == 1))})
				index.from[q.Name] = append(index.from[q.Name], flow)
			}
		}
	}
	return index
}

// deadLetterKeys returns the queue's own key, or else every key that a message can have arrived with.
func (m *Model) deadLetterKeys(queue string, d DeadLettering) (keys []arrivalKey) {
	if d.Key.Set {
		return []arrivalKey{{key{text: d.Key.Value}, Yes}}
	}
	if m.facts.Bindings == nil {
		return []arrivalKey{{anyKey(), Yes}}
	}

	isWildcard := func(word string) bool { return word == oneWord || word == anyWords }
	for _, b := range m.BindingsOf(queue) {
		switch x := m.exchanges[b.Source]; {
		case x.ForRedrives:
		case x.Type == Direct:
			keys = append(keys, arrivalKey{key{text: b.Key}, Yes})
		case x.Type == Topic:
			keys = append(keys, arrivalKey{key{b.Key, slices.ContainsFunc(words(b.Key), isWildcard)}, Yes})
		default:
			keys = append(keys, arrivalKey{anyKey(), Yes})
		}
	}

	// Every queue is bound to the default exchange, whether anyone publishes there or not.
	return append(keys, arrivalKey{key{text: queue}, yesIf(len(keys) == 0)})
}

// Feeders returns the queues whose dead letters reach a queue, by name. The answer is unknown where that depends on
// a message's key or headers. Only a model that is Complete knows them all.
func (m *Model) Feeders(queue string) (feeders []Reached) {
	for _, flow := range m.deadIndex().to[queue] {
		arrives := flow.route.Reaches(queue)
		for _, sender := range flow.senders {
			feeders = append(feeders, Reached{sender.Name, min(sender.Answer, arrives)})
		}
	}

	slices.SortFunc(feeders, func(a, b Reached) int { return cmp.Or(byName(a, b), cmp.Compare(b.Answer, a.Answer)) })
	return slices.CompactFunc(feeders, func(a, b Reached) bool { return a.Name == b.Name })
}

// DeadEndsFor returns what may explain that a queue is empty, or that its failures are nowhere. For a work queue that
// is only its own dead-letter exchange. Any of them may have been meant to lead to a dead-letter queue.
func (m *Model) DeadEndsFor(queue string) source.DeadEnds {
	forFailures := m.Roles().Of(queue) != WorkQueue

	ends := source.DeadEnds{}
	for _, q := range m.deadEnds() {
		if forFailures || q.Name == queue {
			ends.Add(q.DeadLettering[0].Exchange.Value, q.Name)
		}
	}
	return ends
}

func (m *Model) findDeadEnds() (queues []Queue) {
	for _, q := range m.facts.Queues {
		if m.DropsDeadLetters(q.Name) == Yes {
			queues = append(queues, q)
		}
	}
	return queues
}

// DropsDeadLetters reports whether a queue has a dead-letter exchange, and none of its dead letters reaches a queue.
func (m *Model) DropsDeadLetters(queue string) Answer {
	q, exists := m.Queue(queue)
	drops := min(exists, q.DeadLetters(), AnswerOf(!q.Copy))
	for _, flow := range m.deadIndex().from[queue] {
		drops = min(drops, -flow.route.Routed())
	}
	return drops
}
