// Package readcost says what a read of a queue would cost its applications. Whoever reads without asking first
// describes the read, and goes by the answer: a search, a page that follows a queue, and the result of a redrive.
package readcost

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Read is what is known of a read that has not begun. The zero value is free.
type Read struct {
	// Ordered is set if the user wants this very read, so that a risk which they have accepted does not count. That consent
	// does not cover a further read of our own choosing.
	Ordered bool
	// Findings are those of the preflight check of an Ordered read.
	Findings []source.Finding

	DeadLetters, DelayQueue bool
	// InUse is set if another client has subscribed or holds messages, and Polled if one fetches them with basic.get.
	InUse, Polled bool
	// Counts is set if a requeue counts as a delivery, and Delays if it starts a retry delay. MayCount and MayDelay are
	// set if that is unknown.
	Counts, MayCount, Delays, MayDelay bool

	// KeepsPlaces is set if the queue puts a requeued message back in its place. A quorum queue lines them up in the order
	// of their return, and ahead of all others.
	KeepsPlaces bool
	// Prioritized is set if its messages may differ in priority.
	Prioritized bool
	// PartlyRequeued is set if the reader has requeued some messages, and still holds others.
	PartlyRequeued bool
	// UnreadAhead is set if the wanted messages are behind others that were never read.
	UnreadAhead bool

	// JustFilled is set while messages have just arrived in an empty queue, or somebody holds one of them.
	JustFilled bool
	// FirstUnmarked is set once the first message has come, if that was never requeued. Then no other was either, so
	// it alone can be requeued without changing a quorum queue's order.
	FirstUnmarked bool
}

// After describes a further read of a queue that has this status.
func After(s *source.Status) Read {
	found := func(risk source.Risk, known bool) bool {
		return slices.ContainsFunc(s.Preflight.Findings, func(f source.Finding) bool { return f.Risk == risk && f.Known == known })
	}

	return Read{
		InUse:  s.Consumers > 0 || found(source.RiskSharedQueue, true),
		Counts: s.RefreshCounts || found(source.RiskRedeliveryCount, true), MayCount: found(source.RiskUnknownLimit, false),
		Delays: found(source.RiskDelayedRetry, true), MayDelay: found(source.RiskDelayedRetry, false),
		KeepsPlaces: s.QueueType == "classic",
	}
}

// Cost is the first harm that a read would do. The zero value is none.
type Cost struct {
	// Reason is a few words. Detail has whole sentences, if the preflight check has found it.
	Reason, Detail string
	// Spends is set if a read that is not Ordered is known to use up a delivery of each message.
	Spends bool
	// Precaution shows whether a harm that is only possible is real, without asking anybody.
	Precaution Precaution
}

// Precaution is what a reader does before it reads on. Dead letters get none, since no worker waits for them.
type Precaution uint8

// The precautions. The zero value is none.
const (
	// Wait leaves the messages to a worker that polls.
	Wait Precaution = iota + 1
	// RequeueFirst requeues the first message alone, to see whether it stays away.
	RequeueFirst
)

// Free reports whether the read may go ahead unasked.
func (c Cost) Free() bool { return c == Cost{} }

// DelayReason is the Reason of a queue with delayed retry.
const DelayReason = "each requeue starts the retry delay"

const (
	inUseReason      = "in use"
	delayQueueReason = "a delay queue"
	mayDelayReason   = "each requeue may start a retry delay"
)

// Of returns what a read would cost.
func Of(r Read) Cost {
	switch {
	case r.InUse:
		return Cost{Reason: inUseReason}
	case r.Polled:
		return Cost{Reason: "polled"}
	case r.DelayQueue:
		return Cost{Reason: delayQueueReason}
	case r.JustFilled && !r.DeadLetters:
		return Cost{Reason: "a worker that polls may just have started", Precaution: Wait}
	case r.MayDelay && r.FirstUnmarked && !r.DeadLetters:
		return Cost{Reason: mayDelayReason, Precaution: RequeueFirst}
	case r.Ordered:
		return r.unaccepted()
	case r.Counts:
		return Cost{Reason: "each requeue counts as a delivery", Spends: true}
	case r.MayCount:
		return Cost{Reason: "each requeue may count as a delivery"}
	case r.Delays:
		return Cost{Reason: DelayReason}
	case r.MayDelay:
		return Cost{Reason: mayDelayReason}
	case r.Prioritized && !r.KeepsPlaces:
		return Cost{Reason: "requeued messages would stay ahead of later ones with a higher priority"}
	case r.PartlyRequeued && !r.KeepsPlaces:
		return Cost{Reason: "requeued messages would go after those that are still held"}
	case r.UnreadAhead:
		return Cost{Reason: "it would mark the messages ahead of the wanted ones"}
	}
	return Cost{}
}

// unaccepted finds what a click on the queue's name asks about: a refusal, and outside dead-letter queues also a warning.
func (r Read) unaccepted() Cost {
	for _, f := range r.Findings {
		if f.Verdict == source.Refuse || (f.Disturbs() && !r.DeadLetters) {
			return Cost{Reason: reasonOf(f.Risk), Detail: f.Text}
		}
	}
	return Cost{}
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
