package action

import (
	"cmp"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// shownRows is how many of its messages a plan shows.
	shownRows = 10
	// rowBodyBytes is far more of a body than a row shows, because a failure can be recorded in the body.
	rowBodyBytes = 64 << 10

	// Limits on the messages that are kept in reserve, in case the first ones are refused.
	maxSpareRows     = 1000
	maxSpareRowBytes = 8 << 20
)

// listRules say what an explorer's list may show of a message. The zero value hides nothing.
type listRules struct {
	redaction *archive.Redaction
	// bodyLimit is as in sources.Batch.
	bodyLimit int
}

// rowKeeper keeps copies of the messages that a plan may show.
//
// Which ten those are is known only after the reading, when a missing or full target refuses its messages. A dry
// run has no journal to read them back from. So it keeps a reserve, and the first ten of every target.
type rowKeeper struct {
	copies sources.Batch
	rows   []keptRow
	bytes  int
}

type keptRow struct {
	item    *item
	target  *target
	message archive.Message
}

func newRowKeeper(rules listRules, queue string) *rowKeeper {
	return &rowKeeper{copies: sources.Batch{
		Origin:    archive.Origin{Source: sources.Name(queue), Queue: queue},
		BodyLimit: min(cmp.Or(rules.bodyLimit, rowBodyBytes), rowBodyBytes),
		Redact:    rules.redaction,
	}}
}

// keep is called with each message that has just been added to its target.
func (k *rowKeeper) keep(m archive.Message, it *item, t *target) {
	wanted := len(k.rows) < maxSpareRows || len(t.items) <= shownRows
	if !wanted || (k.bytes > maxSpareRowBytes && len(k.rows) >= shownRows) {
		return
	}

	copied, err := copyInto(&k.copies, m)
	if err != nil {
		return
	}

	k.rows = append(k.rows, keptRow{it, t, copied.Clone().As(m.Seq(), copied.Origin())})
	k.bytes += copied.Bytes()
}

// first returns the first messages that are still in the plan, in the order of the queue.
func (k *rowKeeper) first() (rows []archive.Message) {
	for _, row := range k.rows {
		if len(rows) < shownRows && slices.Contains(row.target.items, row.item) {
			rows = append(rows, row.message)
		}
	}
	return rows
}
