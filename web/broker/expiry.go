package broker

import (
	"encoding/json"
	"math"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
)

const (
	neverExpires   = time.Duration(math.MaxInt64)
	flagExpiration = 1 << 8 // among the property flags of a content header
)

// expiry is the shortest message TTL or expiration property that a source has seen. It is safe for concurrent use.
type expiry struct {
	nanos   atomic.Int64
	shorter chan struct{} // gets a token when nanos falls
}

func newExpiry() *expiry {
	e := &expiry{shorter: make(chan struct{}, 1)}
	e.nanos.Store(int64(neverExpires))
	return e
}

func (e *expiry) shortest() time.Duration { return time.Duration(e.nanos.Load()) }

func (e *expiry) seen() bool { return e.shortest() != neverExpires }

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

// noteDelivery reads the expiration property, which is a short string with a number of milliseconds.
func (e *expiry) noteDelivery(d *wire.Delivery) {
	from, to, set := wire.ViewContentHeader(d.Header).PropertyExtent(flagExpiration)
	if !set {
		return
	}
	if ms, err := strconv.ParseInt(string(d.Header[from+1:to]), 10, 64); err == nil {
		e.noteMillis(ms)
	}
}

// messageTTLs returns the TTLs, in milliseconds, that the queue's argument and its possible policies set.
func (q *listedQueue) messageTTLs(possible []policy.Effective) (ttls []int64) {
	settings := []json.RawMessage{q.Arguments["x-message-ttl"]}
	for _, p := range possible {
		settings = append(settings, p.Definition["message-ttl"])
	}

	for _, raw := range settings {
		var ms int64
		if json.Unmarshal(raw, &ms) == nil {
			ttls = append(ttls, ms)
		}
	}
	return ttls
}

// learnTTL looks the queue's message TTL up, once in a session. Without the management API only an argument can
// be found, at the price of lines in the broker's log, so this waits until the queue has a consumer.
func (s *session) learnTTL() {
	if s.ttlLearned {
		return
	}
	s.ttlLearned = true

	if q := s.managed.queue; q != nil {
		for _, ms := range q.messageTTLs(q.possiblePolicies(s.managed.policies)) {
			s.c.expiry.noteMillis(ms)
		}
		return
	}
	if !s.broker().TellsQueueType() {
		return
	}

	walk := newArgumentWalk(s.conn, s.queue, s.facts.queue.Type)
	_ = walk.learn("x-message-ttl") // a lost connection shows at the next call
	if ms, ok := walk.values["x-message-ttl"].(int64); ok {
		s.c.expiry.noteMillis(ms)
	}
}
