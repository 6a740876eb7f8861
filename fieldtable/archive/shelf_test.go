package archive

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// cupboard is a Shelf in memory.
type cupboard struct {
	mu      sync.Mutex
	octets  map[uint64][]byte
	records []SegmentRecord
	fetches int
}

func newCupboard() *cupboard { return &cupboard{octets: map[uint64][]byte{}} }

func (c *cupboard) Fetch(first uint64) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.fetches++
	return slices.Clone(c.octets[first])
}

func (c *cupboard) FetchColumn(uint64, string, bool) []byte { return nil }
func (c *cupboard) FetchKeys(uint64, string, int) []byte    { return nil }

// store takes what is sealed and not stored yet.
func (c *cupboard) store(a *Archive) {
	s := a.Snapshot()
	for i := range s.Segments() {
		g := s.Segment(i)
		if _, ok := c.octets[g.First()]; ok || !g.Sealed() || g.Away() {
			continue
		}
		r := s.Record(g)
		c.octets[g.First()] = slices.Concat(r.Records, r.Slots)
		r.Records, r.Slots, r.Ends = nil, nil, nil
		c.records = append(c.records, r)
		a.Shelved(g.First())
	}
}

func shelfMessage(w *Writer, n int) {
	table := encode.Table(func(e *encode.Encoder) {
		e.Int32("n", int32(n))
		if n%3 == 0 {
			e.Str(fmt.Sprint("key", n%7), "value")
		}
	})
	if n%50 == 7 {
		table[len(table)-1] = 0xff
		table = table[:len(table)-1]
	}
	header := wire.AppendContentHeaderPayload(nil, 100, wire.Property{Name: "headers", Raw: table})
	w.Begin(&wire.Delivery{
		DeliveryTag: uint64(n), RoutingKey: []byte("key"), Header: header, BodySize: 100,
	}, time.Unix(int64(1_700_000_000+n), 5))
	w.Body(make([]byte, 100))
	w.Commit()
}

// same reports what differs between two snapshots that should have the same messages.
func same(t *testing.T, got, want Snapshot) {
	t.Helper()
	if got.First() != want.First() || got.Last() != want.Last() || got.Len() != want.Len() {
		t.Fatalf("%d to %d, %d messages; want %d to %d, %d", got.First(), got.Last(), got.Len(),
			want.First(), want.Last(), want.Len())
	}
	if got.Damaged() != want.Damaged() || !slices.EqualFunc(got.Keys(), want.Keys(), func(a, b KeyCount) bool {
		return a.Key == b.Key && a.Count == b.Count && maps.Equal(a.Tags, b.Tags)
	}) {
		t.Errorf("%d damaged, names %v; want %d, %v", got.Damaged(), got.Keys(), want.Damaged(), want.Keys())
	}
	oldest, _ := want.Get(want.First())
	newest, _ := want.Get(want.Last())
	from, to := oldest.Received(), newest.Received().Add(time.Second)
	if a, b := got.Histogram(from, to, 50), want.Histogram(from, to, 50); !slices.Equal(a.Counts, b.Counts) {
		t.Errorf("arrivals %v, want %v", a.Counts, b.Counts)
	}
	for m := range want.Backward(0) {
		other, err := got.Get(m.Seq())
		if err != nil || !slices.Equal(other.rec, m.rec) || other.Marks() != m.Marks() {
			t.Fatalf("message %d differs: %v", m.Seq(), err)
		}
		a, _ := m.ShapeID()
		b, _ := other.ShapeID()
		if want.Shape(a).key != got.Shape(b).key {
			t.Fatalf("message %d has another shape", m.Seq())
		}
	}
	for next := range got.Forward(0) {
		if _, err := want.Get(next.Seq()); err != nil {
			t.Fatal(err)
		}
	}
}

// TestShelfHasNoSeam: with a shelf everything is there that a larger memory would have, before and
// after a restart.
func TestShelfHasNoSeam(t *testing.T) {
	c := newCupboard()
	small := Config{MaxBytes: 256 << 10, Shelf: c}
	a, large := New(small), New(Config{MaxBytes: 64 << 20})
	for n := range 20_000 {
		shelfMessage(a.Writer(), n)
		shelfMessage(large.Writer(), n)
		if n%20 == 0 {
			c.store(a)
		}
	}
	stats := a.Stats()
	if stats.Bytes > stats.MaxBytes || stats.Away < 15_000 || stats.Evicted != 0 || a.Unshelved() > 1 {
		t.Errorf("%+v", stats)
	}
	same(t, a.Snapshot(), large.Snapshot())
	if got := a.pool.fetched.size(&a.cfg.Origin); got > a.pool.fetched.max+int64(a.writer.segmentBytes) {
		t.Errorf("%d bytes are fetched", got)
	}

	again, before := New(small), c.fetches
	again.Writer().Restore(c.records)
	if c.fetches != before {
		t.Error("restoring reads messages")
	}
	for n := again.Snapshot().Last(); n < 20_000; n++ {
		shelfMessage(again.Writer(), int(n))
	}
	same(t, again.Snapshot(), large.Snapshot())

	again.Forget(c.records[3].First)
	if got := again.Snapshot().First(); got != c.records[3].First {
		t.Errorf("it begins at %d", got)
	}
	if _, err := again.Snapshot().Get(1); !errors.Is(err, ErrEvicted) {
		t.Error(err)
	}
}

// TestShelfRenumbersShapes: a shape has another number in a later archive.
func TestShelfRenumbersShapes(t *testing.T) {
	c := newCupboard()
	a := New(Config{MaxBytes: 256 << 10, Shelf: c})
	for n := range 3000 {
		shelfMessage(a.Writer(), n)
	}
	c.store(a)
	for i := range c.records { // as if shapes had come in another order
		slices.Reverse(c.records[i].Shapes)
	}
	again := New(Config{MaxBytes: 1 << 20, Shelf: c})
	again.Writer().Restore(c.records)
	want := a.Snapshot()
	for m := range again.Snapshot().Forward(0) {
		was, err := want.Get(m.Seq())
		if err != nil {
			continue
		}
		a, _ := was.ShapeID()
		b, _ := m.ShapeID()
		if want.Shape(a).key != again.Snapshot().Shape(b).key {
			t.Fatalf("message %d has another shape", m.Seq())
		}
	}
}

// TestShelfLosesWhatItCannotRead: what the shelf cannot read is damaged messages in their places.
func TestShelfLosesWhatItCannotRead(t *testing.T) {
	c := newCupboard()
	a := New(Config{MaxBytes: 256 << 10, Shelf: c})
	for n := range 5000 {
		shelfMessage(a.Writer(), n)
		c.store(a)
	}
	s := a.Snapshot()
	second := s.Segment(1)
	clear(c.octets[second.First()][:500]) // the first records
	c.octets[s.First()] = nil
	lost := 0
	for m := range s.Forward(0) {
		if m.Lost() {
			lost++
			if table, ok := m.HeaderTable(); ok || len(table) > 0 || !m.Marks().Damaged || m.ReceivedUnixNano() == 0 {
				t.Errorf("message %d has %d octets of headers", m.Seq(), len(table))
			}
			if len(m.Body()) > 0 {
				t.Errorf("message %d has a body of %d bytes, want none", m.Seq(), len(m.Body()))
			}
		}
	}
	if first := s.Segment(0).Len(); lost < first+2 || lost > first+4 {
		t.Errorf("%d are lost of %d and some", lost, first)
	}
}

// TestNumbersMayBeLeftOut: messages that are lost leave a gap.
func TestNumbersMayBeLeftOut(t *testing.T) {
	a := New(Config{MaxBytes: 1 << 20})
	w := a.Writer()
	w.StartAt(7)
	shelfMessage(w, 7)
	shelfMessage(w, 8)
	w.StartAt(20)
	shelfMessage(w, 20)
	w.StartAt(5)
	shelfMessage(w, 21)
	s := a.Snapshot()
	var got []uint64
	for m := range s.Backward(0) {
		got = append(got, m.Seq())
	}
	if !slices.Equal(got, []uint64{21, 20, 8, 7}) || s.Len() != 4 || s.First() != 7 || s.Last() != 21 {
		t.Errorf("%v, %d, %d to %d", got, s.Len(), s.First(), s.Last())
	}
	got = nil
	for m := range s.Forward(8) {
		got = append(got, m.Seq())
	}
	if !slices.Equal(got, []uint64{20, 21}) {
		t.Errorf("after 8: %v", got)
	}
	for _, seq := range []uint64{6, 9, 19} {
		if _, err := s.Get(seq); !errors.Is(err, ErrEvicted) {
			t.Errorf("%d: %v", seq, err)
		}
	}
	got = nil
	for m := range s.Backward(15) {
		got = append(got, m.Seq())
	}
	if !slices.Equal(got, []uint64{8, 7}) {
		t.Errorf("before 15: %v", got)
	}
}

// TestResultsDoNotKeepWhatWasFetched: a message that somebody keeps is in memory of its own, so
// that a few of them do not keep as many segments.
func TestResultsDoNotKeepWhatWasFetched(t *testing.T) {
	c := newCupboard()
	a := New(Config{MaxBytes: 256 << 10, Shelf: c})
	w := a.Writer()
	for i := range 20_000 {
		if shelfMessage(w, i); i%20 == 0 {
			c.store(a)
		}
	}
	s := a.Snapshot()
	g := s.Segment(0)
	if !g.Away() {
		t.Fatal("the first segment is in memory")
	}
	m, err := s.Get(g.First())
	if err != nil {
		t.Fatal(err)
	}
	there := g.At(0) // in the segment that was fetched
	if &m.rec[0] == &there.rec[0] || !bytes.Equal(m.rec, there.rec) {
		t.Error("it is in the segment, or another one")
	}
	last := s.Segment(s.Segments() - 1)
	if m, here := last.Keep(0), last.At(0); &m.rec[0] != &here.rec[0] {
		t.Error("what is in memory anyway was copied")
	}
}
