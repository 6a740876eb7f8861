package source

// CopiesQueue reports whether arrivals come from a copy of the bindings of the queue Name.
func (s Status) CopiesQueue() bool {
	return s.Mode == Copy && (s.Adaptive || (s.Copying != nil && s.Copying.Queue != ""))
}

// OnlySamples reports whether the queue is sampled, with no copy that would show the rest of its traffic.
func (s Status) OnlySamples() bool { return s.Mode == Peek && s.Sampling != nil }

// PartialCopy reports whether a copy is known to leave out messages or bindings.
func (s Status) PartialCopy() bool {
	c := s.Copying
	return c != nil && (c.Overflowed || c.Missed > 0 || c.Skipped > 0 || c.EverLeftOut)
}

// MissedEarlier counts the messages that passed unseen, once no more do: usually because tracing is on now.
func (s Status) MissedEarlier() uint64 {
	if s.Following == nil || s.Bypass() != nil || s.Copying == nil || s.Copying.Overflowed || s.Copying.Skipped > 0 {
		return 0
	}
	return s.Copying.Missed
}

// StillMisses is [Unseen.Missed], unless that is only about what was [Status.MissedEarlier], or left out earlier.
func (s Status) StillMisses() bool {
	if s.Sources == 0 && s.Copying != nil && s.Copying.LeftOut == nil {
		now := *s.Copying
		now.EverLeftOut = false
		s.Copying = &now
	}
	return s.WithoutLastGap().Unseen().Missed && s.MissedEarlier() == 0 && !s.OnlyMissedEarlier
}

// AwaitsConsent reports whether nothing is read before AcceptCount. A copy runs while its backlog waits for that.
func (s Status) AwaitsConsent() bool { return s.Scan.Asking && s.Mode != Copy }

// Refused reports whether the preflight check keeps the source from reading, and no click changes that.
func (s Status) Refused() bool {
	return s.Preflight.Verdict == Refuse && (s.State == Stopped || (s.State == AwaitingConsent && !s.Scan.Asking))
}

// Noun is what the user calls the source, or each source of a summary: "queue" or "source".
func (s Status) Noun() string {
	if s.OfQueue {
		return "queue"
	}
	return "source"
}
