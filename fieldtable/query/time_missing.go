package query

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// The conditions for the messages that have no time, see [archive.Archive.MarkNoTime], and for all others.
const (
	WithoutTime = "$no_time = true"
	WithTime    = "$no_time = false"
)

// NoTime counts the messages that [PageRequest.OmitNoTime] has kept out of a count over time.
type NoTime struct {
	Count uint64
	// None of them was received before From or after To.
	From, To time.Time
}

func (n *NoTime) add(other NoTime) {
	if other.Count == 0 {
		return
	}
	if n.Count == 0 || other.From.Before(n.From) {
		n.From = other.From
	}
	if other.To.After(n.To) {
		n.To = other.To
	}
	n.Count += other.Count
}

func noTimeOf(m *archive.Message) NoTime { return NoTime{1, m.Received(), m.Received()} }

func hasNoTime(m *archive.Message) bool { return m.Origin().NoTime(m.Seq()) }

// omits reports whether a count over time leaves m out.
func (r *PageRequest) omits(m *archive.Message) bool { return r.OmitNoTime && hasNoTime(m) }

// timeOf returns the $time of the current message of s, or the zero time if r omits it.
func (r *PageRequest) timeOf(s *Scratch) time.Time {
	if r.omits(&s.message) {
		return time.Time{}
	}
	return s.eventTime()
}

// omitsSome reports whether r omits a message of g. The summaries of an index are then of no use.
func (r *PageRequest) omitsSome(g archive.Segment) bool { return r.OmitNoTime && hasUntimed(g) }

func hasUntimed(g archive.Segment) bool {
	last := min(g.Origin().LastNoTime(), seqAt(g, g.Len()-1))
	for seq := g.First(); seq <= last; seq++ {
		if g.Origin().NoTime(seq) {
			return true
		}
	}
	return false
}

// partByTime appends to timed the matches of g that have a time, and counts the others. It reads no message.
func partByTime(g archive.Segment, matches, timed []int32) (_ []int32, omitted NoTime) {
	for _, i := range matches {
		if g.Origin().NoTime(seqAt(g, int(i))) {
			omitted.Count++
		} else {
			timed = append(timed, i)
		}
	}

	omitted.From, omitted.To = g.Received()
	return timed, omitted
}

func seqAt(g archive.Segment, i int) uint64 { return g.First() + uint64(max(i, 0)) }

// MarkUnlessTimed is given a message whose time of receipt says nothing about it. It calls
// [archive.Archive.MarkNoTime] unless the message records a time itself, and reports whether it has.
func (s *Scratch) MarkUnlessTimed(a *archive.Archive, seq uint64, d *fieldtable.Dialect) bool {
	m, err := a.Snapshot().Get(seq)
	if err != nil || s.RecordsTime(m, d) {
		return false
	}

	a.MarkNoTime(seq)
	return true
}

// RecordsTime reports whether m says when it failed or was sent. Otherwise its $time is the time of its receipt.
func (s *Scratch) RecordsTime(m archive.Message, d *fieldtable.Dialect) bool {
	s.message = m
	s.start(orLenient(d), nil, nil)
	return !s.failureReader().Sent().IsZero() || !s.recordedTime().IsZero()
}
