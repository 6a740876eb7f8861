package answer

import (
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/heavy"
	"github.com/headerglass/headerglass/web/sources"
)

// batchSum adds up the values or the groups that web/sources has counted in one batch after another. A queue is read
// only once, so the counts that the table has no room for are spilled, and its second pass reads the spill.
type batchSum struct {
	table    *heavy.Table[*sources.FailureGroup]
	overflow spill[keyCount]
}

// keyCount is the messages of one value or group. The payload is nil for a value.
type keyCount = heavy.Entry[*sources.FailureGroup]

func newBatchSum(capacity int) *batchSum {
	return &batchSum{table: heavy.New[*sources.FailureGroup](capacity, nil)}
}

func (s *batchSum) add(c keyCount) error {
	if s.addToTable(&c) {
		return nil
	}
	return s.overflow.add(&c)
}

// addToTable reports whether the table keeps the key of c.
func (s *batchSum) addToTable(c *keyCount) bool {
	switch sum := s.table.Add([]byte(c.Key), c.Count); {
	case sum == nil:
		return false
	case sum.Payload == nil:
		sum.Payload = c.Payload
	default:
		addToGroup(sum.Payload, c.Payload)
	}
	return true
}

// finish returns the most frequent keys with their exact counts, and whether there were others. s may be nil.
func (s *batchSum) finish() (sums []*keyCount, bounded bool, err error) {
	if s == nil {
		return nil, false, nil
	}
	if !s.table.Overflowed() {
		return s.table.Entries(), false, nil
	}

	first := s.table
	s.table = first.Recount()
	s.table.Merge(first)
	err = s.overflow.each(func(c *keyCount) error {
		s.addToTable(c)
		return nil
	})
	if err != nil {
		return nil, true, fmt.Errorf("read the counts in the temporary directory: %w", err)
	}
	return s.table.Entries(), true, nil
}
