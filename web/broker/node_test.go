package broker

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// client is a connection of the test's own to the node.
type client struct {
	*amqp.Channel
	vhost string
	node  *rabbittest.Node
}

// newClient connects to a virtual host of the test's own.
func newClient(t *testing.T) *client {
	t.Helper()
	return dialNode(t, node)
}

func dialNode(t *testing.T, lazy *rabbittest.Lazy) *client {
	t.Helper()
	n := lazy.Node(t)
	c := &client{vhost: n.VHost(t), node: n}
	c.connect(t)
	return c
}

func (c *client) connect(t *testing.T) {
	t.Helper()
	conn, err := amqp.Dial(c.url())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	if c.Channel, err = conn.Channel(); err != nil {
		t.Fatal(err)
	}
	if err := c.Confirm(false); err != nil {
		t.Fatal(err)
	}
}

// freeRequeue reports whether the node's quorum queues take a message back without counting it
// toward the delivery limit. Peek then reads them as it reads classic queues.
func (c *client) freeRequeue() bool { return c.node.AtLeast(4, 3) }

func (c *client) url() string { return c.node.URL(c.vhost) }

// declare creates a durable queue.
func (c *client) declare(t *testing.T, queue string, args amqp.Table) {
	t.Helper()
	if _, err := c.QueueDeclare(queue, true, false, false, false, args); err != nil {
		t.Fatal(err)
	}
}

// publish sends n persistent messages with the bodies from+1 to from+n and waits for the confirms.
func (c *client) publish(t *testing.T, exchange, key string, from, n int) (bodies []string) {
	t.Helper()
	var last *amqp.DeferredConfirmation
	for i := range n {
		body := fmt.Sprint(from + i + 1)
		bodies = append(bodies, body)
		var err error
		last, err = c.PublishWithDeferredConfirm(exchange, key, false, false, amqp.Publishing{
			DeliveryMode: amqp.Persistent, Body: []byte(body), Headers: amqp.Table{"n": int32(from + i + 1)},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if ok, err := last.WaitContext(ctx); !ok || err != nil {
		t.Fatalf("not confirmed: %v", err)
	}
	return bodies
}

// managed waits until the management API knows the queue.
func (c *client) managed(t *testing.T, queue string) {
	t.Helper()
	until(t, "the management API knows the queue", func() bool {
		return c.node.API(http.MethodGet, "queues/"+c.vhost+"/"+queue, nil, nil) == nil
	})
}

// ready waits until so many messages are ready in the queue and none is unacknowledged.
func (c *client) ready(t *testing.T, queue string, want int) {
	t.Helper()
	until(t, fmt.Sprintf("%d messages ready in %s", want, queue), func() bool {
		return c.waiting(t, queue) == want
	})
}

// waiting is how many messages are ready in the queue.
func (c *client) waiting(t *testing.T, queue string) int {
	t.Helper()
	q, err := c.QueueDeclarePassive(queue, true, false, false, false, nil)
	if err != nil {
		t.Fatal(err)
	}
	return q.Messages
}

// drained takes every message out of the queue.
func (c *client) drained(t *testing.T, queue string) (bodies []string) {
	t.Helper()
	for {
		m, ok, err := c.Get(queue, true)
		if err != nil {
			t.Fatal(err)
		}
		if !ok {
			return bodies
		}
		bodies = append(bodies, string(m.Body))
	}
}

func TestNodeCompatPeekRemovesNothingAndKeepsTheOrder(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	bodies := c.publish(t, "", "q", 0, 300)
	r := run(t, Config{URL: c.url(), Queue: "q", Window: 100})
	st := r.untilState(t, source.WindowFull)
	if st.Product != "RabbitMQ" || st.Version == "" || st.QueueType != "classic" || st.Held != 100 {
		t.Errorf("%+v", st)
	}
	if !slices.Equal(r.bodies(), bodies[:100]) {
		t.Errorf("shown: %v", r.bodies())
	}
	if err := r.stop(t); err != nil {
		t.Fatal(err)
	}
	if st := r.Status(); st.GivenBack != 100 {
		t.Errorf("given back: %d", st.GivenBack)
	}
	c.ready(t, "q", 300)
	if got := c.drained(t, "q"); !slices.Equal(got, bodies) {
		t.Errorf("the queue holds %d messages in another order: %v", len(got), got)
	}
}

// TestNodePeekLooksOn: a person sees what stands behind a full window, and the queue is as it was
// afterwards.
func TestNodePeekLooksOn(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	sent := c.publish(t, "", "q", 0, 25)
	r := run(t, Config{URL: c.url(), Queue: "q", Window: 10})
	for held := uint64(10); held <= 20; held += 10 {
		r.untilStored(t, held)
		until(t, "more can be looked at", func() bool { return r.Status().More == 10 })
		if s := r.Status(); s.Held != held || s.Window != held {
			t.Fatalf("%d of %d messages are held, want %d", s.Held, s.Window, held)
		}
		if err := r.LookOn(); err != nil {
			t.Fatal(err)
		}
	}
	r.untilRead(t, 25)
	if err := r.LookOn(); err == nil || !slices.Equal(r.bodies(), sent) {
		t.Errorf("%v; %v", err, r.bodies())
	}
	if err := r.stop(t); err != nil {
		t.Fatal(err)
	}
	c.ready(t, "q", 25)
	if left := c.drained(t, "q"); !slices.Equal(left, sent) {
		t.Errorf("the queue has %v", left)
	}
}

// TestLookOnHarmsNobody: nothing more is held of a queue that counts deliveries or that somebody
// else reads.
func TestLookOnHarmsNobody(t *testing.T) {
	c := &Consumer{cfg: Config{Window: 1000}}
	full := source.Status{QueueType: "classic", Window: 1000, Ready: 1, ObservedAt: time.Now()}
	for _, tt := range []struct {
		name   string
		change func(*source.Status)
		want   uint64
	}{
		{"a classic queue", func(*source.Status) {}, 1000},
		{"nearly all that AMQP allows", func(s *source.Status) { s.Window = MaxWindow - 5 }, 5},
		{"a quorum queue", func(s *source.Status) { s.QueueType = "quorum" }, 0},
		{"a queue of no known type", func(s *source.Status) { s.QueueType = "" }, 0},
		{"a delivery limit", func(s *source.Status) { s.DeliveryLimit = 20 }, 0},
		{"another consumer", func(s *source.Status) { s.Consumers = 1 }, 0},
		{"nothing behind it", func(s *source.Status) { s.Ready = 0 }, 0},
		{"not asked yet", func(s *source.Status) { s.ObservedAt = time.Time{} }, 0},
	} {
		s := full
		tt.change(&s)
		if got := c.more(&s); got != tt.want {
			t.Errorf("%s: %d more, want %d", tt.name, got, tt.want)
		}
	}
}

func TestNodeCompatPeekLooksAgainAndShowsOnce(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	c.publish(t, "", "q", 0, 20)
	for range 3 { // the same octets three times are three messages
		c.publish(t, "", "q", 999, 1)
	}
	r := run(t, Config{URL: c.url(), Queue: "q", Window: 50, Hold: 300e6, Pause: 100e6})
	until(t, "three looks", func() bool { return r.Status().GivenBack >= 3*23 })
	if n := r.archive.Snapshot().Last(); n != 23 {
		t.Errorf("%d messages stored of 23: %v", n, r.bodies())
	}
	c.publish(t, "", "q", 100, 2)
	c.publish(t, "", "q", 999, 1)
	r.untilStored(t, 26)
	given := r.Status().GivenBack
	until(t, "two more looks", func() bool { return r.Status().GivenBack >= given+2*26 })
	if n := r.archive.Snapshot().Last(); n != 26 {
		t.Errorf("%d messages stored of 26: %v", n, r.bodies())
	}
	if err := r.stop(t); err != nil {
		t.Fatal(err)
	}
	c.ready(t, "q", 26)
}

func TestNodeDrain(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", nil)
	bodies := c.publish(t, "", "q", 0, 2000)
	r := run(t, Config{URL: c.url(), Queue: "q", Mode: source.Drain, AcceptLoss: true})
	r.untilStored(t, 2000)
	if err := r.stop(t); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(r.bodies(), bodies) || r.Status().Acknowledged != 2000 {
		t.Errorf("%+v", r.Status())
	}
	c.ready(t, "q", 0)
}

func TestNodeCopyHarmsNobody(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	if err := c.ExchangeDeclare("events", "topic", true, false, false, false, nil); err != nil {
		t.Fatal(err)
	}
	c.declare(t, "q", nil)
	if err := c.QueueBind("q", "#", "events", false, nil); err != nil {
		t.Fatal(err)
	}
	r := run(t, Config{
		URL:           c.url(),
		Mode:          source.Copy,
		Exchange:      "events",
		Bindings:      []string{"order.*", "#.eu"},
		CopyMaxLength: 500,
		Accept:        widening(),
	})
	st := r.untilState(t, source.Consuming)
	if st.Name != "events" || st.Queue == "" {
		t.Errorf("%+v", st)
	}
	var info struct {
		Exclusive  bool `json:"exclusive"`
		AutoDelete bool `json:"auto_delete"`
		Arguments  map[string]any
	}
	if err := c.node.API(http.MethodGet, "queues/"+c.vhost+"/"+url.PathEscape(st.Queue), nil, &info); err != nil {
		t.Fatal(err)
	}
	if !info.Exclusive || !info.AutoDelete || info.Arguments["x-max-length"] != 500.0 ||
		info.Arguments["x-overflow"] != "drop-head" {
		t.Errorf("the copy's queue: %+v", info)
	}

	lister, err := NewLister(Config{URL: c.url(), ManagementURL: c.node.ManagementURL()})
	if err != nil {
		t.Fatal(err)
	}
	if listed, err := lister.List(t.Context(), ""); err != nil || len(listed.List) != 1 || listed.Total != 1 {
		t.Errorf("listed %+v, %v; want only q", listed, err)
	}
	if all, err := lister.DeadLetters(t.Context(), false); err != nil || len(all.Rest) != 1 {
		t.Errorf("the overview has %+v, %v; want only q", all, err)
	}

	want := c.publish(t, "events", "order.placed", 0, 10)
	c.publish(t, "events", "invoice.sent", 100, 5)
	want = append(want, c.publish(t, "events", "invoice.sent.eu", 200, 5)...)
	r.untilStored(t, 15)
	if !slices.Equal(r.bodies(), want) {
		t.Errorf("copied: %v", r.bodies())
	}
	if err := r.stop(t); err != nil {
		t.Fatal(err)
	}
	c.ready(t, "q", 20)
	until(t, "the copy's queue is gone", func() bool {
		return c.node.API(http.MethodGet, "queues/"+c.vhost+"/"+url.PathEscape(st.Queue), nil, nil) != nil
	})
}

// TestNodeCopyGaps: the status tells when the copy was not connected, and only that.
func TestNodeCopyGaps(t *testing.T) {
	c := newClient(t)
	if err := c.ExchangeDeclare("events", "topic", true, false, false, false, nil); err != nil {
		t.Fatal(err)
	}
	r := run(t, Config{URL: c.url(), Mode: source.Copy, Accept: widening(), Exchange: "events"})
	r.untilState(t, source.Consuming)
	c.publish(t, "events", "k", 0, 1)
	r.untilStored(t, 1)
	if gaps := r.Status().Gaps; len(gaps) > 0 {
		t.Errorf("%v before the connection was lost", gaps)
	}
	before := time.Now()
	c.node.Eval(t, `[catch rabbit_networking:close_connection(P, "test") || P <- rabbit_networking:connections()].`)
	until(t, "it has reconnected", func() bool { return r.Status().Reconnects == 1 })
	c.connect(t)
	c.publish(t, "events", "k", 1, 1)
	r.untilStored(t, 2)
	gaps := r.Status().Gaps
	if len(gaps) != 1 || gaps[0].From.Before(before) || !gaps[0].To.After(gaps[0].From) ||
		gaps[0].To.After(time.Now()) {
		t.Fatalf("%v", gaps)
	}
	for m := range r.archive.Snapshot().Forward(0) {
		if at := m.Received(); at.After(gaps[0].From) != (m.Seq() == 2) || at.Before(gaps[0].To) != (m.Seq() == 1) {
			t.Errorf("message %d arrived at %s", m.Seq(), at)
		}
	}
}

func TestNodeCompatPeekRefusesQuorumQueueWithoutReadingOneMessage(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "q", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(3)})
	c.publish(t, "", "q", 0, 10)
	r := run(t, Config{URL: c.url(), Queue: "q"})
	state, kind, stored := source.Stopped, KindQueueType, uint64(0)
	if c.freeRequeue() { // there is no reason to refuse
		state, kind, stored = source.Consuming, "", 10
		until(t, "the status counts all messages", func() bool { return r.Status().Stored >= stored })
	}
	st := r.untilState(t, state)
	if st.Kind != kind || st.QueueType != "quorum" || st.Stored != stored {
		t.Errorf("%+v", st)
	}
	must(t, r.stop(t))
	c.ready(t, "q", 10)
	m, ok, err := c.Get("q", false)
	if err != nil || !ok {
		t.Fatal(ok, err)
	}
	if n := m.Headers["x-delivery-count"]; n != nil && n != int64(0) {
		t.Errorf("the peek has cost a delivery: %v", n)
	}
	t.Log(st.Error)
}

func TestNodePeekOfAStreamIsRefused(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "s", amqp.Table{"x-queue-type": "stream"})
	r := run(t, Config{URL: c.url(), Queue: "s"})
	st := r.untilState(t, source.Stopped)
	if st.Kind != KindQueueType || st.QueueType != "stream" {
		t.Errorf("%+v", st)
	}
}

func TestNodeCompatStreamModeNeverRemovesFromAQueueThatIsNoStream(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			c.publish(t, "", "q", 0, 10)
			r := run(t, Config{URL: c.url(), Queue: "q", Mode: source.Stream, Offset: "first"})
			st := r.untilState(t, source.Stopped)
			if st.Kind != KindQueueType || st.Acknowledged != 0 {
				t.Errorf("%+v", st)
			}
			t.Log(st.Error)
			c.ready(t, "q", 10)
		})
	}
}

// TestNodeCompatTwoExplorersKnowOfEachOther: each sees how many others read the queue, and sees them go.
func TestNodeCompatTwoExplorersKnowOfEachOther(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			cfg := Config{
				URL:                   c.url(),
				Queue:                 "q",
				AcceptRedeliveryCount: true,
				ManagementURL:         c.node.ManagementURL(),
			}
			c.managed(t, "q")
			a, b := run(t, cfg), run(t, cfg)
			until(
				t,
				"each sees the other",
				func() bool { return a.Status().Consumers == 1 && b.Status().Consumers == 1 },
			)
			stopped := time.Now()
			if err := b.stop(t); err != nil {
				t.Fatal(err)
			}
			until(t, "one sees the other go", func() bool { return a.Status().Consumers == 0 })
			if st := a.Status(); st.State != source.Consuming || st.ObservedAt.Before(stopped) {
				t.Errorf("%+v", st)
			}
		})
	}
}
