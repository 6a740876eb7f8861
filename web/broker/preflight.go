package broker

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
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

// preflightFacts is everything that the preflight check decides on.
type preflightFacts struct {
	mode     source.Mode
	name     string // of the queue or exchange
	browses  bool   // peek acquires no message at this broker
	byGet    bool   // a queue that may be auto-delete is read with basic.get, which makes no consumer
	queue    queueFacts
	exchange exchangeFacts
	bindings []string // the keys that a copy binds
	// copiesQueue is set if a copy takes its bindings from the queue, and copiesUnasked if the user has not chosen that.
	copiesQueue, copiesUnasked bool
	// consumers is the number of other consumers, or -1 if the broker would not tell.
	consumers int
	// deliveryCount is how often the message that has just arrived was requeued before.
	deliveryCount int64
	// stoppedBefore is set if the history says that the first message cannot be delivered.
	stoppedBefore bool
	// holdsShared is set if peek goes on holding messages beside other consumers. sharedRemedy says how not to.
	holdsShared  bool
	sharedRemedy string
	follows      bool // it reads in passes that requeue at once
}

// peekCounts reports whether a requeue uses up one of a message's deliveries.
func (f *preflightFacts) peekCounts() bool {
	return f.queue.counts() && !f.queue.FreeRequeue && !f.browses
}

// decide is the preflight check. It does no I/O.
func decide(f *preflightFacts, accepted []source.Risk, remedies Remedies) source.Preflight {
	result := source.Preflight{Verdict: source.Proceed}
	var reasons, steps []string
	for _, rule := range slices.Concat(riskRules(), copyRiskRules(f.copiesQueue)) {
		if !slices.Contains(rule.modes, f.mode) {
			continue
		}
		finding := rule.check(f)
		if finding.Verdict == "" {
			continue
		}
		finding.Risk, finding.Accepted = rule.risk, slices.Contains(accepted, rule.risk)
		if rule.risk == source.RiskDelayedRetry { // released command lines accept it as delay-queue
			finding.Accepted = finding.Accepted || slices.Contains(accepted, source.RiskDelayQueue)
		}
		if finding.Accepted && finding.Verdict == source.Refuse {
			finding.Verdict = source.Warn
		}
		result.Findings = append(result.Findings, finding)
		switch {
		case finding.Verdict == source.Refuse:
			result.Verdict = source.Refuse
			reasons = append(reasons, finding.Text)
			if step := remedies.forRisk(rule.risk); step != "" {
				steps = append(steps, step)
			}
		case finding.Verdict == source.Warn && result.Verdict == source.Proceed:
			result.Verdict = source.Warn
		}
	}
	if len(steps) > 0 {
		reasons = append(reasons, fmt.Sprintf("To continue, %s.", strings.Join(steps, ", and ")))
	}
	result.Refusal = strings.Join(reasons, " ")
	return result
}

// check runs the preflight check, publishes its result, and returns the refusal, if any.
func (c *Consumer) check(f *preflightFacts) *Error {
	result := decide(f, c.cfg.Accept, c.cfg.Remedies)
	c.status.preflight(result)
	if result.Verdict != source.Refuse {
		return nil
	}
	// A management API that is down may be back at the next attempt, and then tell the limit.
	onlyUnknown := !slices.ContainsFunc(result.Findings, func(f source.Finding) bool {
		return f.Verdict == source.Refuse && f.Known
	})
	if onlyUnknown && c.management != nil {
		return &Error{Kind: KindPrecondition, Msg: result.Refusal}
	}
	return &Error{Kind: KindQueueType, Msg: result.Refusal}
}

// Preflight connects to the broker and runs the check that a [Consumer] with this configuration
// would run, without subscribing or binding. A refusal is a result; the error reports that the
// check could not run. cfg.Archive and cfg.History are ignored.
func Preflight(ctx context.Context, cfg Config) (source.Preflight, error) {
	cfg.Archive = archive.New(archive.Config{})
	cfg.History = nil
	cfg.Logger = nil
	c, err := newConsumer(cfg)
	if err != nil {
		return source.Preflight{}, err
	}
	c.checkOnly = true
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

// adaptPreflight turns the check of a peek into that of what an Adaptive source would do beside so many consumers.
func adaptPreflight(ctx context.Context, cfg Config, peek source.Preflight, consumers int) source.Preflight {
	if consumers <= 0 {
		return peek
	}
	if cfg.ManagementURL == "" && cfg.SeekManagement {
		cfg.ManagementURL, _ = FindManagement(ctx, cfg) // without it, the copy's check fails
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
