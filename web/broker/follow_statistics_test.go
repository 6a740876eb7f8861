package broker

import (
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// followWorker follows the bound queue "q" beside a worker, as a page does.
func (c *client) followWorker(t *testing.T) (*running, *worker) {
	t.Helper()
	cfg := c.subscribed(t, nil)
	cfg.Asks = true
	w := c.worker(t, "q", 10)
	c.withStatistics(t, "q")
	r := run(t, cfg)
	r.untilInUse(t)
	return r, w
}

func TestNodeWithoutMessageCountersAdvisesTracing(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	uncounted := rabbittest.NewLazy(rabbittest.Options{Config: "management.rates_mode = none"})
	t.Cleanup(uncounted.Stop)
	c := dialNode(t, uncounted)
	r, w := c.followWorker(t)

	c.publish(t, "", "q", 0, 20)
	w.handled(t, 20)
	s := r.untilStatus(t, "tracing is offered", func(s source.Status) bool { return s.Bypass() != nil })
	if !strings.Contains(s.Following.Unverified, "Without the broker's statistics") || len(s.Following.Tracing.On) == 0 {
		t.Errorf("want the lack of statistics named, and a command: %+v, %+v", s.Following, s.Bypass())
	}

	c.traceOn(t)
	c.publish(t, "", "q", 20, 5)
	r.untilStatus(t, "the warning has ended", func(s source.Status) bool { return s.Stored == 5 && s.Bypass() == nil })
}

func TestNodeWarningStaysAwayAfterTraceOn(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	c := newClient(t)
	r, _ := c.followWorker(t)

	sent := 0
	publish := func(source.Status) {
		c.publish(t, "", "q", sent, 1)
		sent++
	}
	r.untilStatus(t, "tracing is offered", func(s source.Status) bool {
		publish(s)
		return s.Bypass() != nil
	})

	c.traceOn(t)
	first := r.untilStatus(t, "the warning has ended", func(s source.Status) bool {
		publish(s)
		return s.Bypass() == nil
	})
	r.untilStatus(t, "the statistics have caught up", func(s source.Status) bool {
		since := s.ObservedAt.Sub(first.ObservedAt)
		if s.Bypass() != nil {
			t.Fatalf("the warning is back after %s", since)
		}
		if since < 15*time.Second {
			publish(s)
		}
		return since > 25*time.Second
	})
}

func TestVersion4MessagesOfAnAMQP1PublisherAreMissed(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	c := dialNode(t, node4)
	r, w := c.followWorker(t)
	c.publish(t, "amq.fanout", "", 0, 10)
	r.untilComplete(t, 10)

	for range 5 {
		c.amqp1Send(t, "q", nil)
	}
	w.handled(t, 15)
	r.untilStatus(t, "they are missed", func(s source.Status) bool { return s.Copying.Missed == 5 && s.Bypass() != nil })
}

func TestNodeCompatCopiedQuorumQueueNeedsNoConsent(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	cfg := c.subscribed(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	cfg.Asks = true
	r := run(t, cfg)
	r.untilComplete(t, 0)

	c.publish(t, "amq.fanout", "", 0, 10)
	if s := r.untilComplete(t, 10); s.Scan.Asking || s.GivenBack > 0 {
		t.Errorf("want no question and no read: %+v", s)
	}
	if c.freeRequeue() {
		return
	}

	c.publish(t, "", "q", 10, 1)
	r.untilStatus(t, "it asks", func(s source.Status) bool { return s.Scan.Asking })
	must(t, r.Peek(source.AcceptCount))
	r.untilComplete(t, 11)
}

func TestNodeCompatEmptyCopiedQuorumQueueIsNotRefused(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	r := run(t, c.subscribed(t, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)}))
	r.untilComplete(t, 0)

	c.publish(t, "amq.fanout", "", 0, 5)
	if s := r.untilComplete(t, 5); s.GivenBack > 0 || s.Preflight.Verdict == source.Refuse {
		t.Errorf("want neither a read nor a refusal: %+v", s)
	}
}
