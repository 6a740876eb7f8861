package preflight

import (
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/readcost"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// Queue is what is known about a queue.
type Queue struct {
	Type   string // "classic", "quorum" or "stream"; "": not known
	Policy string
	// DeliveryLimit is how often a message may be requeued; once more, and the queue drops or
	// dead-letters it.
	DeliveryLimit int64
	// HasDefaultLimit is set if DefaultLimit applies unless another is set.
	HasDefaultLimit bool
	// MayCount is set if it is unknown whether this broker counts the queue's deliveries at all.
	MayCount     bool
	SingleActive bool // it serves one consumer at a time
	AutoDelete   routing.Answer
	Delays       routing.Answer // it has a message TTL and a dead-letter exchange
	// FreeRequeue is set if basic.nack does not count toward DeliveryLimit (RabbitMQ 4.3).
	FreeRequeue bool
	// HasRetryQueue is set if LavinMQ keeps nacked messages in a queue of its own until their retry is due.
	HasRetryQueue bool
	// DelayedRetry says that some returned messages are hidden for a while, and DelaysRequeue that those of
	// basic.nack are. Both apply only if CanDelay.
	DelayedRetry  routing.Answer
	DelaysRequeue bool
	// DelayInferred is set if all that is known of those is that a requeued message has stayed away.
	DelayInferred bool
	Federated     routing.Answer // it fetches messages from an upstream queue while it has a consumer
}

// Facts is everything that the preflight check decides on.
type Facts struct {
	Mode     source.Mode
	Name     string // of the queue or exchange
	Browses  bool   // peek acquires no message at this broker
	Acts     bool   // the reader is an action
	Queue    Queue
	Exchange Exchange
	Bindings []string // the keys that a copy binds
	// CopiesQueue is set if a copy takes its bindings from the queue, and CopiesUnasked if the user has not chosen that.
	CopiesQueue, CopiesUnasked bool
	// Routed is set if the copy of an exchange has only bindings that lead to lasting queues. AllTraffic has those of
	// every exchange that is without risk.
	Routed, AllTraffic bool
	// Requested is set if Bindings come from a click on a page, and not from the command line.
	Requested bool
	// Consumers is the number of other consumers, or -1 if the broker would not tell.
	Consumers int
	// DeliveryCount is how often the message that has just arrived was requeued before.
	DeliveryCount int64
	// RefusedAt is the count at which an earlier run has left a message that may still be in the queue, or 0.
	// RefusedHere is set if that was this process.
	RefusedAt   int64
	RefusedHere bool
	// APIFailure is the error of the management API request for the queue. It is nil if no API is configured.
	APIFailure error
	// StoppedBefore is set if the history says that the first message cannot be delivered.
	StoppedBefore bool
	// InUse is the sign that an application uses the queue, as a clause, for a reader that needs consent to mark its
	// messages. FirstMarked is set if the first message had to be read to see that.
	InUse       string
	FirstMarked bool
	// DelayNeedsConsent is set if messages wait, and the reader needs consent to start their retry delay.
	DelayNeedsConsent bool
	// HoldsShared is set if peek goes on holding messages beside other consumers. SharedRemedy ends that warning.
	HoldsShared  bool
	SharedRemedy string
	Follows      bool // it reads in passes that requeue at once
}

// Exchange is what is known about an exchange and the queue that copies it.
type Exchange struct {
	Type      string         // "": not known
	Alternate routing.Answer // it has an alternate exchange, by argument or policy
	Keys      []string       // that queues are known to be bound with, sorted
	// CopyDeadLetters is whether the copy's queue dead-letters what it drops.
	CopyDeadLetters routing.Answer

	AutoDelete  routing.Answer
	Bound       routing.Answer // it has a binding that is not a copy's
	AtLeastOnce Involvement    // a queue dead-letters to it at least once
	// AlternateOf names the exchange that Alternate is about, for the copy of a queue.
	AlternateOf string
}

// Involvement says whether some exchange or queue has a property, and which one.
type Involvement struct {
	Answer routing.Answer
	Name   string
}

// Include keeps the first yes, or else an unknown.
func (i *Involvement) Include(other Involvement) {
	if i.Answer != routing.Yes && other.Answer != routing.No {
		*i = other
	}
}

// PeekCounts reports whether a requeue uses up one of a message's deliveries.
func (f *Facts) PeekCounts() bool {
	return f.Queue.Counts() && !f.Queue.FreeRequeue && !f.Browses
}

// Describe returns the queue as package readcost decides on it.
func (f *Facts) Describe() readcost.Queue {
	q := readcost.Queue{Type: f.Queue.Type, InUse: routing.AnswerOf(f.Consumers > 0), Counts: routing.No, Delays: routing.No}
	switch {
	case f.PeekCounts():
		q.Counts = routing.Yes
	case f.Queue.MayCount:
		q.Counts = routing.Unknown
	}

	switch {
	case !f.Queue.CanDelay():
	case f.Queue.DelaysRequeue:
		q.Delays = routing.Yes
	case f.Queue.DelayedRetry == routing.Unknown:
		q.Delays = routing.Unknown
	}
	return q
}

// ByGet reports whether the queue is read with basic.get. That makes no consumer, whose end would delete an auto-delete
// queue. Beside other consumers that is no risk: their leaving deletes the queue with or without this one.
func (f *Facts) ByGet() bool {
	mayBeDeleted := f.Mode == source.Peek && !f.Browses && f.Queue.AutoDelete != routing.No
	return mayBeDeleted && (f.Acts || f.Consumers <= 0)
}

// GuardedLimit returns the delivery limit at half of which reading stops. An unknown one is taken to be the default. An
// action needs no such guess, since it saves a message in its journal before the last delivery.
func (f *Facts) GuardedLimit() int64 {
	if !f.Queue.LimitKnown() && f.Queue.HasDefaultLimit && !f.Acts {
		return DefaultLimit
	}
	return f.Queue.DeliveryLimit
}

// LastDelivery reports whether a requeue drops the message that has just arrived. An unknown limit is taken to be the default.
func (f *Facts) LastDelivery(b source.Broker) bool {
	switch {
	case !f.PeekCounts(), f.Queue.DeliveryLimit == NoLimit:
		return false
	case f.Queue.LimitKnown():
		return f.DeliveryCount >= f.Queue.DeliveryLimit
	}
	return b.AtLeast(4, 0) && f.DeliveryCount == DefaultLimit
}

// LimitKnown is also true of a queue that is known to have no limit.
func (f *Queue) LimitKnown() bool { return f.DeliveryLimit != UnknownLimit }

// SameKind is false if the two are known to differ in what only a new declaration can change.
func (f *Queue) SameKind(other Queue) bool {
	otherType := f.Type != other.Type && f.Type != "" && other.Type != ""
	otherLifetime := f.AutoDelete != other.AutoDelete && f.AutoDelete != routing.Unknown && other.AutoDelete != routing.Unknown
	return !otherType && !otherLifetime
}

// CanDelay reports whether the broker has delayed retry for such a queue. Others ignore the settings.
func (f *Queue) CanDelay() bool { return f.FreeRequeue || f.HasRetryQueue }

// DelaysRetries reports whether this delayed-retry-type hides any messages.
func DelaysRetries(retryType string) bool { return retryType == "failed" || DelaysRequeue(retryType) }

// DelaysRequeue reports whether this delayed-retry-type applies to basic.nack.
func DelaysRequeue(retryType string) bool { return retryType == "all" || retryType == "returned" }

// Values of DeliveryLimit that are no limit.
const (
	NoLimit      = -1
	UnknownLimit = -2
)

// DefaultLimit is the limit of a quorum queue that nothing else is set for, from RabbitMQ 4.0 on.
const DefaultLimit = 20

// Complete adds what follows from the queue's type and the broker's version.
func (f *Queue) Complete(b source.Broker) {
	// What holds for RabbitMQ's types stays unknown elsewhere: LavinMQ has delivery limits on every queue.
	rabbit := b.Product == source.RabbitMQ
	if (rabbit && f.Type == "classic" && f.DeliveryLimit == UnknownLimit) || f.Type == "stream" {
		f.DeliveryLimit = NoLimit
	}
	f.MayCount = !rabbit && f.DeliveryLimit == UnknownLimit
	if rabbit && (f.Type == "quorum" || f.Type == "stream") { // neither can be declared auto-delete
		f.AutoDelete = routing.No
	}
	if b.Product == source.BrokerJ { // it has no federation
		f.Federated = routing.No
	}
	f.HasDefaultLimit = f.Type == "quorum" && rabbit && b.AtLeast(4, 0)
	f.FreeRequeue = f.Type == "quorum" && rabbit && b.AtLeast(4, 3)
}

// Counts reports whether the queue counts deliveries, so that reading without acknowledging uses
// messages up.
func (f *Queue) Counts() bool { return f.Type == "quorum" || f.DeliveryLimit > NoLimit }

// Near reports whether a message that was delivered count times before must be read with care.
// Where the limit is not known, a small one is assumed.
func (f *Queue) Near(count int64) bool {
	switch f.DeliveryLimit {
	case NoLimit:
		return false
	case UnknownLimit:
		return count >= 2
	}
	return count >= f.DeliveryLimit/2
}
