package broker

import (
	"math/bits"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/declare"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

const (
	neverExpires   = reading.NoTTL
	flagExpiration = 1 << 8 // among the property flags of a content header
	flagPriority   = 1 << 11
	flagTimestamp  = 1 << 6
)

// expiry is the shortest message TTL or expiration property that a source has seen. It is safe for concurrent use.
type expiry struct {
	nanos   atomic.Int64
	shorter chan struct{} // gets a token when nanos falls
	// priorities has a bit for each priority that was seen, and the highest bit for messages without one.
	priorities atomic.Uint64
}

func newExpiry() *expiry {
	e := &expiry{shorter: make(chan struct{}, 1)}
	e.nanos.Store(int64(neverExpires))
	return e
}

func (e *expiry) shortest() time.Duration { return time.Duration(e.nanos.Load()) }

func (e *expiry) seen() bool { return e.shortest() != neverExpires }

func (e *expiry) mixedPriorities() bool { return bits.OnesCount64(e.priorities.Load()) > 1 }

func (e *expiry) noteMillis(ms int64) {
	if ms < 0 || ms >= neverExpires.Milliseconds() {
		return
	}
	ttl := ms * int64(time.Millisecond)
	for before := e.nanos.Load(); ttl < before; before = e.nanos.Load() {
		if e.nanos.CompareAndSwap(before, ttl) {
			notify(e.shorter)
		}
	}
}

// noteDelivery reads the priority and the expiration property, which is a short string with a number of milliseconds.
func (e *expiry) noteDelivery(d *wire.Delivery) {
	const noPriority = 63
	header := wire.ViewContentHeader(d.Header)
	priority := byte(noPriority)
	if at, _, set := header.PropertyExtent(flagPriority); set {
		priority = min(d.Header[at], noPriority-1)
	}
	e.priorities.Or(1 << priority)

	from, to, set := header.PropertyExtent(flagExpiration)
	if !set {
		return
	}
	if ms, err := strconv.ParseInt(string(d.Header[from+1:to]), 10, 64); err == nil {
		e.noteMillis(ms)
	}
}

// learnLimits looks up the queue's message TTL and length limit. Without the management API only arguments can be
// found, at the price of lines in the broker's log, so that is done once in a session.
func (s *session) learnLimits() {
	switch {
	case s.managed.Queue != nil:
		s.limits = new(*s.managed.Queue)
	case s.limits != nil:
		return
	case s.broker().TellsQueueType():
		walk := declare.NewWalk(s.conn, s.queue, s.facts.Queue.Type)
		_ = walk.Learn("x-message-ttl", "x-max-length", "x-overflow") // a lost connection shows at the next call
		s.limits = &management.Queue{Type: s.facts.Queue.Type, Arguments: walk.Arguments()}
	default:
		s.limits = &management.Queue{}
	}

	possible := s.limits.PossiblePolicies(s.managed.Policies)
	if len(possible) == 1 {
		s.limits.EffectivePolicy = possible[0].Definition
	}
	for _, ms := range s.limits.MessageTTLs(possible) {
		s.c.expiry.noteMillis(ms)
	}
}

func (s *session) atLimit(ready int) bool {
	return s.limits != nil && s.limits.DropsHeadAt(int64(ready))
}
