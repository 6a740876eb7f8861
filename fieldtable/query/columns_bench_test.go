package query

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver/traffic"
)

const demoMessages = 1_000_000

// demo is an archive of the demo's traffic, a millisecond apart.
func demo() *archive.Archive {
	g := traffic.New(1)
	a := archive.New(archive.Config{MaxBytes: 1 << 30, BodyLimit: -1})
	w := a.Writer()
	for i := range demoMessages {
		m := g.Next()
		w.Begin(&wire.Delivery{
			DeliveryTag: uint64(i + 1),
			Exchange:    []byte(m.Exchange),
			RoutingKey:  []byte(m.RoutingKey),
			Redelivered: m.Redelivered,
			Header:      m.Header,
			BodySize:    uint64(len(m.Body)),
		}, testTime.Add(time.Duration(i)*time.Millisecond))
		w.Commit()
	}
	return a
}

// needle is a filter for a value that few messages have, one from the middle.
func needle(b *testing.B, s archive.Snapshot, operandText string) string {
	b.Helper()
	o := operand(b, operandText)
	for m := range s.Backward(s.Last() / 2) {
		if c := o.Cell(m, nil, new(Scratch)); c.Set {
			return fmt.Sprintf("%s = '%s'", operandText, c.Text)
		}
	}
	b.Fatalf("no message has %s", operandText)
	return ""
}

// BenchmarkColumns asks a million messages of the demo, from columns and by reading every message,
// one beside the other: the best of some runs in ms, the ratio, and what the first question took,
// which builds the columns.
func BenchmarkColumns(b *testing.B) {
	made := sync.OnceValue(demo)
	for _, question := range []struct {
		name string
		ask  func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error)
	}{
		{"count", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			return counting(b, s, "tenant = acme")
		}},
		{"needle", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			return counting(b, s, needle(b, s, "$message_id"))
		}},
		{"header-needle", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			return counting(b, s, needle(b, s, "traceparent"))
		}},
		{"and", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			return counting(b, s, "tenant = acme AND $content_type LIKE 'application/%'")
		}},
		{"kinds", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			return func(r PageRequest) (uint64, error) {
				k, err := Parts{{compile(b, ""), s, r}}.Kinds(context.Background(), nil, nil, Axis{testTime, 40 * time.Second, 30})
				return k.Matched, err
			}
		}},
		{"facet", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			o := operand(b, "tenant")
			return func(r PageRequest) (uint64, error) {
				f, err := Parts{{compile(b, ""), s, r}}.Facet(context.Background(), o, 20)
				return f.With, err
			}
		}},
		{"histogram", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			return func(r PageRequest) (uint64, error) {
				h, err := Parts{{compile(b, "tenant = acme"), s, r}}.Histogram(context.Background(), axisOver(s, 120), nil, 5)
				return h.Matched, err
			}
		}},
		{"histogram-by-value", func(b *testing.B, s archive.Snapshot) func(PageRequest) (uint64, error) {
			o := operand(b, "tenant")
			return func(r PageRequest) (uint64, error) {
				h, err := Parts{{compile(b, ""), s, r}}.Histogram(context.Background(), axisOver(s, 120), o, 5)
				return h.Matched, err
			}
		}},
	} {
		b.Run(question.name, func(b *testing.B) {
			a := made()
			ask := question.ask(b, a.Snapshot())
			took := func(r PageRequest) (time.Duration, uint64) {
				start := time.Now()
				n, err := ask(r)
				if err != nil || n == 0 {
					b.Fatalf("%d found, %v", n, err)
				}
				return time.Since(start), n
			}
			first, plain, columns := time.Hour, time.Hour, time.Hour
			for b.Loop() {
				forgetColumns(a.Snapshot())
				of, want := took(PageRequest{})
				first = min(first, of)
				of, n := took(PageRequest{plain: true})
				plain = min(plain, of)
				if n != want {
					b.Fatalf("%d found by reading, %d by columns", n, want)
				}
				for range 10 {
					of, _ := took(PageRequest{})
					columns = min(columns, of)
				}
			}
			ms := func(d time.Duration) float64 { return d.Seconds() * 1000 }
			b.ReportMetric(ms(first), "first-ms")
			b.ReportMetric(float64(first)/float64(plain), "first/plain")
			b.ReportMetric(ms(plain), "plain-ms")
			b.ReportMetric(ms(columns), "ms")
			b.ReportMetric(float64(plain)/float64(columns), "columns-x")
			b.ReportMetric(0, "ns/op")
		})
	}
	b.Run("ingest", func(b *testing.B) { ingestBesideColumns(b, made().Snapshot()) })
}

// forgetColumns asks one segment for more names than are remembered.
func forgetColumns(s archive.Snapshot) {
	g := s.Segment(0)
	for i := range 300 {
		s.Columns().Of(g, archive.ColumnName{Name: fmt.Sprint(i)}, new(archive.ColumnBuilder),
			func(c *archive.ColumnBuilder) { c.NoneUntil(g.Len()) })
	}
}

// ingestBesideColumns appends the same messages to two archives that are full, in turns. One has
// columns of all its segments, the other was never asked. "ingest-share" is the rate of the first
// against that of the second, at the median of the turns.
func ingestBesideColumns(b *testing.B, from archive.Snapshot) {
	var deliveries []wire.Delivery
	for i, g := 0, from.Segment(0); i < g.Len(); i++ {
		m := g.At(i)
		deliveries = append(deliveries, wire.Delivery{RoutingKey: m.RoutingKey(), Header: m.Header().Payload()})
	}
	turn := func(a *archive.Archive) float64 {
		start := time.Now()
		for i := range deliveries {
			a.Writer().Begin(&deliveries[i], start)
			a.Writer().Commit()
		}
		return time.Since(start).Seconds()
	}
	cfg := archive.Config{MaxBytes: 64 << 20}
	asked, alone := archive.New(cfg), archive.New(cfg)
	for alone.Stats().Evicted == 0 {
		turn(asked)
		turn(alone)
	}
	var shares []float64
	for b.Loop() {
		for range 30 {
			if _, err := counting(b, asked.Snapshot(), "tenant = acme OR $message_id = x")(PageRequest{}); err != nil {
				b.Fatal(err)
			}
			turn(alone) // the question has emptied the processor's caches
			with, without := turn(asked), turn(alone)+turn(alone)
			shares = append(shares, without/(with+turn(asked)))
		}
	}
	slices.Sort(shares)
	b.ReportMetric(shares[len(shares)/2], "ingest-share")
	b.ReportMetric(0, "ns/op")
}

func counting(b *testing.B, s archive.Snapshot, filter string) func(PageRequest) (uint64, error) {
	b.Helper()
	q := compile(b, filter)
	return func(r PageRequest) (uint64, error) {
		n, err := q.Count(context.Background(), s, r)
		return n.Matched, err
	}
}
