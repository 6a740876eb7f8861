package source

import "time"

// Unseen is what the stored messages of a source lack. The coverage of every answer and page is derived from it. The
// zero value says that they lack nothing.
type Unseen struct {
	// Queued counts the messages in the queue that were not read. Depth is set if peek has left them unread.
	Queued, Depth uint64
	// HeldElsewhere counts the messages that other clients hold unacked, and that are not stored.
	HeldElsewhere uint64
	Hidden        Hidden
	Evicted       uint64
	// Disconnections counts the times in which a copy could not receive.
	Disconnections int
	Change         Change

	Scanning  bool // Queued is being read
	Uncounted bool // the queue has not answered yet, or was not read to its end
	File      bool // a file is still being read
	Stream    bool // a stream is still being read
	Shared    bool // other consumers hold an unknown number of messages
	Sampled   bool
	Missed    bool // messages were not copied, were damaged on disk, or could not be delivered
	Undecoded bool // a relay has forwarded bytes without decoding them
	Delayed   bool // messages are hidden until their retry is due
	Export    bool // a file is an incomplete export
	Unlisted  bool // queues are missing among the sources, or may be

	Bypassed   bool // messages reach the queue's consumers unseen
	Unverified bool // nothing proves that none has

	TakenMeanwhile bool // as in Status
}

// Unseen returns what the stored messages lack.
func (s Status) Unseen() Unseen {
	if s.UnseenOfAll != nil {
		return *s.UnseenOfAll
	}

	holds := s.Mode == Peek && !s.Browsing && s.Following == nil
	if holds && s.Depth == 0 && s.Held > 0 && !s.ObservedAt.IsZero() { // it reports only its held and ready messages
		s.Depth = s.Held + s.Ready
		s.Unread = s.Ready
	}

	unanswered := s.Mode.Shared() && s.ObservedAt.IsZero() && s.State != Consuming
	u := Unseen{
		Queued:         s.Unread,
		HeldElsewhere:  s.HeldElsewhere,
		Hidden:         s.Hidden,
		TakenMeanwhile: s.TakenMeanwhile,
		Evicted:        s.Kept.Evicted,
		Disconnections: len(s.Gaps),
		Change:         s.Change,
		Scanning:       s.Scan.Running && s.Unread > 0,
		Uncounted:      unanswered || (s.Browsing && s.Stored < s.Ready),
		File:           s.State == Replaying,
		Stream:         s.Behind,
		Shared:         holds && s.Consumers > 0,
		Sampled:        s.OnlySamples(),
		Missed:         s.History.lacksMessages() || s.Undeliverable > 0 || s.PartialCopy(),
		Undecoded:      s.Relay != nil && s.Relay.Gaps > 0,
		Delayed:        s.DelayedRetry,
		Export:         s.PartialExport,
		Bypassed:       s.Browsing && s.Consumers > 0,
	}

	if f := s.Following; f != nil {
		visited := s.Mode == Peek && s.Consumers > 0 // too briefly to count as in use, but it may take messages
		u.Bypassed = f.Bypass != nil
		u.Unverified = f.Unverified != "" || visited
		u.Uncounted = u.Uncounted || (f.Reading && s.Unread == 0)
	} else if !s.Adaptive && !s.Deleted {
		u.Uncounted = u.Uncounted || (s.Pass.cutShort() && s.Unread == 0)
		u.HeldElsewhere = max(u.HeldElsewhere, s.Pass.HeldElsewhere)
	}

	// The stored messages of a followed queue are its oldest only if a pass has stopped at the window.
	readFromHead := s.Following == nil || s.State == WindowFull || s.Scan.Running
	if s.Mode == Peek && s.Unread > 0 && readFromHead {
		u.Depth = s.Depth
	}
	return u
}

// Any reports whether anything is lacking, or may be.
func (u Unseen) Any() bool { return u != Unseen{} }

// Add makes u what one more source lacks.
func (u *Unseen) Add(other Unseen) {
	u.Queued += other.Queued
	u.Depth += other.Depth
	u.HeldElsewhere += other.HeldElsewhere
	u.Hidden.Add(other.Hidden)
	u.Evicted += other.Evicted
	u.Disconnections += other.Disconnections
	u.Change.Add(other.Change)

	u.Scanning = u.Scanning || other.Scanning
	u.Uncounted = u.Uncounted || other.Uncounted
	u.File = u.File || other.File
	u.Stream = u.Stream || other.Stream
	u.Shared = u.Shared || other.Shared
	u.Sampled = u.Sampled || other.Sampled
	u.Missed = u.Missed || other.Missed
	u.Undecoded = u.Undecoded || other.Undecoded
	u.Delayed = u.Delayed || other.Delayed
	u.Export = u.Export || other.Export
	u.Unlisted = u.Unlisted || other.Unlisted
	u.Bypassed = u.Bypassed || other.Bypassed
	u.Unverified = u.Unverified || other.Unverified
	u.TakenMeanwhile = u.TakenMeanwhile || other.TakenMeanwhile
}

func (h *History) lacksMessages() bool { return h != nil && (h.Lost > 0 || !h.LastGap.IsZero()) }

// WithoutLastGap returns the status for a question that does not reach back to History.LastGap.
func (s Status) WithoutLastGap() Status {
	if s.History != nil {
		since := *s.History
		since.LastGap = time.Time{}
		s.History = &since
	}
	return s
}
