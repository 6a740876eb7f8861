package broker

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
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

// The model has no durable temporary queue, so its own queue takes that part, and a pause takes the part of a bind.
func TestChangeBinding_KeepsADurableQueueFromExpiring(t *testing.T) {
	const roundTrip = time.Second
	simulate(t, simSetup{ReplyTime: roundTrip}, simScripted, func(s *simulation) {
		b := s.broker
		socket, err := b.dial(s.t.Context(), "", "")
		must(s.t, err)
		conn, err := amqp.Open(socket, amqp.Config{SASL: []amqp.Authentication{&amqp.PlainAuth{}}})
		must(s.t, err)
		defer func() { _ = conn.Close() }()
		side, err := conn.Channel()
		must(s.t, err)

		expiry := time.AfterFunc(durableExpiry, func() { s.t.Errorf("got no declare for %s, want the queue kept in use", durableExpiry) })
		defer expiry.Stop()
		renew := func() { expiry.Reset(durableExpiry) }

		k := &copier{s: &session{queue: simQueueName}, side: side, durable: true}
		for range 3 * durableExpiry / roundTrip {
			b.do(func() { b.duringCount = renew })
			must(s.t, k.changeBinding(func(*amqp.Channel) error {
				time.Sleep(roundTrip)
				return nil
			}))
		}
	})
}
