package broker

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// untilReleased waits until peek reads only on request, and checks the reason that it gives.
func (r *running) untilReleased(t *testing.T, reconnects uint64, reason string) {
	t.Helper()
	until(t, "peek rests or goes on", func() bool { st := r.Status(); return st.Released || st.Reconnects > reconnects })
	if st := r.Status(); !st.Released || !strings.Contains(strings.Join(st.Notes, " "), reason) {
		t.Fatalf("want it released because of %q: %+v", reason, st)
	}
}

func TestNodeCompatConsumerTimeoutEndsAutomaticPeeks(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum", "x-consumer-timeout": int32(1000), "x-delivery-limit": int32(20)})
	bodies := c.publish(t, "", "q", 0, 8)
	cfg, reason := Config{URL: c.url(), Queue: "q", Pause: time.Millisecond}, "consumer timeout"
	if !c.node.AtLeast(4, 3) { // these check timeouts only once a minute, and every peek counts
		cfg.Hold = 300 * time.Millisecond
		cfg.Accept = countingRisks()
		reason = "Each read of this queue counts"
	}
	r := run(t, cfg)
	r.untilReleased(t, 0, reason)
	c.ready(t, "q", 8)
	before := r.Status().Known
	must(t, r.LookOn())
	r.untilReleased(t, 0, "read again only on request")
	if st := r.Status(); st.Known == before || st.DeliveryCount > 1 {
		t.Errorf("Rescan has not read the queue once: %+v", st)
	}
	c.ready(t, "q", 8)
	if left := c.drained(t, "q"); !slices.Equal(slices.Sorted(slices.Values(left)), bodies) {
		t.Errorf("left in the queue: %v", left)
	}
}

func TestNodeCompatRaisedDeliveryCountEndsAutomaticPeeks(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	c.publish(t, "", "q", 0, 8)
	p, address := via(t, c.url())
	r := run(t, Config{URL: address, Queue: "q", ManagementURL: c.node.ManagementURL(), AcceptRedeliveryCount: true})
	holds := func(duplicates uint64) {
		until(t, "it holds the queue", func() bool { st := r.Status(); return st.Held == 8 && st.Known == duplicates })
	}
	holds(0)
	p.cut()
	reconnects := uint64(1)
	if !c.node.AtLeast(4, 3) { // the read needed consent, which it has used up
		reconnects = 0
		r.untilReleased(t, 0, "raised the delivery count")
		c.ready(t, "q", 8)
		must(t, r.LookOn())
	}
	holds(8)
	p.cut()
	r.untilReleased(t, reconnects, "raised the delivery count")
	c.ready(t, "q", 8)
	must(t, r.LookOn())
	holds(16)
	if st := r.Status(); st.DeliveryCount != 2 {
		t.Errorf("delivery count %d, want 2", st.DeliveryCount)
	}
	must(t, r.stop(t))
	c.ready(t, "q", 8)
}

func TestNodeCompatFreeRequeueKeepsPeekCyclesGoing(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum"})
	must(t, c.Publish("", "q", false, false, amqp.Publishing{Headers: amqp.Table{stamps.DeliveryCount: int64(19)}}))
	c.publish(t, "", "q", 0, 3)
	r := run(t, Config{URL: c.url(), Queue: "q", Hold: 100 * time.Millisecond, Pause: time.Millisecond, Accept: countingRisks()})
	until(t, "several cycles", func() bool { st := r.Status(); return st.Released || st.Known >= 12 })
	if st := r.Status(); st.Released == c.node.AtLeast(4, 3) {
		t.Errorf("want further cycles only from RabbitMQ 4.3 on: %+v", st)
	}
}

func TestNodeCompatPeekLeavesUpstreamMessagesWhereTheyAre(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "upstream", amqp.Table{"x-queue-type": kind})
			c.publish(t, "", "upstream", 0, 50)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			c.publish(t, "", "q", 50, 3)
			c.node.Do(t, http.MethodPut, "parameters/federation-upstream/"+c.vhost+"/up",
				map[string]any{"value": map[string]any{"uri": c.url(), "queue": "upstream"}})
			c.policy(t, "policies", "^q$", "queues", map[string]any{"federation-upstream": "up"})
			until(t, "the link runs", func() bool {
				var links []struct{ Status string }
				return c.node.API(http.MethodGet, "federation-links/"+c.vhost, nil, &links) == nil && len(links) == 1 && links[0].Status == "running"
			})
			here := 3
			if kind == "quorum" && !c.node.AtLeast(3, 11) { // it negates consumer priorities
				here = 53
			}
			for i, want := range []string{"proceed federated?", "warn federated"} {
				r := run(t, Config{
					URL: c.url(), Queue: "q", ManagementURL: c.managements()[i], Hold: time.Second,
					Accept: countingRisks(),
				})
				st := r.untilState(t, source.Paused)
				must(t, r.stop(t))
				if found := outline(st.Preflight); len(r.bodies()) > here || !strings.Contains(found, want) {
					t.Fatalf("read %d and found %q, want %d and %q", len(r.bodies()), found, here, want)
				}
				c.ready(t, "q", here)
				c.ready(t, "upstream", 53-here)
			}
			run(t, Config{URL: c.url(), Queue: "q", Mode: source.Drain, AcceptLoss: true}).untilStored(t, 53)
		})
	}
}

// The first message keeps the highest count, and a nack that should be free raises that of the second.
func TestRisingCountBehindAHigherOneEndsAutomaticPeeks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{product: "RabbitMQ", version: "4.3.0", waiting: 2}
		var subscriptions int64
		s.consume = func(c *scriptConn, tag string, _ uint16, _ []byte) {
			count := []int64{15, subscriptions / 2}[subscriptions%2]
			c.deliver(tag, true, encode.Table(func(e *encode.Encoder) {
				e.Int64("n", subscriptions%2)
				e.Int64(stamps.DeliveryCount, count)
			}))
			subscriptions++
		}
		c, stop := s.start(t, Config{Hold: time.Minute})
		defer stop()
		time.Sleep(time.Hour)
		synctest.Wait()
		if st := c.Status(); !st.Released || st.GivenBack != 4 || !slices.Contains(st.Notes, releasedRaised.note()) {
			t.Errorf("want two cycles: %+v", st)
		}
	})
}

// A quorum queue without a leader answers 0 at once: here before the subscription, and for good after it.
func TestSnapshotOfASilentQuorumQueueIsIncomplete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &script{product: "RabbitMQ", version: "4.3.0"}
		s.consume = func(c *scriptConn, tag string, prefetch uint16, _ []byte) {
			if prefetch == 1 {
				s.waiting = 4
				c.deliver(tag, false, nil)
			} else {
				s.waiting, s.others = 0, ^uint32(0) // with its own, that makes 0 consumers
			}
		}
		c, stop := s.start(t, Config{Snapshot: true, Accept: []source.Risk{source.RiskDelayedRetry}}) // the script requeues nothing
		defer stop()
		for _, released := range []bool{false, true} {
			time.Sleep(2 * DefaultDialTimeout)
			synctest.Wait()
			if st := c.Status(); st.Released != released || st.Unread != 4 {
				t.Errorf("want released %v and 4 unread: %+v", released, st)
			}
		}
	})
}
