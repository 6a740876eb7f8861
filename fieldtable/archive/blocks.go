package archive

import (
	"encoding/binary"
	"iter"
	"slices"
)

// BlockShelf is a Shelf that can read a segment one block of records at a time.
type BlockShelf interface {
	Shelf
	// EachBlock passes the blocks for which wanted is true to visit, until that returns false. A block has the records
	// of n messages from the index from on, and comes with the slots of the whole segment. Both are in buffers, which it
	// may replace with larger ones. It reports whether everything that was asked for could be read.
	EachBlock(first uint64, buffers *BlockBuffers, wanted func(from, n int) bool, visit func(from, n int) bool) bool
}

// BlockBuffers is the memory in which one goroutine reads block after block. The zero value is ready.
type BlockBuffers struct{ Compressed, Records, Slots []byte }

// EachBlock reads a segment that is only on a shelf without keeping it, which costs much less than Here if its
// messages are read once. visit gets each wanted block as a segment, with the index of its first message in g. Its
// messages are valid only during the call. EachBlock returns false if g is in memory, or a block could not be read.
func (g Segment) EachBlock(buffers *BlockBuffers, wanted func(from, n int) bool, visit func(from int, block Segment) bool) bool {
	s := g.seg
	if s.away == nil || s.away.here.Load() != nil {
		return false
	}
	shelf, ok := s.away.shelf.(BlockShelf)
	return ok && shelf.EachBlock(s.base, buffers, wanted, func(from, n int) bool {
		block := s.part(from, n, buffers.Records, buffers.Slots)
		if ok = block != nil; ok {
			buffers.Records = block.buf
		}
		return ok && visit(from, Segment{seg: block, n: block.n.Load(), sealed: true})
	}) && ok
}

// part makes a segment of n messages of s in the memory of their records. slots are those of all of s. It returns nil
// if they do not fit together.
func (s *segment) part(from, n int, records, slots []byte) *segment {
	total := int(s.n.Load())
	if from < 0 || n <= 0 || from+n > total || len(slots) != total*slotBytes {
		return nil
	}
	first, count := uint32(from), uint32(n) // #nosec G115 -- within the segment
	start := uint32(0)
	if first > 0 {
		start = (&segment{buf: slots}).end(first - 1)
	}
	part := s.fetchedAs(s.base+uint64(first), count)
	part.buf = append(slices.Grow(records, n*slotBytes), slots[(total-from-n)*slotBytes:(total-from)*slotBytes]...)
	for j := range count {
		binary.LittleEndian.PutUint32(part.slot(j)[slotEnd:], part.end(j)-start)
	}
	if !slotsFit(part.buf, count) {
		return nil
	}
	s.adopt(part)
	return part
}

// Containing yields the indexes of the messages in whose stored bytes index finds something, ascending. index returns
// an offset or -1, as bytes.Index does. It searches all messages as one text, and so may also yield a message in which
// a match only begins.
func (g Segment) Containing(index func([]byte) int) iter.Seq[int] {
	return func(yield func(int) bool) {
		s := g.seg.present()
		for i, from := uint32(0), 0; i < g.n; i++ {
			at := index(s.buf[from:s.end(g.n-1)])
			if at < 0 {
				return
			}
			for int(s.end(i)) <= from+at {
				i++
			}
			from = int(s.end(i))
			if !yield(int(i)) {
				return
			}
		}
	}
}
