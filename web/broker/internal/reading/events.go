// Package reading decides when a queue is read, and what is known to be missing afterwards. Events and the time go
// in, and commands come out: it has no lock, clock or connection.
//
//   - events.go: what goes in and what comes out
//   - machine.go: what each event changes
//   - schedule.go: when a queue is read
//   - pass.go: when a pass ends
//   - rise.go: how long a reading or a count follows a depth that rises
//   - depth.go: which of the ready messages are stored
//   - use.go: whether an application uses the queue
//   - consent.go: whether a page or a command must ask before it reads
//   - delay.go: whether a queue hides what is requeued
//   - newcomers.go: whether a worker has come while a plan waits
//   - scheduled.go: whether short visits are those of a worker
//   - falls.go: whether an application is behind a fall of the depth
//   - waiting.go: whether unread messages stay in the queue
//   - filling.go: whether a worker has started with the first arrivals
//   - tracing.go: whether deliveries are traced
//   - audit.go: whether the broker's statistics account for every message
//   - shortfall.go: how long messages that the audit has missed stay missing
//   - causes.go: why they were missed
//   - gaps.go: which gaps a pass has closed
//   - sampling.go: when samples are taken
//   - twins.go: whether a delivery is of a new message
//   - steps.go: how many messages are asked for at once
//   - lastread.go: whether a queue that is no longer read has changed
//   - view.go: the result, for the status
//
// Each rule has a scenario in testdata, whose README has the format.
package reading

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// CountEvery is how often a Machine expects a Count. AMQP announces neither consumers nor messages.
const CountEvery = 500 * time.Millisecond

// Style is how the user wants a queue to be read.
type Style uint8

// The styles.
const (
	Follow    Style = iota // copy the arrivals, and read the backlog in passes
	HoldAlone              // hold the messages while the queue has no consumer, and otherwise follow
	Peek                   // hold them, and sample while they would expire beside a consumer
	CopyOnly               // copy the arrivals, and touch the queue only for a requested sample
)

// Options are fixed for the life of a Machine.
type Options struct {
	Style Style
	// SharedAccepted is set if a queue in use may be read without a request.
	SharedAccepted bool
	// Prints is set for a command such as query, which prints each message once. It has no page from which to drop
	// what has left, and ends too soon to wait for a worker.
	Prints bool
	// NamedForDeadLetters is set for a name such as orders.dlq, and NamedForFailures also for one such as payment.failed.
	NamedForDeadLetters, NamedForFailures bool
	// Samples take at most SampleBudget deliveries in each Cycle, and are SamplePause apart.
	SampleBudget       int
	Cycle, SamplePause time.Duration
}

// Event is a Count, Facts, Arrivals, Statistics, DeadLetterQueue, ErrorQueue, FirstMessage, Ended, Lost, Suspended or Request.
type Event interface {
	apply(*Machine, time.Time) Command
}

// Count is the queue's answer to a passive declare.
type Count struct {
	Ready, Consumers int
	// AtLimit is set if a new message would push the oldest one out.
	AtLimit bool
	// HoldersLeft is set if the readers that held messages during a pass are known to have left.
	HoldersLeft bool
	// After CatchUp, the same count is given again with one of these.
	CaughtUp, Behind bool
}

// Facts is what reading the queue would do.
type Facts struct {
	// Refused is set if the preflight check forbids it.
	Refused bool
	// Counted is set if a requeue counts as a delivery or may, and Spends if it is known to.
	Counted, Spends bool
	// MayDelay is set if it may start a retry delay, and Delays if it is known to, and the user has not accepted that.
	MayDelay, Delays bool
	// NoRepeat is a clause on why only the first read may be unasked; empty if there is no such reason.
	NoRepeat string
	// Uncountable is set if neither AMQP nor the management API tells the depth.
	Uncountable bool
	// SingleActive is set if the queue is known to serve one consumer at a time.
	SingleActive bool
	// TTL is the shortest lifetime of its messages so far, or NoTTL.
	TTL time.Duration
}

// Arrivals is the state of the temporary queue, and the source's totals.
type Arrivals struct {
	// Queue names the temporary queue. It is empty while there is none.
	Queue string
	// OverQuota is set while a limit of the broker has no room for it.
	OverQuota bool
	// Bindings were copied, and Skipped were not.
	Bindings, Skipped int
	// BoundAt is when it last got a binding, and GapEndedAt when its latest gap has ended.
	BoundAt, GapEndedAt time.Time
	// Traceable is set if it is bound to the firehose, and Tracing if that is known to be on at some node.
	Traceable, Tracing bool
	// UncopiedRetries is set if dead letters can come through the default exchange. They do not count as published.
	UncopiedRetries bool

	Copies, Traces int // received
	Copied         int // the copies that were new
	Stored         int // by any route
	// Redelivered counts the messages that a pass has stored, and that are not known to be first deliveries.
	Redelivered int
}

// reconnecting reports whether a temporary queue that has had arrivals is gone for the moment.
func (a Arrivals) reconnecting() bool { return a.Queue == "" && a.Copies+a.Traces > 0 && !a.OverQuota }

// Statistics is one response of the management API. Its counters lag by seconds.
type Statistics struct {
	// Asked is when the request was sent, and Queue names the temporary queue of that time.
	Asked time.Time
	Queue string
	// Collected is false without a metrics collector or message counters, and in a queue's first seconds.
	Answered, Collected bool

	// Gets counts every basic.get, also those that found nothing.
	Published, FirstDelivered, Acked, Gets int
	// EmptyGetsEver counts those that found nothing, since the queue was declared or its node was started.
	EmptyGetsEver int
	// Copied counts what was published to the temporary queue. Named and Default count what was published through the
	// copied exchanges and the default exchange, to any queue; they are valid if Exchanges is set.
	Copied, Named, Default int
	Exchanges              bool

	Rate    float64 // of messages through the queue
	Unacked int
	// WorkerNodes are the nodes that its consumers are connected to, other than headerglass.
	WorkerNodes []string
	// ListsHeaderglass is set if one of its consumers is an explorer or an action.
	ListsHeaderglass bool
	// OwnAction is set if an action of headerglass, too brief to be listed, explains new acks.
	OwnAction bool

	// In the last minute: a message was acknowledged, basic.get found nothing so many times, and basic.get took
	// messages in so many intervals.
	RecentAck               bool
	EmptyGets, GetIntervals int
	// SinceGet is how long ago the latest of those gets was reported.
	SinceGet time.Duration
}

// DeadLetterQueue is true while the queue is known to be one in which failures come to rest.
type DeadLetterQueue bool

// ErrorQueue is true while the queue is named for failures, and each of its messages names another queue as its origin.
// That proves less than DeadLetterQueue, so it only explains the signs of use that a redrive leaves.
type ErrorQueue bool

// Ended is the result of the read that the Machine has commanded.
type Ended struct {
	Read, Unread, HeldElsewhere int
	// AlsoCopied counts the messages that were read, and copied since the command.
	AlsoCopied int
	End        source.PassEnd
	Took       time.Duration
	// ByGet is set if the messages were fetched with basic.get.
	ByGet bool
	// TakenMeanwhile is as in source.Status.
	TakenMeanwhile bool
	// Postponed is set if nothing was read, because the Facts had changed, or only the message of a DelayCheck.
	Postponed bool
}

// Whole reports whether the read has had every counted message, with no sign that another client holds some.
func (e Ended) Whole() bool {
	return e.End == source.PassWhole && e.HeldElsewhere == 0 && !e.TakenMeanwhile
}

// Lost says that the queue cannot be counted for a while.
type Lost struct{ Deleted bool }

// Suspended is true while an action of this explorer has the queue.
type Suspended bool

// Request is what a user asks for.
type Request source.PeekAction

// Verb is the kind of a Command.
type Verb uint8

// The verbs. Read, Sample and Hold come only in response to a Count, and are answered by Ended.
const (
	Wait      Verb = iota
	CatchUp        // store what the temporary queue has, and repeat the Count
	Read           // one pass over the ready messages
	Sample         // one pass that competes for arrivals
	Hold           // keep the messages unacked, until a consumer comes
	Interrupt      // end the pass or the hold
)

// Command is what to do next.
type Command struct {
	Verb Verb
	Plan Plan // of Read and Sample
	// ChecksFirst is set on a Read or Hold that must report its FirstMessage before it asks for a second.
	ChecksFirst bool
}
