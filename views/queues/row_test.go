package queues

import (
	"strings"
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

func TestNoConsumerIsSaidWhereverMessagesWait(t *testing.T) {
	into := []string{"work"}
	for name, c := range map[string]struct {
		queue source.Queue
		use   string // a warning is in brackets
	}{
		"stuck":           {source.Queue{Ready: 5}, "[no consumer]"},
		"empty":           {source.Queue{}, ""},
		"worked on":       {source.Queue{Ready: 5, Consumers: 2, Unacknowledged: 500}, "2 consumers · 500 unacked"},
		"polled":          {source.Queue{Ready: 5, Polled: true}, "[no consumer] polled"},
		"polled empty":    {source.Queue{Polled: true}, "polled"},
		"a long job":      {source.Queue{Ready: 5, Unacknowledged: 1}, "[no consumer] 1 unacked"},
		"the last job":    {source.Queue{Unacknowledged: 1}, "1 unacked"},
		"dead letters":    {source.Queue{Ready: 5, HoldsDeadLetters: true}, ""},
		"maybe jobs":      {source.Queue{Ready: 5, HoldsDeadLetters: true, Ambiguous: true}, "[no consumer]"},
		"hidden messages": {source.Queue{Hidden: source.Hidden{Delayed: 2}}, "2 more hidden by the queue"},
		"a stream":        {source.Queue{Ready: 5, Type: "stream"}, ""},
		"no statistics":   {source.Queue{Ready: 5, ConsumersUnknown: true}, "consumers unknown"},
		"a retry queue":   {source.Queue{Ready: 5, ExpiresInto: into, ExpiresToWorker: true}, "no consumer · messages may expire into work"},
		"a TTL":           {source.Queue{Ready: 5, Delays: true, Delay: time.Minute}, "[no consumer] messages expire after 1 minute"},
		"a delay queue": {
			source.Queue{Ready: 5, ExpiresInto: into, ExpiresToWorker: true, Delays: true, Delay: 30 * time.Second},
			"no consumer · messages expire into work after 30 seconds",
		},
		"jobs with a TTL": {
			source.Queue{Ready: 5, ExpiresInto: into, Delays: true, Delay: 24 * time.Hour},
			"[no consumer] messages expire into work after 24 hours",
		},
	} {
		row := Row{DeadLetterQueue: source.DeadLetterQueue{Queue: c.queue}}
		got := row.use()
		if row.stuck() {
			got = strings.TrimSpace("[no consumer] " + got)
		}
		if got != c.use {
			t.Errorf("%s: got %q, want %q", name, got, c.use)
		}
	}
}
