package simulation

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// expectAgreement is liveness without a click.
func (s *simulation) expectAgreement() {
	s.wait(simRecovery)
	s.broker.do(s.checkReasons)
	s.broker.do(s.checkAgreement)
}

// showsFailuresAfter lets ten failures arrive after something has happened to fifty earlier ones.
func showsFailuresAfter(disturb func(*simulation)) func(*simulation) {
	return func(s *simulation) {
		s.publish("", 50)
		s.open()
		s.wait(15 * time.Second)
		disturb(s)
		s.expectAgreement()

		s.trickle("", 10, simPace)
		s.wait(simShowsWithin)
		s.expectAllStored()
	}
}

func TestSimulation_DeadLetterQueueRecovers(t *testing.T) {
	plain := simSetup{DeadLetters: true, Unbound: true}
	blind, expiring := plain, plain
	blind.NoAPI = true
	expiring.TTL = 20 * time.Second

	purges := func(s *simulation) {
		s.purge()
		s.wait(2 * time.Second)
		s.publish("", 5)
		s.wait(simShowsWithin)
		s.purge()
	}
	runScenarios(t, []simScenario{
		{name: "our own redrive", setup: plain, history: showsFailuresAfter(func(s *simulation) {
			s.act(20, time.Second)
			s.wait(2 * time.Second)
			s.act(20, time.Second)
		})},
		{name: "a redrive from a terminal", setup: plain, history: showsFailuresAfter(func(s *simulation) { s.redrive(50, 8*time.Second) })},
		{name: "two purges", setup: plain, history: showsFailuresAfter(purges)},
		{name: "two purges without the API", setup: blind, history: showsFailuresAfter(purges)},
		{name: "three expiries", setup: expiring, history: showsFailuresAfter(func(s *simulation) {
			s.trickle("", 3, 2*time.Second)
			s.wait(expiring.TTL)
		})},
		{name: "a script empties it", setup: plain, history: showsFailuresAfter(func(s *simulation) {
			s.poll(1, 300*time.Millisecond)
			s.wait(20 * time.Second)
			s.stopWorker()
		})},
	}, simAsking, simScripted)
}

func TestSimulation_NobodyOutwaitsAPoller(t *testing.T) {
	runScenarios(t, []simScenario{{name: "until a click", setup: simSetup{Quorum: true, Unbound: true}, history: func(s *simulation) {
		s.poll(1, simJob)
		s.openSettled()
		s.stopWorker()
		s.publish("", 5)
		s.wait(16 * time.Minute)
		s.expectMarked(0)
		s.consent()
		s.wait(simSettle)
		s.expectAgreement()
	}}}, simScripted)
}

func TestSimulation_WarningsEnd(t *testing.T) {
	warned := func(s *simulation) bool { return s.following().Bypass != nil }
	adviceHelps := func(s *simulation) {
		s.subscribe(10, simJob)
		s.open()
		s.trickle("", 60, 4*simPace)
		s.expect("a warning", func() bool { return warned(s) })

		s.trace(true)
		s.trickle("", 30, 4*simPace)
		for range 80 {
			s.trickle("", 1, 4*simPace)
			s.expect("no warning while traces arrive", func() bool { return !warned(s) })
		}
	}

	runScenarios(t, []simScenario{
		{name: "tracing is switched on", history: adviceHelps},
		{name: "the metrics are off", setup: simSetup{NoStatistics: true}, history: adviceHelps},
		{name: "rates_mode is none", setup: simSetup{NoRates: true}, history: adviceHelps},
	}, simAsking, simScripted)

	runScenarios(t, []simScenario{{name: "the worker stops", setup: simSetup{Unbound: true}, history: func(s *simulation) {
		s.subscribe(10, simJob)
		s.open()
		s.trickle("", 60, 4*simPace)
		s.stopWorker()
		s.publish("", 5)
		s.expectLive("")
	}}}, simAsking, simScripted)
}

func TestSimulation_DeliveryLimit(t *testing.T) {
	limited := simSetup{Quorum: true, Before43: true}
	runScenarios(t, []simScenario{{name: "an outage beside a worker", setup: limited, history: func(s *simulation) {
		s.subscribe(10, simJob)
		s.openSettled()
		s.disconnect(4 * time.Second)
		s.wait(simSettle)
		s.trickle(simExchange, 10, simPace)
		s.expectAllStored()
	}}}, simAsking, simScripted)

	runScenarios(t, []simScenario{
		{name: "a fully copied queue asks nothing", setup: limited, history: func(s *simulation) {
			s.openSettled()
			s.trickle(simExchange, 10, simPace)
			s.expectAgreement()
			s.expectMarked(0)
			s.expectComplete()
		}},
		{name: "but after an outage it does", setup: limited, history: func(s *simulation) {
			s.openSettled()
			s.trickle(simExchange, 10, simPace)
			s.disconnect(3 * time.Second)
			s.wait(simSettle)
			s.expectMarked(0)
			s.expect("a question", func() bool { return s.status.Scan.Asking })
			s.expect("readiness", func() bool { return s.status.State == source.Consuming })
			s.expectLive(simExchange)
		}},
		{name: "a backlog waits for consent", setup: limited, history: func(s *simulation) {
			s.publish(simExchange, 50)
			s.openSettled()
			s.expectMarked(0)
			s.expectLive(simExchange)
			s.expectAllStored()
		}},
	}, simAsking)

	held := simSetup{Quorum: true, Before43: true, CountAccepted: true, Unbound: true}
	runScenarios(t, []simScenario{{name: "the channel of a hold stalls", setup: held, history: func(s *simulation) {
		s.slow(simFaults{Stall: 8 * time.Second, StallAfter: 79})
		s.publish("", 100)
		s.openSettled()
		s.expectAllStored()
	}}}, simAsking, simScripted)
}

func TestSimulation_Counters(t *testing.T) {
	distant := simSetup{Unbound: true, ReplyTime: 100 * time.Millisecond, ResponseTime: 100 * time.Millisecond}
	runScenarios(t, []simScenario{
		{name: "an AMQP 1.0 publisher passes unseen", history: func(s *simulation) {
			s.subscribe(10, simJob)
			s.openSettled()
			s.trickle(simExchange, 10, simPace)
			s.useAMQP10(true)
			s.trickle("", 100, simPace)
			s.wait(simSettle)
			s.expectIncomplete()
		}},
		{name: "a burst during the first statistics request", setup: simSetup{ResponseTime: 400 * time.Millisecond}, history: func(s *simulation) {
			s.subscribe(10, simJob)
			s.wait(simSettle)
			s.open()
			for bound := false; !bound; s.wait(10 * time.Millisecond) {
				s.broker.do(func() { bound = s.broker.copies() })
			}
			s.trickle(simExchange, 200, 20*time.Millisecond)
			s.wait(simSettle)
			s.expectComplete()
		}},
		{name: "identical messages after a purge", setup: simSetup{Unbound: true}, history: func(s *simulation) {
			s.publishTwins(true)
			s.publish("", 5)
			s.openSettled()
			s.purge()
			s.wait(simSettle)
			s.publish("", 7)
			s.expectAgreement()
			s.expectAllStored()
		}},
		{name: "a distant broker", setup: distant, history: func(s *simulation) {
			s.openSettled()
			s.publish("", 1)
			s.wait(8 * time.Second) // the first arrival waits for a poller
			s.expectAllStored()
			for range 5 {
				s.publish("", 1)
				s.wait(4 * time.Second)
				s.expectAllStored()
			}
		}},
	}, simAsking)
}
