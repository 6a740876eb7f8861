package broker

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/broker/internal/refusals"
)

// A read that carries out a reading.DelayCheck ends its session at the first message. The next session recalls the
// result, and so either asks as it does about a known delay, or reads the queue.

// delayMemory is how long a refusal stands at least. A worker shrinks its queue all the time, so that alone would let
// each run of a cron job hide another message.
const delayMemory = 24 * time.Hour

// delayCheck is shared by the sessions of one read, and by their connections' reader goroutines.
type delayCheck struct {
	mu sync.Mutex
	reading.DelayCheck
}

// checksDelay reports whether a delay is unknown, and would need consent.
func (s *session) checksDelay() bool {
	c, q := s.c, s.facts.Queue
	asks := (c.readsOnceUnasked() || c.follower.adaptive()) && !slices.Contains(c.cfg.Accept, source.RiskDelayedRetry)
	return asks && q.FreeRequeue && q.DelayedRetry == unknown
}

// stopsForDelay reports whether the read must end at its first message, whose requeue is then counted.
func (s *session) stopsForDelay(first reading.FirstMessage, role reading.Role) bool {
	check := s.c.delay
	check.mu.Lock()
	defer check.mu.Unlock()

	s.countsRequeue.Store(check.Requeues(first, role))
	return s.countsRequeue.Load()
}

// requeueAndCount requeues the first message, and remembers a refusal if that stays away.
func (s *session) requeueAndCount() error {
	nack := func() error { return s.ch.Nack(0, true, true) }
	if s.attempt.waiting == unknownDepth {
		s.concludeDelay(&reading.Requeue{}, 0)
		return nack()
	}

	held, err := declarePassive(s.ch, s.queue)
	if err = errors.Join(err, nack()); err != nil {
		return err
	}

	s.c.delay.mu.Lock()
	requeue := s.c.delay.Begin(s.c.now(), reading.Count{Ready: held.Messages, Consumers: held.Consumers})
	s.c.delay.mu.Unlock()

	for ended := false; !ended; {
		time.Sleep(reading.SettlePause)
		now, err := declarePassive(s.ch, s.queue)
		if err != nil {
			return err
		}
		ended = requeue.Ended(s.c.now(), reading.Count{Ready: now.Messages, Consumers: now.Consumers})
	}
	s.concludeDelay(requeue, held.Messages)
	return nil
}

func (s *session) concludeDelay(requeue *reading.Requeue, depth int) {
	c := s.c
	c.delay.mu.Lock()
	defer c.delay.mu.Unlock()
	s.readsAgain = !c.delay.Missing(requeue)
	if s.readsAgain {
		return
	}

	record := refusals.Record{Count: 1, Depth: max(depth, 1), Until: c.now().Add(delayMemory)}
	if err := c.cfg.refusals.Remember(c.delayKey(), record, c.now()); err != nil {
		c.cfg.Logger.Warn(fmt.Sprintf("The refusal cannot be saved, so each further run hides a message: %v", err), "queue", s.queue)
	}
}

// recallDelay adds what an earlier check has found to the queue's facts, unless those say otherwise.
func (s *session) recallDelay() {
	c, q := s.c, &s.facts.Queue
	if c.cfg.Mode != source.Peek || !q.FreeRequeue || q.DelaysRequeue {
		return
	}
	if q.DelayedRetry != unknown {
		c.cfg.refusals.Forget(c.delayKey())
		return
	}

	if c.cfg.refusals.Recall(c.delayKey(), refusals.Queue{At: c.now(), Depth: s.attempt.waiting}, nil).Count > 0 {
		q.DelayedRetry = yes
		q.DelaysRequeue = true
		q.DelayInferred = true
	}
}

// delayKey differs from refusalKey, whose file older releases take for a message near its delivery limit.
func (c *Consumer) delayKey() refusals.Key {
	return refusals.Key{Dir: c.stateDir("refusals"), Name: c.stateName() + ".delay.json"}
}

// restarts reports whether err only ends a session so that the next one can follow.
func restarts(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Kind == kindRestart
}
