package sources

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Shortfall is why an answer does not cover every message.
type Shortfall string

// If several apply, the first of these is reported.
const (
	ShortOfTime  Shortfall = "time"    // the query ran out of time
	ShortSample  Shortfall = "sample"  // the queue has a consumer, and is only sampled
	ShortWindow  Shortfall = "window"  // the queue or file has messages that were not read yet
	ShortHeld    Shortfall = "held"    // a client that is no consumer holds messages of the queue unacked
	ShortMemory  Shortfall = "evicted" // messages were read, and evicted since
	ShortGap     Shortfall = "gap"     // messages were missed or lost
	ShortDelayed Shortfall = "delayed" // the queue hides messages until their retry is due
	ShortExport  Shortfall = "export"  // the source is an export that is marked as incomplete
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
	// Shared is set if a queue has other consumers, which hold messages that could not be read.
	Shared bool
	// ReadyOnly is set if nothing could tell whether another client holds messages of a queue.
	ReadyOnly bool
	// Refused is set if a command has left out one of its queues.
	Refused bool
	// Unlisted is set if queues may be missing, because the management API has failed.
	Unlisted bool
}

// TimedOut records that the query ended after so many messages.
func (c *Coverage) TimedOut(searched uint64) {
	c.Searched, c.Why = min(c.Searched, searched), ShortOfTime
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
	return fmt.Sprintf("incomplete (%s): searched %d of %s messages", c.Why, c.Searched, total)
}

// Add makes c the coverage of one more source.
func (c *Coverage) Add(other Coverage) {
	c.Searched = c.Searched + other.Searched
	c.Total = c.Total + other.Total
	c.TotalKnown = c.TotalKnown && other.TotalKnown
	c.Shared = c.Shared || other.Shared
	c.ReadyOnly = c.ReadyOnly || other.ReadyOnly
	c.Refused = c.Refused || other.Refused
	c.Unlisted = c.Unlisted || other.Unlisted
	for _, why := range []Shortfall{ShortOfTime, ShortSample, ShortWindow, ShortHeld, ShortMemory, ShortGap, ShortDelayed, ShortExport} {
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
		var evicted uint64
		// Evicted messages were received before the oldest stored one.
		if snap.First() > 1 && (s.Kept.Oldest.IsZero() || !r.From.After(s.Kept.Oldest)) {
			evicted = snap.First() - 1
		}
		s.Gaps = slices.DeleteFunc(slices.Clone(s.Gaps), func(g source.Gap) bool {
			return !g.To.After(r.From) || (!r.To.IsZero() && !g.From.Before(r.To))
		})
		all.Add(sourceCoverage(&s, s.Kept.Messages, evicted))
	}
	if v.set.Incomplete != nil && v.set.Incomplete() && len(v.members) == len(*v.set.members.Load()) {
		all.Add(Coverage{Why: ShortWindow, Unlisted: true})
	}
	return all
}

// CoverageOfReading returns the coverage of an answer that has seen each message as it was delivered, where s
// is the status at the end of the reading.
func CoverageOfReading(s source.Status) Coverage { return sourceCoverage(&s, s.Stored, 0) }

func sourceCoverage(s *source.Status, searched, evicted uint64) Coverage {
	c := Coverage{Searched: searched, Total: searched + evicted + s.Unread}
	peeks := s.Mode == source.Peek
	// If more is stored than peek holds, it is unknown how much of that is among the unread messages.
	overlaps := peeks && s.Unread > 0 && c.Total > s.Depth
	if peeks && s.Unread > 0 {
		c.Total = s.Depth
	}
	c.Total, c.ReadyOnly = c.Total+s.HeldElsewhere, s.ReadyOnly()
	c.Shared = peeks && !s.Browsing && s.Consumers > 0
	// The depth is unknown while a file or a stream is read, before a queue has answered, if other consumers
	// hold a part of it, and if a browser is not shown all that the queue counts.
	pending := s.State == source.Replaying || s.Behind ||
		(s.Mode.Shared() && s.ObservedAt.IsZero() && s.State != source.Consuming) ||
		(c.Shared && s.Unread == 0) || (s.Browsing && s.Stored < s.Ready)
	missed := (s.History != nil && s.History.Lost > 0) || s.Undeliverable > 0 || (s.Relay != nil && s.Relay.Gaps > 0) || len(s.Gaps) > 0
	missed = missed || s.PartialCopy() || s.OnlySamples()
	c.TotalKnown = !pending && !missed && !overlaps && !s.DelayedRetry && !s.PartialExport
	switch {
	case s.OnlySamples():
		c.Why = ShortSample
	case pending || s.Unread > 0:
		c.Why = ShortWindow
	case s.HeldElsewhere > 0:
		c.Why = ShortHeld
	case evicted > 0:
		c.Why = ShortMemory
	case missed:
		c.Why = ShortGap
	case s.DelayedRetry:
		c.Why = ShortDelayed
	case s.PartialExport:
		c.Why = ShortExport
	}
	return c
}
