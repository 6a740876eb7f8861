package broker

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/dustin/go-humanize"

	"github.com/headerglass/headerglass/web/history"
)

// asides are deliveries that cannot be stored: messages larger than a quarter of the history, and in a drain those of
// which redaction would remove a whole wrapper or body. They stay unacknowledged while later ones are acknowledged.
type asides struct {
	mu       sync.Mutex
	tags     []uint64 // ascending
	wrappers int      // how many of them are there for redaction
}

func (a *asides) add(tag uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.insert(tag)
}

// addWrapper logs the first one of a connection, because nobody may be looking at the page of a drain.
func (a *asides) addWrapper(tag uint64, c *Consumer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.insert(tag)
	a.wrappers++
	if a.wrappers == 1 {
		c.cfg.Logger.Warn("a message is not drained and stays in the queue: it has "+uneditableWrapper, "queue", c.cfg.Queue)
	}
}

const uneditableWrapper = "a wrapper or body that may hold a redacted value and cannot be edited, so that all of it would be lost"

// insert keeps the order, because a batch's wrappers are found before its large messages.
func (a *asides) insert(tag uint64) {
	at, _ := slices.BinarySearch(a.tags, tag)
	a.tags = slices.Insert(a.tags, at, tag)
}

func (a *asides) count() (large, wrappers int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.tags) - a.wrappers, a.wrappers
}

// upTo are those with tags up to this one.
func (a *asides) upTo(tag uint64) []uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	n, _ := slices.BinarySearch(a.tags, tag+1)
	return slices.Clone(a.tags[:n])
}

// acknowledge acknowledges the deliveries after from, up to to, except those that are set aside,
// and returns their number. A basic.ack for several deliveries includes all earlier ones, so each
// delivery after the first that is set aside needs a basic.ack of its own.
func (s *sink) acknowledge(ch acknowledger, from, to uint64) (n uint64, err error) {
	aside := s.aside.upTo(to)
	if len(aside) == 0 {
		if err := ch.Ack(to, true); err != nil {
			return 0, err
		}
		return to - from, nil
	}
	if before := aside[0] - 1; before > from {
		if err := ch.Ack(before, true); err != nil {
			return 0, err
		}
		n, from = before-from, before
	}
	for tag := from + 1; tag <= to; tag++ {
		if _, found := slices.BinarySearch(aside, tag); found {
			continue
		}
		if err := ch.Ack(tag, false); err != nil {
			return n, err
		}
		n++
	}
	return n, nil
}

// asideNote says what is set aside; empty: nothing is.
func (c *Consumer) asideNote(s *sink) string {
	large, wrappers := s.aside.count()
	n := large + wrappers
	if n == 0 {
		return ""
	}

	var notes []string
	if wrappers > 0 {
		notes = append(notes, fmt.Sprintf("Not drained, and left unacked in %s: %s with %s.", c.target(), messages(wrappers), uneditableWrapper))
	}
	if large > 0 {
		notes = append(notes, fmt.Sprintf("Too large for the history (over a quarter of %s), and left unacked in %s: %s.",
			humanize.IBytes(uint64(c.cfg.History.Stats().MaxBytes)), c.target(), messages(large)))
	}

	then := " Later messages are still read."
	if n >= c.cfg.Prefetch {
		then = " They fill the prefetch, so nothing else is delivered."
	}
	if more := c.cfg.Remedies.HistorySize; more != "" && large > 0 {
		then += " " + more
	}
	return strings.Join(notes, " ") + then
}

func messages(n int) string {
	if n == 1 {
		return "1 message"
	}
	return fmt.Sprintf("%d messages", n)
}

// weight is what a delivery counts for while it waits to be written.
func weight(r *history.Record) int64 {
	if r == nil {
		return 0
	}
	if r.TooLarge() {
		return r.Memory()
	}
	return r.Size()
}
