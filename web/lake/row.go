package lake

import (
	"bytes"
	"math"
	"slices"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/redacted"
)

// rowMaker turns messages into rows, in the same memory.
type rowMaker struct {
	dialect *fieldtable.Dialect
	marked  bool // the file has the column redacted
	row     []parquet.Row
	text    []byte // what the values of row are slices of
	fields  []field
	seen    map[string]bool // the names beyond the first fewFields
	names   []string        // of the properties that have a column
	found   []wire.Property
}

// field is a header that is shown.
type field struct{ name, tag, text []byte }

// rowOf returns the row of a message, valid until the next call. That of a trace has the application's message.
func (w *rowMaker) rowOf(stored archive.Message) []parquet.Row {
	m := stored.Unwrapped()
	if w.row == nil {
		w.row, w.seen = make([]parquet.Row, 1), map[string]bool{}
		w.names = slices.DeleteFunc(wire.PropertyNames(), func(name string) bool { return name == "headers" })
	}
	w.text = w.text[:0]
	r := rowBuilder{w: w, row: w.row[0][:0]}
	source := ""
	if from := m.Origin(); from != nil {
		source = from.Source
	}
	marks := m.Marks()
	r.bytes([]byte(source))
	r.add(parquet.Int64Value(clip(m.Seq())))
	r.add(parquet.Int64Value(m.Received().UnixMicro()))
	r.octets(m.Exchange())
	r.octets(m.RoutingKey())
	r.add(parquet.BooleanValue(m.Redelivered()))
	w.found = w.found[:0]
	for p, err := range m.Header().All() {
		if err == nil && p.Name != "headers" {
			w.found = append(w.found, p)
		}
	}
	found := w.found // in the order of the names
	for _, name := range w.names {
		if len(found) > 0 && found[0].Name == name {
			r.property(found[0], name != "timestamp" || !m.TimestampCut())
			found = found[1:]
		} else {
			r.property(wire.Property{}, false)
		}
	}
	w.read(m)
	r.headers(m, func(f field) []byte { return f.text })
	r.headers(m, func(f field) []byte { return f.tag })
	r.add(parquet.BooleanValue(marks.Damaged))
	r.add(parquet.BooleanValue(marks.Duplicates))
	r.add(parquet.Int64Value(clip(m.BodySize())))
	r.bytes(m.Body())
	r.bytes(m.Header().Payload())
	if w.marked {
		r.bytes([]byte(redacted.Of(m)))
		r.bytes([]byte(methodOf(stored)))
	}
	w.row[0] = r.row
	return w.row
}

// clip makes a signed number, which is what all programs have, of one that a peer may have claimed.
func clip(n uint64) int64 { return int64(min(n, math.MaxInt64)) }

// read collects the headers of m as they are shown, of duplicates the first, up to the first
// damage.
func (w *rowMaker) read(m archive.Message) {
	w.fields = w.fields[:0]
	encoded, ok := m.HeaderTable()
	if !ok {
		return
	}
	clear(w.seen)
	shown := 0
	for f, err := range fieldtable.View(encoded, w.dialect).All() {
		if err != nil || len(w.fields) == maxFields {
			break
		}
		next := field{name: w.keep(func(dst []byte) []byte { return appendText(dst, f.Name) })}
		if w.repeats(next.name) {
			continue
		}
		next.tag = w.keep(func(dst []byte) []byte { return appendTag(dst, f.Value.Tag()) })
		next.text = w.keep(func(dst []byte) []byte {
			was := len(dst)
			if m.ValueRemoved(&f.Value) {
				return append(dst, redactedText...)
			}
			switch f.Value.Kind() {
			case fieldtable.KindLongStr, fieldtable.KindShortStr:
				return appendText(dst, f.Value.Raw())
			case fieldtable.KindTable, fieldtable.KindArray:
				if shown >= maxShown || len(f.Value.Raw()) > maxNested {
					return append(dst, "too long to be shown"...)
				}
				dst = typedjson.AppendValue(dst, f.Value)
				shown += len(dst) - was
				return dst
			}
			return f.Value.AppendText(dst)
		})
		w.fields = append(w.fields, next)
	}
}

// fewFields names are compared sooner than they are hashed.
const fewFields = 48

// repeats reports whether the row has a header of this name already. If not, the caller adds it.
func (w *rowMaker) repeats(name []byte) bool {
	for i := range w.fields[:min(len(w.fields), fewFields)] {
		if bytes.Equal(w.fields[i].name, name) {
			return true
		}
	}
	if len(w.fields) < fewFields {
		return false
	}
	seen := w.seen[string(name)]
	w.seen[string(name)] = true
	return seen
}

// keep returns what a function appends to the text of the row.
func (w *rowMaker) keep(write func([]byte) []byte) []byte {
	at := len(w.text)
	w.text = write(w.text)
	return w.text[at:len(w.text):len(w.text)]
}

// appendTag appends a type's tag as a character, or as a number where it is none that is seen.
func appendTag(dst []byte, tag byte) []byte {
	if tag > ' ' && tag < 0x7f {
		return append(dst, tag)
	}
	const digits = "0123456789abcdef"
	return append(dst, '0', 'x', digits[tag>>4], digits[tag&15])
}

// rowBuilder puts the values of a message in the order of the columns.
type rowBuilder struct {
	w      *rowMaker
	row    parquet.Row
	column int
}

func (r *rowBuilder) add(v parquet.Value) { r.level(v, 0, 0) }

func (r *rowBuilder) level(v parquet.Value, repetition, definition int) {
	r.row = append(r.row, v.Level(repetition, definition, r.column))
	r.column++
}

func (r *rowBuilder) bytes(b []byte) { r.add(parquet.ByteArrayValue(b)) }

func (r *rowBuilder) octets(b []byte) {
	r.bytes(r.w.keep(func(dst []byte) []byte { return appendText(dst, b) }))
}

// property adds a property, which may be absent.
func (r *rowBuilder) property(p wire.Property, ok bool) {
	v := parquet.NullValue()
	if ok {
		switch p.Form() {
		case wire.FormOctet:
			if n, ok := p.Uint8(); ok {
				v = parquet.Int32Value(int32(n))
			}
		case wire.FormTimestamp:
			v = r.timestamp(p)
		default:
			v = parquet.ByteArrayValue(r.w.keep(func(dst []byte) []byte { return appendText(dst, p.Raw) }))
		}
	}
	definition := 1
	if v.IsNull() {
		definition = 0
	}
	r.level(v, 0, definition)
}

// timestamp is null where it is no time of the years that programs can show.
func (r *rowBuilder) timestamp(p wire.Property) parquet.Value {
	n, ok := p.Timestamp()
	if !ok {
		return parquet.NullValue()
	}
	t, ok := fieldtable.Timestamp{Value: n, Unit: r.w.dialect.TimestampUnit()}.Time()
	if !ok || t.Before(time.Unix(0, 0)) || t.Year() > 9999 {
		return parquet.NullValue()
	}
	return parquet.Int64Value(t.UnixMicro())
}

// headers adds the key and the value columns of a map: null where there is no table.
func (r *rowBuilder) headers(m archive.Message, value func(field) []byte) {
	key := r.column
	r.column += 2
	if _, ok := m.HeaderTable(); !ok || len(r.w.fields) == 0 {
		definition := 0
		if ok {
			definition = 1
		}
		r.row = append(r.row,
			parquet.NullValue().Level(0, definition, key), parquet.NullValue().Level(0, definition, key+1))
		return
	}
	add := func(column int, of func(field) []byte) {
		for i, f := range r.w.fields {
			r.row = append(r.row, parquet.ByteArrayValue(of(f)).Level(min(i, 1), 2, column))
		}
	}
	add(key, func(f field) []byte { return f.name })
	add(key+1, value)
}
