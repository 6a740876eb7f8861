// Package source says what a source of messages is doing and what reading has done to it: one type
// that the reader fills, the pages draw and the probes ask.
//
// A source is one place that messages come from: a queue, a copy of what an exchange routes, a
// stream, or files. The package knows no broker and no page.
package source

import "time"

// Status is what a source is doing, and has done to what it reads. The zero value is a source that
// is not there.
type Status struct {
	State State
	Since time.Time // when State was entered; zero: unknown
	// Error is one plain sentence about the last failure, without secrets; empty when all is well.
	// Kind classifies it.
	Error string
	Kind  ErrorKind
	// Missing is set while the source waits for its queue or exchange to be declared. Kind does not tell: RabbitMQ
	// also answers 404 for a queue whose node is down.
	Missing bool
	// NextAttempt is when the next connection or look is due; zero when none is.
	NextAttempt time.Time
	Attempts    int    // failed in a row
	Reconnects  uint64 // connections that read, after the first
	Blocked     string // why, in the broker's words, while State is Blocked

	Mode Mode
	// Adaptive is set if Mode is Peek while the queue is unused or only sampled, and Copy while it is in use.
	Adaptive bool
	// Following is set while a queue is followed without holding its messages.
	Following *Following
	// Pass is the result of the latest pass of a snapshot, or of a source that is Following.
	Pass Pass
	// Copying is set once the source has a private queue.
	Copying *Copying
	// CopyOffer is set while a page could copy more of its exchange, or an exchange has the name of its Missing queue.
	CopyOffer *CopyOffer
	// AllTraffic is set if the source copies a whole virtual host.
	AllTraffic *AllTraffic
	// Sampling is set while the queue is sampled: instead of holding in Peek mode, or beside a copy.
	Sampling *Sampling
	// Name is what is read or copied: the queue, stream or exchange, or the files in Replay.
	Name string
	// Queue is the queue read from; in Copy the name that the broker chose, empty in Replay.
	Queue string
	URL   string // of the broker, without the password
	// Sources is how many sources a summary is of; 0 for a source's own status.
	Sources int
	// SourcesLoading is how many of them are Loading. The summary's State does not say: it is that of one source.
	SourcesLoading int
	// SourcesStopped is how many of them are Resumable.
	SourcesStopped int
	// OfQueue is set if a queue or stream of a broker is read or copied. In a summary, that is so for every source.
	OfQueue bool
	// VHostChosen says that VHost was chosen on the page, and is not in the URL that the user gave.
	VHostChosen bool
	VHost       string
	// Product and Version are the broker's own, from connection.start; empty: not known yet.
	Product, Version string
	// Cluster is the broker's name for its cluster, from connection.start; empty: none, or not known yet.
	Cluster string
	// FrameMax is the largest frame that was agreed upon with the broker, in octets; 0: not known.
	FrameMax int
	// QueueType is "classic", "quorum" or "stream"; empty: not known.
	QueueType string
	// Policy and DeliveryLimit are from the management API. DeliveryLimit is after how many
	// deliveries a queue drops or dead-letters a message; 0: never, or not known.
	Policy        string
	DeliveryLimit uint64
	// DeliveryCount is how often a message delivered here had been given back before, at most.
	DeliveryCount uint64
	// Notes are plain sentences about what reading does to this queue, beyond what it does to any,
	// and about what was left out or lost although reading goes on; without secrets.
	Notes []string
	// NoteKinds has the kind of each note that AddNote has added.
	NoteKinds map[string]NoteKind
	// Preflight is the result of the check before the last subscription.
	Preflight Preflight
	// Released is set while Peek, in State Paused, waits for a request to read the queue again.
	Released bool
	// Resumable is set if the source's time has run out, and it reads again on request. In a summary, some source would.
	Resumable bool
	// ReadAt is when the source stopped reading; zero while it reads, and before. A summary has the earliest.
	ReadAt time.Time
	Change Change // since ReadAt, or since the Pass of a source that is Following
	// Deleted is set if the queue was deleted after it was read. Its stored messages are marked as having left.
	Deleted bool
	// RefreshCounts is set if reading again counts as a delivery of each message.
	RefreshCounts bool
	// OnlyMissedEarlier is set in a summary if none of its sources [Status.StillMisses] messages.
	OnlyMissedEarlier bool
	// UnseenOfAll is what the sources of a summary lack together; see [Status.Unseen].
	UnseenOfAll *Unseen
	// Management is what went wrong when the management API was asked; empty when nothing did.
	Management string

	// Ready and Consumers are the broker's figures at ObservedAt: messages waiting, and consumers
	// other than this one. A zero ObservedAt says that it was not asked.
	Ready, Consumers uint64
	ObservedAt       time.Time
	// Depth is what Ready would be then without this explorer: with the messages that it held, and
	// those that it had removed since its start.
	Depth uint64
	// Unread is how many messages of Depth have not been delivered here.
	Unread uint64
	// FirstArrival is a sequence number from which on all messages came to the queue after the source was
	// opened. It is 0 if none is known.
	FirstArrival uint64
	// HeldElsewhere is how many messages of a peeked or followed queue are not stored because other
	// clients hold them unacked. Depth does not include those. Unless HeldElsewhereKnown is
	// set, there may be any number: a classic queue tells only through the management API.
	HeldElsewhere      uint64
	HeldElsewhereKnown bool
	// TakenMeanwhile is set if the ready count fell by more than the latest read took with basic.get, and
	// HeldElsewhere is unknown. Another client may hold those messages, or they have expired.
	TakenMeanwhile bool
	// DelayedRetry is set if the peeked queue is known to hide messages until their retry is due. Depth
	// does not include those.
	DelayedRetry bool
	// Hidden is not in Depth either.
	Hidden Hidden
	Scan   Scan
	// Left is how many stored messages the last complete peek no longer found in the queue.
	Left uint64
	// Behind is set until a stream has been read to its end for the first time.
	Behind bool

	// Browsing says that Peek takes nothing: the broker shows messages without delivering them.
	Browsing bool
	// Undrained says that what Drain acknowledges stays in the queue, which removes nothing.
	Undrained bool

	Window     uint64    // most messages that Peek holds
	More       uint64    // messages that Peek may hold beyond Window without harm, if asked to
	Prefetch   uint64    // most messages that may be under way now
	Held       uint64    // messages delivered and neither acknowledged nor given back
	HeldSince  time.Time // when the first of them arrived; zero when nothing is held
	GiveBackAt time.Time // when Peek gives back; zero when nothing is held

	// Since the start: Stored messages were kept, Known were delivered again and not kept again.
	Stored, Known, GivenBack, Acknowledged uint64
	// StreamOffset is that of the last message stored from a stream; negative: none yet.
	StreamOffset int64
	// StreamFilters are the values that a stream's messages are chosen by; none: all are read.
	// OffsetGaps is how many offsets between those delivered were not delivered, LeftOut how many
	// messages the broker delivered although the filter does not want them.
	StreamFilters       []string
	OffsetGaps, LeftOut uint64

	// Undeliverable counts the messages of a stream that the broker could not deliver, so that
	// reading went on behind them.
	Undeliverable uint64

	// Gaps are when Copy was not connected, oldest first: what the exchange routed then was not
	// copied.
	Gaps []Gap
	// RecentGap is set for a minute after the latest of them. In a summary, that is so for some source.
	RecentGap bool

	// FileRead is how many bytes of FileSize were read of a file; FileSize is 0 where it is not
	// known.
	FileRead, FileSize int64
	// PartialExport is set if a file is an export that is marked as incomplete or as cut off.
	PartialExport bool

	Relay *Relay // what has passed; nil: it is no relay

	Lake    *Lake    // what is written for others to read; nil: nothing is
	History *History // what is on disk; nil: nothing is kept there
	Kept    Kept     // what is in memory
	// DeadEnds are sentences about dead letters that reach no queue. Only a queue without stored messages has them.
	DeadEnds []string
	// Bindings are those of such a queue. They are nil if they are unknown.
	Bindings []Binding
	// PublishCommand is an exact command that publishes one test message here; empty: none is
	// known.
	PublishCommand string
}

// ErrorKind classifies a failure.
type ErrorKind string

// ReadyOnly reports whether a peeked queue may have messages that another client holds, with nothing to show it.
func (s Status) ReadyOnly() bool {
	return s.Mode == Peek && !s.Browsing && s.Consumers == 0 && !s.HeldElsewhereKnown
}

// Gap is a time in which nothing could arrive.
type Gap struct{ From, To time.Time }

// Lake is what was written into Parquet files since the start.
type Lake struct {
	Messages, Files, Bytes uint64
	Missed                 uint64 // messages that were evicted before they were written
	// Trouble is why it is not written now, in a plain sentence; empty: it is.
	Trouble string
}

// History is what is kept on disk.
type History struct {
	Messages        uint64
	Dropped         uint64 // given up for newer ones, or for their age, since the start
	Bytes, MaxBytes int64
	Oldest          time.Time // about when the oldest was received; zero: it is in memory as well
	// SharedIn is the directory whose histories share MaxBytes; empty: it is not shared.
	SharedIn string
	// Damage says in a sentence each, without a full stop, what cannot be read and where. Lost is
	// how many messages are known to be lost by it, those of places that are not in the list
	// included.
	Damage []string
	Lost   uint64
	// LastGap is until when the copy of an exchange, or of all traffic, has missed messages. It is zero if it never has.
	LastGap time.Time
	// Unindexed counts the messages whose segment files have no index yet, so that some queries scan them.
	Unindexed uint64
}

// Kept is what can be shown: what is in memory and, with a history, what is on disk.
type Kept struct {
	Messages        uint64
	Evicted         uint64 // messages that gave way to newer ones
	Oldest          time.Time
	InMemory        time.Time // the oldest that is in memory; zero: none is
	Bytes, MaxBytes int64
	Rate            float64 // arrivals a second
}
