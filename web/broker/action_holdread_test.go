package broker

import (
	"context"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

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

	fill := keepingAll()
	fill.afterFirstCount = func() {
		c.publish(t, "", "q", 0, depth)
		c.ready(t, "q", depth)
	}
	must(t, router.Hold(t.Context(), "q", fill, func(_ context.Context, held action.Held) error {
		if h, _ := held.(*holder); h.status.Held != depth || len(h.channels) != want {
			t.Errorf("%d messages are held on %d channels, want %d on %d", h.status.Held, len(h.channels), depth, want)
		}
		return nil
	}))
	c.ready(t, "q", depth)
}

// afterEachDelivery calls a function with the number of messages so far.
type afterEachDelivery struct {
	discardingWriter
	delivered int
	do        func(delivered int)
}

func (w *afterEachDelivery) Commit() uint64 {
	w.delivered++
	w.do(w.delivered)
	return 0
}

// holdWhile returns the status of a plan's reading, during which do runs after each delivery.
func (c *client) holdWhile(t *testing.T, do func(delivered int) error) (read source.Status) {
	t.Helper()
	router, err := NewRouter(Config{URL: c.url(), Scan: ScanWhole})
	must(t, err)
	defer router.Close()

	w := &afterEachDelivery{do: func(delivered int) {
		if err := do(delivered); err != nil {
			t.Error(err)
		}
	}}
	must(t, router.Hold(t.Context(), "q", &keepingAction{Writer: w}, func(_ context.Context, held action.Held) error {
		read = held.Status()
		return nil
	}))
	return read
}

func TestNodeCompatHoldingReadsOnWhileMessagesReturn(t *testing.T) {
	t.Parallel()
	const depth = 20
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, depth)

	reader := c.another(t)
	for range depth {
		_, _, err := reader.Get("q", false)
		must(t, err)
	}
	requeueNext := func(delivered int) error {
		if delivered == depth {
			return nil
		}
		err := reader.Nack(unsigned(delivered+1), false, true)
		for q := (amqp.Queue{}); err == nil && q.Messages == 0; {
			q, err = declarePassive(reader.Channel, "q")
		}
		return err
	}

	must(t, requeueNext(0))
	if read := c.holdWhile(t, requeueNext); read.Held != depth || read.Unread != 0 {
		t.Errorf("%d messages are held and %d unread, want %d and 0", read.Held, read.Unread, depth)
	}
	c.ready(t, "q", depth)
}

func TestNodeCompatHoldingLeavesLaterArrivals(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, 1)

	publisher := c.another(t)
	read := c.holdWhile(t, func(int) error {
		confirm, err := publisher.PublishWithDeferredConfirm("", "q", false, false, amqp.Publishing{})
		if err == nil {
			confirm.Wait()
		}
		return err
	})

	// The first count is corrected once, and then extended three times.
	const held = 5
	if read.Held != held || read.Ready != 1 || read.Unread != 0 {
		t.Errorf("%d messages are held, %d ready and %d unread, want %d, 1 and 0", read.Held, read.Ready, read.Unread, held)
	}
	c.ready(t, "q", held+1)
}
