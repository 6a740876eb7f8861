package query

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// drawer is a shelf in memory, with columns. One goroutine fills it while nobody asks.
type drawer struct {
	broken   bool // no codes can be read
	octets   map[uint64][]byte
	columns  map[uint64][]archive.ColumnRecord
	messages map[uint64]int // of a segment
	fetched  atomic.Int64   // segments
}

func newDrawer(broken bool) *drawer {
	return &drawer{
		broken: broken, octets: map[uint64][]byte{}, columns: map[uint64][]archive.ColumnRecord{},
		messages: map[uint64]int{},
	}
}

func (d *drawer) Fetch(first uint64) []byte {
	d.fetched.Add(1)
	return slices.Clone(d.octets[first])
}

func (d *drawer) FetchColumn(first uint64, name string, codes bool) []byte {
	for _, c := range d.columns[first] {
		switch {
		case c.Name != name || codes && d.broken:
		case codes:
			return c.Codes
		default:
			return c.Outline
		}
	}
	return nil
}

func (d *drawer) FetchKeys(first uint64, name string, part int) []byte {
	parts := archive.SplitKeys(d.FetchColumn(first, name, false), d.messages[first])
	if parts == nil {
		return nil
	}
	return parts[part]
}

// fill takes what is sealed and not here yet.
func (d *drawer) fill(a *archive.Archive) {
	if a.Unshelved() == 0 {
		return
	}
	s := a.Snapshot()
	for i := range s.Segments() {
		g := s.Segment(i)
		if _, ok := d.octets[g.First()]; ok || !g.Sealed() || g.Away() {
			continue
		}
		r := s.Record(g)
		d.octets[g.First()] = slices.Concat(r.Records, r.Slots)
		d.columns[g.First()] = ShelvedColumns(s, g, a.Dialect())
		d.messages[g.First()] = g.Len()
		a.Shelved(g.First())
	}
}

// A value that no message has, or that a whole dictionary counts, is told without a look at what
// left memory; one message that has it is all that is fetched.
func TestShelvedColumnsSpareTheirSegments(t *testing.T) {
	d := newDrawer(false)
	a := archive.New(archive.Config{MaxBytes: 1 << 20, SegmentBytes: 64 << 10, Shelf: d})
	const n = 20_000
	for i := range n {
		appendMessage(a.Writer(), &testMessage{
			received: testTime,
			props:    []wire.Property{{Name: "message_id", Raw: fmt.Appendf(nil, "id-%d", i)}},
			table: encode.Table(func(e *encode.Encoder) {
				e.Str("tenant", fmt.Sprint("t", i%10))
				e.Str("trace", fmt.Sprint("trace ", i))
			}),
		})
		d.fill(a)
	}
	s := a.Snapshot()
	if a.Stats().Away < n/2 {
		t.Fatalf("%d messages left memory", a.Stats().Away)
	}
	for _, tt := range []struct {
		filter  string
		matched uint64
		fetched int64
	}{
		{"tenant = t7", n / 10, 0},
		{"tenant <> t7", n - n/10, 0},
		{"$message_id = 'nowhere'", 0, 0},
		{"$message_id = 'id-77'", 1, 1},
		{"trace = 'trace 99'", 1, 1},
		{"trace = 'trace 99' AND tenant = t8", 0, 0},
	} {
		t.Run(tt.filter, func(t *testing.T) {
			before := d.fetched.Load()
			found, err := compile(t, tt.filter).Count(t.Context(), s, PageRequest{})
			if fetched := d.fetched.Load() - before; err != nil || found.Matched != tt.matched || fetched > tt.fetched {
				t.Errorf("%d match, want %d; %d segments of %d are fetched, %v", found.Matched, tt.matched, fetched,
					s.Segments(), err)
			}
		})
	}
}

// shelvedOrders is an archive of which most has left memory. Message i+1 was received i seconds
// after testTime and has the tenant i%10; every fourth has retries, every thousandth is damaged.
func shelvedOrders(n int) (*archive.Archive, *drawer) {
	d := newDrawer(false)
	a := archive.New(archive.Config{
		MaxBytes: 1 << 20, SegmentBytes: 64 << 10, Shelf: d, Origin: archive.Origin{Source: "orders"},
	})
	for i := range n {
		table := encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", fmt.Sprint("t", i%10))
			e.Int32("rank", int32(i*37%n))
			if i%4 == 0 {
				e.Int32("retries", 1)
			}
			e.Nested("deep", func(e *encode.Encoder) { e.Void("last") })
		})
		if i%1000 == 999 {
			table[len(table)-1] = '?'
		}
		appendMessage(a.Writer(), &testMessage{received: testTime.Add(time.Duration(i) * time.Second), table: table})
		d.fill(a)
	}
	return a, d
}

// What stands around the rows of a page is counted without any message that left memory.
func TestPanelsFetchNoSegment(t *testing.T) {
	a, d := shelvedOrders(20_000)
	s := a.Snapshot()
	for filter, want := range map[string]struct{ matched, damaged uint64 }{
		"retries":                 {5000, 0},
		"tenant = t9":             {2000, 20},
		"retries AND tenant = t2": {1000, 0},
		"malformed()":             {20, 20},
		"$source = orders":        {20_000, 20},
	} {
		q := compile(t, filter)
		names, err1 := q.Names(t.Context(), s, PageRequest{})
		bars, err2 := Parts{{q, s, PageRequest{}}}.Histogram(t.Context(), axisOver(s, 120), nil, 0)
		kinds, err3 := Parts{{q, s, PageRequest{}}}.Kinds(t.Context(), nil, nil, Axis{testTime, time.Hour, 10})
		if err := errors.Join(err1, err2, err3); err != nil || names.Matched != want.matched ||
			names.Damaged != want.damaged || bars.Matched != want.matched || kinds.Matched != want.matched {
			t.Errorf("%s: %d, %d and %d match, %d damaged, want %v: %v", filter, names.Matched, bars.Matched,
				kinds.Matched, names.Damaged, want, err)
		}
		if n := d.fetched.Swap(0); n > 0 {
			t.Errorf("%s: %d segments are fetched", filter, n)
		}
	}
}

func TestTopByTimeFetchesTheEndOnly(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // each worker reads the first segment that it gets
	a, d := shelvedOrders(20_000)
	for descending, want := range map[bool][]uint64{false: {8, 18}, true: {19_998, 19_988}} {
		r := PageRequest{Limit: 2, Budget: time.Hour}
		p, _, err := compile(t, "tenant = t7").Sorted(t.Context(), a.Snapshot(), r, Order{{operand(t, "$received"), descending}}, nil, 0)
		if n := d.fetched.Swap(0); err != nil || !slices.Equal(seqs(p.Messages), want) || p.Matched != 2000 || n > 1 {
			t.Errorf("%v of %d, want %v; %d segments are fetched: %v", seqs(p.Messages), p.Matched, want, n, err)
		}
	}
}

// Rows from all over a shelf keep their own bytes in memory, and not the segments they were in.
func TestTopKeepsNoSegment(t *testing.T) {
	a, _ := shelvedOrders(20_000)
	r := PageRequest{Budget: time.Hour, Before: a.Stats().Away}
	p, _, err := compile(t, "").Sorted(t.Context(), a.Snapshot(), r, Order{{operand(t, "rank"), false}}, nil, 0)
	if err != nil || len(p.Messages) != 100 {
		t.Fatal(len(p.Messages), err)
	}
	for _, m := range p.Messages {
		if m.OwnBytes() == 0 {
			t.Fatalf("message %d keeps its segment", m.Seq())
		}
	}
}
