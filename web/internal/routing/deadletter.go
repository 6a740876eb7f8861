package routing

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// Reasons for dead-lettering, as x-death names them. The broker routes its other reasons as it does Expired.
const (
	Rejected = "rejected"
	Expired  = "expired"
)

// DeadLetters reports whether the queue has a dead-letter exchange.
func (q Queue) DeadLetters() Answer {
	return Agreed(q.DeadLettering, func(d DeadLettering) Answer { return AnswerOf(d.Exchange.Set) })
}

// DeadLetter returns where a message goes when a queue dead-letters it. message is as it was published to the queue.
func (m *Model) DeadLetter(queue, reason string, message Message) Route {
	q, exists := m.Queue(queue)
	if exists == No {
		return Route{}
	}

	earlier := earlierDeaths(message)
	var possible []Route
	for _, d := range q.DeadLettering {
		var r Route
		if d.Exchange.Set {
			e := envelopeOf(message)
			e.recordDeath(queue, reason, len(earlier) > 0, m.rules())
			e.readdress(d)
			r = m.route(e)
		}
		possible = append(possible, r)
	}

	r := oneOf(possible)
	if reason != Rejected {
		r.breakCycle(queue, earlier)
	}
	return r
}

func (e *envelope) readdress(d DeadLettering) {
	e.Exchange = d.Exchange.Value
	if d.Key.Set {
		e.Key = d.Key.Value
		e.keys = []key{{text: d.Key.Value}}
	}
}

// recordDeath sets the headers that a binding with x-match all-with-x or any-with-x can route a dead letter by.
func (e *envelope) recordDeath(queue, reason string, diedBefore bool, r rules) {
	const first, last = "x-first-death-", "x-last-death-"
	var prefixes []string
	if !diedBefore {
		prefixes = append(prefixes, first)
	}
	if r == strictRules {
		prefixes = append(prefixes, last)
	}

	e.added = encode.Table(func(table *encode.Encoder) {
		for _, prefix := range prefixes {
			table.Str(prefix+"queue", queue)
			table.Str(prefix+"reason", reason)
			table.Str(prefix+"exchange", e.Exchange)
		}
	})

	hidden := e.Hidden
	e.Hidden = func(name string) bool {
		switch {
		case name == "x-death":
			return true
		case slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) }):
			return false
		case strings.HasPrefix(name, first): // releases differ in whether they believe a publisher's x-death
			return true
		}
		return hidden != nil && hidden(name)
	}
}

// earlierDeaths returns the queues in x-death.
func earlierDeaths(message Message) (queues []string) {
	header, _ := fieldtable.View(message.Headers, fieldtable.RabbitMQ()).Get("x-death")
	deaths, ok := header.Array()
	if !ok {
		return nil
	}

	for scan := deaths.Scan(); scan.Next(); {
		if table, ok := scan.Value().Table(); ok {
			queue, _ := table.Get("queue")
			queues = append(queues, string(queue.Raw()))
		}
	}
	return queues
}

// breakCycle applies the broker's guard against endless expiry: it drops a message that returns to a queue with no
// rejection on the way. x-death merges repeated deaths, so it cannot prove that for an earlier queue.
func (r *Route) breakCycle(queue string, earlier []string) {
	r.Queues = slices.DeleteFunc(r.Queues, func(q Reached) bool { return q.Name == queue })
	for i, q := range r.Queues {
		if slices.Contains(earlier, q.Name) {
			r.Queues[i].Answer = Unknown
		}
	}
}

// oneOf merges the routes under each policy that may apply.
func oneOf(possible []Route) Route {
	if len(possible) == 1 {
		return possible[0]
	}

	merged := Route{Open: len(possible) == 0}
	for _, r := range possible {
		merged.Open = merged.Open || r.Open
		merged.Hops = append(merged.Hops, r.Hops...)
		for _, x := range r.Exchanges {
			merged.Exchanges = append(merged.Exchanges, Reached{x.Name, Unknown})
		}
		for _, q := range r.Queues {
			q.Answer = Agreed(possible, func(r Route) Answer { return r.Reaches(q.Name) })
			merged.Queues = append(merged.Queues, q)
		}
	}

	slices.SortFunc(merged.Queues, byName)
	merged.Queues = slices.Compact(merged.Queues)
	return merged
}
