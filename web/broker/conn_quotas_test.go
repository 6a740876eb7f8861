package broker

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// tenant is a virtual host of a hosted broker, with a user for the explorer.
type tenant struct {
	*client
	cfg  Config
	user string
}

func newTenant(t *testing.T, limits map[string]int) *tenant {
	t.Helper()
	c := newClient(t)
	x := &tenant{client: c, cfg: Config{
		URL: c.user(t, ".*", ".*"), Adaptive: true, Asks: true, Scan: ScanAuto, ManagementURL: c.node.ManagementURL(), Hosts: &Hosts{},
	}}
	login, err := url.Parse(x.cfg.URL)
	must(t, err)
	x.user = login.User.Username()

	for name, value := range limits {
		path := "user-limits/" + x.user
		if name == "max-queues" {
			path = "vhost-limits/" + c.vhost
		}
		c.node.Do(t, http.MethodPut, path+"/"+name, map[string]any{"value": value})
	}
	return x
}

// bound declares a queue that amq.direct feeds under its name.
func (x *tenant) bound(t *testing.T, queue string) {
	t.Helper()
	x.declare(t, queue, nil)
	must(t, x.QueueBind(queue, queue, "amq.direct", false, nil))
}

func (x *tenant) open(t *testing.T, queue string) *running {
	t.Helper()
	cfg := x.cfg
	cfg.Queue = queue
	return run(t, cfg)
}

func (x *tenant) openWorked(t *testing.T, queue string) *running {
	t.Helper()
	x.bound(t, queue)
	x.worker(t, queue, 10)
	return x.open(t, queue)
}

func (x *tenant) privateQueues(t *testing.T) (n int) {
	t.Helper()
	var listed []struct{ Name string }
	must(t, x.node.API(http.MethodGet, "queues/"+x.vhost+"?disable_stats=true&columns=name", nil, &listed))
	for _, q := range listed {
		if strings.HasPrefix(q.Name, "amq.gen-") || management.IsCopyName(q.Name) {
			n++
		}
	}
	return n
}

// quietSource is a queue in use whose arrivals only its copy can show.
type quietSource struct {
	*running
	worker      *worker
	stopSending func() (sent []string)
}

func (x *tenant) openQuiet(t *testing.T) *quietSource {
	t.Helper()
	x.bound(t, "quiet")
	q := &quietSource{worker: x.worker(t, "quiet", 10)}
	q.running = x.open(t, "quiet")
	q.untilStatus(t, "it is copied", func(s source.Status) bool {
		return s.Copying != nil && (s.Copying.Bindings == 1 || x.cfg.ManagementURL == "")
	})

	publisher := x.another(t)
	quit := make(chan struct{})
	sending := inBackground(func() (sent []string) {
		for {
			body := fmt.Sprint(len(sent))
			if publisher.Publish("amq.direct", "quiet", false, false, amqp.Publishing{Body: []byte(body)}) != nil {
				return sent
			}
			sent = append(sent, body)

			select {
			case <-quit:
				return sent
			case <-time.After(20 * time.Millisecond):
			}
		}
	})
	q.stopSending = sync.OnceValue(func() []string {
		close(quit)
		return sending()
	})
	t.Cleanup(func() { q.stopSending() })
	return q
}

func (q *quietSource) wantAllArrivals(t *testing.T) {
	t.Helper()
	sent := q.stopSending()
	if s := q.Status(); len(s.Gaps) > 0 {
		t.Fatalf("the quiet source's copy was interrupted: %+v", s.Gaps)
	}

	q.untilStored(t, uint64(len(sent)))
	sameMessages(t, "the quiet source", q.bodies(), sent)
	if _, redelivered := q.worker.handled(t, len(sent)); len(redelivered) > 0 {
		t.Errorf("the worker got %d messages marked as redelivered", len(redelivered))
	}
}

func statusText(s source.Status) string { return s.Error + " " + strings.Join(s.Notes, " ") }

func (r *running) untilNamed(t *testing.T, limit string) {
	t.Helper()
	r.untilStatus(t, "it names "+limit, func(s source.Status) bool { return strings.Contains(statusText(s), limit) })
}

func (x *tenant) publishMegabytes(t *testing.T, key string, messages, each int) {
	t.Helper()
	for i := range messages {
		must(t, x.Publish("amq.direct", key, false, false, amqp.Publishing{Body: bytes.Repeat([]byte{byte(i)}, each<<20)}))
	}
}

// neighbour opens a source, brings it into trouble, and closes it.
type neighbour struct {
	trouble string
	meet    func(*testing.T, *tenant)
}

func troubledNeighbours() []neighbour {
	return []neighbour{
		{"a flood that is closed", func(t *testing.T, x *tenant) {
			r := x.openWorked(t, "flood")
			r.untilBindings(t, 1)
			x.publishMegabytes(t, "flood", 20, 1)
			r.untilStored(t, 1)
			must(t, r.stop(t))
		}},
		{"a huge message in flight at the close", func(t *testing.T, x *tenant) {
			r := x.openWorked(t, "huge")
			r.untilBindings(t, 1)
			x.publishMegabytes(t, "huge", 1, 10)
			until(t, "it is arriving", func() bool {
				k := r.follower.copier()
				return k != nil && k.s.sink.begun.Load()
			})
			must(t, r.stop(t))
		}},
		{"a deleted queue", func(t *testing.T, x *tenant) {
			x.bound(t, "deleted")
			r := x.open(t, "deleted")
			r.untilComplete(t, 0)
			_, err := x.QueueDelete("deleted", false, false, false)
			must(t, err)
			r.untilKind(t, KindNotFound)
			must(t, r.stop(t))
		}},
		{"a refused bind", func(t *testing.T, x *tenant) {
			x.node.Do(t, http.MethodPut, "permissions/"+x.vhost+"/"+x.user, map[string]string{"configure": ".*", "write": ".*", "read": "^(?!secret$).*"})
			must(t, x.ExchangeDeclare("secret", amqp.ExchangeFanout, true, false, false, false, nil))
			x.declare(t, "refused", nil)
			must(t, x.QueueBind("refused", "", "secret", false, nil))
			r := x.openWorked(t, "refused")
			r.untilStatus(t, "one binding is skipped", func(s source.Status) bool {
				return s.Copying != nil && s.Copying.Bindings == 1 && s.Copying.Skipped == 1
			})
			must(t, r.stop(t))
		}},
		{"a queue that hangs at the close", func(t *testing.T, x *tenant) {
			x.bound(t, "hangs")
			r := x.open(t, "hangs")
			r.untilComplete(t, 0)
			x.node.Eval(t, fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<"hangs">>)),
				spawn(fun() -> erlang:suspend_process(amqqueue:get_pid(Q)), timer:sleep(9000) end).`, x.vhost))
			time.Sleep(time.Second) // for the next count
			must(t, r.stop(t))
		}},
	}
}

func TestNodeQuietSourceBesideTroubledNeighbours(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for name, quota := range map[string]struct {
		limits map[string]int
		named  string // by the last of many more queues
	}{
		"no quota":                 {},
		"connections":              {limits: map[string]int{"max-connections": 1}},
		"channels":                 {map[string]int{"max-channels": 10}, "max-channels 10"},
		"channels and connections": {map[string]int{"max-channels": 10, "max-connections": 2}, "max-channels 10"},
		"queues":                   {map[string]int{"max-queues": 20}, "max-queues 20"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			x := newTenant(t, quota.limits)
			var link toxic
			link, x.cfg.URL = through(t, x.cfg.URL)
			link.add(t, "bandwidth", "downstream", `"rate":1250`) // 10 Mbit/s
			quiet := x.openQuiet(t)

			for _, n := range troubledNeighbours() {
				t.Log(n.trouble)
				n.meet(t, x)
			}

			var last *running
			for i := range 8 {
				last = x.openWorked(t, fmt.Sprint("more.", i))
				last.untilStatus(t, "it is open or refused", func(s source.Status) bool { return s.State.Ready() || s.Error != "" })
			}
			if quota.named == "" {
				last.untilBindings(t, 1)
			} else {
				last.untilNamed(t, quota.named)
			}
			quiet.wantAllArrivals(t)
		})
	}
}

func TestNodeCompatQueueThatDoesNotFitIsReadOnceAnotherCloses(t *testing.T) {
	t.Parallel()
	x := newTenant(t, map[string]int{"max-channels": 5})
	quiet := x.openQuiet(t)
	second := x.openWorked(t, "second")
	second.untilBindings(t, 1)

	x.bound(t, "third")
	sent := x.publish(t, "", "third", 0, 5)
	third := x.open(t, "third")
	third.untilNamed(t, "max-channels 5")

	must(t, second.stop(t))
	third.untilComplete(t, 5)
	sameMessages(t, "the third queue", third.bodies(), sent)
	quiet.wantAllArrivals(t)
}

func TestNodeChannelsGoToSteadySourcesInTheOrderGiven(t *testing.T) {
	t.Parallel()
	for mode, arguments := range map[source.Mode]amqp.Table{source.Drain: nil, source.Peek: nil, source.Stream: {"x-queue-type": "stream"}} {
		t.Run(string(mode), func(t *testing.T) {
			t.Parallel()
			x := newTenant(t, map[string]int{"max-channels": 10})
			var consumers []*Consumer
			for i := range 6 {
				cfg := Config{
					URL: x.cfg.URL, ManagementURL: x.cfg.ManagementURL, Hosts: x.cfg.Hosts, Archive: archive.New(archive.Config{}),
					Mode: mode, Queue: fmt.Sprint("q", i), Offset: "first", AcceptLoss: true,
				}
				x.declare(t, cfg.Queue, arguments)
				x.publish(t, "", cfg.Queue, 0, 1)
				c, err := New(cfg)
				must(t, err)
				consumers = append(consumers, c)
			}

			var running sync.WaitGroup
			t.Cleanup(running.Wait)
			for i, c := range slices.Backward(consumers) {
				running.Go(func() { _ = c.Run(t.Context()) })
				until(t, fmt.Sprint("queue ", i, " is read if it is among the first five"), func() bool {
					s := c.Status()
					return (i < 5 && s.Stored == 1) || (i == 5 && strings.Contains(s.Error, "max-channels 10"))
				})
			}
		})
	}
}

func TestNodeQueueIsCheckedAtTheConnectionLimit(t *testing.T) {
	t.Parallel()
	x := newTenant(t, map[string]int{"max-connections": 1})
	quiet := x.openQuiet(t)
	x.bound(t, "second")
	x.worker(t, "second", 10)

	cfg := x.cfg
	cfg.Queue = "second"
	result, err := Preflight(t.Context(), cfg)
	if err != nil || !result.Copies || x.copyParts(t) != guardedCopy {
		t.Errorf("got %+v, %v, and %s; want a copy, and only that of the quiet source", result, err, x.copyParts(t))
	}
	quiet.wantAllArrivals(t)
}

func TestNodeCompatChannelsOfAnApplicationWithTheSameLogin(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	x := newTenant(t, map[string]int{"max-channels": 10})
	quiet := x.openQuiet(t)

	application, err := amqp.Dial(x.cfg.URL)
	must(t, err)
	t.Cleanup(func() { _ = application.Close() })
	for range 7 {
		_, err := application.Channel()
		must(t, err)
	}
	until(t, "the broker has counted them", func() bool {
		return strings.Contains(x.node.Eval(t, fmt.Sprintf(`rabbit_channel_tracking:count_tracked_items_in({user, <<%q>>}).`, x.user)), "9")
	})

	second := x.openWorked(t, "second")
	second.untilNamed(t, "user limit of")
	must(t, application.Close())
	second.untilBindings(t, 1)
	quiet.wantAllArrivals(t)
}

func TestNodeCompatChannelLimitWithoutTheAPI(t *testing.T) {
	t.Parallel()
	x := newTenant(t, map[string]int{"max-channels": 10})
	x.cfg.ManagementURL = ""
	x.traceOn(t)
	quiet := x.openQuiet(t)

	var last *running
	for i := range 6 {
		last = x.openWorked(t, fmt.Sprint("more.", i))
		last.untilStatus(t, "it is open or refused", func(s source.Status) bool { return s.State.Ready() || s.Error != "" })
	}
	last.untilStatus(t, "it names the limit", func(s source.Status) bool { return strings.Contains(s.Error, "limit") })
	quiet.wantAllArrivals(t)
}

func TestNodeCompatPrivateQueuesLeaveRoomForApplications(t *testing.T) {
	t.Parallel()
	x := newTenant(t, map[string]int{"max-queues": 20})
	for i := range 12 {
		x.bound(t, fmt.Sprint("idle.", i))
	}
	x.bound(t, "quiet")
	x.bound(t, "worked")

	var idle []*running
	for i := range 12 {
		idle = append(idle, x.open(t, fmt.Sprint("idle.", i)))
	}
	for i, r := range idle {
		r.untilComplete(t, 0)
		x.publish(t, "amq.direct", r.cfg.Queue, i, 1)
	}
	for _, r := range idle { // copied or reread
		r.untilComplete(t, 1)
	}
	if n := x.privateQueues(t); n > 3 {
		t.Errorf("%d temporary queues, want at most half of the 6 that are free", n)
	}

	// Queues in use come first, also where the explorer cannot ask.
	x.cfg.Asks = false
	quiet := x.openQuiet(t)
	worker := x.worker(t, "worked", 10)
	worked := x.open(t, "worked")
	worked.untilBindings(t, 1)

	for i := range 3 {
		x.declare(t, fmt.Sprint("late.", i), nil)
	}
	worked.untilNamed(t, "max-queues 20")
	until(t, "one temporary queue is left", func() bool { return x.privateQueues(t) == 1 })
	x.publish(t, "amq.direct", "worked", 0, 50)
	if _, redelivered := worker.handled(t, 50); len(redelivered) > 0 || worked.Status().Sampling != nil {
		t.Errorf("the queue without a copy was sampled: %d redelivered", len(redelivered))
	}

	_, err := x.QueueDelete("late.0", false, false, false)
	must(t, err)
	worked.untilStatus(t, "it is copied, and names no limit", func(s source.Status) bool {
		return s.Copying != nil && s.Copying.Bindings == 1 && !strings.Contains(statusText(s), "max-queues")
	})
	quiet.wantAllArrivals(t)
}
