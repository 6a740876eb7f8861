package broker

import (
	"context"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

// afterFirstCount runs a function between the preflight check and the first subscription.
type afterFirstCount struct {
	discardingWriter
	do func()
}

func (w afterFirstCount) Reading(source.Status) { w.do() }

func TestNodeCompatHoldingIsSizedForALateBacklog(t *testing.T) {
	t.Parallel()
	const depth = 2 * messagesPerChannel
	c := newClient(t)
	unlimited := map[string]any{"x-queue-type": "quorum"}
	if c.node.AtLeast(4, 0) {
		unlimited["x-delivery-limit"] = int32(-1)
	}
	c.declare(t, "q", unlimited)
	router, err := NewRouter(Config{URL: c.url(), ManagementURL: c.node.ManagementURL(), Scan: ScanWhole})
	must(t, err)
	defer router.Close()

	want := 3
	if c.freeRequeue() { // it is requeued in blocks
		want = 1
	}

	fill := afterFirstCount{do: func() {
		c.publish(t, "", "q", 0, depth)
		c.ready(t, "q", depth)
	}}
	must(t, router.Hold(t.Context(), "q", fill, func(_ context.Context, held action.Held) error {
		if h, _ := held.(*holder); h.status.Held != depth || len(h.channels) != want {
			t.Errorf("%d messages are held on %d channels, want %d on %d", h.status.Held, len(h.channels), depth, want)
		}
		return nil
	}))
	c.ready(t, "q", depth)
}
