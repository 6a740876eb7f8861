package broker

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/deadletters"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/policy"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/readcost"
)

// A search may read many queues at one click, so it takes only those about which the preflight check has no question.
// The check runs on what a listing tells for all queues, and again on the queue itself before that is offered or read.

// addObstacles runs the check on the listed facts of each queue that holds messages.
func (l *Lister) addObstacles(host *deadletters.VHost, listed []management.Queue, policies *policy.Set) {
	byName := make(map[string]*management.Queue, len(listed))
	for i := range listed {
		byName[listed[i].Name] = &listed[i]
	}
	accepted := l.cfg.Accept
	if l.cfg.AcceptRedeliveryCount {
		accepted = append(slices.Clip(accepted), source.RiskRedeliveryCount)
	}

	for i := range host.Queues {
		q := &host.Queues[i]
		if q.Type == "stream" || (q.Ready == 0 && !q.DepthUnknown) {
			continue
		}

		facts := preflight.Facts{Mode: source.Peek, Name: q.Name, Consumers: q.Consumers}
		facts.Queue = management.Facts{Queue: byName[q.Name], Policies: policies}.QueueFacts(host.Model.Broker())
		facts.Queue.Complete(host.Model.Broker())
		facts.DelayNeedsConsent = !slices.Contains(accepted, source.RiskDelayedRetry)

		known := *q
		known.HoldsDeadLetters = host.HoldsDeadLetters(known)
		q.Obstacle = readcost.ObstacleTo(&known, preflight.Decide(&facts, accepted, func(source.Risk) string { return "" }))
	}
}

// CheckUnasked runs the check of a read of q that nobody is asked about, on the queue as it is now. cfg is that
// of [Config.ReadingWhole]. It reads no message.
func CheckUnasked(ctx context.Context, cfg Config, q source.Queue) source.Obstacle {
	if q.Type == "stream" {
		return source.Obstacle{}
	}

	c, err := newChecker(cfg)
	if err != nil {
		return source.Obstacle{Reason: uncheckedReason, Detail: err.Error()}
	}
	c.checksConsent = true

	ended, e := c.session(ctx)
	checked := c.Status().Preflight
	q.Consumers = ended.consumers
	if found := readcost.ObstacleTo(&q, checked); found.Reason != "" {
		return found
	}
	if e != nil {
		return source.Obstacle{Reason: uncheckedReason, Detail: e.Msg}
	}
	if checked.Verdict == "" || ctx.Err() != nil {
		return source.Obstacle{Reason: uncheckedReason}
	}
	return source.Obstacle{}
}

const uncheckedReason = "could not be checked"
