package simulation

import (
	"fmt"
	"testing"
	"time"
)

// Binding takes longer than the dial timeout here, and unbinding longer than the close timeout.
func TestCopy_ManyBindingsOnASlowLink(t *testing.T) {
	const bindings = 120
	const messages = 5
	for _, kind := range []simReader{simAsking, simScripted} {
		simulate(t, simSetup{ReplyTime: 100 * time.Millisecond}, kind, func(s *simulation) {
			b := s.broker
			for i := range bindings {
				b.queue.bindings[simBinding{simExchange, fmt.Sprint("key.", i)}] = true
			}
			s.subscribe(1, time.Millisecond)
			s.open()
			time.Sleep(time.Minute)
			s.publish(simExchange, messages)
			time.Sleep(time.Second)

			var temporary []*simQueue
			b.do(func() { temporary = append(temporary, b.private...) })
			s.stop()
			s.stop = func() {}

			b.do(func() {
				if stored := s.archive.Snapshot().Last(); stored != messages || b.declared != 1 {
					s.t.Errorf("%s: got %d messages and %d temporary queues, want %d and 1", kind, stored, b.declared, messages)
				}
				for _, q := range temporary {
					if len(q.bindings) > 0 {
						s.t.Errorf("%s: got %d bindings when the queue was deleted, want none", kind, len(q.bindings))
					}
				}
			})
		})
	}
}
