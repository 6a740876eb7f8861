package broker

import (
	"slices"
	"sync"
)

// leftMarks is which stored messages have left the queue: those that the latest complete reading did not find, and
// those that an action has taken since.
type leftMarks struct {
	mu      sync.Mutex
	unseen  func(seq uint64) bool // nil before a second reading
	counted uint64                // of unseen
	taken   []uint64              // sorted
}

// MarkTaken marks stored messages as having left the queue, without reading it again. The next complete reading
// replaces all marks.
func (c *Consumer) MarkTaken(seqs []uint64) {
	m := &c.left
	m.mu.Lock()
	defer m.mu.Unlock()
	before := len(m.taken)
	taken := slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.taken, seqs))))
	m.taken = slices.DeleteFunc(taken, func(seq uint64) bool { return m.unseen != nil && m.unseen(seq) })
	if c.follower != nil {
		c.delivered.seen.cannotReturn(m.taken)
	}
	c.status.taken(unsigned(len(m.taken) - before))
	c.publishLeft()
}

func (c *Consumer) markUnseen(unseen func(seq uint64) bool, count uint64) {
	m := &c.left
	m.mu.Lock()
	defer m.mu.Unlock()
	m.unseen = unseen
	m.counted = count
	m.taken = nil
	c.publishLeft()
}

// publishLeft needs the lock of c.left.
func (c *Consumer) publishLeft() {
	unseen, taken := c.left.unseen, c.left.taken
	c.cfg.Archive.MarkLeft(func(seq uint64) bool {
		_, found := slices.BinarySearch(taken, seq)
		return found || (unseen != nil && unseen(seq))
	})
	c.status.left(c.left.counted + uint64(len(taken)))
}
