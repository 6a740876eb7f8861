package kit

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/routereport"
)

// mostReached is how many queues ReachedInFull names.
const mostReached = 20

// Receivers names where a message was routed. It is empty if that is unknown.
func Receivers(r routereport.Reached) []string {
	if r.Nobody {
		return []string{"no queue"}
	}

	names := slices.Clone(r.Queues)
	if r.Caller {
		names = append(names, "the caller")
	}
	for _, key := range r.Unconfirmed {
		names = append(names, key+"?")
	}
	return names
}

// ReachedInFull is Receivers as one text, with what a question mark means.
func ReachedInFull(r routereport.Reached) string {
	names := Receivers(r)
	text := strings.Join(names[:min(len(names), mostReached)], ", ")
	if len(names) > mostReached {
		text += " and " + Num(len(names)-mostReached) + " more"
	}

	if len(r.Unconfirmed) > 0 {
		text += " (no listing of that time has such a queue: it lived only briefly, or did not exist)"
	}
	return text
}

// ReachedPath names the column with the queues to which a message was routed.
const ReachedPath = "$reached"

// reachedLetters is the length up to which that column names further queues.
const reachedLetters = 24

// ReachedText returns the names that fit a cell, and a count of the others, such as "+2".
func ReachedText(r routereport.Reached) (text, more string) {
	names := Receivers(r)
	shown := min(len(names), 1)
	for shown < len(names) && len(strings.Join(names[:shown+1], ", ")) <= reachedLetters {
		shown++
	}

	if shown < len(names) {
		more = "+" + Num(len(names)-shown)
	}
	return strings.Join(names[:shown], ", "), more
}
