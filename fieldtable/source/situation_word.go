package source

import "time"

// The words of a Situation that are not the name of a State.
const (
	WordLive       = "Live"
	WordPartial    = "Partial"
	WordSampled    = "Sampled"
	WordReading    = "Reading"
	WordRead       = "Read"
	WordNotRead    = "Not read yet"
	WordNotCopying = "Not copying"
	WordBlind      = "Not seeing arrivals"
	WordWaiting    = "Waiting"
	WordStopped    = "Stopped"
	WordDeleted    = "Queue deleted"
)

// inFlightTime is how long the broker's statistics may go on counting a quick worker's message as unacked.
const inFlightTime = 15 * time.Second

// Word is that of the source's situation, which is the same for every user.
func (s Status) Word() string { return s.Situation(Rights{}).Word }

// wordOfCoverage is WordLive unless messages are known to be left out now.
func (s Status) wordOfCoverage() string {
	stuckAtWorkers := s.HeldByWorkers() > 0 && s.ObservedAt.Sub(s.Since) > inFlightTime
	s = s.Steady()
	reads := s.State == Consuming || s.State == WindowFull
	rests := s.State == Paused || s.State == Ended || s.State == AwaitingConsent

	switch {
	case s.State == Stopped && s.Preflight.Verdict == Refuse:
		return "Refused"
	case s.State == Replaying, s.InFirstRead() && (reads || s.Stored > 0):
		return WordReading
	case s.State == Replayed, (rests || reads) && !s.ReadAt.IsZero():
		return s.wordOfFinishedRead()
	case !reads:
		return capitalized(s.State.String())
	case s.OnlySamples():
		return WordSampled
	case stuckAtWorkers, s.leavesOut():
		return WordPartial
	}
	return WordLive
}

// wordOfFinishedRead is for a source that has stopped reading, or a summary in which some have.
func (s Status) wordOfFinishedRead() string {
	lacking := s.Unseen()
	lacking.Change = Change{} // the time of the read says that
	if lacking.Any() || s.SourcesStopped > 0 {
		return WordPartial
	}
	return WordRead
}

// leavesOut reports whether a source that reads is known to lack messages. Old losses do not count: the oldest
// messages of live traffic, a gap after its first minute, and what passed before tracing was on. Nothing that the user
// does would bring them back, so the status could never be "Live" again. The details name them.
func (s Status) leavesOut() bool {
	u := s.Unseen()
	u.Change.Removed = 0                          // the list then has too many messages, and not too few
	if s.Mode == Drain && u.Queued <= shortScan { // these are about to be taken
		u.Queued = 0
	}

	unread := u.Queued > 0 || u.HeldElsewhere > 0 || u.TakenMeanwhile || u.Shared || u.Sampled || u.Delayed || u.Unlisted || u.Change.Any()
	unread = unread || u.Hidden.Count() > 0
	missed := u.Bypassed || u.Undecoded || s.RecentGap || s.StillMisses()
	return unread || missed || (u.Evicted > 0 && s.Mode == Peek)
}

// HeldByWorkers counts the messages that workers have unacked, and that are not stored.
func (s Status) HeldByWorkers() uint64 {
	if s.Following == nil || !s.Following.Worker {
		return 0
	}
	return s.HeldElsewhere
}
