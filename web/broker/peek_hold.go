package broker

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/declare"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// beginHold prepares a session that holds a follower's messages. ended tells the machine what it has read.
func (s *session) beginHold(ctx context.Context) (ended func()) {
	f := s.c.follower
	seen := s.c.delivered.seen
	seen.begin()
	s.c.status.depthBeforePeek(s.attempt.waiting)
	s.guardCounts()
	s.checkFirstForMachine(s.holdChecksFirst)
	if s.hidesWaitingConsumers() {
		s.c.patience.Store(int64(2 * observeEvery))
	}
	resumeTrace := f.withoutTrace()
	s.sink.countsFirst = f.awaitUntraced(ctx) && s.broker().Product == source.RabbitMQ

	return func() {
		resumeTrace()
		status := s.c.status.snapshot()
		if s.attempt.released != notReleased && f.adaptive() && !f.view().Suspended {
			f.step(reading.Request(source.Release))
		}

		result := reading.Ended{Unread: asCount(status.Unread), End: source.PassStopped, Postponed: s.readsAgain}
		if s.sink.begun.Load() {
			result.Read = max(asCount(status.Depth-status.Unread), 1)
		}
		result.AlsoCopied = seen.settle(f.catchUp(context.Background()))
		f.step(result)
		if f.adaptive() && s.attempt.released != notReleased {
			f.setActive(true)
		}
	}
}

// yieldsToConsumers reports whether a hold ends when a consumer comes. With --mode peek it does only if a held
// message would have expired by the time that the consumer could get it.
func (s *session) yieldsToConsumers(others int) bool {
	f := s.c.follower
	if f == nil || s.browses() {
		return false
	}
	if others > 0 {
		s.learnLimits()
	}
	return f.adaptive() || s.c.expiry.seen()
}

// watchConsumers ends a hold that yields. It returns how soon to count again, or 0 for the usual interval.
func (s *session) watchConsumers(others int) time.Duration {
	yields := s.yieldsToConsumers(others)
	if yields && others > 0 && !s.c.follower.view().Suspended {
		s.c.cfg.Logger.Info("the queue has another consumer; everything is requeued", "queue", s.queue)
		s.sink.stop(&Error{Kind: kindRestart})
	}
	if yields || (s.c.follower != nil && s.limits == nil) {
		return reading.CountEvery
	}
	return 0
}

// watchListedConsumers is the observer of a hold whose user may not declare the queue passively.
func (s *session) watchListedConsumers(ctx context.Context) {
	for s.c.follower != nil && s.c.api() != nil && pause(ctx, reading.CountEvery) {
		s.watchConsumers(s.listConsumers(ctx).applications)
	}
}

// hidesWaitingConsumers reports whether a worker could wait for this hold unnoticed, and short holds cost nothing.
// A quorum queue does not count the consumers that wait for its single active one; only statistics list them.
func (s *session) hidesWaitingConsumers() bool {
	if !s.facts.Queue.FreeRequeue {
		return false
	}
	if q := s.managed.Queue; q != nil {
		return s.facts.Queue.SingleActive && q.Consumers == nil
	}

	const argument = "x-single-active-consumer"
	walk := declare.NewWalk(s.conn, s.queue, s.facts.Queue.Type)
	_ = walk.Learn(argument)                           // a lost connection shows at the next call
	return fmt.Sprint(walk.Values[argument]) == "true" // the reply may lack the type
}

// holdEnd gives a reading.HeldQueue the observer's counts.
type holdEnd struct {
	s     *session
	queue *reading.HeldQueue

	flushed  *atomic.Bool // nil unless the channel was asked during the current silence
	flushing sync.WaitGroup
}

func newHoldEnd(s *session) *holdEnd {
	return &holdEnd{s: s, queue: reading.NewHeldQueue(s.c.now(), s.withQueueFacts(reading.Plan{}))}
}

// settled reports whether the ready and the held messages add up to the queue's depth.
func (h *holdEnd) settled(count reading.PassCount) bool {
	s := h.s
	flushed := h.flushed != nil && h.flushed.Load() // first, so that the progress has what came before the reply
	getsNoMore := s.windowFull() || s.own.Load() == 0 || s.browses()
	progress := reading.Progress{Messages: asCount(s.sink.held()), Bytes: s.sink.received.Load(), Full: getsNoMore, Count: &count}

	inFlight := h.queue.Counted(s.c.now(), asCount(s.c.status.snapshot().Depth), progress)
	if inFlight != reading.NoneUnlessStalled {
		h.flushed = nil
		return inFlight == reading.NoneInFlight
	}
	if h.flushed == nil {
		h.flush()
	}
	return flushed
}

// flush counts the queue on the delivering channel. It does not wait, because the observer must go on looking for
// workers while that channel stalls.
func (h *holdEnd) flush() {
	s := h.s
	flushed := new(atomic.Bool)
	h.flushed = flushed

	h.flushing.Go(func() {
		s.subscribing.Lock()
		defer s.subscribing.Unlock()
		if s.reading != "" {
			_, err := declarePassive(s.ch, s.queue) // the session learns of a closed channel anyway
			flushed.Store(err == nil)
		}
	})
}
