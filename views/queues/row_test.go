package queues

import (
	"testing"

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
