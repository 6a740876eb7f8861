package broker

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

func TestNodeCompatAutoDeleteQueueKeepsItsMessages(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	for _, durable := range []bool{true, false} {
		queue := fmt.Sprint("durable-", durable)
		_, err := c.QueueDeclare(queue, durable, true, false, false, nil)
		must(t, err)
		c.publish(t, "", queue, 0, 5)
		for i, management := range c.managements() {
			want := []string{"refuse auto-delete, proceed federated?", "refuse auto-delete"}[i]
			r, _ := checked(t, Config{
				URL: c.url(), Queue: queue, Mode: source.Drain, AcceptLoss: true, ManagementURL: management,
			}, want)
			must(t, r.stop(t))
			peek := run(t, Config{URL: c.url(), Queue: queue, ManagementURL: management, Accept: []source.Risk{source.RiskAutoDelete}})
			peek.untilRead(t, 5)
			must(t, peek.stop(t))
			c.ready(t, queue, 5)
		}
	}
}

func TestNodeCompatFailingDeclaresCreateNothing(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	conn, err := amqp.Dial(c.url())
	must(t, err)
	defer func() { _ = conn.Close() }()
	s := &session{c: &Consumer{cfg: Config{Exchange: "missing"}}, connection: connection{conn: conn}, queue: "missing"}
	var q preflight.Queue
	var x preflight.Exchange
	must(t, s.askQueueByDeclare(&q))
	must(t, s.askExchangeByDeclare("missing", &x))
	if q.AutoDelete != unknown || x.Type != "" {
		t.Errorf("%+v, %+v", q, x)
	}
	for _, kind := range []string{"queues", "exchanges"} {
		if c.node.API(http.MethodGet, kind+"/"+c.vhost+"/missing", nil, nil) == nil {
			t.Errorf("one of the %s was created", kind)
		}
	}
}

func TestNodeCompatReadOnlyUserIsToldWhatCouldNotBeChecked(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, 5)
	user := c.user(t, "", "")
	r, _ := checked(t, Config{URL: user, Queue: "q"}, "proceed delay-queue?, proceed federated?")
	r.untilRead(t, 5)
	must(t, r.stop(t))
	c.ready(t, "q", 5)

	_, st := checked(t, Config{URL: user, Queue: "q", Mode: source.Drain, AcceptLoss: true}, "warn auto-delete?, proceed federated?")
	if len(st.Notes) != 1 || !strings.Contains(st.Notes[0], "Could not check whether queue \"q\" is auto-delete") {
		t.Errorf("notes: %q", st.Notes)
	}
}

func TestNodeCompatDelayQueueGetsAWarning(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "by-argument", amqp.Table{
		"x-expires": int32(3_600_000), "x-message-ttl": int32(600_000), "x-dead-letter-exchange": "",
	})
	c.declare(t, "by-policy", nil)
	c.declare(t, "ttl-only", amqp.Table{"x-message-ttl": int32(600_000)})
	c.policy(t, "policies", "^by-policy$", "queues", map[string]any{"message-ttl": 600_000, "dead-letter-exchange": "x"})
	for _, tc := range []struct{ queue, without, with string }{
		{"by-argument", "warn delay-queue, proceed federated?", "warn delay-queue"},
		{"by-policy", "proceed delay-queue?, proceed federated?", "warn delay-queue"},
		{"ttl-only", "proceed delay-queue?, proceed federated?", ""},
	} {
		for i, want := range []string{tc.without, tc.with} {
			r, _ := checked(t, Config{URL: c.url(), Queue: tc.queue, ManagementURL: c.managements()[i]}, want)
			must(t, r.stop(t))
		}
	}
}

// TestNodeCompatPolicyWithoutStatistics: with the metrics collector off, or just after a change, a
// queue's own entry in the management API does not show its policy or its depth.
func TestNodeCompatPolicyWithoutStatistics(t *testing.T) {
	testtier.Exhaustive(t)
	quiet := rabbittest.NewLazy(rabbittest.Options{Config: "management_agent.disable_metrics_collector = true"})
	t.Cleanup(quiet.Stop)
	for name, lazy := range map[string]*rabbittest.Lazy{"collector off": quiet, "just changed": node} {
		for _, kind := range []string{"policies", "operator-policies"} {
			t.Run(name+" "+kind, func(t *testing.T) {
				c := dialNode(t, lazy)
				c.declare(t, "q", amqp.Table{"x-queue-type": "quorum"})
				c.declare(t, "classic", nil)
				c.publish(t, "", "q", 0, 5)
				c.publish(t, "", "classic", 0, 7)
				c.policy(t, kind, "^(?!classic)", "queues", map[string]any{"delivery-limit": 2})
				cfg := Config{URL: c.url(), Queue: "q", AcceptRedeliveryCount: true, ManagementURL: c.node.ManagementURL()}
				want := "warn redelivery-count, refuse low-limit"
				if c.freeRequeue() {
					want = "warn low-limit"
				}
				for range 3 {
					r, _ := checked(t, cfg, want)
					must(t, r.stop(t))
				}
				c.ready(t, "q", 5)
				l, err := NewLister(cfg)
				must(t, err)
				until(t, "the list has the depth and the limit", func() bool {
					got, err := l.List(t.Context(), "")
					must(t, err)
					if q := got.List[0]; lazy == quiet && !q.DepthUnknown && q.Ready != 7 {
						t.Fatalf("%+v", got.List[0])
					}
					return got.List[0].Ready == 7 && got.List[1].DeliveryLimit == 2
				})
			})
		}
	}
}

// unlimitedQuorum declares a quorum queue without a delivery limit.
func (c *client) unlimitedQuorum(t *testing.T, queue string, args amqp.Table) {
	t.Helper()
	args["x-queue-type"] = "quorum"
	if c.node.AtLeast(4, 0) {
		args["x-delivery-limit"] = int32(-1)
	}
	c.declare(t, queue, args)
}

func TestNodeCompatQuorumPeekReadsOnceAndKeepsTheOrder(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.unlimitedQuorum(t, "unlimited", amqp.Table{})
	c.declare(t, "limited", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	for _, queue := range []string{"unlimited", "limited"} {
		bodies := c.publish(t, "", queue, 0, 100)
		r := run(t, Config{
			URL: c.url(), Queue: queue, ManagementURL: c.node.ManagementURL(), AcceptRedeliveryCount: true,
			Window: 40, Hold: 300 * time.Millisecond, Pause: time.Millisecond,
		})
		rescans := uint64(2)
		if c.freeRequeue() { // peek cycles by itself, at no cost
			rescans = 0
			until(t, "two cycles have ended", func() bool { return r.Status().GivenBack >= 2*40 })
			if st := r.Status(); st.Released || st.DeliveryCount != 0 {
				t.Errorf("%s: %+v, want further cycles and no counted delivery", queue, st)
			}
		}
		for cycle := range rescans {
			until(t, "it has requeued everything", func() bool { return r.Status().Released })
			c.ready(t, queue, 100)
			if st := r.Status(); st.State != source.Paused || !st.NextAttempt.IsZero() || st.DeliveryCount != cycle {
				t.Errorf("%s, cycle %d: %+v", queue, cycle, st)
			}
			if cycle == 0 {
				must(t, r.LookOn())
			}
		}
		if st := r.Status(); st.Reconnects != 0 || !slices.Equal(r.bodies(), bodies[:st.Stored]) {
			t.Errorf("%s: %d reconnects, shown: %v", queue, st.Reconnects, r.bodies())
		}
		must(t, r.stop(t))
		left := c.drained(t, queue)
		if first := slices.Index(left, bodies[0]); c.freeRequeue() && first > 0 && first < 40 {
			// RabbitMQ 4.3 appends what is requeued to what was requeued before. So the last cycle, which the stop
			// may have cut short, rotates the window.
			left = slices.Concat(left[first:40], left[:first], left[40:])
		}
		if !slices.Equal(left, bodies) {
			t.Errorf("%s: left in the queue: %v", queue, left)
		}
	}
}

func TestNodeCompatQuorumPeekIsNotItsOwnOtherConsumer(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.unlimitedQuorum(t, "q", amqp.Table{"x-single-active-consumer": true})
	c.publish(t, "", "q", 0, 5)
	r := run(t, Config{URL: c.url(), Queue: "q", ManagementURL: c.node.ManagementURL(), AcceptRedeliveryCount: true})
	r.untilRead(t, 5)
	held := time.Now()
	until(t, "the broker was asked again", func() bool { return r.Status().ObservedAt.After(held) })
	if st := r.Status(); st.Consumers != 0 || st.Held != 5 || st.GivenBack != 0 {
		t.Errorf("%+v", st)
	}
	must(t, r.stop(t))
	c.ready(t, "q", 5)
}

func TestNodeCompatQuorumPeekIgnoresACopiedDeliveryCount(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(20)})
	for range 3 {
		must(t, c.Publish("", "q", false, false, amqp.Publishing{Headers: amqp.Table{stamps.DeliveryCount: int64(19)}}))
	}
	c.ready(t, "q", 3)
	r := run(t, Config{URL: c.url(), Queue: "q", ManagementURL: c.node.ManagementURL(), AcceptRedeliveryCount: true})
	r.untilRead(t, 3)
	if st := r.Status(); st.Error != "" || st.DeliveryCount != 0 {
		t.Errorf("%+v", st)
	}
	must(t, r.stop(t))
	c.ready(t, "q", 3)
}

// TestNodeCompatNegativeDeliveryLimit: -1 means "unlimited" only from RabbitMQ 4.0 on.
func TestNodeCompatNegativeDeliveryLimit(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(-1)})
	c.publish(t, "", "q", 0, 5)
	cfg := Config{URL: c.url(), Queue: "q", ManagementURL: c.node.ManagementURL(), AcceptRedeliveryCount: true}
	want, left := "warn redelivery-count", 5
	switch {
	case c.freeRequeue():
		want = ""
	case !c.node.AtLeast(4, 0):
		want, left = want+", refuse low-limit", 4
	}
	r, _ := checked(t, cfg, want)
	must(t, r.stop(t))
	c.ready(t, "q", 5)
	m, _, err := c.Get("q", false)
	must(t, err)
	must(t, m.Nack(false, true))
	if got := c.drained(t, "q"); len(got) != left {
		t.Errorf("after one requeue the queue has %v", got)
	}
}

func TestVersion4RestartedDrainLeavesTheUndeliverableMessage(t *testing.T) {
	t.Parallel()
	c := dialNode(t, node4)
	for _, exitOnError := range []bool{false, true} {
		queue, dir := fmt.Sprint("q-", exitOnError), filepath.Join(t.TempDir(), "history")
		c.declare(t, queue, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(3)})
		c.publish(t, "", queue, 0, 5)
		c.amqp1Send(t, queue, undeliverables()["uuid"])
		c.publish(t, "", queue, 5, 5)
		var last source.Status
		for range 6 {
			kept := openHistory(t, dir, history.Config{})
			r := run(t, Config{URL: c.url(), Queue: queue, Mode: source.Drain, History: kept, ExitOnError: exitOnError})
			last = r.untilState(t, source.Stopped)
			_ = r.stop(t)
			must(t, kept.Close())
			// The failure may swallow acks, so that stored messages are still in the queue.
			until(t, "the unacked messages are back", func() bool { return c.waiting(t, queue) >= 6 })
		}
		c.ready(t, queue, 6)
		if outline(last.Preflight) != "refuse undeliverable, proceed federated?" {
			t.Errorf("%s: %+v", queue, last)
		}
		// Once the message is gone, the same command continues.
		_, err := c.QueuePurge(queue, false)
		must(t, err)
		c.publish(t, "", queue, 10, 2)
		r := run(t, Config{URL: c.url(), Queue: queue, Mode: source.Drain, History: openHistory(t, dir, history.Config{})})
		r.untilKept(t, 7)
		must(t, r.stop(t))
		c.ready(t, queue, 0)
	}
}
