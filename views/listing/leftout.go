package listing

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

// mostNamed is how many queues a line above the list names before it folds the rest.
const mostNamed = 5

// LeftOut is what a search of all queues has not covered.
type LeftOut struct {
	// SeveralVHosts says that the page covers more than one.
	SeveralVHosts bool
	source.Unopened
	// Unknown is set if the broker has not told its queues in time.
	Unknown bool
	// Picks is set if queues can be opened from the page.
	Picks  bool
	InPart []source.SearchedInPart
}

// lacksQueues is false for nil.
func (l *LeftOut) lacksQueues() bool { return l != nil && (l.Unknown || l.Count() > 0) }

// lacksMessages is false for nil.
func (l *LeftOut) lacksMessages() bool {
	return l.lacksQueues() || (l != nil && (l.unreadable() > 0 || len(l.InPart) > 0))
}

func (l *LeftOut) unreadable() int { return len(l.Unreadable) + l.Unnamed }

// namedQueue is a queue in a line above the list, with a few words on why it is there.
type namedQueue struct{ name, href, reason string }

func (l *LeftOut) namedAsking(links address.Links) (named []namedQueue) {
	for _, q := range l.Asking {
		named = append(named, namedQueue{l.label(q), links.OpenForSearch(q.VHost, q.Name), q.Obstacle.Reason})
	}
	return named
}

func (l *LeftOut) namedUnreadable(links address.Links) (named []namedQueue) {
	for _, q := range l.Unreadable {
		named = append(named, namedQueue{l.label(q), links.QueuesIn(q.VHost, "name", q.Name), kit.WhyUnreadable(q.Queue)})
	}
	return named
}

func (l *LeftOut) namedInPart(links address.Links) (named []namedQueue) {
	for _, s := range l.InPart {
		named = append(named, namedQueue{links.Label(s.Name), links.OfSource(s.Name), s.Reason})
	}
	return named
}

func (l *LeftOut) offersChoice() bool {
	rereadable := slices.ContainsFunc(l.InPart, func(s source.SearchedInPart) bool { return s.Rereadable })
	return l.Picks && (l.Unknown || len(l.Free) > 0 || rereadable || max(len(l.Asking), len(l.Unreadable), len(l.InPart)) > mostNamed)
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
