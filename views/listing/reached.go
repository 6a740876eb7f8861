package listing

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/views/kit"
)

// ReachedPath names the column with the queues that got a message.
const ReachedPath = "$reached"

// reachedLetters is the length up to which that column names further queues.
const reachedLetters = 24

// ReachedText returns the names that fit a cell, and a count of the others, such as "+2".
func ReachedText(r routereport.Reached) (text, more string) {
	names := kit.Receivers(r)
	shown := min(len(names), 1)
	for shown < len(names) && len(strings.Join(names[:shown+1], ", ")) <= reachedLetters {
		shown++
	}

	if shown < len(names) {
		more = "+" + kit.Num(len(names)-shown)
	}
	return strings.Join(names[:shown], ", "), more
}
