package broker

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/demoserver"
)

func TestOutlookStep(t *testing.T) {
	const mib = 1 << 20
	for name, tc := range map[string]struct {
		outlook
		want int
	}{
		"after one small message": {outlook{held: 1, size: 100, stepsLeft: anySteps, headroom: 256 * mib}, 7},
		"after many":              {outlook{held: 1000, size: 100, stepsLeft: anySteps, headroom: 256 * mib}, 7000},
		"large messages":          {outlook{held: 50, size: 4 * mib, stepsLeft: anySteps, headroom: 256 * mib}, 4},
		"larger than a step":      {outlook{held: 50, size: 100 * mib, stepsLeft: anySteps, headroom: 256 * mib}, 1},
		"little memory":           {outlook{held: 50, size: mib, stepsLeft: anySteps, headroom: 8 * mib}, 2},
		"large ones ahead":        {outlook{held: 500, size: 100, unexplained: 800 * mib, stepsLeft: anySteps, headroom: 256 * mib}, 8},
		"with memory for them":    {outlook{held: 500, size: 100, unexplained: 800 * mib, stepsLeft: anySteps, headroom: 4000 * mib}, 3500},
		"few steps left":          {outlook{held: 1, remaining: 79, size: 10 * mib, stepsLeft: 31, headroom: 256 * mib}, 3},
		"too few steps left":      {outlook{held: 50, remaining: 900, size: 10 * mib, stepsLeft: 12, headroom: 256 * mib}, 6},
		"too few, accepted":       {outlook{held: 50, remaining: 900, size: 10 * mib, stepsLeft: 12, unbounded: true}, 91},
	} {
		if got := tc.step(); got != tc.want {
			t.Errorf("%s: got %d, want %d", name, got, tc.want)
		}
	}
}

func TestAfterStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		progress := func() uint64 { return unsigned(int64(min(time.Since(start), time.Minute))) }
		expired := make(chan struct{})

		stop := afterStall(time.Second, progress, func() { close(expired) })
		<-expired

		if got := time.Since(start); got != time.Minute+time.Second || stop() {
			t.Errorf("it expired after %s, want a second after a minute of progress", got)
		}
	})
}

func TestStepperExpectsLargeMessagesFromTheStatistics(t *testing.T) {
	for name, tc := range map[string]struct {
		listed, bytes int64
		want          int
	}{
		"all are small":      {180, 18_000, 448},
		"large ones follow":  {180, 800 << 20, 8},
		"the statistics lag": {100, 10_000, 8},
	} {
		s := &session{c: &Consumer{host: &host{api: management.NewAPI(nil, nil)}}, sink: &sink{}}
		s.managed.Queue = &management.Queue{Ready: &tc.listed, BodyBytes: &tc.bytes}
		p := newStepper(s, 180)
		p.headroomKnown = true
		s.sink.received.Add(6400)

		if got, _ := p.next(t.Context(), 64, 116, anySteps); got != tc.want {
			t.Errorf("%s: got %d, want %d", name, got, tc.want)
		}
	}
}

// stepWriter adds up the bytes of each subscription.
type stepWriter struct {
	bytes    map[string]uint64
	messages uint64
}

func (w *stepWriter) Begin(d *wire.Delivery, _ time.Time) {
	w.bytes[string(d.ConsumerTag)] += d.BodySize
}
func (w *stepWriter) Body([]byte) {}
func (w *stepWriter) Abort()      {}

func (w *stepWriter) Commit() uint64 {
	w.messages++
	return w.messages
}

// readOnce reads queue q as a snapshot, or for an action that calls meanwhile where it would wait for a person.
func readOnce(t *testing.T, way string, cfg Config, meanwhile func()) *stepWriter {
	t.Helper()
	w := &stepWriter{bytes: map[string]uint64{}}
	cfg.Scan = ScanWhole
	cfg.Accept = []source.Risk{source.RiskRedeliveryCount, source.RiskUnknownLimit}

	if way == "action" {
		router, err := NewRouter(cfg)
		must(t, err)
		defer router.Close()
		must(t, router.Hold(t.Context(), "q", &keepingAction{Writer: w}, func(context.Context, action.Held) error {
			meanwhile()
			return nil
		}))
		return w
	}

	cfg.Queue = "q"
	cfg.Writer = w
	cfg.Snapshot = true
	cfg.ExitOnError = true
	r := run(t, cfg)
	until(t, "the snapshot has ended", func() bool { return r.Status().Released || len(r.done) > 0 })
	must(t, r.stop(t))
	return w
}

func (c *client) publishSized(t *testing.T, n, size int) (bodies []string) {
	t.Helper()
	for i := range n {
		body := strconv.Itoa(i) + strings.Repeat(" ", size)
		bodies = append(bodies, body)
		confirm, err := c.PublishWithDeferredConfirm("", "q", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, Body: []byte(body)})
		must(t, err)
		if !confirm.Wait() {
			t.Fatal("a message was not confirmed")
		}
	}
	return bodies
}

// onEachQueueType runs a test with a classic queue q, and with a quorum queue.
func onEachQueueType(t *testing.T, test func(t *testing.T, c *client, kind string)) {
	t.Helper()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "q", amqp.Table{"x-queue-type": kind})
			test(t, c, kind)
		})
	}
}

func TestNodeCompatReadingIsBoundedInBytes(t *testing.T) {
	t.Parallel()
	onEachQueueType(t, func(t *testing.T, c *client, kind string) {
		sent := c.publishSized(t, 10, 3<<20)

		for _, way := range []string{"snapshot", "action"} {
			c.ready(t, "q", len(sent))
			w := readOnce(t, way, Config{URL: c.url()}, func() {})
			if w.messages != 10 {
				t.Errorf("%s, %s: %d messages were read, want 10", kind, way, w.messages)
			}
			for tag, bytes := range w.bytes {
				if bytes > reading.InFlightBytes {
					t.Errorf("%s, %s: %q had %d bytes in flight, want at most %d", kind, way, tag, bytes, reading.InFlightBytes)
				}
			}
		}

		c.ready(t, "q", len(sent))
		if !slices.Equal(c.drained(t, "q"), sent) {
			t.Errorf("%s: the queue has changed", kind)
		}
	})
}

// One message takes longer than any of the timeouts.
func TestNodeReadingOverASlowLink(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	for way, size := range map[string]int{"snapshot": 400_000, "action": 1_000_000} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			c := newClient(t)
			c.declare(t, "q", nil)
			c.publish(t, "", "q", 0, 1)
			c.publishSized(t, 1, size)
			link, url := through(t, c.url())
			link.add(t, "bandwidth", "downstream", `"rate":100`)

			if w := readOnce(t, way, Config{URL: url, DialTimeout: 3 * time.Second}, func() {}); w.messages != 2 {
				t.Errorf("%d messages were read, want 2", w.messages)
			}
			c.ready(t, "q", 2)
		})
	}
}

func TestNodeCompatReadingOnceLeavesArrivalsToTheConsumer(t *testing.T) {
	t.Parallel()
	onEachQueueType(t, func(t *testing.T, c *client, kind string) {
		worker := c.another(t)
		deliveries, err := worker.Consume("q", "worker", true, false, false, false, nil)
		must(t, err)
		publisher := c.another(t)

		// Each message is published when the one before it has reached the consumer.
		passed := make(chan amqp.Delivery, 1)
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			for d := range deliveries {
				select {
				case passed <- d:
				default:
				}
				_ = publisher.Publish("", "q", false, false, amqp.Publishing{}) // flows notices a failure
			}
		}()
		c.publish(t, "", "q", 0, 1)
		flows := func() {
			for range 5 {
				until(t, "the consumer gets the next message", func() bool { return len(passed) > 0 })
				<-passed
			}
		}

		for _, way := range []string{"action", "snapshot"} {
			flows()
			w := readOnce(t, way, Config{URL: c.url()}, flows)
			// A quorum queue does not obey priorities in every version, so a snapshot may see one for a moment.
			if w.messages > 0 && (way == "action" || kind == "classic") {
				t.Errorf("%s, %s: %d arrivals were taken, want none", kind, way, w.messages)
			}
		}
		flows()

		must(t, worker.Cancel("worker", false))
		<-ended
		must(t, worker.Close())
	})
}

// notifyingWriter calls onCommit before it stores a message.
type notifyingWriter struct {
	Writer
	onCommit func()
}

func (w notifyingWriter) Commit() uint64 {
	w.onCommit()
	return w.Writer.Commit()
}

func TestPeekOutwaitsASilenceBetweenSteps(t *testing.T) {
	testtier.Long(t)
	t.Parallel()
	const dialTimeout = 3 * time.Second
	server := listen(t, demoserver.Config{})
	publish(t, server, "q", 20)
	link, url := via(t, server.URL())

	cfg := Config{URL: url, Queue: "q", DialTimeout: dialTimeout, Archive: archive.New(archive.Config{})}
	cfg.Writer = notifyingWriter{cfg.Archive.Writer(), sync.OnceFunc(func() {
		link.freeze()
		time.AfterFunc(dialTimeout+time.Second, link.thaw)
	})}
	r := run(t, cfg)

	r.untilStored(t, 20)
	if n := r.Status().Reconnects; n != 0 {
		t.Errorf("got %d reconnects, want none", n)
	}
}
