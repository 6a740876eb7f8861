package broker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/refusals"
)

// refusalKey returns false if reading this queue costs no delivery.
func (s *session) refusalKey() (key refusals.Key, applies bool) {
	c := s.c
	if c.cfg.Mode != source.Peek || !s.facts.PeekCounts() {
		return key, false
	}

	return refusals.Key{Dir: c.stateDir("refusals"), Name: c.stateName() + ".json"}, true
}

// recallRefusal adds an earlier refusal to the facts, or forgets it if the queue has shrunk or has another limit.
// watch is nil for a session that counts only once.
func (s *session) recallRefusal(watch *refusals.Watch) {
	s.facts.RefusedAt = 0
	key, applies := s.refusalKey()
	if !applies {
		return
	}

	q := s.facts.Queue
	seen := refusals.Queue{At: s.c.now(), Limit: q.DeliveryLimit, LimitKnown: q.LimitKnown()}
	seen.Depth, seen.FromStatistics = s.depthForRefusal()
	standing := s.c.cfg.refusals.Recall(key, seen, watch)
	if !slices.Contains(s.c.cfg.Accept, source.RiskLowLimit) {
		s.facts.RefusedAt = standing.Count
		s.facts.RefusedHere = standing.Own
	}
}

// rememberRefusal is called before the message with this count is requeued.
func (s *session) rememberRefusal(count int64) {
	key, applies := s.refusalKey()
	limit := s.facts.GuardedLimit()
	if !applies || limit <= 0 {
		return
	}

	s.refused.Store(true)
	depth, _ := s.depthForRefusal()
	record := refusals.Record{Limit: limit, Count: count + 1, Depth: max(depth, 1)}
	if err := s.c.cfg.refusals.Remember(key, record, s.c.now()); err != nil {
		s.c.cfg.Logger.Warn(fmt.Sprintf("The refusal cannot be saved, so each further run costs a delivery: %v", err), "queue", s.queue)
	}
}

// depthForRefusal includes what workers hold, since they may requeue the message. It falls back on the statistics
// where the user may not count the queue.
func (s *session) depthForRefusal() (depth int, fromStatistics bool) {
	switch q := s.managed.Queue; {
	case q == nil, q.Ready == nil:
	case s.attempt.waiting == unknownDepth:
		return int(*q.Ready + q.Unacknowledged), true
	case s.facts.Consumers > 0:
		return s.attempt.waiting + int(q.Unacknowledged), true
	}
	return s.attempt.waiting, false
}

// asksAfterRefusal reports whether the page stays open beside a remembered refusal, and offers to read once that has ended.
func (l *followSession) asksAfterRefusal() bool {
	cfg := &l.c.cfg
	return l.facts.RefusedAt > 0 && cfg.Asks && !cfg.ExitOnError && l.f.adaptive()
}

// outlastRefusal waits while a source is stopped. It returns true when the source was refused for a message near its
// delivery limit, and the queue may be read again, or when a page asks for another copy. Otherwise it returns false when
// ctx is done.
func (c *Consumer) outlastRefusal(ctx context.Context, a attempt) bool {
	const firstPause, longestPause = 2 * time.Second, 15 * time.Second

	if !a.refusalStands {
		return c.requests.sleep(ctx, nil)
	}

	// Each check takes a connection, and must not wait for one that other sources read on.
	cfg := c.cfg.withoutStorage()
	cfg.Shared = nil
	for wait := firstPause; pause(ctx, wait); wait = min(2*wait, longestPause) {
		checker, err := newChecker(cfg)
		if err != nil {
			continue
		}
		if checked, e := checker.session(ctx); !checked.refusalStands && (e == nil || checker.Status().Preflight.Confirmable()) {
			c.status.refusalEnded(checker.Status().Preflight)
			return ctx.Err() == nil
		}
	}
	return false
}

// refusalEnded takes a stopped source back to connecting.
func (t *tracker) refusalEnded(result source.Preflight) {
	t.restarting()

	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.Error = ""
	t.s.Kind = ""
	t.s.Preflight = result
	t.log.Info("the queue has shrunk or has another delivery limit, so it may be read again", "queue", t.s.Queue)
}
