package simulation

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// These histories were found by seeds. As scenarios, they outlast a change to the dice.

func TestSimulation_ACutOffReadWaitsForConsent(t *testing.T) {
	costly := simSetup{Quorum: true, Unbound: true, Before43: true, CountAccepted: true, ReplyTime: 80 * time.Millisecond}
	cutOff := func(messages int, outage func(*simulation, time.Duration)) func(*simulation) {
		return func(s *simulation) {
			s.slow(simFaults{Transit: 30 * time.Millisecond})
			s.publish("", messages)
			s.wait(simSettle)
			s.open()
			for s.storedCount == 0 && !s.t.Failed() {
				s.wait(10 * time.Millisecond)
			}
			outage(s, time.Second)
			s.wait(simSettle)
			s.expect("one read, and a button", func() bool { return s.passes == 1 && s.status.Refreshable() })
			if messages > 1 {
				s.expectIncomplete()
			}

			s.step(s.noteConsent, "the user presses Refresh")
			must(s.t, s.reader.LookOn())
			s.wait(simSettle)
			s.expectComplete()
		}
	}

	runScenarios(t, []simScenario{
		{name: "after its first message", setup: costly, history: cutOff(56, (*simulation).restart)},
		{name: "before its requeue", setup: costly, history: cutOff(1, (*simulation).disconnect)},
	}, simSnapshot)
}

func TestSimulation_ACutOffPeekKeepsItsResult(t *testing.T) {
	simulate(t, simSetup{Quorum: true, Before43: true, CountAccepted: true}, simPeeking, func(s *simulation) {
		s.publish("", 50)
		s.openSettled()
		s.disconnect(time.Second)
		s.wait(simSettle)
		s.expectAllStored()
		s.expect("one read, and nothing unread", func() bool { return s.passes == 1 && s.status.Refreshable() && s.status.Unread == 0 })
	})
}

func TestSimulation_ShowThemConsentsToOneRead(t *testing.T) {
	runScenarios(t, []simScenario{{name: "the poller stops soon after", history: func(s *simulation) {
		s.poll(1, time.Second)
		s.openSettled()
		s.publish("", 17)
		s.wait(simShowsWithin)
		pressed := s.consent()
		s.wait(time.Second)
		s.stopWorker()
		s.wait(2 * simSettle)

		s.publish("", 3)
		s.wait(simSettle)
		s.expect("one pass, and a question", func() bool { return pressed && s.passes == 1 && s.following().InUse != "" })
		s.expectLive("")
	}}}, simAsking)
}

func TestSimulation_RareTimings(t *testing.T) {
	held := simSetup{Quorum: true, Unbound: true, Before43: true, CountAccepted: true}
	runScenarios(t, []simScenario{
		{name: "arrivals wait behind a delivery in transit", setup: held, history: func(s *simulation) {
			s.slow(simFaults{Transit: 1542 * time.Millisecond})
			s.publish("", 1)
			s.wait(simSettle)
			s.open()
			s.wait(80 * time.Millisecond)
			s.trickle("", 16, 253*time.Millisecond)
			s.wait(simSettle)
			s.expectAllStored()
		}},
		{name: "a copy hides a requeue from one count", setup: simSetup{Quorum: true, DeadLetters: true}, history: func(s *simulation) {
			s.publish(simExchange, 1)
			s.wait(time.Second)
			s.open()
			s.redrive(0, 2803*time.Millisecond)
			s.publishDuringCount(simExchange, 1)
			s.wait(simSettle)
			s.expectComplete()
		}},
		{name: "a hold finds that a sampled message has left", setup: held, history: func(s *simulation) {
			s.poll(20, simStuck)
			s.wait(simSettle)
			s.open()
			s.wait(simShowsWithin)
			s.press(source.TakeSample)
			s.trickle("", 40, simPace)
			s.wait(simSettle)
			s.expect("a sample", func() bool { return s.storedCount > 0 })
			s.poll(20, simJob)
			s.wait(simShowsWithin)
			s.stopWorker()
			s.wait(simSettle)
			s.consent()
			s.expectLive("")
		}},
	}, simScripted)
}
