package source

import "time"

// PassEnd says why a pass has ended.
type PassEnd string

// The ends of a pass.
const (
	PassWhole    PassEnd = "whole"    // every message that was counted has arrived
	PassWindow   PassEnd = "window"   // it has reached a limit of messages, bytes or time
	PassSilence  PassEnd = "silence"  // counted messages did not arrive
	PassConsumer PassEnd = "consumer" // another consumer has subscribed
	PassStopped  PassEnd = "stopped"  // on request
	PassFailed   PassEnd = "failed"   // the broker has refused, or the connection was lost
)

// Pass is the result of reading a queue's ready messages once and requeueing them. End is empty before the first.
type Pass struct {
	// Read includes messages that were stored before. Unread were counted, but did not arrive.
	Read, Unread uint64
	// HeldElsewhere is how many messages other clients are known to have held unacked.
	HeldElsewhere uint64
	End           PassEnd
	At            time.Time // of the requeue
}

// cutShort reports whether the pass may have left messages out, whatever a later count says.
func (p Pass) cutShort() bool {
	switch p.End {
	case PassSilence, PassConsumer, PassStopped, PassFailed:
		return true
	}
	return p.Unread > 0
}

// Following describes a source that follows a queue without holding its messages: arrivals come through a temporary
// queue, and the backlog is read in passes.
type Following struct {
	// InUse is the sign that an application uses the queue, as a clause. It is empty for an unused queue.
	InUse string
	// Worker is set while an application subscribes to the queue or polls it. InUse can outlast that.
	Worker bool
	// JustArrived is set while none of Status.Unread is known to have waited for 4 seconds. A worker or a pass is
	// likely to get to them first, so a page offers nothing for them.
	JustArrived bool
	// Reading is set while a pass runs, or is about to. Waiting is set while Status.Unread messages must first stay
	// in the queue for a few seconds, to show that no worker polls it.
	Reading, Waiting bool
	// ReadOffered says that ReadBacklog would read the queue. ReadCost says in whole sentences what that does to it.
	ReadOffered bool
	ReadCost    string
	// NoRepeat is a clause on why even an unused queue is read only on request. It is empty if there is no such reason.
	NoRepeat string
	// AsksAhead is set while no message waits for Preflight.Consent yet, but the next one could not appear without it.
	AsksAhead bool
	// Unverified says in a sentence why messages may have passed unseen. It is empty if the broker's counts show that
	// none has.
	Unverified string
	// Bypass is set while traffic reaches a worker, or an explicit copy's queue, unseen, or would if there were any.
	Bypass *Bypass
	// Tracing and Relay are the ways to see what a worker gets. They are set while the queue has one whose deliveries
	// are not known to be traced, and with every Bypass.
	Tracing *TraceOffer
	Relay   *RelayOffer
	// CopyQuestion names the risk of a copy, in whole sentences, while the source waits for AcceptCopy.
	CopyQuestion string
}

// Bypass is traffic that reaches a queue's workers without being copied or traced.
type Bypass struct {
	Rate   float64 // messages a second; 0 if unknown
	Reason string  // why they are not copied, in whole sentences
}

// Bypass returns the traffic that passes a followed queue unseen, or nil.
func (s Status) Bypass() *Bypass {
	if s.Following == nil {
		return nil
	}
	return s.Following.Bypass
}

// Rereading reports whether a followed queue is Loading only because an arrival was not copied. That can happen
// several times a second, so a page does not announce it.
func (s Status) Rereading() bool {
	f := s.Following
	return f != nil && f.Reading && f.InUse == "" && s.Pass.End == PassWhole && !s.Scan.Running
}

// InFirstRead is Loading without Rereading: it ends once, and a page may wait for that.
func (s Status) InFirstRead() bool { return s.Loading() && !s.Rereading() }

// The requests to a source that is Following.
const (
	ReadBacklog  PeekAction = "read"          // one pass, also of a queue that is in use
	ShowNow      PeekAction = "now"           // end Following.Waiting, and consent to nothing; without a wait it does nothing
	MarkUnused   PeekAction = "unused"        // forget the signs of use so far
	StopSampling PeekAction = "stop-sampling" // until the next TakeSample
)
