package action

import (
	"crypto/sha256"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// identity is a message's fingerprint, and the headers that the fingerprint leaves out. Which of those belong
// to the message depends on its queue.
type identity struct {
	print     journal.Fingerprint
	leftOut   [][]byte // encoded fields, sorted
	delivered time.Time
}

func identityOf(m archive.Message, print journal.Fingerprint) identity {
	id := identity{print: print, delivered: m.Received()}
	table, _ := m.HeaderTable()
	for f, err := range fieldtable.View(table, fieldtable.RabbitMQ()).All() {
		if err == nil && stamps.Named(f.Name) {
			id.leftOut = append(id.leftOut, slices.Clone(table[f.Offset:f.End]))
		}
	}
	slices.SortFunc(id.leftOut, slices.Compare)
	return id
}

// in returns a hash that also covers the headers whose verdict in a queue is at most limit.
func (id identity) in(queue stamps.Set, limit stamps.Verdict) journal.Fingerprint {
	sum := id.print
	for _, field := range id.leftOut {
		if queue.Stamped(field, id.delivered) <= limit {
			longer := sha256.Sum256(slices.Concat(sum[:], field))
			sum = journal.Fingerprint(longer[:])
		}
	}
	return sum
}
