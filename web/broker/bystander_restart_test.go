package broker

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// TestNodeCompatBystander_Restarts follows queues whose only worker restarts. It has two nodes of its own, with
// RabbitMQ's default statistics interval. Applications and queue leaders are on the first.
func TestNodeCompatBystander_Restarts(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	options := rabbittest.Options{Config: rabbittest.DefaultStatistics}
	rabbittest.Require(t, options.Version)
	cluster, err := rabbittest.StartCluster(2, options)
	must(t, err)
	defer cluster.Stop()
	leader, follower := cluster.Nodes[0], cluster.Nodes[1]
	follower.Eval(t, "rabbit:await_startup().") // it listens before it counts as running, and would miss a new virtual host

	// The rows mostly wait for statistics, and t.Parallel would run only one on each core.
	var rows sync.WaitGroup
	defer rows.Wait()
	gate := new(openingGate)
	defer gate.expectRow()() // no reader opens before all rows are known

	row := func(name string, through *rabbittest.Node, wired wiring, way wayOfReading) {
		built := gate.expectRow()
		wired.Exchange = "direct"
		wired.Prefetch = 10
		read := way.read
		way.read = func(t *testing.T, w *world, cfg Config) {
			cfg.URL = through.URL(w.vhost)
			cfg.Adaptive = true
			cfg.Asks = true
			cfg.AcceptRedeliveryCount = true // so that only the worker keeps it from reading
			built()
			read(t, w, cfg)
		}

		rows.Go(func() {
			defer built() // if the row fails early, or -run leaves it out
			t.Run(name, func(t *testing.T) {
				compareWithAlone(t, dialTraced(t, leader, wired.ViaDefault), way, wired)
			})
		})
	}

	restart := wayOfReading{read: gate.followRestart}
	row("plain", leader, wiring{Queue: "classic"}, restart)
	row("exclusive", leader, wiring{Queue: "classic", Worker: exclusiveWorker}, restart)
	row("single-active", leader, wiring{Queue: "classic", Worker: singleActiveWorker}, restart)
	row("single-active quorum", leader, wiring{Queue: "quorum", Worker: singleActiveWorker}, restart)
	row("poller", leader, wiring{Queue: "classic", Worker: pollingWorker}, restart)
	row("poller quorum", leader, wiring{Queue: "quorum", Worker: pollingWorker}, restart)
	row("default exchange", leader, wiring{Queue: "classic", ViaDefault: true}, restart)
	row("default exchange poller", leader, wiring{Queue: "classic", ViaDefault: true, Worker: pollingWorker}, restart)
	row("away for a minute", leader, wiring{Queue: "classic", ViaDefault: true}, wayOfReading{read: gate.followDeployment})
	row("follower", follower, wiring{Queue: "quorum"}, restart)
	row("follower default exchange", follower, wiring{Queue: "quorum", ViaDefault: true}, restart)
	row("follower backlog", follower, wiring{Queue: "quorum"}, wayOfReading{read: gate.readBeforeTheWorkerStarts, requeues: true})
}

// openingGate lets readers open one at a time, once the cluster has built every row's virtual host and queues.
//
// A reader waits management.PollTimeout for its first statistics. Without them it has no counters from the opening, so it
// rightly never calls a queue in use complete, and knows of no poller yet. On a busy machine, a cluster that has just
// booted can miss that time if it serves all rows at once.
type openingGate struct {
	building sync.WaitGroup
	opening  sync.Mutex
}

func (g *openingGate) expectRow() (built func()) {
	g.building.Add(1)
	return sync.OnceFunc(g.building.Done)
}

func (g *openingGate) open(t *testing.T, w *world, cfg Config) *running {
	t.Helper()
	g.building.Wait()
	g.opening.Lock()
	defer g.opening.Unlock()

	w.node.Counters(t, w.vhost, w.name) // the reader's request, with a generous timeout
	r := run(t, cfg)
	statistics := func() reading.Statistics { return r.follower.view().Statistics }
	first := eventually.Value(t, patience, "the first statistics", statistics, func(s reading.Statistics) bool { return !s.Asked.IsZero() })
	if !first.Answered {
		t.Fatalf("the first request for statistics has failed or taken over %s, so the reader cannot become complete", management.PollTimeout)
	}
	if copied := r.follower.arrivals.status.boundCopy(); copied.Bindings == 0 {
		t.Fatalf("the copy is not bound at the opening, as after a timeout of the management API: %q", copied.notes)
	}
	return r
}

func dialTraced(t *testing.T, n *rabbittest.Node, tracing bool) *client {
	c := &client{vhost: n.VHost(t), node: n}
	if tracing {
		n.TraceOn(t, c.vhost)
	}
	return c
}

func (g *openingGate) followRestart(t *testing.T, w *world, cfg Config) {
	const downtime = 6 * time.Second // longer than the reader waits before it reads an unused queue
	w.worker.resume()
	if w.Worker == pollingWorker {
		until(t, "the statistics show the poller", func() bool { return w.node.ShowsPoller(w.vhost, w.name) })
	}

	r := g.open(t, w, cfg)
	r.untilStatus(t, "it knows of the worker", func(s source.Status) bool {
		return s.Following != nil && s.Following.InUse != "" && s.Copying != nil
	})
	w.send(t, 5)
	handled, _ := w.settle(t)

	w.stopWorker(t)
	w.send(t, 5)
	leftAt := time.Now()
	r.untilStatus(t, "it has counted the idle queue", func(s source.Status) bool { return s.ObservedAt.Sub(leftAt) > downtime })
	w.ready(t, w.name, len(w.routed)-len(handled)) // as an autoscaler sees it

	w.worker.join(t, w.name, w.Prefetch)
	w.send(t, 5)
	r.showsInOrder(t, w.routed)
	r.untilStatus(t, "it is complete", func(s source.Status) bool { return !s.Unseen().Any() })
	r.stopAmid(t, w)
}

// followDeployment keeps the worker away for longer than a sign of use lasts on a dead-letter queue. Its jobs cannot be
// copied, so only a pass could show them, and that would mark them as redelivered.
func (g *openingGate) followDeployment(t *testing.T, w *world, cfg Config) {
	const downtime = time.Minute
	w.worker.resume()
	r := g.open(t, w, cfg)
	r.untilInUse(t)
	w.send(t, 1)
	handled, _ := w.settle(t)

	w.stopWorker(t)
	leftAt := time.Now()
	w.send(t, 3)
	time.Sleep(downtime)
	s := r.untilStatus(t, "it has counted the idle queue", func(s source.Status) bool { return s.ObservedAt.Sub(leftAt) > downtime })
	if waiting := len(w.routed) - len(handled); asCount(s.Unread) != waiting || s.GivenBack != 0 {
		t.Errorf("got %d unread and %d requeued, want %d and 0", s.Unread, s.GivenBack, waiting)
	}

	w.worker.join(t, w.name, w.Prefetch)
	w.settle(t)
	r.stopAmid(t, w)
}

func (g *openingGate) readBeforeTheWorkerStarts(t *testing.T, w *world, cfg Config) {
	w.stopWorker(t)
	w.send(t, 40)
	r := g.open(t, w, cfg)
	r.untilStatus(t, "it is complete", func(s source.Status) bool {
		return s.State == source.Consuming && !s.Unseen().Any()
	})
	sameMessages(t, "shown when complete", r.bodies(), w.routed)
	w.ready(t, w.name, len(w.routed))

	w.worker.join(t, w.name, w.Prefetch)
	w.send(t, 5)
	if handled, _ := w.settle(t); !slices.Equal(handled, w.routed) {
		t.Errorf("the worker got %v\nwant %v", handled, w.routed)
	}
	r.showsInOrder(t, w.routed)
	r.stopAmid(t, w)
}

func (r *running) showsInOrder(t *testing.T, want []string) {
	t.Helper()
	until(t, "the last message is shown", func() bool { return slices.Contains(r.bodies(), want[len(want)-1]) })
	if shown := r.bodies(); !slices.Equal(shown, want) {
		t.Errorf("shown: %v\nwant %v", shown, want)
	}
}

// stopWorker waits for the queue too: a quorum queue delivers to a closed channel for a moment, which marks messages.
func (w *world) stopWorker(t *testing.T) {
	t.Helper()
	w.worker.leave()
	until(t, "the queue has no consumer", func() bool {
		q, err := w.QueueDeclarePassive(w.name, true, false, false, false, nil)
		must(t, err)
		return q.Consumers == 0
	})
}
