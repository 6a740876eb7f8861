package broker

import (
	"sync"
	"sync/atomic"

	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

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
