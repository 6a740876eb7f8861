package broker

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// answer is a fact that may not be known. The zero value is unknown, so that a fact nobody has
// gathered never reads as "no".
type answer = routing.Answer

const (
	unknown = routing.Unknown
	no      = routing.No
	yes     = routing.Yes
)

func answerOf(b bool) answer { return routing.AnswerOf(b) }

// check runs the preflight check, publishes its result, and returns the refusal, if any.
func (c *Consumer) check(f *preflight.Facts) *Error {
	result := preflight.Decide(f, c.cfg.Accept, c.cfg.Remedies.forRisk)
	c.status.preflight(result)
	if result.Verdict != source.Refuse {
		return nil
	}
	// A management API that is down may be back at the next attempt, and then tell the limit.
	onlyUnknown := !slices.ContainsFunc(result.Findings, func(f source.Finding) bool {
		return f.Verdict == source.Refuse && f.Known
	})
	if onlyUnknown && c.api() != nil {
		return &Error{Kind: KindPrecondition, Msg: result.Refusal}
	}
	return &Error{Kind: KindQueueType, Msg: result.Refusal}
}

// Preflight connects to the broker and runs the check that a [Consumer] with this configuration
// would run, without subscribing or binding. A refusal is a result; the error reports that the
// check could not run. cfg.Archive and cfg.History are ignored.
func Preflight(ctx context.Context, cfg Config) (source.Preflight, error) {
	c, err := newChecker(cfg)
	if err != nil {
		return source.Preflight{}, err
	}
	ended, e := c.session(ctx)
	result := c.Status().Preflight
	adapts := cfg.Adaptive && c.cfg.Mode == source.Peek && !cfg.Snapshot
	if adapts && e != nil && e.Kind == KindLocked { // exclusive to its consumer
		result = adaptPreflight(ctx, cfg, result, 1)
	} else if adapts {
		result = adaptPreflight(ctx, cfg, result, ended.consumers)
	}
	switch {
	case result.Verdict != "":
		return result, nil
	case e != nil:
		return result, e
	}
	return result, ctx.Err()
}

// newChecker returns a Consumer whose session ends after the preflight check.
func newChecker(cfg Config) (*Consumer, error) {
	cfg.Archive = archive.New(archive.Config{})
	cfg.History = nil
	cfg.Logger = nil
	c, err := newConsumer(cfg)
	if err == nil {
		c.checkOnly = true
	}
	return c, err
}

// adaptPreflight turns the check of a peek into that of what an Adaptive source would do beside so many consumers.
func adaptPreflight(ctx context.Context, cfg Config, peek source.Preflight, consumers int) source.Preflight {
	if consumers <= 0 {
		return peek
	}

	cfg.Mode = source.Copy
	result, err := Preflight(ctx, cfg)
	result.Copies = err == nil && result.Verdict != source.Refuse
	switch {
	case result.Copies:
	case cfg.Asks: // the queue itself is not read before the source has asked
		result = source.Preflight{Verdict: source.Proceed}
	default:
		result = peek
	}
	result.Consumers = consumers
	return result
}
