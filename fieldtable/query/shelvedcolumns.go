package query

import (
	"cmp"
	"math"
	"runtime"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// mostShelved is how many headers a segment on a shelf has columns of: the most frequent ones.
const mostShelved = 24

// ShelvedColumns makes the columns that a sealed segment has beside it on a shelf, so that the
// questions of every day are answered without its messages: those of the frequent headers and of
// some properties, of where messages died, of their layouts and of when they were received.
// Messages are read under the dialect d that the archive was made with, nil for Lenient.
func ShelvedColumns(s archive.Snapshot, g archive.Segment, d *fieldtable.Dialect) []archive.ColumnRecord {
	r := PageRequest{ArchiveDialect: d}
	seconds := newSecondsReader(archive.Columns{})
	seconds.builder.Begin(g.Len())
	seconds.build(g, &seconds.builder)
	columns := []archive.ColumnRecord{g.LayoutRecord(), seconds.builder.Record(seconds.name())}

	var readers []shelvedReader
	for _, of := range append(shelvedProperties(), headersIn(s, g, orLenient(d))...) {
		if o, err := CompileOperand(of.operand); err == nil && columnable(&o.condition) {
			reader := r.columnReader(s, archive.Columns{}, &o.condition)
			reader.builder.Begin(g.Len())
			readers = append(readers, shelvedReader{columnReader: reader, flag: of.flag})
		}
	}
	// Of a message only those values are looked for that it can have by its shape and flags.
	open := map[uint16][]shelvedReader{}
	var m archive.Message
	for i := range g.Len() {
		id := g.ShapeAt(i)
		some, known := open[id]
		if !known {
			for _, r := range readers {
				if r.decision = *r.shape(s, id); !r.decision.decided {
					r.decision.places = slices.Clone(r.decision.places)
					some = append(some, r)
				}
			}
			open[id] = some
		}
		g.Load(i, &m)
		flags := m.Header().Flags()
		if m.Marks().Damaged || m.Traced() {
			flags = math.MaxUint16
		}
		for j := range some {
			r := &some[j]
			if r.flag != 0 && r.flag&flags == 0 {
				continue
			}
			r.builder.NoneUntil(i)
			r.scratch.message = m
			r.add(&r.decision, &r.builder)
		}
		if i%betweenPauses == 0 {
			runtime.Gosched()
		}
	}
	for _, r := range readers {
		r.builder.NoneUntil(g.Len())
		columns = append(columns, r.builder.Record(r.name))
	}
	return columns
}

type shelvedReader struct {
	*columnReader
	flag     uint16   // of the property that it reads; 0: it reads something else
	decision decision // of one shape
}

// shelvedOperand is what a column is made of.
type shelvedOperand struct {
	operand string
	flag    uint16
}

// shelvedProperties are those that people look for and group by.
func shelvedProperties() []shelvedOperand {
	operands := []shelvedOperand{{operand: "$exchange"}, {operand: "$routing_key"}}
	for _, name := range []string{"message_id", "correlation_id", "type", "app_id", "user_id", "content_type"} {
		operands = append(operands, shelvedOperand{"$" + name, wire.FlagOf(name)})
	}
	return operands
}

// headersIn are operands of the most frequent headers of a segment that have one value.
func headersIn(s archive.Snapshot, g archive.Segment, d *fieldtable.Dialect) []shelvedOperand {
	type header struct {
		name string
		n    uint32
	}
	counts := map[string]uint32{}
	var operands []shelvedOperand
	for _, c := range g.ShapeCounts() {
		shape := s.Shape(c.ID)
		if shape == nil {
			continue
		}
		for _, f := range shape.Fields {
			switch kind := d.Kind(f.Tag); {
			case f.Name == "x-death" && kind == fieldtable.KindArray:
				operands = []shelvedOperand{{operand: "x-death[0].queue"}, {operand: "x-death[0].reason"}}
			case kind != fieldtable.KindArray && kind != fieldtable.KindTable:
				counts[f.Name] += c.N
			}
		}
	}
	headers := make([]header, 0, len(counts))
	for name, n := range counts {
		headers = append(headers, header{name, n})
	}
	slices.SortFunc(headers, func(a, b header) int {
		return cmp.Or(cmp.Compare(b.n, a.n), cmp.Compare(a.name, b.name))
	})
	for _, h := range headers[:min(len(headers), mostShelved)] {
		operands = append(operands, shelvedOperand{operand: string(appendName(nil, h.name))})
	}
	return operands
}
