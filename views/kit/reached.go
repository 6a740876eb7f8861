package kit

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/routereport"
)

// mostReached is how many queues ReachedInFull names.
const mostReached = 20

// Receivers names who got a message. It is empty if that is unknown.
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
		text += " (the broker had not listed such a queue at that time: it was new, or did not exist)"
	}
	return text
}
