package archive

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A Shelf keeps sealed segments outside of memory. A segment that is there stays in its archive
// when its memory is needed for newer ones: it is listed, counted and searched as before, and
// fetched where its messages are looked at.
//
// Whoever fills a shelf takes sealed segments from a Snapshot, oldest first, stores what
// [Snapshot.Record] tells of each, and calls [Archive.Shelved].
type Shelf interface {
	// Fetch returns the octets of a segment as Record.Records and Record.Slots were, one after the
	// other, in memory of their own. Records that cannot be read are zeros. Where the slots cannot
	// be read, it returns nil.
	Fetch(first uint64) []byte
	// FetchColumn returns the outline of a column of a segment, or its codes, as the ColumnRecord
	// of this name has them; nil where there is none or it cannot be read.
	FetchColumn(first uint64, name string, codes bool) []byte
	// FetchKeys returns a part of the keys of such a column, as SplitKeys has made it; nil where it
	// is not kept apart.
	FetchKeys(first uint64, name string, part int) []byte
}

// SegmentRecord is a sealed segment as a shelf keeps it.
type SegmentRecord struct {
	First          uint64 // number of its first message
	Messages       int
	Oldest, Newest int64 // bounds of the times received, Unix nanoseconds
	Damaged        int   // messages
	Shapes         []ShapeRecord
	// Arrivals are the messages by the second they were received in, ascending.
	Arrivals []Arrivals

	// Records are the octets of the messages, one after the other; Slots say where they are and
	// what they are like. Both are read by their archive only. Not to be changed.
	Records, Slots []byte
	// Ends has where each message ends in Records, Bodies how much of its body is there.
	Ends, Bodies func(i int) int
}

// ShapeRecord is a shape in a segment. Key is what the shape is told by, whatever its number.
type ShapeRecord struct {
	ShapeCount
	Key string
}

// Arrivals are how many messages were received in a second.
type Arrivals struct {
	Second int64 // Unix
	N      uint32
}

// Record is what a shelf must keep of a sealed segment of the snapshot.
func (s Snapshot) Record(g Segment) SegmentRecord {
	seg := g.seg
	records := 0
	if g.n > 0 {
		records = int(seg.end(g.n - 1))
	}
	r := SegmentRecord{
		First:    g.First(),
		Messages: g.Len(),
		Oldest:   seg.oldest.Load(),
		Newest:   seg.newest.Load(),
		Damaged:  seg.damaged,
		Records:  seg.buf[:records:records],
		Slots:    seg.buf[len(seg.buf)-g.Len()*slotBytes:],
		Ends:     func(i int) int { return int(seg.end(uint32(i))) },
		Bodies:   func(i int) int { return len(g.At(i).Body()) },
	}
	for _, c := range seg.counts {
		one := ShapeRecord{ShapeCount: c}
		if sh := s.Shape(c.ID); sh != nil {
			one.Key = sh.key
		}
		r.Shapes = append(r.Shapes, one)
	}
	seconds := map[int64]uint32{}
	var m Message
	for i := range g.Len() {
		if i%WarmMessages == 0 {
			g.Warm(i, g.Len(), func(uint16) (int, bool) { return -1, true })
		}
		g.Load(i, &m)
		seconds[floorDiv(m.ReceivedUnixNano(), int64(time.Second))]++
	}
	for second, n := range seconds {
		r.Arrivals = append(r.Arrivals, Arrivals{second, n})
	}
	slices.SortFunc(r.Arrivals, func(a, b Arrivals) int { return cmp.Compare(a.Second, b.Second) })
	return r
}

// away is what a segment without memory of its own has in its place.
type away struct {
	shelf Shelf
	cache *fetched
	// shapes has the numbers of the shapes that differ from those in the slots; all are Unshaped
	// where unshaped is set.
	shapes   map[uint16]uint16
	unshaped bool

	mu sync.Mutex // held while the segment is fetched, so that it is fetched once
	// here is the segment with its memory, nil while that is not needed.
	here atomic.Pointer[segment]
	// parts are runs of its messages that were fetched by themselves. They are replaced under cache.mu.
	parts atomic.Pointer[[]*segment]
}

// renumber is the number that a shape has now, given the one that the shelf has.
func (a *away) renumber(shape uint16) uint16 {
	if a.unshaped {
		return Unshaped
	}
	if now, ok := a.shapes[shape]; ok {
		return now
	}
	return shape
}

// awayBytes is about what a segment takes that is on a shelf.
const awayBytes = 400

// withoutMemory is s as it stays when its memory is given up.
func (s *segment) withoutMemory(a *Archive) *segment {
	left := &segment{base: s.base, origin: s.origin, counts: s.counts, damaged: s.damaged}
	left.away = &away{shelf: a.cfg.Shelf, cache: &a.pool.fetched}
	left.n.Store(s.n.Load())
	left.oldest.Store(s.oldest.Load())
	left.newest.Store(s.newest.Load())
	return left
}

// present is the segment with its memory.
func (s *segment) present() *segment {
	if s.away == nil {
		return s
	}
	return s.comeHere()
}

func (s *segment) comeHere() *segment {
	if here := s.away.here.Load(); here != nil {
		return here
	}
	s.away.mu.Lock()
	defer s.away.mu.Unlock()
	if here := s.away.here.Load(); here != nil {
		return here
	}
	here := s.fetch()
	s.away.here.Store(here)
	s.away.cache.add(s, int64(len(here.buf)))
	return here
}

// fetch gets the segment from its shelf. What cannot be read is damaged messages without anything.
func (s *segment) fetch() *segment {
	n := s.n.Load()
	here := s.fetchedAs(s.base, n)
	here.counts, here.damaged = s.counts, s.damaged
	if here.buf = s.away.shelf.Fetch(s.base); slotsFit(here.buf, n) {
		s.adopt(here)
	} else {
		here.buf = s.lost(n)
	}
	return here
}

// fetchedAs returns a segment for n messages of s from base on, still without memory.
func (s *segment) fetchedAs(base uint64, n uint32) *segment {
	here := &segment{base: base, origin: s.origin, fetched: true}
	here.n.Store(n)
	here.oldest.Store(s.oldest.Load())
	here.newest.Store(s.newest.Load())
	return here
}

// adopt renumbers the shapes of what was fetched of s, and marks the records that could not be read.
func (s *segment) adopt(here *segment) {
	for i := range here.n.Load() {
		binary.LittleEndian.PutUint16(here.slot(i)[slotShape:], s.away.renumber(here.shape(i)))
		rec := here.record(i)
		if binary.LittleEndian.Uint64(rec[recReceived:]) == 0 && rec[recFlags] == 0 &&
			binary.LittleEndian.Uint32(rec[recHeaderKept:]) == 0 {
			here.lose(i)
		}
	}
}

// slotsFit reports whether buf has n messages one after the other.
func slotsFit(buf []byte, n uint32) bool {
	room := len(buf) - int(n)*slotBytes
	if room < 0 {
		return false
	}
	s := segment{buf: buf}
	from := uint32(0)
	for i := range n {
		end := s.end(i)
		if int64(end) < int64(from)+recFixed || int64(end) > int64(room) {
			return false
		}
		from = end
	}
	return int(from) == room
}

// lost is the memory of n messages of which nothing can be read.
func (s *segment) lost(n uint32) []byte {
	lost := &segment{buf: make([]byte, int(n)*(recFixed+slotBytes))}
	lost.oldest.Store(s.oldest.Load())
	for i := range n {
		binary.LittleEndian.PutUint32(lost.slot(i)[slotEnd:], (i+1)*recFixed)
		lost.lose(i)
	}
	return lost.buf
}

// lose makes message i one that cannot be read. It has a time, so that it stands where it stood.
func (s *segment) lose(i uint32) {
	slot := s.slot(i)
	binary.LittleEndian.PutUint32(slot[slotMarks:], markDamaged)
	binary.LittleEndian.PutUint16(slot[slotShape:], Unshaped)
	rec := s.record(i)
	clear(rec)
	oldest := s.oldest.Load()
	if oldest == math.MaxInt64 {
		oldest = 0
	}
	binary.LittleEndian.PutUint64(rec[recReceived:], uint64(oldest))
}

// Lost reports whether nothing of the message can be read any more, because the disk that it was on
// is damaged.
func (m Message) Lost() bool {
	return m.rec != nil && m.marks == markDamaged && m.uint64(recDeliveryTag) == 0 && len(m.part(partHeader)) == 0
}

// Shelf is where segments are kept that left memory; nil: nowhere.
func (a *Archive) Shelf() Shelf { return a.cfg.Shelf }

// Shelved says that the shelf has the segment whose first message has this number.
func (a *Archive) Shelved(first uint64) {
	st := a.state.Load()
	if i, ok := st.search(first); ok && a.cfg.Shelf != nil {
		st.segments[i].shelved.Store(true)
	}
}

// Unshelved is how many sealed segments the shelf does not have yet; 0 without a shelf.
func (a *Archive) Unshelved() (n int) {
	if a.cfg.Shelf == nil {
		return 0
	}
	segments := a.state.Load().segments
	for _, s := range slices.Backward(segments[:len(segments)-1]) {
		if s.away != nil || s.shelved.Load() {
			break
		}
		n++
	}
	return n
}

// MaxUnshelved is how many of the newest sealed segments stay in memory until the shelf has them,
// also where that passes the bound.
const MaxUnshelved = 6

// Overdrawn reports whether such segments passed the bound when the last one was sealed. Whoever
// fills the shelf then catches up before more is written.
func (a *Archive) Overdrawn() bool { return a.overdrawn.Load() }

// Forget lets go of segments that were on the shelf and are there no more: those whose messages all
// have numbers below before.
func (a *Archive) Forget(before uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	st := a.state.Load()
	segments := st.segments
	for len(segments) > 1 && segments[0].away != nil && segments[0].base+uint64(segments[0].n.Load()) <= before {
		a.columns.drop(segments[0], segments[0].n.Load())
		a.released = append(a.released, segments[0].counts...)
		segments = segments[1:]
	}
	if len(segments) < len(st.segments) {
		a.publish(segments, st.shapes, st.shapeBytes)
	}
}

// Restore puts segments that the shelf has into an archive without messages, in their order. Their
// octets are not used.
func (w *Writer) Restore(records []SegmentRecord) {
	if len(records) == 0 {
		return
	}
	list := make([]*segment, 0, len(records)+1)
	for _, r := range records {
		list = append(list, w.restore(r))
		for _, of := range r.Arrivals {
			w.a.arrivals.addMany(of.Second, of.N)
		}
	}
	w.a.mu.Lock()
	defer w.a.mu.Unlock()
	last := list[len(list)-1]
	w.seg, w.at = newSegment(last.base+uint64(last.n.Load()), w.seg.buf, w.seg.origin), 0
	w.a.publish(append(list, w.seg), w.table, w.shapes.bytes)
}

func (w *Writer) restore(r SegmentRecord) *segment {
	s := &segment{base: r.First, origin: &w.a.cfg.Origin, damaged: r.Damaged}
	s.n.Store(uint32(r.Messages))
	s.oldest.Store(r.Oldest)
	s.newest.Store(r.Newest)
	left := s.withoutMemory(w.a)
	left.away.shapes = map[uint16]uint16{}
	counts := map[uint16]uint32{}
	for _, one := range r.Shapes {
		id := w.restoreShape(one.Key)
		if id != one.ID {
			left.away.shapes[one.ID] = id
		}
		counts[id] += one.N
	}
	for id, n := range counts {
		left.counts = append(left.counts, ShapeCount{id, n})
		w.shapes.useMany(id, n)
	}
	slices.SortFunc(left.counts, func(a, b ShapeCount) int { return cmp.Compare(a.ID, b.ID) })
	return left
}

// StartAt gives the next message this number, if it is above the one that it would have. The
// numbers left out are those of messages that are lost.
func (w *Writer) StartAt(seq uint64) {
	if seq <= w.seg.base+uint64(w.seg.n.Load()) {
		return
	}
	if w.seg.n.Load() > 0 {
		w.nextSegment(make([]byte, w.segmentBytes))
	}
	w.a.mu.Lock()
	defer w.a.mu.Unlock()
	st := w.a.state.Load()
	w.seg, w.at = newSegment(seq, w.seg.buf, w.seg.origin), 0
	w.a.publish(append(slices.Clip(st.segments[:len(st.segments)-1]), w.seg), w.table, w.shapes.bytes)
}

// search returns the index of the segment whose first message has this number.
func (st *state) search(first uint64) (int, bool) {
	return slices.BinarySearchFunc(st.segments, first, func(g *segment, first uint64) int {
		return cmp.Compare(g.base, first)
	})
}
