package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"
)

const (
	simJob    = 3 * time.Millisecond
	simPace   = 130 * time.Millisecond
	simSettle = 40*time.Second + time.Millisecond // longer than every lag
)

// simScenario is a history with a known outcome. It runs on a quorum queue, and on a classic one unless its setup says Quorum.
type simScenario struct {
	name    string
	setup   simSetup
	history func(*simulation)
}

func runScenarios(t *testing.T, scenarios []simScenario, kinds ...simReader) {
	for _, scenario := range scenarios {
		for _, kind := range kinds {
			for _, quorum := range slices.Compact([]bool{scenario.setup.Quorum, true}) {
				setup := scenario.setup
				setup.Quorum = quorum
				setup.PublishPhase = cmp.Or(setup.PublishPhase, 1300*time.Millisecond)
				setup.DeliverPhase = cmp.Or(setup.DeliverPhase, 3700*time.Millisecond)
				t.Run(fmt.Sprintf("%s/%s/quorum=%t", scenario.name, kind, quorum), func(t *testing.T) {
					simulate(t, setup, kind, scenario.history)
				})
			}
		}
	}
}

// openSettled opens the queue when the statistics have caught up, and lets the reader come to rest.
func (s *simulation) openSettled() {
	s.wait(simSettle)
	s.open()
	s.wait(simSettle)
}

func readsBacklogDespite(faults simFaults) func(*simulation) {
	return func(s *simulation) {
		s.slow(faults)
		s.publish("", 100)
		s.openSettled()
		s.expectComplete()
		s.expect("one pass", func() bool { return s.passes == 1 })
	}
}

func TestSimulation_EndOfAPass(t *testing.T) {
	runScenarios(t, []simScenario{
		{name: "a count of 0 overtakes the deliveries", history: readsBacklogDespite(simFaults{Transit: 700 * time.Millisecond})},
		{name: "the channel pauses", history: readsBacklogDespite(simFaults{Stall: 700 * time.Millisecond, StallAfter: 79})},
		{name: "a count overtakes the requeue", history: readsBacklogDespite(simFaults{Requeue: 700 * time.Millisecond})},
		{name: "the channel falls silent", history: func(s *simulation) {
			s.slow(simFaults{Stall: simStuck, StallAfter: 79})
			s.publish("", 100)
			s.openSettled()
		}},
		{name: "the first count is low", history: func(s *simulation) {
			s.publish("", 100)
			s.wait(simSettle)
			s.poll(90, simStuck)
			s.stopWorkerDuringCount()
			s.open()
			s.wait(simSettle)
		}},
		{name: "the first count is a stale 0", history: func(s *simulation) {
			s.slow(simFaults{Transit: 300 * time.Millisecond})
			s.publish("", 100)
			s.wait(simSettle)
			s.poll(100, simStuck)
			s.stopWorkerDuringCount()
			s.open()
			s.wait(simSettle)
		}},
		{name: "later deliveries do not explain what a poller holds", history: func(s *simulation) {
			s.slow(simFaults{Stall: 600 * time.Millisecond, StallAfter: 15})
			s.publish("", 100)
			s.wait(simSettle)
			s.poll(40, simStuck)
			s.open()
			s.wait(simSettle)
			s.expectIncomplete()
		}},
		{name: "arrivals do not explain what a poller holds", history: func(s *simulation) {
			s.publish("", 100)
			s.poll(5, simStuck)
			s.open()
			s.wait(simPace)
			s.publish("", 10)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
		{name: "a stuck subscriber", history: func(s *simulation) {
			s.publish(simExchange, 100)
			s.subscribe(60, simStuck)
			s.openSettled()
			s.consent()
			s.trickle(simExchange, 20, simPace)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
	}, simAsking, simScripted, simSnapshot)
}

func TestSimulation_StuckWorkerIsNamed(t *testing.T) {
	runScenarios(t, []simScenario{{name: "at the opening", history: func(s *simulation) {
		s.publish(simExchange, 100)
		s.subscribe(60, simStuck)
		s.open()
		s.wait(simSettle)
		s.consent()
		s.wait(simSettle)
		s.expectNeverComplete()
		s.expect("40 read and 60 named", func() bool { return s.status.Stored == 40 && s.status.HeldElsewhere == 60 })
		s.expect("40 requeued", func() bool { return len(s.broker.queue.ready) == 40 })
	}}}, simScripted)
}

func TestSimulation_UnusedQueue(t *testing.T) {
	mixed := func(s *simulation) {
		s.trace(true)
		s.publish(simExchange, 50)
		s.open()
		for range 10 {
			s.trickle(simExchange, 5, simPace)
			s.trickle("", 5, simPace)
		}
		s.wait(simSettle)
		s.expectComplete()
	}

	runScenarios(t, []simScenario{
		{name: "both exchanges", history: mixed},
		{name: "without statistics", setup: simSetup{NoStatistics: true}, history: mixed},
		{name: "without the API", setup: simSetup{NoAPI: true}, history: mixed},
		{name: "messages arrive during counts", history: func(s *simulation) {
			s.openSettled()
			for range 10 {
				s.publishDuringCount(simExchange, 10)
				s.wait(2 * simCountLag)
				s.expectComplete()
			}
			s.expectMarked(0)
		}},
		{name: "counts overtake copies", history: func(s *simulation) {
			s.slow(simFaults{CopyTransit: 200 * time.Millisecond})
			s.openSettled()
			s.trickle(simExchange, 100, simPace)
			s.wait(simSettle)
			s.expectComplete()
			s.expectMarked(0)
		}},
		{name: "a lost connection", history: func(s *simulation) {
			s.publish(simExchange, 50)
			s.openSettled()
			s.disconnect(3 * time.Second)
			s.trickle(simExchange, 50, simPace)
			s.wait(simSettle)
			s.expectComplete()
		}},
	}, simAsking, simScripted)
}

func TestSimulation_QueueInUse(t *testing.T) {
	subscriber := func(s *simulation) { s.subscribe(10, simJob) }
	poller := func(s *simulation) { s.poll(1, simJob) }
	restarts := func(start func(*simulation), exchange string, traced bool, outcome func(*simulation)) func(*simulation) {
		return func(s *simulation) {
			s.trace(traced)
			start(s)
			s.openSettled()
			s.trickle(exchange, 50, simPace)
			s.stopWorker()
			s.trickle(exchange, 50, simPace)
			start(s)
			s.wait(simSettle)
			s.expectMarked(0)
			outcome(s)
		}
	}
	complete, incomplete := (*simulation).expectComplete, (*simulation).expectNeverComplete

	runScenarios(t, []simScenario{
		{name: "a subscriber is copied", history: restarts(subscriber, simExchange, false, complete)},
		{name: "a subscriber is copied and traced", history: restarts(subscriber, simExchange, true, complete)},
		{name: "a poller is copied", history: restarts(poller, simExchange, false, complete)},
	}, simAsking, simScripted)

	runScenarios(t, []simScenario{
		{name: "a subscriber is traced", setup: simSetup{Unbound: true}, history: restarts(subscriber, "", true, complete)},
		{name: "a poller is traced", history: restarts(poller, "", true, complete)},
		{name: "traced without the API", setup: simSetup{NoAPI: true}, history: restarts(subscriber, "", true, (*simulation).expectAllStored)},
		{name: "traffic passes unseen", history: restarts(subscriber, "", false, incomplete)},
		{name: "unseen without statistics", setup: simSetup{NoStatistics: true}, history: restarts(subscriber, "", false, incomplete)},
		{name: "a backlog waits for consent", history: func(s *simulation) {
			s.publish(simExchange, 100)
			s.subscribe(1, simStuck)
			s.openSettled()
			s.expectMarked(0)
			s.consent()
			s.wait(simSettle)
			s.expectMarked(99)
		}},
		{name: "lagging counters report no loss", history: func(s *simulation) {
			subscriber(s)
			s.trickle(simExchange, 100, simPace)
			s.open()
			s.trickle(simExchange, 200, simPace)
			s.wait(simSettle)
			s.expect("a complete answer", func() bool { return s.coverage.Why == "" })
		}},
		{name: "earlier traffic and that of other queues is not missed", history: func(s *simulation) {
			subscriber(s)
			s.wait(simSettle)
			s.publish(simExchange, 30)
			s.wait(simPace)
			s.open()
			s.wait(simPace)
			s.publishElsewhere(50)
			s.publish(simExchange, 143)
			s.wait(simSettle)
			s.expect("a complete answer of 143", func() bool { return s.coverage.Why == "" && len(s.stored) == 143 })
		}},
		{name: "a purged backlog hides no traffic after a reconnect", history: func(s *simulation) {
			s.publish("", 82)
			s.openSettled()
			s.disconnect(3 * time.Second)
			s.wait(6 * time.Second)
			s.purge()
			s.wait(2 * time.Second)
			subscriber(s)
			s.trickle("", 30, simPace)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
		{name: "nor does a backlog that somebody has read before", history: func(s *simulation) {
			s.publish("", 82)
			s.redrive(0, time.Second)
			s.wait(simSettle)
			s.open()
			s.wait(2 * time.Second)
			subscriber(s)
			s.trickle("", 30, simPace)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
		{name: "later copies do not make up for an unseen message", history: func(s *simulation) {
			s.wait(simStatisticsInterval - time.Millisecond)
			subscriber(s)
			s.publish(simExchange, 2) // the first statistics show one as unacked
			s.wait(simJob + time.Millisecond)
			s.open()
			s.trickle(simExchange, 30, simPace)
			s.publish("", 1)
			s.wait(simSettle)
			s.trickle(simExchange, 100, simPace)
			s.expectIncomplete()
		}},
		{name: "tracing is switched off", history: func(s *simulation) {
			s.trace(true)
			subscriber(s)
			s.open()
			s.trickle("", 200, simPace)
			s.trace(false)
			s.trickle("", 5, simPace)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
		{name: "a pass does not close the gap in which a poller has started", history: func(s *simulation) {
			s.openSettled()
			s.disconnect(2 * time.Second)
			poller(s)
			s.trickle(simExchange, 10, simPace)
			s.wait(simSettle)
			s.trickle(simExchange, 20, simPace)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
		{name: "a gap outlasts a restart", history: func(s *simulation) {
			subscriber(s)
			s.openSettled()
			s.disconnect(3 * time.Second)
			s.trickle(simExchange, 100, simPace)
			s.stopWorker()
			s.wait(simSettle)
			subscriber(s)
			s.trickle(simExchange, 20, simPace)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
	}, simAsking)
}
