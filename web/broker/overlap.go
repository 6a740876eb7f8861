package broker

import (
	"context"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// inBackground starts f. The result waits for its value, and can be called again.
func inBackground[T any](f func() T) (result func() T) {
	var value T
	done := make(chan struct{})
	go func() {
		defer close(done)
		value = f()
	}()

	return func() T {
		<-done
		return value
	}
}

// earlyCount is a passive declare that was sent while the management API was being asked.
type earlyCount struct {
	queue amqp.Queue
	err   error
	at    time.Time
}

// earlyCountAge is how long an earlyCount is believed. A consumer may have come while the API was slow.
const earlyCountAge = 100 * time.Millisecond

// countsEarly reports whether a session connects and counts without waiting for the management API.
func (c *Consumer) countsEarly() bool {
	return c.cfg.Shared != nil && c.cfg.Mode.Shared() && c.api() != nil
}

// begin opens the session's channel, and takes in what the management API has said.
func (s *session) begin(ctx context.Context, asked func() management.Facts) *Error {
	e := s.within(ctx, s.c.dialer.Timeout(), func() *Error {
		e := s.open()
		if e == nil && s.c.countsEarly() {
			q, err := s.awaitCount(s.ch, s.queue)
			s.earlyCount = &earlyCount{queue: q, err: err, at: time.Now()}
			if err != nil && !isReply(err, amqp.AccessRefused) {
				return s.explain(err)
			}
		}
		return e
	})

	s.managed = asked() // the API has a timeout of its own
	return e
}

// firstCount returns the count that the preflight check decides on.
func (s *session) firstCount() (amqp.Queue, error) {
	if early := s.earlyCount; early != nil && (early.err != nil || time.Since(early.at) < earlyCountAge) {
		return early.queue, early.err
	}
	return s.awaitCount(s.ch, s.queue)
}

// openInBackground gives nil after an error, which reuseOrOpen then meets again.
func openInBackground(conn *amqp.Connection) func() *amqp.Channel {
	return inBackground(func() *amqp.Channel {
		ch, _ := conn.Channel()
		return ch
	})
}
