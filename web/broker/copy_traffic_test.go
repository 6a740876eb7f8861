package broker

import (
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/history"
)

func (c *client) allTraffic() Config {
	return Config{URL: c.url(), Mode: source.Copy, AllTraffic: true, ManagementURL: c.node.ManagementURL()}
}

func (c *client) traceOff(t *testing.T) {
	t.Helper()
	c.node.SwitchTracing(func() { c.node.Do(t, http.MethodPut, "vhosts/"+c.vhost, map[string]any{"tracing": false}) })
}

func (r *running) untilTraced(t *testing.T) source.Status {
	t.Helper()
	return r.untilStatus(t, "the firehose suffices", func(s source.Status) bool { return !s.AllTraffic.TracedSince.IsZero() })
}

func TestNodeCompatAllTrafficWithoutTracing(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "billing", "order.*", "*.new")
	c.exchange(t, "inner", "fanout", nil, "audit", "")
	c.exchange(t, "rest", "fanout", nil, "unrouted", "")
	c.exchange(t, "risky", "direct", amqp.Table{"alternate-exchange": "rest"}, "billing", "k")
	must(t, c.ExchangeBind("inner", "order.#", "events", false, nil))

	r := run(t, c.allTraffic())
	left := r.untilLeftOut(t, `exchange "risky" has an alternate exchange`)
	if !strings.Contains(left.Text, "default exchange") || !slices.Equal(left.Tracing.On, []string{"rabbitmqctl trace_on -p " + c.vhost}) {
		t.Errorf("got %q and %+v", left.Text, left.Tracing)
	}

	if !c.sendMandatory(t, "events", "nothing", nil) {
		t.Error("an unroutable message was not returned")
	}
	for _, address := range [][2]string{{"", "billing"}, {"risky", "k"}, {"risky", "other"}, {"events", "order.new"}, {"inner", ""}} {
		c.sendMandatory(t, address[0], address[1], nil)
	}
	r.untilBodies(t, "risky other", "events order.new", "inner ")
	sameMessages(t, "at the alternate exchange", c.drained(t, "unrouted"), []string{"risky other"})

	must(t, r.stop(t))
	c.untilCopyParts(t, "")
}

func TestNodeCompatAllTrafficLeavesAnAutoDeleteExchangeAlone(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "billing", "order.*")
	must(t, c.ExchangeDeclare("ticks", "fanout", false, true, false, false, nil))
	must(t, c.QueueBind("billing", "", "ticks", false, nil))

	r := run(t, c.allTraffic())
	r.untilLeftOut(t, `exchange "ticks" is auto-delete`)
	c.sendMandatory(t, "ticks", "", nil)
	c.sendMandatory(t, "events", "order.new", nil)
	r.untilBodies(t, "events order.new")

	// A binding of ours would keep the exchange now, and delete it later, when the application has declared it again.
	must(t, c.QueueUnbind("billing", "", "ticks", nil))
	must(t, c.ExchangeDeclare("ticks", "fanout", false, true, false, false, nil))
	must(t, r.stop(t))
	must(t, c.ExchangeDeclarePassive("ticks", "fanout", false, true, false, false, nil))
}

func TestNodeCompatAllTrafficWithTracingIsComplete(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "billing", "order.*")
	c.traceOn(t)

	r := run(t, c.allTraffic())
	if s := r.untilTraced(t); s.Unseen().Missed || s.Copying.Bindings != 2 {
		t.Errorf("got %+v, want the firehose and the application's binding, and nothing missed", s.Copying)
	}
	if !c.sendMandatory(t, "events", "nothing", nil) {
		t.Error("an unroutable message was not returned")
	}
	c.sendMandatory(t, "", "billing", nil)
	c.sendMandatory(t, "events", "order.new", nil)
	c.drained(t, "billing") // deliveries are traced too
	c.sendMandatory(t, "events", "order.last", nil)
	r.untilBodies(t, "events nothing", " billing", "events order.new", "events order.last")
}

func TestNodeCompatAllTrafficWithTracingShowsDeadLetters(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.declare(t, "work", amqp.Table{"x-dead-letter-exchange": "failed"})
	c.declare(t, "delay", amqp.Table{"x-dead-letter-exchange": "jobs", "x-dead-letter-routing-key": "job", "x-message-ttl": 1})
	must(t, c.ExchangeDeclare("jobs", "direct", true, false, false, false, nil))
	must(t, c.QueueBind("work", "job", "jobs", false, nil))
	c.exchange(t, "failed", "fanout", nil, "parked", "")
	c.traceOn(t)

	r := run(t, c.allTraffic())
	r.untilTraced(t)
	const equal = 3
	for range equal {
		c.sendMandatory(t, "jobs", "job", nil)
		c.sendMandatory(t, "", "delay", nil)
	}
	r.untilStored(t, 3*equal) // the delayed ones are back
	for rejected := 0; rejected < 2*equal; {
		d, ok, err := c.Get("work", false)
		must(t, err)
		if ok {
			must(t, d.Reject(false))
			rejected++
		}
	}
	r.untilStored(t, 5*equal)
	c.sendMandatory(t, "jobs", "last", nil)
	s := r.untilStatus(t, "the last has come", func(source.Status) bool { return slices.Contains(r.bodies(), "jobs last") })

	got := map[string]int{}
	for m := range r.archive.Snapshot().Forward(0) {
		got[fmt.Sprintf("%s via %q", m.Body(), m.Unwrapped().Exchange())]++
		if header := m.Header(); m.Marks().Damaged || bytes.Contains(header.Payload(), []byte(archive.CopyQueuePrefix)) {
			t.Errorf("got the header %q, want a sound one without the temporary queue", header.Payload())
		}
	}
	want := map[string]int{
		`jobs job via "jobs"`: equal, `jobs job via "failed"`: equal, `jobs last via "jobs"`: 1,
		` delay via ""`: equal, ` delay via "jobs"`: equal, ` delay via "failed"`: equal,
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if s.Unseen().Missed || !strings.Contains(s.AllTraffic.Unseen, "default exchange") || !slices.Contains(s.Notes, s.AllTraffic.Unseen) {
		t.Errorf("got %+v with the notes %q, want it complete but for dead letters of the default exchange", s.Copying, s.Notes)
	}

	must(t, r.stop(t))
	for queue, want := range map[string]int{"work": 0, "delay": 0, "parked": 2 * equal} {
		if left := c.drained(t, queue); len(left) != want {
			t.Errorf("%s has %q, want %d messages", queue, left, want)
		}
	}
	c.untilCopyParts(t, "")
}

func TestNodeCompatAllTrafficCopiesForAUserWhoMayNotReadTheFirehose(t *testing.T) {
	t.Parallel()
	c := newClient(t)
	c.exchange(t, "events", "topic", nil, "billing", "order.*")
	c.traceOn(t)
	cfg := c.allTraffic()
	cfg.URL = c.user(t, ".*", ".*")
	c.node.Do(t, http.MethodPut, "permissions/"+c.vhost+"/user-"+c.vhost, map[string]string{"configure": ".*", "write": ".*", "read": "^(events|amq.gen|headerglass)"})

	r := run(t, cfg)
	if left := r.untilLeftOut(t, "default exchange"); !strings.Contains(left.Tracing.Obstacle, "may not read") {
		t.Errorf("got %+v, want the reason why tracing would not help", left.Tracing)
	}
	c.sendMandatory(t, "events", "order.new", nil)
	r.untilBodies(t, "events order.new")
}

// publishTwice sends each body twice in a row, until stop returns how many messages were confirmed.
func (c *client) publishTwice(t *testing.T, exchange, key string) (stop func() []string) {
	t.Helper()
	sender := c.another(t)
	var stopped atomic.Bool
	sent := inBackground(func() (bodies []string) {
		for n := 0; !stopped.Load(); n++ {
			body := fmt.Sprint(n / 2)
			confirm, err := sender.PublishWithDeferredConfirm(exchange, key, false, false, amqp.Publishing{
				Body: []byte(body), Timestamp: time.Unix(time.Now().UnixMilli(), 0), Headers: amqp.Table{"z": 1, "BCC": []any{"hidden"}},
			})
			if err != nil || !confirm.Wait() {
				t.Errorf("message %d was not confirmed: %v", n, err)
				break
			}
			bodies = append(bodies, body)
			time.Sleep(2 * time.Millisecond)
		}
		return bodies
	})

	stop = func() []string {
		stopped.Store(true)
		return sent()
	}
	t.Cleanup(func() { stop() })
	return stop
}

func TestNodeCompatAllTrafficChangesOverBesideAPublisher(t *testing.T) {
	t.Parallel()
	for _, kept := range []string{"in memory", "in a history"} {
		t.Run(kept, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.exchange(t, "events", "topic", nil, "billing", "order.*")
			cfg := c.allTraffic()
			if kept == "in a history" {
				cfg.History = openHistory(t, filepath.Join(t.TempDir(), "history"), history.Config{})
			}
			r := run(t, cfg)
			r.untilLeftOut(t, "default exchange")

			stop := c.publishTwice(t, "events", "order.new")
			r.untilStatus(t, "copies arrive", func(s source.Status) bool { return s.Stored > 0 })
			c.traceOn(t)
			if s := r.untilTraced(t); !s.Unseen().Missed || s.StillMisses() {
				t.Errorf("got %+v, want only the earlier time to be incomplete", s.Copying)
			}
			sent := stop()
			c.sendMandatory(t, "events", "last", nil)
			r.untilBodies(t, append(sent, "events last")...)

			c.traceOff(t)
			r.untilLeftOut(t, "default exchange")
			if s := r.Status(); len(s.Gaps) != 1 || !s.AllTraffic.TracedSince.IsZero() {
				t.Errorf("got gaps %v and %+v, want one gap", s.Gaps, s.AllTraffic)
			}
			c.sendMandatory(t, "events", "order.again", nil)
			r.untilBodies(t, append(sent, "events last", "events order.again")...)
		})
	}
}

func TestClusterAllTrafficShowsEachMessageOnceWhereOneNodeTraces(t *testing.T) {
	testtier.Exhaustive(t)
	rabbittest.Require(t, rabbittest.Version42)
	cluster, err := rabbittest.StartCluster(2, rabbittest.Options{Version: rabbittest.Version42})
	must(t, err)
	t.Cleanup(cluster.Stop)

	traced := &client{node: cluster.Nodes[0], vhost: cluster.Nodes[0].VHost(t)}
	untraced := &client{node: cluster.Nodes[1], vhost: traced.vhost}
	traced.connect(t)
	untraced.connect(t)
	traced.exchange(t, "events", "topic", nil, "billing", "order.*")
	traced.node.Ctl(t, "trace_on", "-p", traced.vhost)

	r := run(t, traced.allTraffic())
	r.untilLeftOut(t, "between nodes")
	first := traced.publishTwice(t, "events", "order.new")
	second := untraced.publishTwice(t, "events", "order.new")
	r.untilStatus(t, "both have published", func(s source.Status) bool { return s.Stored > 1000 })
	sent := slices.Concat(first(), second())
	traced.sendMandatory(t, "events", "last", nil)

	r.untilStored(t, uint64(len(sent)+1))
	sameMessages(t, "stored", slices.Sorted(slices.Values(r.bodies())), slices.Sorted(slices.Values(append(sent, "events last"))))
	if s := r.Status(); !s.Unseen().Missed || !s.AllTraffic.TracedSince.IsZero() {
		t.Errorf("got %+v and %+v, want no claim of complete coverage", s.Copying, s.AllTraffic)
	}
}
