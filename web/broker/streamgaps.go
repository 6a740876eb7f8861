package broker

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
)

// offsetGaps collects the offsets of a stream that the broker did not deliver.
type offsetGaps struct {
	log *slog.Logger

	mu sync.Mutex
	// leading gaps come before the first delivery of a connection, inner ones between deliveries.
	leading, inner gapList
	trailing       string // the note about offsets after the last delivery; empty if there are none
}

// gapList keeps the first few gaps and counts the rest.
type gapList struct {
	first []string
	more  int
}

const (
	compressedCause = "a stream client published them as compressed sub-entries, which AMQP 0-9-1 cannot deliver"
	retentionCause  = "retention removed them, or " + compressedCause
)

func offsetSpan(from, to int64) string {
	if from == to {
		return fmt.Sprint(from)
	}
	return fmt.Sprintf("%d–%d", from, to)
}

func gapNote(offsets, cause string) string {
	return fmt.Sprintf("The broker did not deliver the messages at offsets %s. Likely cause: %s.", offsets, cause)
}

func (g *offsetGaps) add(from, to int64, leading bool) {
	const named = 5
	g.mu.Lock()
	defer g.mu.Unlock()
	list, cause := &g.inner, compressedCause
	if leading {
		list, cause = &g.leading, retentionCause
	}
	g.trailing = ""
	if len(list.first) == named {
		list.more++
		return
	}
	list.first = append(list.first, offsetSpan(from, to))
	g.log.Warn(gapNote(offsetSpan(from, to), cause))
}

// setTrailing records that the offsets from..to exist and do not arrive; none if to < from.
func (g *offsetGaps) setTrailing(from, to int64) {
	note := ""
	if to >= from {
		note = gapNote(offsetSpan(from, to), compressedCause)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if note != "" && note != g.trailing {
		g.log.Warn(note)
	}
	g.trailing = note
}

func (g *offsetGaps) reset() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.leading = gapList{}
	g.inner = gapList{}
	g.trailing = ""
}

func (g *offsetGaps) notes() (notes []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	add := func(list gapList, cause string) {
		offsets := strings.Join(list.first, ", ")
		if list.more > 0 {
			offsets += fmt.Sprintf(" and in %d more gaps", list.more)
		}
		if offsets != "" {
			notes = append(notes, gapNote(offsets, cause))
		}
	}
	add(g.leading, retentionCause)
	add(g.inner, compressedCause)
	if g.trailing != "" {
		notes = append(notes, g.trailing)
	}
	return notes
}

// unreadTail notices offsets at the end of a stream that do not arrive. No later delivery reveals
// such a gap, but a stream of n messages has at least the offsets up to n-1.
type unreadTail struct {
	next  int64
	depth int // at the last observation; the broker had these messages long enough to send them
}

func (u *unreadTail) observe(s *session, depth int) {
	p := s.c.delivered.stream
	if p == nil || p.filter != nil {
		return
	}
	next, resumes := p.resumeAt()
	last := next - 1
	if idle := next == u.next && s.sink.held() == 0; idle && (resumes || s.c.offset.word == "first") {
		last = int64(min(depth, u.depth)) - 1
	}
	p.gaps.setTrailing(next, last)
	u.next, u.depth = next, depth
}
