package broker

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// peek looks at the queue, gives back after Hold, leaves it alone for Pause and looks again.
func (s *session) peek(ctx context.Context) *Error {
	c := s.c
	if s.browses() { // nothing is held, so there is nothing to give back
		e := s.wait(ctx, nil, nil)
		s.leave(false)
		return e
	}
	if s.facts.Queue.AutoDelete != no {
		defer s.pollArrivals(ctx)()
	}
	for {
		hold := time.NewTimer(c.cfg.Hold)
		hold.Stop()
		armed, told := false, 0
		e := s.wait(ctx, hold.C, func() *Error {
			first := s.sink.firstAt.Load()
			if first == 0 {
				return s.stepOn(ctx)
			}
			if !armed {
				armed = true
				hold.Reset(time.Unix(0, first).Add(c.hold()).Sub(c.now()))
			}
			if limit := c.flow.window(); s.windowFull() && told != limit {
				told = limit
				notify(c.scan.wake)
			}
			return s.stepOn(ctx)
		})
		hold.Stop()
		s.lostChannel = s.ch.IsClosed()
		note := s.noteRelease(ctx, e)
		if e != nil || ctx.Err() != nil || note != notReleased {
			s.leave(true)
			return e
		}
		stop := s.deadline()
		s.unsubscribe(false)
		s.giveBack()
		if !stop() {
			return &Error{
				Kind: KindLost,
				Msg: fmt.Sprintf(
					"%s did not answer within %s while the messages of %s were requeued; closing the connection requeued them",
					c.dialer.Address(),
					c.cfg.CloseTimeout,
					c.target(),
				),
			}
		}
		s.local.Release()
		s.sink.endLook()
		closed := s.nackIsQuadratic()
		if closed { // by the requeue, which is no failure
			s.chClosed = nil
			s.cancelled = nil
		}
		c.status.paused(c.now().Add(c.cfg.Pause))
		pause := time.NewTimer(c.cfg.Pause)
		e = s.wait(ctx, pause.C, nil)
		pause.Stop()
		if note := s.releaseNote(nil); note != notReleased {
			if e == nil && ctx.Err() == nil {
				s.attempt.released = note
			}
			s.leave(false)
			return e
		}
		if e == nil && ctx.Err() == nil && closed {
			s.sink.nextChannel()
			e = s.within(ctx, c.dialer.Timeout(), s.open)
		}
		if e == nil && ctx.Err() == nil {
			e = s.within(ctx, c.dialer.Timeout(), s.subscribe)
		}
		if e != nil || ctx.Err() != nil {
			s.leave(true)
			return e
		}
		c.status.consuming(s.queue, false)
	}
}

// noteRelease records and returns the releaseNote of a read that has ended with e.
func (s *session) noteRelease(ctx context.Context, e *Error) release {
	if e != nil && e.Kind == KindTimeout && s.facts.Queue.FreeRequeue {
		s.measureTimeout()
	}
	note := s.releaseNote(e)
	// RabbitMQ 4.3 can deliver a timed-out message again before it reports the timeout. A reader that
	// gives one answer would count it twice, so that reader gets the error.
	unreliable := s.facts.Queue.FreeRequeue && s.c.cfg.readsOnce()
	if ctx.Err() == nil && (e == nil || e.Kind == KindTimeout && !unreliable) {
		s.attempt.released = note
	}
	return note
}

// releaseNote says why no peek cycle follows by itself on the one that has ended with e. It returns notReleased if
// one may.
func (s *session) releaseNote(e *Error) release {
	c, free := s.c, s.facts.Queue.FreeRequeue
	switch {
	case s.facts.PeekCounts(), !free && c.status.deliveriesCounted():
		return releasedCounted
	case free && e != nil && e.Kind == KindTimeout && s.lostChannel:
		// Waiting for the next cycle to show the higher counts could already drop messages.
		c.recount.raised.Store(true)
		return releasedTimeout
	case c.recount.raised.Load():
		return releasedRaised
	case s.releasing, c.cfg.Snapshot:
		return releasedAsAsked
	}
	return notReleased
}

// awaitReread blocks until LookOn asks for the queue to be read again, and returns false if ctx is
// done first.
func (c *Consumer) awaitReread(ctx context.Context, note release) bool {
	c.delivered.seen.end()
	c.status.released(note)
	if c.follower != nil {
		c.follower.setActive(false)
	}
	if c.cfg.Snapshot && c.cfg.OnPass != nil {
		c.cfg.OnPass(c.Status().Pass)
	}
	for {
		select {
		case <-ctx.Done():
			return false
		case <-c.scan.release: // it came too late, and must not end the next cycle
		case <-c.reread:
			select {
			case <-c.scan.release:
			default:
			}
			return true
		}
	}
}

// awaitConsent blocks until the user accepts what the preflight check has refused, and returns false if ctx is
// done first.
func (c *Consumer) awaitConsent(ctx context.Context) bool {
	c.status.asking()
	select {
	case <-ctx.Done():
		return false
	case <-c.reread:
		for _, f := range c.status.snapshot().Preflight.Refused() {
			c.accept(f.Risk)
		}
		return true
	}
}

// LookOn raises the peek window by Status.More, so that messages further back in the queue are
// delivered. If Status.Released is set, it reads the queue again instead. Its error is a plain
// sentence.
func (c *Consumer) LookOn() error {
	if taken, err := c.follower.request(source.Refresh); taken {
		return err
	}
	if c.status.takeRelease() {
		c.reread <- struct{}{}
		return nil
	}
	more := c.Status().More
	if more == 0 {
		return errors.New("the peek window cannot be raised now without affecting the queue or its other consumers")
	}
	c.flow.widen(int(more))
	if sink := c.current.Load(); sink != nil {
		sink.rouse()
	}
	return nil
}

// more is how many messages more peek may hold where that harms nobody: a classic queue that counts
// no deliveries puts everything back where it stood, and no other consumer waits for it.
func (c *Consumer) more(s *source.Status) uint64 {
	if s.QueueType != "classic" || s.DeliveryLimit > 0 || s.ObservedAt.IsZero() || s.Consumers > 0 || s.Ready == 0 {
		return 0
	}
	return min(uint64(c.cfg.Window), MaxWindow-s.Window)
}

// hold is how long peek holds messages: no longer than half of the time after which the broker has
// taken them away before.
func (c *Consumer) hold() time.Duration {
	if limit := time.Duration(c.patience.Load()); limit > 0 {
		return min(c.cfg.Hold, limit/2)
	}
	return c.cfg.Hold
}

// measureTimeout takes the time for which messages were held as the broker's consumer timeout. RabbitMQ 4.3
// does not name it: it sends basic.cancel, or for a consumer that is cancelled already, 406 with "-1 ms".
func (s *session) measureTimeout() {
	if first := s.sink.firstAt.Load(); first != 0 {
		s.c.patience.Store(int64(max(s.c.now().Sub(time.Unix(0, first)), time.Second)))
	}
}

// impatient learns from the broker's words after how long it takes back what is held.
func (c *Consumer) impatient(words string) {
	const before = "Timeout value used: "
	if _, rest, ok := strings.Cut(words, before); ok {
		var ms int64
		if n, _ := fmt.Sscanf(rest, "%d ms", &ms); n == 1 && ms > 0 && ms < int64(time.Hour/time.Millisecond)*24*365 {
			c.patience.Store(ms * int64(time.Millisecond))
		}
	}
}
