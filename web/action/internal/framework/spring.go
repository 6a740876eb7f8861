package framework

import (
	"slices"
)

func spring() Framework {
	return Framework{Origins: springOrigins, KeyHeader: "x-original-routingKey"}
}

// springOrigins follows the original exchange and key. Spring Cloud Stream republishes a failure by the dead-letter
// exchange and key of its queue, and by default that key is the queue's name.
func springOrigins(m Message, key, reading string, broker Topology) (queues []string) {
	if _, recorded := m.Headers.Get("x-original-exchange"); recorded {
		queues = slices.DeleteFunc(broker.Bound(m.Failure.Exchange, key), func(name string) bool { return name == reading })
	}

	// The original key can be the name of an unrelated queue, so there the bindings count.
	credible := m.Key != key || len(queues) == 0 || slices.Contains(queues, m.Key)
	if credible && m.Key != reading && broker.Exists(m.Key) {
		return []string{m.Key}
	}

	if len(queues) > 1 && m.Key != key {
		keyed := slices.DeleteFunc(slices.Clone(queues), func(queue string) bool { return !broker.DeadLettersHere(queue, m.Key) })
		if len(keyed) == 1 {
			return keyed
		}
	}
	return queues
}
