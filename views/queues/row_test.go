package queues

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	_ "github.com/headerglass/headerglass/views/viewtest" // defines -update, which is passed to every package under views
)

func TestRatesLeaveOutOurOwnReading(t *testing.T) {
	for name, c := range map[string]struct {
		queue        source.Queue
		source, want string
	}{
		"reread dead letters":   {source.Queue{HoldsDeadLetters: true, Out: 105}, "q", ""},
		"read, and closed":      {source.Queue{Out: 105}, "", ""},
		"redriven dead letters": {source.Queue{HoldsDeadLetters: true, Out: 105, Taken: 40}, "q", "out 40/s"},
		"a sampled work queue":  {source.Queue{Consumers: 1, In: 20, Out: 35, Taken: 20}, "q", "in 20/s, out 20/s"},
		"a worker that rejects": {source.Queue{Consumers: 1, In: 20, Out: 20}, "", "in 20/s, out 20/s"},
		"a stream that we read": {source.Queue{Type: "stream", Consumers: 1, In: 20, Out: 20, Taken: 20}, "q", "in 20/s"},
	} {
		row := Row{DeadLetterQueue: source.DeadLetterQueue{Queue: c.queue}, Source: c.source}
		if got := row.rates(); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyAMissingWorkerIsAWarning(t *testing.T) {
	for name, c := range map[string]struct {
		queue       source.Queue
		source, use string
		warns       bool
	}{
		"stuck":           {source.Queue{Ready: 5}, "", "no consumer", true},
		"stuck and open":  {source.Queue{Ready: 5}, "q", "no consumer", true},
		"empty":           {source.Queue{}, "", "", false},
		"worked on":       {source.Queue{Ready: 5, Consumers: 2, Unacknowledged: 500}, "", "2 consumers · 500 unacked", false},
		"polled":          {source.Queue{Ready: 5, Polled: true}, "", "polled", false},
		"a long job":      {source.Queue{Ready: 5, Unacknowledged: 1}, "", "no consumer · 1 unacked", false},
		"dead letters":    {source.Queue{Ready: 5, HoldsDeadLetters: true}, "", "", false},
		"a delay queue":   {source.Queue{Ready: 5, PassesOn: true, Delays: true, Delay: 30 * time.Second}, "", "delays by 30 seconds", false},
		"a retry queue":   {source.Queue{Ready: 5, PassesOn: true}, "", "delays by each message's expiration", false},
		"jobs with a TTL": {source.Queue{Ready: 5, Delays: true, Delay: 24 * time.Hour}, "", "no consumer", true},
		"hidden messages": {source.Queue{Hidden: source.Hidden{Delayed: 2}}, "", "2 more hidden by the queue", false},
		"a stream":        {source.Queue{Ready: 5, Type: "stream"}, "", "", false},
		"no statistics":   {source.Queue{Ready: 5, ConsumersUnknown: true}, "", "consumers unknown", false},
	} {
		row := Row{DeadLetterQueue: source.DeadLetterQueue{Queue: c.queue}, Source: c.source}
		if row.use() != c.use || row.stuck() != c.warns {
			t.Errorf("%s: got %q and the warning %t, want %q and %t", name, row.use(), row.stuck(), c.use, c.warns)
		}
	}
}
