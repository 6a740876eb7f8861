package queues

import (
	"net/url"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// ChoiceTitle is that of the page of a Choice.
const ChoiceTitle = "Choose queues to search"

// Choice is the page that offers the queues which a search has left out.
type Choice struct {
	// SeveralVHosts says that the explorer covers more than one.
	SeveralVHosts bool
	source.Unopened
	InPart []source.SearchedInPart
	// Unlisted is set if the broker has not told its queues.
	Unlisted bool
	// Error is why not, or why the last choice was not read.
	Error string
}

// ChoiceValue is what the form sends for a checked queue.
func ChoiceValue(q source.DeadLetterQueue) string {
	return url.PathEscape(q.VHost) + "/" + url.PathEscape(q.Name)
}

// offersAny reports whether the page has a queue to check.
func (c Choice) offersAny() bool {
	return len(c.Free) > 0 || slices.ContainsFunc(c.InPart, func(s source.SearchedInPart) bool { return s.Rereadable })
}

// startsChecked is false where a stopped worker may own the messages.
func startsChecked(q source.DeadLetterQueue) bool { return q.HoldsDeadLetters && !q.Ambiguous }

func kindOf(q source.DeadLetterQueue) string {
	switch {
	case q.Type == "stream":
		return "a stream, which reading does not change"
	case startsChecked(q):
		return "dead letters"
	}
	return "no consumer; its worker may only be stopped"
}

// inVHost follows a queue's name if the page has queues of several virtual hosts.
func (c Choice) inVHost(q source.DeadLetterQueue) string {
	elsewhere := func(other source.DeadLetterQueue) bool { return other.VHost != q.VHost }
	if c.SeveralVHosts || slices.ContainsFunc(c.Free, elsewhere) || slices.ContainsFunc(c.Asking, elsewhere) {
		return " in " + q.VHost
	}
	return ""
}
