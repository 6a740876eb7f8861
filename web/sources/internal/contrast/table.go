package contrast

import (
	"cmp"
	"iter"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Section is the part of a message that a field is in.
type Section uint8

// The sections.
const (
	Property Section = iota
	Header
	Body
)

// Form says how a field's value can be compared.
type Form uint8

// The forms.
const (
	Opaque Form = iota // only by its presence and type
	Text
	Number
	Symbol // only by equality, as a boolean
	Prose  // a long text, of which the value is made by AppendSummary
	Null
	List // an array, whose elements are fields of their own
)

// These paths mean more than others.
const (
	// PublisherPath names a row's publisher.
	PublisherPath = "$publisher"
	// MalformedPath is a property of the rows whose body does not parse.
	MalformedPath = "$malformed"

	sizePath      = "$size"
	failurePrefix = "$failure."
	anyElement    = "[*]"
)

// Field is one value of a row. A row may have several with one path.
type Field struct {
	Path    string
	Section Section
	Type    uint8 // any code, but 0 for a field that has no type
	Form    Form
	Value   string
}

// MaxLength is the most bytes of a path or a value.
const MaxLength = math.MaxUint8

// AppendField encodes a field for a Row. It is a Field without strings, so that sampling allocates little.
func AppendField(dst, path []byte, section Section, typeCode uint8, form Form, value []byte) []byte {
	path, value = path[:min(len(path), MaxLength)], value[:min(len(value), MaxLength)]
	dst = append(dst, byte(len(path)), byte(len(value)), byte(section)<<4|byte(form), typeCode) // #nosec G115 -- cut above
	return append(append(dst, path...), value...)
}

// Row is a sampled message.
type Row struct {
	Point
	// Seq orders the rows of one second.
	Seq uint64
	// Fields is made by AppendField.
	Fields string
	// Partial marks the sections of which it has not all fields, so that none of theirs is known to be missing.
	Partial [Body + 1]bool
	// Wrapped marks a report of a failure, which differs from healthy messages in everything.
	Wrapped bool
	// Republished marks a failure whose headers a worker has written anew, and NamesNumber one whose error names a
	// numeric type.
	Republished, NamesNumber bool
}

func (r *Row) fields() iter.Seq[Field] {
	return func(yield func(Field) bool) {
		for rest := r.Fields; rest != ""; {
			value := 4 + int(rest[0])
			end := value + int(rest[1])
			if !yield(Field{rest[4:value], Section(rest[2] >> 4), rest[3], Form(rest[2] & 15), rest[value:end]}) {
				return
			}
			rest = rest[end:]
		}
	}
}

func compareRows(a, b Row) int {
	return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Seq, b.Seq), strings.Compare(a.Fields, b.Fields))
}

// table has rows by column.
type table struct {
	rows    []Row
	columns []*column // by path
}

type column struct {
	path    string
	section Section
	cells   []cell // by row
}

type cell struct {
	row      int32
	typeCode uint8
	form     Form
	value    string
}

func (c *cell) hasValue() bool { return c.form == Text || c.form == Number || c.form == Symbol }

func (c *cell) number() (float64, bool) {
	if c.form != Number {
		return 0, false
	}
	n, err := strconv.ParseFloat(c.value, 64)
	return n, err == nil && !math.IsNaN(n) && !math.IsInf(n, 0)
}

// newTable takes the fields whose path keep accepts; nil accepts all.
func newTable(rows []Row, keep func(path string) bool) *table {
	byPath := map[string]*column{}
	for i := range rows {
		for f := range rows[i].fields() {
			if keep != nil && !keep(f.Path) {
				continue
			}
			c := byPath[f.Path]
			if c == nil {
				c = &column{path: f.Path, section: f.Section}
				byPath[f.Path] = c
			}
			c.cells = append(c.cells, cell{int32(i), f.Type, f.Form, f.Value}) // #nosec G115 -- a sample is small
		}
	}
	return &table{rows, slices.SortedFunc(maps.Values(byPath), func(a, b *column) int { return strings.Compare(a.path, b.path) })}
}

// column returns nil if no row has the path.
func (t *table) column(path string) *column {
	i, found := slices.BinarySearchFunc(t.columns, path, func(c *column, path string) int { return strings.Compare(c.path, path) })
	if !found {
		return nil
	}
	return t.columns[i]
}

func (t *table) where(holds func(row int) bool) bitset {
	set := newBitset(len(t.rows))
	for i := range t.rows {
		if holds(i) {
			set.add(i)
		}
	}
	return set
}

func (t *table) during(w Span) bitset {
	return t.where(func(row int) bool { return w.Contains(t.rows[row].At) })
}

func (t *table) all() bitset { return t.where(func(int) bool { return true }) }

func (t *table) points(of bitset) (points []Point) {
	for i := range t.rows {
		if of.has(i) {
			points = append(points, t.rows[i].Point)
		}
	}
	return points
}
