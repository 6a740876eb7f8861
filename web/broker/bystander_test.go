package broker

import (
	"cmp"
	"flag"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

var bystanderSeed = flag.Uint64("bystander", 0, "the first seed of TestNodeCompatBystander")

// wayOfReading is a row of the bystander test. Every way of reading a queue that is in use has one.
type wayOfReading struct {
	name  string
	seeds uint64
	// fit changes a wiring that this way does not apply to.
	fit func(*wiring)
	// read starts and stops headerglass while the applications work.
	read func(*testing.T, *world, Config)
	// requeues allows redelivered flags and another order. Nothing else may ever differ.
	requeues bool
}

func waysOfReading() []wayOfReading {
	return []wayOfReading{
		{name: "default", seeds: 4, read: func(t *testing.T, w *world, cfg Config) {
			cfg.Adaptive = true
			copyTwice(t, w, cfg)
		}},
		{name: "queue copy", seeds: 4, read: func(t *testing.T, w *world, cfg Config) {
			cfg.Mode = source.Copy
			copyTwice(t, w, cfg)
		}},
		{name: "exchange copy", seeds: 1, fit: func(w *wiring) { w.Exchange = "topic" }, read: func(t *testing.T, w *world, cfg Config) {
			copyTwice(t, w, Config{
				URL: cfg.URL, ManagementURL: cfg.ManagementURL, Mode: source.Copy, Exchange: w.name, Bindings: []string{w.bindingKey()},
			})
		}},
		{name: "backlog", seeds: 2, requeues: true, read: copyWithBacklog},
		{name: "sample without the API", seeds: 2, requeues: true, read: func(t *testing.T, w *world, cfg Config) {
			cfg.Adaptive = true
			cfg.ManagementURL = ""
			sampleTwice(t, w, cfg)
		}},
		{name: "sample without rights", seeds: 2, requeues: true, read: func(t *testing.T, w *world, cfg Config) {
			cfg.Adaptive = true
			cfg.URL = w.user(t, "", "")
			sampleTwice(t, w, cfg)
		}},
		{name: "snapshot", seeds: 2, requeues: true, read: func(t *testing.T, w *world, cfg Config) {
			w.send(t, 40)
			cfg.Snapshot = true
			r := run(t, cfg)
			r.untilStored(t, 1)
			w.sendUntil(t, "it has requeued", func() bool { return r.Status().Released })
			r.stopAmid(t, w)
		}},
		{name: "peek at expiring messages", seeds: 4, requeues: true, read: sampleTwice,
			fit: func(w *wiring) { w.TTL = cmp.Or(w.TTL, "expiration") }},
		{name: "move", seeds: 2, requeues: true, read: takeFromBacklog(action.Request{Verb: action.Move, To: "parking"}, true)},
		{name: "delete without the API", seeds: 2, requeues: true, read: takeFromBacklog(action.Request{Verb: action.Delete}, false)},
		{name: "redrive to a neighbor", seeds: 4, read: redriveToNeighbor},
		{name: "live comparison", seeds: 1, fit: func(w *wiring) { w.Exchange = "topic" }, read: copyBaselineAmid},
	}
}

// TestNodeCompatBystander runs a publisher and a consumer beside headerglass and alone, and compares what they see.
//
// If you add a way of reading queues, or a new action, add a row for it to waysOfReading.
// TestNodeCompatBystander_NodeEnds does the same in a cluster of three nodes, from RabbitMQ 4.2 on.
func TestNodeCompatBystander(t *testing.T) {
	t.Parallel()
	next := *bystanderSeed
	for _, way := range waysOfReading() {
		for range way.seeds {
			wired := drawWiring(next)
			if way.fit != nil {
				way.fit(&wired)
			}
			t.Run(fmt.Sprintf("%s/%d", way.name, next), func(t *testing.T) {
				t.Parallel()
				t.Logf("%+v", wired)
				compareWithAlone(t, newClient(t), way, wired)
			})
			next++
		}
	}
}

func compareWithAlone(t *testing.T, c *client, way wayOfReading, wired wiring) {
	watched := c.newWorld(t, "watched", wired)
	cfg := Config{URL: c.url(), Queue: "watched", ManagementURL: c.node.ManagementURL()}
	if wired.Alternate {
		cfg.Accept = append(cfg.Accept, source.RiskAlternate)
	}
	if way.requeues {
		cfg.Accept = append(cfg.Accept, source.RiskRedeliveryCount, source.RiskUnknownLimit, source.RiskSharedQueue)
	}
	way.read(t, watched, cfg)
	got := watched.end(t)

	alone := c.newWorld(t, "alone", wired)
	alone.worker.resume()
	alone.send(t, watched.sent/worldBatch)
	want := alone.end(t)

	if way.requeues {
		got.Redelivered = nil
		slices.Sort(got.Delivered)
		slices.Sort(want.Delivered)
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("beside headerglass: %+v\nalone: %+v", got, want)
	}
}

func (r *running) stopAmid(t *testing.T, w *world) {
	t.Helper()
	r.cancel()
	w.sendUntil(t, "it has stopped", func() bool { return len(r.done) > 0 })
	must(t, r.stop(t))
}

func copyTwice(t *testing.T, w *world, cfg Config) {
	for range 2 {
		r := run(t, cfg)
		if cfg.Adaptive { // which would read the ready messages
			until(t, "it copies", r.copies)
		}
		w.sendUntil(t, "it copies", r.copies)

		from := len(w.routed)
		w.send(t, 10)
		want := w.routed[from:]
		until(t, "the last message is shown", func() bool { return slices.Contains(r.bodies(), want[len(want)-1]) })
		if shown := r.bodies(); !slices.Equal(shown[max(len(shown)-len(want), 0):], want) {
			t.Errorf("shown: %v\nwant it to end with %v", shown, want)
		}
		r.stopAmid(t, w)
	}
}

// copyWithBacklog publishes while the backlog is read, so that some messages come both ways.
func copyWithBacklog(t *testing.T, w *world, cfg Config) {
	w.send(t, 40)
	cfg.Adaptive = true
	r := run(t, cfg)
	for batch := 0; batch < 50 && !r.copies(); batch++ {
		w.send(t, 1)
	}
	until(t, "it copies", r.copies)
	w.send(t, 5)
	until(t, "the backlog is read", func() bool { return r.Status().Pass.End != "" })

	want := w.routed[w.Prefetch:] // the worker holds the others
	until(t, "the last message is shown", func() bool { return slices.Contains(r.bodies(), want[len(want)-1]) })
	sameMessages(t, "shown", r.bodies(), want)
	w.settle(t)
	r.stopAmid(t, w)
}

func sampleTwice(t *testing.T, w *world, cfg Config) {
	for range 2 {
		if cfg.Adaptive {
			cfg = followingWithConsent(cfg)
		}
		r := run(t, cfg)
		r.untilState(t, source.Consuming)
		w.sendUntil(t, "it shows a sample", func() bool { return r.samples() && r.Status().Stored > 0 })
		r.stopAmid(t, w)

		shown := r.bodies()
		sameMessages(t, "shown once each", shown, slices.Compact(slices.Sorted(slices.Values(shown))))
	}
}
