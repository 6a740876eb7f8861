// Package readcost says what a read of a queue would cost its applications. Whoever reads without asking first goes by
// the answer: a search, a page that follows a queue, and the result of a redrive.
package readcost

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Queue describes a queue for a read of our own choosing, which no accepted risk covers. A fact that is unknown has a cost.
type Queue struct {
	Type  string         // "classic", "quorum" or "stream"; "": unknown
	InUse routing.Answer // another client has subscribed or holds messages
	// Counts says whether a requeue counts as a delivery, and Delays whether it starts a retry delay.
	Counts, Delays routing.Answer
}

// Describe returns what a source has found out about its queue.
func Describe(s *source.Status) Queue {
	found := func(risk source.Risk) routing.Answer {
		i := slices.IndexFunc(s.Preflight.Findings, func(f source.Finding) bool { return f.Risk == risk })
		if i < 0 {
			return routing.No
		}
		return max(routing.Unknown, routing.AnswerOf(s.Preflight.Findings[i].Known))
	}

	return Queue{
		Type:   s.QueueType,
		InUse:  max(routing.AnswerOf(s.Consumers > 0), found(source.RiskSharedQueue)),
		Counts: max(routing.AnswerOf(s.RefreshCounts), found(source.RiskRedeliveryCount), found(source.RiskUnknownLimit)),
		Delays: found(source.RiskDelayedRetry),
	}
}

// Cost is the first harm that a read would do. The zero value is none.
type Cost struct {
	Reason string // a clause
	Spends bool   // it is known to use up a delivery of each message
}

// Free reports whether the read may go ahead unasked.
func (c Cost) Free() bool { return c == Cost{} }

// DelayReason is the Reason of a queue with delayed retry.
const DelayReason = "each requeue starts the retry delay"

const (
	inUseReason      = "in use"
	delayQueueReason = "a delay queue"
)

// Rereading returns the cost of another read of the whole queue. prioritized reports whether its messages may differ in
// priority. That can take a scan, so it is called only if it matters.
func (q Queue) Rereading(prioritized func() bool) Cost {
	cost := q.requeueing()
	if cost.Free() && !q.keepsPlaces() && prioritized() {
		cost.Reason = "requeued messages would stay ahead of later ones with a higher priority"
	}
	return cost
}

// ReadingOn returns the cost of reading the arrivals, for a reader that still holds messages. It may have requeued some
// already, and the arrivals may be behind messages that it has never read.
func (q Queue) ReadingOn(partlyRequeued, unreadAhead bool) Cost {
	switch cost := q.requeueing(); {
	case !cost.Free():
		return cost
	case partlyRequeued && !q.keepsPlaces():
		return Cost{Reason: "requeued messages would go after those that are still held"}
	case unreadAhead:
		return Cost{Reason: "it would mark the messages ahead of the wanted ones"}
	}
	return Cost{}
}

func (q Queue) requeueing() Cost {
	switch {
	case q.InUse != routing.No:
		return Cost{Reason: inUseReason}
	case q.Counts == routing.Yes:
		return Cost{Reason: "each requeue counts as a delivery", Spends: true}
	case q.Counts == routing.Unknown:
		return Cost{Reason: "each requeue may count as a delivery"}
	case q.Delays == routing.Yes:
		return Cost{Reason: DelayReason}
	case q.Delays == routing.Unknown:
		return Cost{Reason: "each requeue may start a retry delay"}
	}
	return Cost{}
}

// keepsPlaces reports whether the queue is known to put a requeued message back in its place. A quorum queue lines them
// up in the order of their return, and ahead of all others.
func (q Queue) keepsPlaces() bool { return q.Type == "classic" }

// ObstacleTo returns what keeps a search from reading a listed queue. The user has ordered that read, so it is what a
// click on the queue's name would ask about: a use, a refusal, and outside dead-letter queues also a warning.
func ObstacleTo(q *source.Queue, checked source.Preflight) source.Obstacle {
	switch {
	case q.Consumers > 0:
		return source.Obstacle{Reason: inUseReason}
	case q.Polled:
		return source.Obstacle{Reason: "polled"}
	case q.Delays:
		return source.Obstacle{Reason: delayQueueReason}
	}

	for _, f := range checked.Findings {
		if f.Verdict == source.Refuse || (f.Disturbs() && !q.HoldsDeadLetters) {
			return source.Obstacle{Reason: reasonOf(f.Risk), Detail: f.Text}
		}
	}
	return source.Obstacle{}
}

func reasonOf(risk source.Risk) string {
	reasons := map[source.Risk]string{
		source.RiskSharedQueue:     inUseReason,
		source.RiskDelayQueue:      delayQueueReason,
		source.RiskRedeliveryCount: "a read counts as a delivery",
		source.RiskUnknownLimit:    "its delivery limit is unknown",
		source.RiskLowLimit:        "near its delivery limit",
		source.RiskDelayedRetry:    "it delays retries",
		source.RiskSingleActive:    "single active consumer",
	}
	if reason, worded := reasons[risk]; worded {
		return reason
	}
	return string(risk)
}
