package broker

import (
	"errors"
	"time"

	"github.com/headerglass/headerglass/web/history"
)

// The broker does not answer an ack. But it handles the methods of a channel in order, so its reply to a later one
// proves that the ack has arrived. A drain needs that proof: until it has it, a redelivery of the same bytes may be the
// message that it has stored, and afterwards it is another one.

// confirmEvery limits the round trips, and the writes to the history.
const confirmEvery = time.Second

// keepConfirming has the acks of a drain confirmed until quit is closed.
func (s *session) keepConfirming(quit <-chan struct{}) {
	r := s.c.delivered.recent
	if r == nil {
		return
	}

	ticker := time.NewTicker(confirmEvery)
	defer ticker.Stop()
	for {
		select {
		case <-quit:
			return
		case <-ticker.C:
		}

		if !s.confirmAcks() {
			return
		}
		r.expire(s.c.now())
		s.c.saveUnremoved()
	}
}

// confirmAcks reports false if the broker has not answered.
func (s *session) confirmAcks() bool {
	r := s.c.delivered.recent
	if !r.inDoubt() {
		return true
	}

	s.subscribing.Lock()
	defer s.subscribing.Unlock()
	acked := s.sink.settled.Load()
	if s.ch.Qos(s.width, 0, false) != nil { // it changes nothing, and needs no permission
		return false
	}
	r.confirmed(acked, s.c.now())
	return true
}

// confirmEnd is called after the last ack of a session that has not failed.
func (s *session) confirmEnd() {
	if r := s.c.delivered.recent; r != nil && s.confirmAcks() {
		r.endedInOrder()
	}
}

// saveUnremoved tells the next process which messages of a drain's history it may meet again.
func (c *Consumer) saveUnremoved() {
	if c.delivered.recent == nil || c.cfg.History == nil {
		return
	}

	err := c.cfg.History.SaveUnremoved(c.delivered.recent.unremoved())
	if err != nil && !errors.Is(err, history.ErrReadOnly) && !c.delivered.warnedUnsaved {
		c.cfg.Logger.Warn("after a restart, a redelivered message with the bytes of a drained one may be taken for a duplicate", "error", err)
	}
	c.delivered.warnedUnsaved = err != nil
}
