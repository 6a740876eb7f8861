package archive

import (
	"slices"
	"sort"
	"time"
)

// NewShapes is how many shapes the messages received since a time have that no older message kept
// has. ok is false where no older message is kept: then nothing can be said to be new. Messages
// without a shape are left out. Segments are taken to be in the order of time, as they are unless
// the clock was set back.
func (s Snapshot) NewShapes(since time.Time) (n int, ok bool) {
	return s.newShapes(func(g Segment) (anyOld, anyNew bool) {
		oldest, newest := g.Received()
		return oldest.Before(since), !newest.Before(since)
	}, func(m Message) bool { return !m.Received().Before(since) })
}

// NewShapesAfter is like NewShapes for the messages after sequence number seq. Use it to follow
// arrivals: several messages can have the same time of receipt, so a time does not mark a position.
func (s Snapshot) NewShapesAfter(seq uint64) (n int, ok bool) {
	return s.newShapes(func(g Segment) (anyOld, anyNew bool) {
		return g.First() <= seq, g.First()+uint64(g.Len())-1 > seq
	}, func(m Message) bool { return m.Seq() > seq })
}

// newShapes counts the shapes that only new messages have. bounds classifies a whole segment, so
// that only one with both old and new messages may have to be read from disk.
func (s Snapshot) newShapes(bounds func(Segment) (anyOld, anyNew bool), isNew func(Message) bool) (n int, ok bool) {
	older, newer := make([]bool, len(s.st.shapes.slots)), make([]bool, len(s.st.shapes.slots))
	for i := range s.Segments() {
		g := s.Segment(i)
		anyOld, anyNew := bounds(g)
		switch {
		case g.Len() == 0:
		case !anyNew:
			for _, c := range g.ShapeCounts() {
				older[c.ID] = true
			}
		case !anyOld:
			for _, c := range g.ShapeCounts() {
				newer[c.ID] = true
			}
		case slices.ContainsFunc(g.ShapeCounts(), func(c ShapeCount) bool { return !older[c.ID] }):
			g = g.Here()
			first := sort.Search(g.Len(), func(i int) bool { return isNew(g.At(i)) })
			for i := range g.Len() {
				if i < first {
					older[g.ShapeAt(i)] = true
				} else {
					newer[g.ShapeAt(i)] = true
				}
			}
		}
	}
	for id := range newer {
		if newer[id] && id != int(Unshaped) && !older[id] {
			n++
		}
	}
	return n, slices.Contains(older, true)
}
