package query

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func storeBody(a *archive.Archive, text string, props ...wire.Property) archive.Message {
	w, size := a.Writer(), uint64(len(text))
	w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size, props...), BodySize: size}, time.Now())
	w.Body([]byte(text))
	seq := w.Commit()
	m, _ := a.Snapshot().Get(seq)
	return m
}

func bodyMessage(text string, limit int, props ...wire.Property) archive.Message {
	return storeBody(archive.New(archive.Config{MaxBytes: 4 << 20, BodyLimit: limit}), text, props...)
}

func expectVerdicts(t *testing.T, m archive.Message, want map[string]Verdict) {
	t.Helper()
	for src, verdict := range want {
		f, err := Compile(src)
		if err != nil {
			t.Fatalf("%s: %v", src, err)
		}
		if again, err := Compile(f.String()); err != nil || again.String() != f.String() {
			t.Errorf("%s is written as %s: %v", src, f, err)
		}
		if got := f.Match(m, nil, new(Scratch)); got != verdict {
			t.Errorf("%s: %s, want %s", src, got, verdict)
		}
	}
}

const orderBody = `{"order":{"id":"A-4711","total":12345678901234567890.10,"n":3,"paid":false,"note":null},
	"a b":"caf\u00e9","items":[{"sku":"x","q":1},{"q":2,"tags":["t"]},{"sku":"y"}],"order":0,"same":"caf\u00e9","other":"th\u00e9"}`

func packed[W io.WriteCloser](text string, compressor func(io.Writer) W) string {
	var b bytes.Buffer
	w := compressor(&b)
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return b.String()
}

func inBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func headersOf(fill func(*encode.Encoder)) wire.Property {
	return wire.Property{Name: "headers", Raw: encode.Table(fill)}
}

func stringArray(e *encode.Encoder, name string, elements ...string) {
	e.Array(name, func(e *encode.Encoder) {
		for _, element := range elements {
			e.Str("", element)
		}
	})
}

func searchFor(text string) string { return (&Input{Typed: text}).AsText(time.Time{}) }

// idOf is an id of one of the forms that messages have.
func idOf(i int) string {
	h := uint64(i+1) * 0x9e3779b97f4a7c15 // #nosec G115 -- not negative
	return []string{
		fmt.Sprintf("%08x-%04x-4abc-8abc-%012x", h>>32, h&0xffff, h>>16), fmt.Sprintf("%016x%016X", h, h*h),
		fmt.Sprint("ORD-", 100000+i), fmt.Sprint(7000000 + i),
	}[i%4]
}

func appendWithBody(w *archive.Writer, m *testMessage, body []byte) {
	props := m.props
	if m.table != nil {
		props = append(props, wire.Property{Name: "headers", Raw: m.table})
	}
	header := wire.AppendContentHeaderPayload(nil, m.bodySize, props...)
	if m.exchange == "audit" && len(header)%5 == 0 { // the property list is cut off
		header = header[:max(len(header)-1-len(body)%9, wire.ContentHeaderFixed)]
	}
	w.Begin(&wire.Delivery{
		Exchange: []byte(m.exchange), RoutingKey: []byte(m.key), BodySize: m.bodySize,
		Header: header,
	}, m.received)
	w.Body(body)
	w.Commit()
}

// indexedDrawer is a drawer with indexes. It loses the sections for which lost returns true.
type indexedDrawer struct {
	*drawer
	sections map[uint64]map[string][]byte
	ends     map[uint64][]int
	lost     func(first uint64, name string) bool
	parts    atomic.Int64 // that were fetched
}

func (d *indexedDrawer) FetchIndex(first uint64, name string) []byte {
	if d.lost != nil && d.lost(first, name) {
		return nil
	}
	return d.sections[first][name]
}

func (d *indexedDrawer) FetchAround(first uint64, i int) (from, n int, records, slots []byte) {
	d.parts.Add(1)
	ends, octets := d.ends[first], d.octets[first]
	from = i / 10 * 10
	n = min(10, len(ends)-1-from)
	return from, n, slices.Clone(octets[ends[from]:ends[from+n]]), octets[ends[len(ends)-1]:]
}

func (d *indexedDrawer) fill(a *archive.Archive) {
	if a.Unshelved() == 0 {
		return
	}
	s := a.Snapshot()
	d.drawer.fill(a)
	for g := range s.SegmentsBackward(0) {
		if !g.Sealed() || d.sections[g.First()] != nil {
			continue
		}
		x, _ := BuildIndex(s, g, a.Dialect(), true)
		d.sections[g.First()], d.ends[g.First()] = map[string][]byte{}, []int{0}
		for _, section := range x.Sections {
			d.sections[g.First()][section.Name] = section.Data
		}
		d.columns[g.First()] = append(x.Columns, d.columns[g.First()]...)
		r := s.Record(g)
		for i := range g.Len() {
			d.ends[g.First()] = append(d.ends[g.First()], r.Ends(i))
		}
	}
}

func newIndexedDrawer(lost func(uint64, string) bool) *indexedDrawer {
	return &indexedDrawer{drawer: newDrawer(false), sections: map[uint64]map[string][]byte{}, ends: map[uint64][]int{}, lost: lost}
}

// axisOver returns bars of a round width that cover the times at which the messages of s were received.
func axisOver(s archive.Snapshot, bars int) Axis {
	var from, to time.Time
	for t := range new(PageRequest).stretches(s) {
		oldest, newest := t.segment.Received()
		if from.IsZero() || oldest.Before(from) {
			from = oldest
		}
		if newest.After(to) {
			to = newest
		}
	}

	width := BarWidth(to.Sub(from)+1, bars)
	return Axis{from.Truncate(width), width, bars}
}
