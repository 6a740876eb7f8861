package query

import (
	"cmp"
	"encoding/binary"
	"math"
	"regexp"
	"runtime"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query/internal/wordset"
)

// IndexVersion changes when stored indexes would give other answers than the messages do: with the sections'
// layout, but also with the failure conventions. Indexes of another version must be built again.
const IndexVersion = 16

// The sections of a segment's index. They share their names with columns, so each is written like no operand.
const (
	sectionWords      = "words, part "      // and its number
	sectionDamage     = "words, damage"     // see wordIndexer
	sectionBodyWords  = "body words, part " // and its number
	sectionOddBodies  = "body words, odd"
	sectionKinds      = "summary, kinds"
	sectionTimedKinds = "summary, kinds by $time"
	sectionCauses     = "summary, causes"
	sectionTime       = "summary, time"
	sectionExtremes   = "extremes, " // and an operand
)

// columnEventSeconds names the column of $time. It is written like no operand.
const columnEventSeconds = "time, in seconds"

// SegmentIndex is what an archive.IndexedShelf keeps of a sealed segment.
type SegmentIndex struct {
	Sections []archive.IndexSection
	// Columns add to those of ShelvedColumns.
	Columns []archive.ColumnRecord
}

// BuildIndex reads every message of a sealed segment under the archive's dialect d, nil for Lenient. With
// bodies, the words of bodies are indexed too. ok is false if a message is lost: it may be readable later.
func BuildIndex(s archive.Snapshot, g archive.Segment, d *fieldtable.Dialect, bodies bool) (x SegmentIndex, ok bool) {
	r := PageRequest{ArchiveDialect: d}
	d = orLenient(d)
	here, shelved := g.Here(), map[uint16]uint16{}
	for _, c := range g.ShapeCounts() {
		shelved[c.ID] = g.ShelvedShape(c.ID)
	}
	text, summary := wordIndexer{bodies: bodies}, newSummarizer(&r, s, g)
	var readers []*columnReader
	for _, operand := range failureOperands(s, g) {
		if o, err := CompileOperand(operand); err == nil && columnable(&o.condition) {
			reader := r.columnReader(s, archive.Columns{}, &o.condition)
			reader.builder.Entries = math.MaxInt // a text with an id in it is still worth a dictionary
			reader.builder.Begin(g.Len())
			readers = append(readers, reader)
		}
	}
	seconds := r.eventSecondsReader(archive.Columns{})
	seconds.builder.Begin(g.Len())
	var scratch Scratch
	for i := range g.Len() {
		m := here.At(i)
		if m.Lost() {
			return x, false
		}
		scratch.message = m
		scratch.start(d, nil, nil)
		text.add(&scratch, i, i*wordset.Zones/g.Len(), shelved[here.ShapeAt(i)])
		summary.add(&scratch, m, shelved[here.ShapeAt(i)])
		seconds.add(scratch.eventTime(), &seconds.builder)
		for _, reader := range readers {
			reader.addIndexed(&scratch, m, here.ShapeAt(i))
		}
		if i%betweenChecks == 0 {
			runtime.Gosched()
		}
	}
	section := func(name string, data []byte) {
		x.Sections = append(x.Sections, archive.ColumnName{Name: name, Dialect: d}.Section(data))
	}
	text.finish(section)
	summary.finish(section)
	x.Columns = append(x.Columns, seconds.builder.Record(seconds.name()))
	for _, reader := range readers {
		x.Columns = append(x.Columns, reader.builder.Record(reader.name))
	}
	return x, true
}

// addIndexed adds m to the column. shared has begun m, so its failure is read once for all columns.
func (r *columnReader) addIndexed(shared *Scratch, m archive.Message, shape uint16) {
	if r.condition.prop != nil {
		r.addProperty(shared)
	} else if d := r.shape(r.snapshot, shape); d.decided {
		r.builder.None()
	} else {
		r.scratch.message = m
		r.add(d, &r.builder)
	}
}

// failureOperands are the fields of $failure, $publisher, by which the Kinds page splits them, and the headers of g
// that are named like an exception's text.
func failureOperands(s archive.Snapshot, g archive.Segment) []string {
	operands := []string{
		"$failure.reason", "$failure.queue", "$failure.type", "$failure.message", "$failure.template", "$publisher",
		"$failure.cause", "$failure.root_type", "$failure.site", "$time_is_first",
	}
	const most = 20
	named := regexp.MustCompile(`(?i)(exception|error|fault)[-_.]?(info\.)?(message|type|details)?$`)
	seen := map[string]bool{}
	for _, c := range g.ShapeCounts() {
		if shape := s.Shape(c.ID); shape != nil {
			for _, f := range shape.Fields {
				if !seen[f.Name] && len(operands) < most && named.MatchString(f.Name) {
					operands = append(operands, string(appendName(nil, f.Name)))
				}
				seen[f.Name] = true
			}
		}
	}
	return operands
}

// indexReader gives one question the sections of its segments. The zero value finds none.
type indexReader struct {
	columns archive.Columns
	dialect *fieldtable.Dialect
}

func (r *PageRequest) index(columns archive.Columns) indexReader {
	d := orLenient(r.ArchiveDialect)
	if r.plain || cmp.Or(r.Dialect, d) != d {
		return indexReader{}
	}
	return indexReader{columns, d}
}

func (x indexReader) section(g archive.Segment, name string) []byte {
	return x.columns.Index(g, archive.ColumnName{Name: name, Dialect: x.dialect})
}

// varints reads a section. The shelf has checked its checksum, so it is as it was written; if not, reading
// beyond its end gives zeros.
type varints []byte

func (v *varints) uint() uint64 {
	if len(*v) > 0 && (*v)[0] < 0x80 {
		n := (*v)[0]
		*v = (*v)[1:]
		return uint64(n)
	}
	n, size := binary.Uvarint(*v)
	if size <= 0 {
		size = len(*v)
	}
	*v = (*v)[size:]
	return n
}

func (v *varints) int() int64 {
	n := v.uint()
	return int64(n>>1) ^ -int64(n&1) // #nosec G115 -- zigzag
}

func (v *varints) count() int { return int(v.uint() & math.MaxInt32) }

func (v *varints) shape() uint16 { return uint16(v.uint() & math.MaxUint16) }

func (v *varints) bytes() []byte {
	n := v.count()
	b := (*v)[:min(n, len(*v))]
	*v = (*v)[len(b):]
	return b
}

func appendCount(dst []byte, n int) []byte { return binary.AppendUvarint(dst, uint64(max(n, 0))) }

func appendBytes[T string | []byte](dst []byte, b T) []byte {
	return append(appendCount(dst, len(b)), b...)
}
