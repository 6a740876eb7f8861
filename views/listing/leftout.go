package listing

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// mostNamed is how many queues a line above the list names.
const mostNamed = 5

// LeftOut is what a search of all queues has not covered.
type LeftOut struct {
	// SeveralVHosts says that the page covers more than one.
	SeveralVHosts bool
	source.Unopened
	// Unknown is set if the broker has not told its queues in time.
	Unknown bool
	// Picks is set if queues can be opened from the page.
	Picks bool
	// Open are the sources that were searched, and ReadOnce names those that were opened for a search.
	Open     []Source
	ReadOnce []string
}

// StillReading reports whether a queue that was chosen for a search will soon have more messages. l may be nil.
func (l *LeftOut) StillReading() bool {
	return l != nil && slices.ContainsFunc(l.Open, func(s Source) bool {
		return s.Mode == source.Peek && s.Loading() && slices.Contains(l.ReadOnce, s.Name)
	})
}

// lacksQueues is false for nil.
func (l *LeftOut) lacksQueues() bool { return l != nil && (l.Unknown || l.Count() > 0) }

// lacksMessages is false for nil.
func (l *LeftOut) lacksMessages() bool { return l.lacksQueues() || (l != nil && l.unreadable() > 0) }

func (l *LeftOut) unreadable() int { return len(l.Unreadable) + l.Unnamed }

// whyUnreadable says in a few words why none of a queue's messages can be read.
func whyUnreadable(q source.DeadLetterQueue) string {
	var parts []string
	if q.Unacknowledged > 0 {
		parts = append(parts, kit.Num(q.Unacknowledged)+" held unacked")
	}
	if hidden := q.Hidden.Count(); hidden > 0 {
		parts = append(parts, kit.Num(hidden)+" hidden by the queue")
	}
	return strings.Join(parts, ", ")
}

func (l *LeftOut) offersChoice() bool {
	return l.Picks && (l.Unknown || len(l.Free) > 0 || len(l.Asking) > mostNamed)
}

func (l *LeftOut) summary() string {
	if l.Unknown {
		return "This searches only the open queues. The broker has not told which others hold messages."
	}

	text := "This leaves out " + kit.Plural(l.Count(), "queue") + " with waiting messages."
	if free := len(l.Free); free > 0 {
		var messages int64
		for _, q := range l.Free {
			messages += q.Ready
		}
		text += " " + l.ofThem(free, l.Unchecked > 0) + " " + plural.Verb(free, "seems", "seem") + " unused, and " +
			plural.Verb(free, "has", "have") + " " + kit.Plural(messages, "message") + "."
	}
	if l.Closed > 0 {
		text += " " + l.ofThem(l.Closed, l.Unchecked > 0) + " cannot be opened from here."
	}
	return text
}

// ofThem is the subject of a sentence about some of the queues.
func (l *LeftOut) ofThem(n int, atLeast bool) string {
	switch {
	case atLeast:
		return "At least " + kit.Num(n) + " of them"
	case n == l.Count():
		return plural.Verb(n, "It", "They")
	}
	return kit.Num(n) + " of them"
}

// label names the virtual host if the page covers several.
func (l *LeftOut) label(q source.DeadLetterQueue) string {
	if l.SeveralVHosts || slices.ContainsFunc(l.Asking, func(other source.DeadLetterQueue) bool { return other.VHost != q.VHost }) {
		return q.Name + " in " + q.VHost
	}
	return q.Name
}

// inPart returns the open sources that lack waiting messages.
func (l *LeftOut) inPart() []Source {
	return slices.DeleteFunc(slices.Clone(l.Open), func(s Source) bool { return s.lack() == "" })
}

// lack says in a few words which of a queue's waiting messages are not stored. It is empty if all are.
func (s Source) lack() string {
	u := s.Unseen()
	var parts []string
	add := func(n uint64, what string) {
		if n > 0 {
			parts = append(parts, kit.Num(n)+" "+what)
		}
	}
	add(u.Queued, "not read")
	add(u.Change.Added, "arrived since")
	add(u.HeldElsewhere, "held by another client")
	add(u.Hidden.Count(), "hidden by the queue")
	add(u.Evicted, "evicted")
	if u.TakenMeanwhile {
		parts = append(parts, "some left during the read")
	}

	switch {
	case s.Scan.Asking, s.State == source.AwaitingConsent:
		parts = append(parts, "asks first")
	case s.Error != "":
		parts = append(parts, "reading has failed")
	case s.Loading():
		parts = append(parts, "still being read")
	case u.Uncounted:
		parts = append(parts, "not read to its end")
	}
	return strings.Join(parts, ", ")
}
