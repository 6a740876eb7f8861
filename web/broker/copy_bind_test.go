package broker

import (
	"testing"
	"testing/synctest"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// A pause takes the part of a bind.
func TestChangeBinding_KeepsADurableQueueFromExpiring(t *testing.T) {
	const roundTrip = time.Second
	synctest.Test(t, func(t *testing.T) {
		expiry := time.AfterFunc(durableExpiry, func() { t.Errorf("got no declare for %s, want the queue kept in use", durableExpiry) })
		defer expiry.Stop()
		slow := &script{product: "RabbitMQ", version: "4.2.5"}
		slow.counted = func(*scriptConn) {
			expiry.Reset(durableExpiry)
			time.Sleep(roundTrip)
		}

		socket, err := slow.dial(t.Context(), "", "")
		must(t, err)
		conn, err := amqp.Open(socket, amqp.Config{SASL: []amqp.Authentication{&amqp.PlainAuth{}}})
		must(t, err)
		defer func() { _ = conn.Close() }()
		side, err := conn.Channel()
		must(t, err)

		k := &copier{s: &session{queue: "q"}, side: side, durable: true}
		for range 3 * durableExpiry / roundTrip {
			must(t, k.changeBinding(func(*amqp.Channel) error {
				time.Sleep(roundTrip)
				return nil
			}))
		}
	})
}
