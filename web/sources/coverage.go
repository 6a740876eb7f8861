package sources

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/exportcomment"
)

// Shortfall is why an answer does not cover every message. It is one word, which exports store.
type Shortfall string

// If several apply, the first of these is reported.
const (
	ShortOfTime  Shortfall = "time"    // the query ran out of time
	ShortSample  Shortfall = "sample"  // the queue has a consumer, and is only sampled
	ShortWindow  Shortfall = "window"  // the queue or file has messages that were not read yet
	ShortHeld    Shortfall = "held"    // another client holds messages of the queue unacked, or may
	ShortMemory  Shortfall = "evicted" // messages were read, and evicted since
	ShortGap     Shortfall = "gap"     // messages were missed or lost, or may have been
	ShortDelayed Shortfall = "delayed" // the queue hides messages until their retry is due
	ShortExport  Shortfall = "export"  // the source is an export that is marked as incomplete
	ShortStale   Shortfall = "stale"   // the queue has changed since it was read, or may have
	ShortHidden  Shortfall = "hidden"  // the queue keeps messages that it delivers to no client

	// ShortBody is for an answer that needs more of some bodies than is stored or decompressed.
	ShortBody Shortfall = "truncated"
	// ShortUntimed is for a time range that leaves out messages because they have no time, or only that of their first failure.
	ShortUntimed Shortfall = "untimed"
)

// Coverage says how much of its sources an answer is about.
type Coverage struct {
	// Searched counts the messages that the answer covers, including those outside its time range.
	Searched uint64
	// Total counts those that a complete answer would cover, if TotalKnown.
	Total      uint64
	TotalKnown bool
	// Why is empty if the answer is complete.
	Why Shortfall
	// ReadAt is the earliest time at which a source stopped reading. It is zero while all of them read.
	ReadAt time.Time
	// Shared is set if a queue has other consumers, which hold messages that could not be read.
	Shared bool
	// Standby is set if a queue that serves one consumer at a time has delivered none of its messages.
	Standby bool
	// ReadyOnly is set if nothing could tell whether another client holds messages of a queue.
	ReadyOnly bool
	// TakenMeanwhile is set if messages have left a queue while it was read, and another client may hold them.
	TakenMeanwhile bool
	// Refused is set if a command has left out one of its queues.
	Refused bool
	// Unlisted is set if queues may be missing: a search has failed or left some out, or a copy has no twin.
	Unlisted bool
	// Untimed explains ShortUntimed, and Hidden ShortHidden.
	Untimed Untimed
	Hidden  source.Hidden
}

// TimedOut records that the query ended after so many messages.
func (c *Coverage) TimedOut(searched uint64) {
	c.Searched, c.Why = min(c.Searched, searched), ShortOfTime
}

// WithTruncated returns the coverage of an answer that leaves out so many messages for the reason ShortBody.
func (c Coverage) WithTruncated(messages uint64) Coverage { return c.without(messages, ShortBody) }

// WithUntimed is WithTruncated for the reason ShortUntimed.
func (c Coverage) WithUntimed(u Untimed) Coverage {
	c.Untimed = u
	return c.without(u.Missing(), ShortUntimed)
}

func (c Coverage) without(messages uint64, why Shortfall) Coverage {
	if messages > 0 && c.Why == "" {
		c.Why = why
		c.Searched -= min(c.Searched, messages)
	}
	return c
}

// Remark says in a few words what the answer lacks. It is empty if the answer is complete.
func (c Coverage) Remark() string {
	if c.Why == "" {
		return ""
	}
	total := "an unknown number of"
	if c.TotalKnown {
		total = strconv.FormatUint(c.Total, 10)
	}
	return exportcomment.Unsearched(string(c.Why), c.Searched, total)
}

// Add makes c the coverage of one more source.
func (c *Coverage) Add(other Coverage) {
	c.Searched = c.Searched + other.Searched
	c.Total = c.Total + other.Total
	c.TotalKnown = c.TotalKnown && other.TotalKnown
	c.ReadAt = earliest(c.ReadAt, other.ReadAt)
	c.Shared = c.Shared || other.Shared
	c.Standby = c.Standby || other.Standby
	c.ReadyOnly = c.ReadyOnly || other.ReadyOnly
	c.TakenMeanwhile = c.TakenMeanwhile || other.TakenMeanwhile
	c.Refused = c.Refused || other.Refused
	c.Unlisted = c.Unlisted || other.Unlisted
	c.Hidden.Add(other.Hidden)
	for _, why := range []Shortfall{
		ShortOfTime, ShortSample, ShortWindow, ShortHeld, ShortMemory, ShortGap, ShortDelayed, ShortExport, ShortStale, ShortHidden, ShortBody,
	} {
		if c.Why == why || other.Why == why {
			c.Why = why
			return
		}
	}
}

// CoverageOf returns the coverage of an answer to q that has read every stored message.
func (v View) CoverageOf(q Query) Coverage {
	r, all := q.request(), Coverage{TotalKnown: true}
	for i, snap := range v.snaps {
		s := v.status(i)
		first := firstReadable(snap, &s)
		searched := s.Kept.Messages
		var evicted uint64
		// Evicted messages were received before the oldest stored one.
		if first > 1 && (s.Kept.Oldest.IsZero() || !r.From.After(s.Kept.Oldest)) {
			evicted = first - 1
			searched -= min(searched, first-snap.First())
		}
		s.Gaps = slices.DeleteFunc(slices.Clone(s.Gaps), func(g source.Gap) bool {
			return !g.To.After(r.From) || (!r.To.IsZero() && !g.From.Before(r.To))
		})
		if s.History != nil && !q.From.Before(s.History.LastGap) { // no clock dates a message after its receipt
			s = s.WithoutLastGap()
		}
		all.Add(sourceCoverage(&s, searched, evicted))
	}
	if v.lacksQueues() {
		all.Add(Coverage{Why: ShortWindow, Unlisted: true})
	}
	return all
}

// firstReadable returns the number from which on a scan of snap has found every message. A snapshot keeps memory that
// is evicted after it was taken, but not the files that a history deletes.
func firstReadable(snap archive.Snapshot, s *source.Status) uint64 {
	if s.History == nil {
		return snap.First()
	}

	evicted := s.Kept.Evicted
	if readOnly := s.History.MaxBytes == 0; readOnly { // snap may be of a redacted copy, which never had those messages
		evicted = max(evicted, s.History.Dropped)
	}
	return min(evicted, snap.Last()) + 1
}

// CoverageAfterScan corrects the coverage from before a scan, because a history learns that a file is deleted or
// damaged only when it is read. Other changes, such as arrivals, say nothing about the answer.
func (v View) CoverageAfterScan(q Query, before Coverage) Coverage {
	after := v.CoverageOf(q)
	lost := after.Why == ShortMemory || after.Why == ShortGap
	if lost && (before.Why == "" || after.Searched < before.Searched) {
		return after
	}
	return before
}

// StatusAfterScan is CoverageAfterScan for a page, which derives its coverage from the status.
func (v View) StatusAfterScan(before source.Status) source.Status {
	if before.History == nil {
		return before
	}

	after := v.Status()
	if after.Kept.Evicted > before.Kept.Evicted || (after.Unseen().Missed && !before.Unseen().Missed) {
		return after
	}
	return before
}

// CoverageOfReading returns the coverage of an answer that has seen each message as it was delivered, where s
// is the status at the end of the reading.
func CoverageOfReading(s source.Status) Coverage { return sourceCoverage(&s, s.Stored, 0) }

func isSingleActive(f source.Finding) bool { return f.Risk == source.RiskSingleActive && f.Known }

func sourceCoverage(s *source.Status, searched, evicted uint64) Coverage {
	u := s.Unseen()
	c := Coverage{Searched: searched, Total: searched + evicted + u.Queued, ReadAt: s.ReadAt, Shared: u.Shared, ReadyOnly: s.ReadyOnly()}
	c.TakenMeanwhile = u.TakenMeanwhile
	c.Hidden = u.Hidden
	// A quorum queue does not count the consumer that stands by, so its active one can pass for this reader.
	withheld := u.Queued > 0 || (u.HeldElsewhere > 0 && s.Consumers > 0)
	c.Standby = s.Stored == 0 && withheld && slices.ContainsFunc(s.Preflight.Findings, isSingleActive)

	// If more is stored than peek holds, it is unknown how much of that is among the unread messages.
	overlaps := u.Depth > 0 && c.Total > u.Depth
	c.Total = cmp.Or(u.Depth, c.Total) + u.HeldElsewhere + u.Hidden.Count() + u.Change.Added

	pending := u.File || u.Stream || u.Uncounted || (u.Shared && u.Queued == 0)
	missed := u.Missed || u.Undecoded || u.Disconnections > 0 || u.Sampled || u.Bypassed || u.Unverified
	onlyGrown := u.Change == source.Change{Added: u.Change.Added}
	c.TotalKnown = !pending && !missed && !overlaps && !u.Delayed && !u.Export && !u.TakenMeanwhile && onlyGrown

	switch {
	case u.Sampled:
		c.Why = ShortSample
	case pending || u.Queued > 0:
		c.Why = ShortWindow
	case u.HeldElsewhere > 0, u.TakenMeanwhile:
		c.Why = ShortHeld
	case evicted > 0:
		c.Why = ShortMemory
	case missed:
		c.Why = ShortGap
	case u.Delayed:
		c.Why = ShortDelayed
	case u.Export:
		c.Why = ShortExport
	case u.Change.Any():
		c.Why = ShortStale
	case u.Hidden.Count() > 0:
		c.Why = ShortHidden
	}
	return c
}

// lacksQueues reports whether v is of all sources, and queues may be missing among them.
func (v View) lacksQueues() bool {
	return v.searching || (v.ofAll && v.set.Incomplete != nil && v.set.Incomplete())
}

// earliest ignores a zero time.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}
