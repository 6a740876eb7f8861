package broker

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// A followed queue has a reading.Machine that says whether it may be read unasked. This file puts the same question for
// a reader that reads once: a command, an action, or the snapshot of a dead-letter queue.

// Prompt asks the user of a command for consent to a read. It is safe for concurrent use.
type Prompt struct {
	// Ask is given whole sentences on what the read would do. No message is held meanwhile.
	Ask func(ctx context.Context, queue, question string) bool

	mu       sync.Mutex
	accepted map[string][]source.Risk // by queue, since an action may read one twice
}

// acceptedFor returns nothing for a nil Prompt.
func (p *Prompt) acceptedFor(queue string) []source.Risk {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.accepted[queue]
}

// LacksConsent reports whether err refuses a read because the queue is in use, or would hide its messages.
func LacksConsent(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.unconsented
}

func needsConsent(risk source.Risk) bool {
	return risk == source.RiskSharedQueue || risk == source.RiskDelayedRetry
}

func isConsent(action source.PeekAction) bool {
	return action == source.AcceptCount || action == source.AcceptUnknownLimit
}

// accepts reports whether a click covers every refusal. The limit may have become unknown since its page was rendered.
func accepts(click source.PeekAction, checked source.Preflight) bool {
	needed := checked.Consent()
	return needed == source.AcceptCount || needed == click
}

// takeConsent ends the wait of awaitConsent.
func (c *Consumer) takeConsent(click source.PeekAction) error {
	if !c.status.takeQuestion(click) {
		return c.repeatedConsent()
	}
	c.reread <- struct{}{}
	return nil
}

// repeatedConsent answers a click for which nothing asks. The second of a double click succeeds.
func (c *Consumer) repeatedConsent() error {
	s := c.status.snapshot()
	accepted := slices.ContainsFunc(s.Preflight.Findings, func(f source.Finding) bool { return f.Accepted })
	switch {
	case s.Preflight.Confirmable() && s.State == source.Connecting: // the check has yet to run again
		return nil
	case s.Preflight.Refusal != "":
		return errors.New(s.Preflight.Refusal)
	case !accepted:
		return errors.New("there is nothing to accept")
	}
	return nil
}

// prompt reports whether the user has consented to all that the latest preflight check has refused.
func (c *Consumer) prompt(ctx context.Context) bool {
	p := c.cfg.Prompt
	var risks []source.Risk
	var texts []string
	for _, f := range c.status.snapshot().Preflight.Refused() {
		if !needsConsent(f.Risk) { // a flag is needed anyway
			return false
		}
		risks = append(risks, f.Risk)
		texts = append(texts, f.Text)
	}
	if p == nil || len(risks) == 0 || !p.Ask(ctx, c.cfg.Queue, strings.Join(texts, " ")) {
		return false
	}

	c.accept(risks...)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.accepted == nil {
		p.accepted = map[string][]source.Risk{}
	}
	p.accepted[c.cfg.Queue] = slices.Concat(p.accepted[c.cfg.Queue], risks)
	return true
}

// readsOnceUnasked reports whether each session must find out whether its read needs consent.
func (c *Consumer) readsOnceUnasked() bool {
	asks := !c.checkOnly || c.checksConsent
	return c.cfg.Mode == source.Peek && c.cfg.Snapshot && !c.cfg.ModeConsents && asks && !c.cfg.CountOnly
}

func (c *Consumer) checksUse() bool {
	return c.readsOnceUnasked() && !slices.Contains(c.cfg.Accept, source.RiskSharedQueue)
}

// askUseEarly lets the request for the statistics travel beside the connection's handshake. An ordinary dead-letter
// queue needs none. The result may be nil.
func (c *Consumer) askUseEarly(ctx context.Context) func() *management.Stats {
	if !c.checksUse() || c.api() == nil || routing.RoleByName(c.cfg.Queue) == routing.DeadLetterQueue {
		return func() *management.Stats { return nil }
	}
	return inBackground(func() *management.Stats { return c.queueStats(ctx) })
}

// queueStats returns nil without the management API. The preflight check reports one that fails.
func (c *Consumer) queueStats(ctx context.Context) *management.Stats {
	if c.api() == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, management.PollTimeout)
	defer cancel()
	stats, _ := c.api().QueueStats(ctx, c.cfg.Queue)
	return stats
}

// checkConsent refuses a read that needs consent, or has it stop at a first message that shows the need.
func (s *session) checkConsent(ctx context.Context, early *management.Stats) *Error {
	c := s.c
	if !c.readsOnceUnasked() || s.browses() {
		return nil
	}

	var use reading.Use
	role := roleOf(routing.RoleByName(s.queue))
	if c.checksUse() {
		var e *Error
		if use, role, e = s.awaitUse(ctx, early, role); e != nil {
			return e
		}
	}

	inUse := use.Sign != "" && !use.UnlessFailed
	delays := s.facts.Queue.CanDelay() && s.facts.Queue.DelaysRequeue && !slices.Contains(c.cfg.Accept, source.RiskDelayedRetry)
	if s.attempt.waiting == 0 { // there is nothing to ask, but a subscription could take an arrival
		s.leavesAlone = inUse || delays
	} else if inUse || delays {
		s.facts.DelayNeedsConsent = delays
		if inUse {
			s.facts.InUse = use.Sign
		}
		return c.check(&s.facts)
	}

	if role != reading.DeadLetters {
		s.checkFirstOnce(ctx, use, role)
	}
	return nil
}

// checkFirstOnce keeps a first message that ends the read from the reader's output, so that the next read is whole.
func (s *session) checkFirstOnce(ctx context.Context, use reading.Use, role reading.Role) {
	check := &firstCheck{withholds: true, checksDelay: s.checksDelay()}
	wiredRole := sync.OnceValue(func() reading.Role { return s.c.wiredRole(ctx) })
	check.role = func() reading.Role { return max(role, wiredRole()) }

	if s.c.checksUse() {
		facts := s.facts
		check.judgeUse = func(first reading.FirstMessage) *Error {
			facts.InUse = use.After(first)
			if facts.InUse == "" || check.role() == reading.DeadLetters {
				return nil
			}
			facts.FirstMarked = true
			return s.c.check(&facts)
		}
	}
	s.checkFirst(check)
}

func roleOf(role routing.Role) reading.Role {
	return map[routing.Role]reading.Role{routing.Ambiguous: reading.MaybeDeadLetters, routing.DeadLetterQueue: reading.DeadLetters}[role]
}

// awaitUse waits while the only sign of use may be another reader. It asks for the wiring only once there is a sign,
// since that takes several requests.
func (s *session) awaitUse(ctx context.Context, stats *management.Stats, role reading.Role) (reading.Use, reading.Role, *Error) {
	const statisticsEvery = time.Second

	c := s.c
	if role == reading.DeadLetters && s.facts.Consumers <= 0 {
		return reading.Use{}, role, nil
	}
	if stats == nil && s.managed.Err == nil {
		stats = c.queueStats(ctx)
	}

	since := c.now()
	askedAt := since
	wired := role == reading.DeadLetters
	var previous reading.Opening
	for {
		opening := reading.Opening{
			Count:      reading.Count{Ready: s.attempt.waiting, Consumers: max(s.facts.Consumers, 0)},
			Statistics: s.statisticsNow(ctx, stats), Role: role,
		}
		if opening.Statistics.Unacked < previous.Statistics.Unacked && opening.Ready > previous.Ready { // a long requeue
			since = c.now()
		}
		opening.Waited = c.now().Sub(since)
		previous = opening

		use := opening.Use(c.now())
		if use.Sign != "" && !wired {
			wired = true
			role = max(role, c.wiredRole(ctx))
			opening.Role = role
			use = opening.Use(c.now())
		}
		nothingToAsk := opening.Ready == 0 && opening.Consumers > 0
		if !use.Passing || nothingToAsk || !pause(ctx, idleCountEvery) {
			return use, role, nil
		}

		if stats != nil && c.now().Sub(askedAt) >= statisticsEvery {
			stats = c.queueStats(ctx)
			askedAt = c.now()
		}
		counts, e := s.countWithin(ctx)
		if e != nil {
			return use, role, e
		}
		s.facts.Consumers = counts.others
		if s.attempt.waiting != unknownDepth {
			s.noteDepth(counts.ready, counts.others)
		}
	}
}

// statisticsNow replaces what lags: the statistics still have the messages of a reader that has just left.
func (s *session) statisticsNow(ctx context.Context, listed *management.Stats) reading.Statistics {
	if listed == nil {
		return reading.Statistics{}
	}

	stats := statisticsOf(listed)
	stats.OwnAction = stats.RecentAck && s.c.actedWithin(ackMemory)
	if stats.Unacked > 0 {
		stats.Unacked = 0
		if s.facts.Consumers > 0 || !s.tellsUnacked() {
			return stats
		}
		if unacked := s.c.api().UnackedNow(ctx, s.queue); unacked != nil {
			stats.Unacked = asCount(*unacked)
		}
	}
	return stats
}

func (c *Consumer) wiredRole(ctx context.Context) reading.Role {
	if c.api() == nil {
		return reading.Work
	}
	model, _ := c.host.api.Routes(ctx) // what is unknown makes no dead-letter queue
	return roleOf(model.Roles().Of(c.cfg.Queue))
}
