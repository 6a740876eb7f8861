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
	ShortWindow  Shortfall = "window"  // the queue or file has messages that were not read yet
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

// Coverage is that of an answer to r that has read every stored message.
func (v View) Coverage(r Request) Coverage {
	c := Coverage{TotalKnown: true}
	var unread, evicted, gap, delayed, partial bool
	for i, snap := range v.snaps {
		s, stored := v.status(i), uint64(snap.Len()) // #nosec G115 -- a length
		total := stored + s.Unread
		// Evicted messages were received before the oldest stored one.
		if gone := snap.First() - 1; snap.First() > 1 && (s.Kept.Oldest.IsZero() || !r.From.After(s.Kept.Oldest)) {
			evicted, total = true, total+gone
		}
		// If more is stored than peek holds, it is unknown how much of that is among the unread messages.
		overlaps := s.Mode == source.Peek && s.Unread > 0 && total > s.Depth
		if s.Mode == source.Peek && s.Unread > 0 {
			total = s.Depth
		}
		c.Searched, c.Total = c.Searched+stored, c.Total+total
		// The depth is unknown while a file or a stream is read, before a queue has answered, and if other
		// consumers hold a part of it.
		pending := s.State == source.Replaying || s.Behind ||
			s.Mode.Shared() && s.ObservedAt.IsZero() && s.State != source.Consuming ||
			s.Mode == source.Peek && !s.Browsing && s.Consumers > 0 && s.Unread == 0
		missed := s.History != nil && s.History.Lost > 0 || s.Undeliverable > 0 || s.Relay != nil && s.Relay.Gaps > 0 ||
			slices.ContainsFunc(s.Gaps, func(g source.Gap) bool {
				return g.To.After(r.From) && (r.To.IsZero() || g.From.Before(r.To))
			})
		unread, gap = unread || pending || s.Unread > 0, gap || missed
		delayed, partial = delayed || s.DelayedRetry, partial || s.PartialExport
		c.TotalKnown = c.TotalKnown && !pending && !missed && !overlaps && !delayed && !partial
	}
	switch {
	case unread:
		c.Why = ShortWindow
	case evicted:
		c.Why = ShortMemory
	case gap:
		c.Why = ShortGap
	case delayed:
		c.Why = ShortDelayed
	case partial:
		c.Why = ShortExport
	}
	return c
}
