package simulation

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// showNow is not press, because it consents to nothing.
func (s *simulation) showNow() {
	s.step(func() {}, "the user presses %q", source.ShowNow)
	if err := s.reader.Peek(source.ShowNow); err != nil {
		s.broker.do(func() { s.fail("Show now fails: %v", err) })
	}
}

func (s *simulation) expectWait() {
	s.wait(time.Second)
	s.expect("a wait", func() bool { return s.following().Waiting })
}

func TestSimulation_TheWaitForAPoller(t *testing.T) {
	noAPI := simSetup{NoAPI: true, Unbound: true}
	openAndPublish := func(s *simulation) {
		s.openSettled()
		s.publish("", 3)
		s.expectWait()
	}

	runScenarios(t, []simScenario{
		{name: "Show now ends it, and may be clicked twice", setup: noAPI, history: func(s *simulation) {
			openAndPublish(s)
			s.showNow()
			s.showNow()
			s.wait(time.Second)
			s.expectComplete()

			var passes int
			s.broker.do(func() { passes = s.passes })
			s.showNow()
			s.wait(simSettle)
			s.expect("no further pass", func() bool { return s.passes == passes })
		}},
		{name: "later arrivals skip it", setup: noAPI, history: func(s *simulation) {
			openAndPublish(s)
			s.wait(5 * time.Second)
			s.publish("", 1)
			s.wait(time.Second)
			s.expectComplete()
		}},
		{name: "it returns when a message leaves", setup: noAPI, history: func(s *simulation) {
			openAndPublish(s)
			s.wait(simSettle)
			s.get(1, true)
			s.wait(2 * simSettle)
			s.publish("", 1)
			s.expectWait()
		}},
		{name: "Show now comes after a worker", setup: noAPI, history: func(s *simulation) {
			openAndPublish(s)
			s.subscribe(1, simStuck)
			s.wait(5 * time.Second)
			s.showNow()
			s.wait(simSettle)
			s.expectMarked(0)
		}},
	}, simAsking)
}
