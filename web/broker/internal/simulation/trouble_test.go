package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// visit is one run of a scheduled worker, which is too short for the counts to take it for an application.
func (s *simulation) visit(stay time.Duration) {
	s.subscribe(250, simJob)
	s.wait(stay)
	s.stopWorker()
}

// restart ends all connections, tracing and the statistics. RabbitMQ 4.3 also forgets which messages of a classic queue
// it has delivered. A worker does not come back by itself.
func (s *simulation) restart(outage time.Duration) {
	b := s.broker
	s.stopWorker()
	s.disconnect(outage)
	s.step(func() {
		b.tracing = false
		b.elsewhere = nil
		clear(b.queue.counters)
		for _, m := range b.published {
			m.counted = false
			if !b.Quorum && !b.Before43 {
				m.deliveries = 0
			}
		}
	}, "the broker restarts")
}

// sleep suspends the reader's machine while n messages are published. Its monotonic clock stands still, so to the reader
// the connections end, and the broker gets older, in one instant.
func (s *simulation) sleep(length time.Duration, exchange string, n int) {
	b := s.broker
	s.disconnect(time.Nanosecond)
	s.step(func() {
		b.publish(exchange, n)
		b.dispatch(b.queue)
		for w := s.worker; w != nil && w.job != simStuck && len(w.pending) > 0; b.dispatch(b.queue) {
			w.finishAll()
		}
		b.age(length)
	}, "the reader sleeps for %s, while %d are published to %q", length, n, exchange)
}

// age moves what the broker has recorded into the past.
func (b *simBroker) age(by time.Duration) {
	earlier := func(counter simCounter) {
		for i := range counter {
			counter[i] = counter[i].Add(-by)
		}
	}

	earlier(b.elsewhere)
	for _, counter := range b.queue.counters {
		earlier(counter)
	}
	for _, m := range b.published {
		m.enqueuedAt = m.enqueuedAt.Add(-by)
	}
}

func (d simDice) outageOrVisit(s *simulation, exchange string, used bool) {
	switch {
	case used && s.worker == nil && d.oneIn(2):
		s.visit(d.upTo(simPick(d, 400*time.Millisecond, 3*time.Second)))
	case d.oneIn(2):
		s.restart(d.upTo(10 * time.Second))
	default:
		s.sleep(time.Minute+d.upTo(time.Hour), exchange, d.IntN(20))
	}
}

func TestSimulation_ScheduledWorker(t *testing.T) {
	const jobs = 4
	scheduled := func(stay, pause time.Duration) func(*simulation) {
		return func(s *simulation) {
			s.openSettled()
			for range 2 {
				s.publish("", jobs)
				s.wait(pause)
				s.visit(stay)
			}
			s.wait(simStatisticsLag)

			for range 3 {
				s.publish("", jobs)
				s.wait(pause)
				s.visit(stay)
			}
			s.wait(simSettle)
			s.expectMarked(2 * jobs)
			s.expectIncomplete()
		}
	}

	runScenarios(t, []simScenario{
		{name: "no count sees it", history: scheduled(50*time.Millisecond, 20*time.Second)},
		{name: "every three minutes", history: scheduled(700*time.Millisecond, 3*time.Minute)},
		{name: "without the API", setup: simSetup{NoAPI: true}, history: scheduled(2*time.Second, 90*time.Second)},
		{name: "one delete from a terminal is none", history: func(s *simulation) {
			s.publish("", 10)
			s.openSettled()
			s.redrive(5, 300*time.Millisecond)
			s.wait(simSettle)
			s.publish("", 1)
			s.wait(simShowsWithin)
			s.expectComplete()
		}},
		{name: "nor are redrives from a dead-letter queue", setup: simSetup{DeadLetters: true, Unbound: true}, history: func(s *simulation) {
			s.openSettled()
			for range 3 {
				s.publish("", 5)
				s.wait(simShowsWithin)
				s.expectAllStored()
				s.redrive(5, 300*time.Millisecond)
				s.wait(15 * time.Second)
			}
		}},
	}, simAsking)
}

func TestSimulation_StoppedPoller(t *testing.T) {
	opens := func(marked int) func(*simulation) {
		return func(s *simulation) {
			s.poll(1, simJob)
			s.wait(15 * time.Second)
			s.stopWorker()
			s.publish("", 10)
			s.wait(5 * time.Minute)
			s.openSettled()
			s.expectMarked(marked)
			s.expectLive("")
		}
	}

	runScenarios(t, []simScenario{
		{name: "the page asks", history: opens(0)},
		{name: "not for a dead-letter queue", setup: simSetup{DeadLetters: true, Unbound: true}, history: opens(10)},
	}, simAsking, simScripted)
}

func TestSimulation_Outages(t *testing.T) {
	runScenarios(t, []simScenario{
		{name: "restarts store nothing again", history: func(s *simulation) {
			s.publish("", 10)
			s.openSettled()
			for range 2 {
				s.restart(3 * time.Second)
				s.wait(simSettle)
				s.expectComplete()
			}
		}},
		{name: "connections end before basic.consume", history: func(s *simulation) {
			s.openSettled()
			s.step(func() { s.broker.dropsAtQos = true }, "connections end at basic.qos")
			s.publish("", 10)
			s.wait(simSettle)

			s.step(func() { s.broker.dropsAtQos = false }, "connections last")
			s.wait(simRecovery)
			s.expect("no message is blamed", func() bool { return s.status.State.Ready() })
		}},
		{name: "jobs are replaced during a sleep", history: func(s *simulation) {
			s.subscribe(10, simJob)
			s.openSettled()
			s.stopWorker()
			s.publish(simExchange, 10)
			s.wait(simSettle)

			s.disconnect(time.Second)
			s.visit(100 * time.Millisecond)
			s.sleep(time.Hour, simExchange, 10)
			s.wait(simSettle)
			s.expectMarked(0)
			s.expect("10 offered", func() bool { return s.status.Unread == 10 && s.following().ReadOffered })
		}},
		{name: "identical messages arrive during an outage and after it", history: func(s *simulation) {
			s.publishTwins(true)
			s.publish("", 5)
			s.openSettled()
			s.restart(3 * time.Second)
			s.publish("", 2)
			s.wait(simSettle)
			s.expectComplete()

			s.purge()
			s.wait(simSettle)
			s.publish("", 3)
			s.wait(simShowsWithin)
			s.expectComplete()
		}},
		{name: "no advice to trace", history: func(s *simulation) {
			s.subscribe(10, simJob)
			s.openSettled()
			s.trickle(simExchange, 10, simPace)
			s.disconnect(3 * time.Second)
			for range 300 {
				s.trickle(simExchange, 1, simPace)
				s.expect("no blame on the default exchange", func() bool { return !slices.ContainsFunc(s.status.Notes, blamesDefaultExchange) })
			}
			s.expectIncomplete()
		}},
	}, simAsking, simScripted)
}

func blamesDefaultExchange(note string) bool { return strings.Contains(note, "default exchange") }
