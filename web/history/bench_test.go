package history

import (
	"errors"
	"math/rand"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

// countingDisk counts the octets that are read.
type countingDisk struct {
	disk
	read atomic.Int64
}

func (d *countingDisk) view(name string) (file, error) {
	f, err := d.disk.view(name)
	return &countingFile{f, &d.read}, err
}

type countingFile struct {
	file
	read *atomic.Int64
}

func (f *countingFile) ReadAt(p []byte, at int64) (int, error) {
	n, err := f.file.ReadAt(p, at)
	f.read.Add(int64(n))
	return n, err
}

// BenchmarkHistory writes messages without their bodies, a million or with the tag soak ten: how
// many a second, and what they take on disk. They are those of the demo, their header tables alone,
// or the mix of specimens. The demo's folder is then opened again with 256 MiB of memory and asked.
//
// On 2 cores of an AMD EPYC, it writes 144,000 of the demo's messages a second, with a sync after every thousand.
// Compression shrinks each from 784 to 145 bytes.
func BenchmarkHistory(b *testing.B) {
	b.Run("demo", func(b *testing.B) {
		dir, g := fresh(b), traffic.New(1)
		id, n := "", 0
		figures := fillHistory(b, dir, Config{}, benchmarkMessages, func() *wire.Delivery {
			d := deliveryOf(g.Next())
			if n++; id == "" && n > benchmarkMessages/3 {
				p, _ := wire.ViewContentHeader(d.Header).Property("message_id")
				id = string(p.Raw)
			}
			return d
		})
		for b.Loop() {
			askHistory(b, dir, id, figures)
		}
		figures.report(b)
	})
	g, r := traffic.New(1), rand.New(rand.NewSource(1))
	for _, of := range []struct {
		name  string
		table func() []byte
	}{
		{"tables", func() []byte {
			for {
				if table, ok := wire.ViewContentHeader(g.Next().Header).HeaderTable(); ok {
					return table
				}
			}
		}},
		{"mix", func() []byte { return specimens.Mix(r) }},
	} {
		b.Run(of.name, func(b *testing.B) {
			for b.Loop() {
				fillHistory(b, fresh(b), Config{}, benchmarkMessages, func() *wire.Delivery {
					return &wire.Delivery{
						Exchange: []byte("amq.topic"), RoutingKey: []byte("acme.orders.created"),
						Header: wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: of.table()}),
					}
				}).report(b)
			}
		})
	}
}

// figures are what was measured, by unit.
type figures map[string]float64

// least keeps the least of several runs.
func (f figures) least(unit string, value float64) {
	if before, ok := f[unit]; !ok || value < before {
		f[unit] = value
	}
}

func (f figures) report(b *testing.B) {
	for unit, value := range f {
		b.ReportMetric(value, unit)
	}
	b.ReportMetric(0, "ns/op")
}

// askHistory opens a history and asks. Each question is asked first of what is on disk, and then
// again; "read" is the part of the files that the first one has read.
func askHistory(b *testing.B, dir, id string, f figures) {
	b.Helper()
	size := bytesOf(b, dir)
	runtime.GC()
	start := time.Now()
	d := &countingDisk{disk: &folder{path: dir}}
	s, err := openOn(d, dir, Config{})
	if err != nil {
		b.Fatal(err)
	}
	defer s.Close()
	a := archive.New(archive.Config{MaxBytes: 256 << 20, BodyLimit: -1, Shelf: s})
	if _, err := s.Load(a, 0); err != nil {
		b.Fatal(err)
	}
	ms := func(since time.Time) float64 { return time.Since(since).Seconds() * 1000 }
	f.least("open-ms", ms(start))
	ctx, snap, r := b.Context(), a.Snapshot(), query.PageRequest{Limit: 50}
	page := func(q *query.Filter) (uint64, error) {
		p, err := q.Page(ctx, snap, r)
		return p.Matched, err
	}
	count := func(q *query.Filter) (uint64, error) {
		n, err := q.Count(ctx, snap, r)
		return n.Matched, err
	}
	oldest, _ := snap.Segment(0).Received()
	last, _ := snap.Get(snap.Last())
	width := query.BarWidth(last.Received().Sub(oldest)+1, 120)
	axis := query.Axis{Start: oldest.Truncate(width), Width: width, Bars: 120}
	panels := func(q *query.Filter) (uint64, error) { // what stands around the rows of a page
		h, err := query.Parts{{Filter: q, Snapshot: snap, Request: r}}.Histogram(ctx, axis, nil, 0)
		n, other := q.Names(ctx, snap, r)
		return min(h.Matched, n.Matched), errors.Join(err, other)
	}
	for _, question := range []struct {
		name, filter string
		ask          func(*query.Filter) (found uint64, err error)
	}{
		{"page", "", page},
		{"present", "x-death", count},
		{"needle", "$message_id = '" + id + "'", count},
		{"count", "tenant = acme", count},
		{"panels", "tenant = acme", panels},
	} {
		q, err := query.Compile(question.filter)
		if err != nil {
			b.Fatal(err)
		}
		ask := func(unit string) {
			start := time.Now()
			if found, err := question.ask(q); err != nil || found == 0 {
				b.Fatalf("%s: %d found, %v", question.filter, found, err)
			}
			f.least(question.name+unit, ms(start))
		}
		read := d.read.Load()
		ask("-first-ms")
		f.least(question.name+"-read", float64(d.read.Load()-read)/float64(size))
		ask("-ms")
	}
}

// fillHistory writes n messages, a millisecond apart, with one sync for a batch. They are made up
// while the clock stands, and it runs until they are sealed.
func fillHistory(b *testing.B, dir string, cfg Config, n int, next func() *wire.Delivery) figures {
	b.Helper()
	const ahead, batch = 250_000, 1000 // the latter is the default prefetch
	s, err := Open(dir, cfg)
	if err != nil {
		b.Fatal(err)
	}
	a := archive.New(archive.Config{MaxBytes: 256 << 20, BodyLimit: -1, Shelf: s})
	if _, err := s.Load(a, 0); err != nil {
		b.Fatal(err)
	}
	encoded, writing := 0, time.Duration(0)
	deliveries, records, redactor := make([]*wire.Delivery, ahead), make([]*Record, batch), a.Redactor()
	for done := 0; done < n; done += ahead {
		for i := range deliveries {
			d := next()
			d.DeliveryTag, d.BodySize = uint64(done+i+1), 0
			deliveries[i], encoded = d, encoded+len(d.Header)+len(d.Exchange)+len(d.RoutingKey)
		}
		start := time.Now()
		for some := range slices.Chunk(deliveries, batch) {
			for i, d := range some {
				records[i] = s.NewRecord(d, noon.Add(time.Duration(d.DeliveryTag)*time.Millisecond))
				records[i].Seal(redactor, 0)
			}
			if _, err := s.Append(records); err != nil {
				b.Fatal(err)
			}
			for _, r := range records {
				if err := errors.Join(r.Store(a.Writer()), s.Pace()); err != nil {
					b.Fatal(err)
				}
			}
		}
		if err := s.pace(0); err != nil {
			b.Fatal(err)
		}
		writing += time.Since(start)
	}
	if err := s.Close(); err != nil {
		b.Fatal(err)
	}
	return figures{
		"msgs/s":        float64(n) / writing.Seconds(),
		"encoded-B/msg": float64(encoded) / float64(n),
		"sealed-B/msg":  float64(s.sealedBytes) / float64(s.sealedMessages),
		"disk-share":    float64(bytesOf(b, dir)) / float64(encoded),
	}
}
