package lake

import (
	"io"
	"math"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/redacted"
)

const (
	// groupBytes is how many bytes of messages a row group holds.
	groupBytes = 4 << 20
	// Memory is what a Writer keeps while it writes, in bytes.
	Memory = 20 << 20
	// Copies is how many times the bytes of a message that is larger than a row group are in memory
	// while it is written.
	Copies = 3
	// pageBytes is how much of a column is compressed at once, dictBytes how large its dictionary
	// gets.
	pageBytes = 128 << 10
	dictBytes = 128 << 10
	// maxShown is how much typed JSON is written of the tables and arrays of one message, and
	// maxNested how many octets one of them may have.
	maxShown  = 1 << 20
	maxNested = 128 << 10
	// maxFields is how many headers are shown of a message.
	maxFields = 16384
	// maxSpare is for how many headers memory is kept for the next message.
	maxSpare = 1024
)

// Writer writes a file. It keeps a row group in memory; see Memory.
type Writer struct {
	dialect *fieldtable.Dialect
	file    rowWriter // nil until the first row, which may decide the schema
	open    func(marked bool) rowWriter
	marked  bool // the file has the column redacted
	held    int  // bytes of messages in the row group
	row     []parquet.Row
	text    []byte // what the values of row are slices of
	fields  []field
	seen    map[string]bool
}

// rowWriter is a [parquet.GenericWriter] of either schema.
type rowWriter interface {
	parquet.RowWriter
	Flush() error
	Close() error
}

// field is a header that is shown.
type field struct{ name, tag, text []byte }

// NewWriter begins a file on w. about says what is in it.
//
// The file has the column redacted only if its first message is redacted or comes from an archive
// that redacts. Other files keep the schema of older ones, because DuckDB's SELECT * fails on a
// directory whose first file has a column that a later one lacks.
func NewWriter(w io.Writer, d *fieldtable.Dialect, about string) (*Writer, error) {
	if d == nil {
		d = fieldtable.Lenient()
	}
	codec, err := newZstdCodec()
	if err != nil {
		return nil, err
	}
	options := []parquet.WriterOption{
		parquet.Compression(codec),
		parquet.PageBufferSize(pageBytes),
		parquet.DictionaryMaxBytes(dictBytes),
		parquet.CreatedBy("headerglass", "", ""),
		parquet.KeyValueMetadata("headerglass", about),
		// These are no values that anybody looks for between two others, and they may be large.
		parquet.SkipPageBounds(colBody),
		parquet.SkipPageBounds(colContentHeader),
		parquet.SkipPageBounds("headers", "key_value", "value"),
	}
	return &Writer{
		dialect: d,
		open: func(marked bool) rowWriter {
			if marked {
				return parquet.NewGenericWriter[markedRow](w, options...)
			}
			return parquet.NewGenericWriter[row](w, options...)
		},
		row:  make([]parquet.Row, 1),
		seen: make(map[string]bool),
	}, nil
}

// SetDialect sets the dialect for the messages written from now on. Nil means lenient.
func (w *Writer) SetDialect(d *fieldtable.Dialect) {
	if d == nil {
		d = fieldtable.Lenient()
	}
	w.dialect = d
}

// KeepMarks gives the file the column redacted whatever its first message is. It has no effect
// after the first Write.
func (w *Writer) KeepMarks() { w.begin(true) }

// begin fixes the schema, unless it is fixed already.
func (w *Writer) begin(marked bool) {
	if w.file == nil {
		w.file, w.marked = w.open(marked), marked
	}
}

// Write adds a row. Once a row group is full it goes to the writer below.
func (w *Writer) Write(m archive.Message) error {
	w.begin(m.Redacted() || m.Origin().Redacts() || reconstructed(m))
	w.fill(m)
	if _, err := w.file.WriteRows(w.row); err != nil {
		return err
	}
	w.held += m.Bytes() + len(w.text)
	if cap(w.text) > maxShown || len(w.seen) > maxSpare {
		w.text, w.fields, w.seen, w.row[0] = nil, nil, make(map[string]bool), nil
	}
	if w.held < groupBytes {
		return nil
	}
	return w.Flush()
}

// Flush ends the row group.
func (w *Writer) Flush() error {
	if w.held = 0; w.file == nil {
		return nil
	}
	return w.file.Flush()
}

// Close writes what is left, and the footer. Without it the file is none.
func (w *Writer) Close() error {
	w.begin(false)
	return w.file.Close()
}

// fill makes the row of a message.
func (w *Writer) fill(m archive.Message) {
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
	for _, name := range wire.PropertyNames() {
		if name != "headers" {
			r.property(m.Header().Property(name))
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
		method := m.Method().String()
		if reconstructed(m) {
			method = reconstructedMethod
		}
		r.bytes([]byte(method))
	}
	w.row[0] = r.row
}

func reconstructed(m archive.Message) bool { return string(m.ConsumerTag()) == wire.ReconstructedTag }

// clip makes a signed number, which is what all programs have, of one that a peer may have claimed.
func clip(n uint64) int64 { return int64(min(n, math.MaxInt64)) }

// read collects the headers of m as they are shown, of duplicates the first, up to the first
// damage.
func (w *Writer) read(m archive.Message) {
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
		if w.seen[string(f.Name)] {
			continue
		}
		w.seen[string(f.Name)] = true
		next := field{
			name: w.keep(func(dst []byte) []byte { return appendText(dst, f.Name) }),
			tag:  w.keep(func(dst []byte) []byte { return appendTag(dst, f.Value.Tag()) }),
		}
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

// keep returns what a function appends to the text of the row.
func (w *Writer) keep(write func([]byte) []byte) []byte {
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
	w      *Writer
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
