package answer

import (
	"context"

	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/sources"
)

// leastRead is how many messages of a file are read in any case. They tell its dialect, and give the hints.
const leastRead = 1000

// NeededOfFile returns how much of a file the question needs. format is that of a list. soFar has what was read of
// the file, and is nil if that is not the only source.
func (q *Question) NeededOfFile(ctx context.Context, format string, soFar func() (*sources.Set, error)) (needed capture.Needed) {
	onlyColumns := q.Lists() && format == CSV
	if (q.Count || q.Top != nil || onlyColumns) && !q.MayReadBody() {
		needed.FirstBodies = sources.SampledBodies
	}
	if soFar == nil || !q.Lists() || q.Rows == 0 || len(q.Order) > 0 {
		return needed
	}

	// Counting only when the number of messages has doubled takes at most twice as long as one count.
	read, next := 0, max(q.Rows, leastRead)
	needed.Enough = func() bool {
		read++
		if read < next {
			return false
		}
		next *= 2

		set, err := soFar()
		if err != nil {
			return false // the caller meets it again
		}
		n, _, err := set.View().Count(ctx, q.Query, unlimited)
		return err == nil && n.Matched >= uint64(q.Rows) // #nosec G115 -- it is positive
	}
	return needed
}
