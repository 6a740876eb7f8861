package lake

import (
	"io"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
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
	// aboutKey names the metadata that says what is in a file.
	aboutKey = "headerglass"
	// emptySourcesKey names the metadata for About.EmptySources.
	emptySourcesKey = "headerglass.empty_sources"
)

// Writer writes a file. It keeps a row group in memory; see Memory.
type Writer struct {
	rowMaker
	file rowWriter // nil until the first row, which may decide the schema
	open func(marked bool) rowWriter
	held int // bytes of messages in the row group

	noTime noTimeSpans
}

// rowWriter is a [parquet.GenericWriter] of either schema.
type rowWriter interface {
	parquet.RowWriter
	SetKeyValueMetadata(key, value string)
	Flush() error
	Close() error
}

// NewWriter begins a file on w. about says what is in it.
//
// The file has the column redacted only if its first message is redacted or comes from an archive
// that redacts. Other files keep the schema of older ones, because DuckDB's SELECT * fails on a
// directory whose first file has a column that a later one lacks.
func NewWriter(w io.Writer, d *fieldtable.Dialect, about string) (*Writer, error) {
	if d == nil {
		d = fieldtable.Lenient()
	}
	codec, err := newZstdCodec(pageBytes, 1)
	if err != nil {
		return nil, err
	}
	options := writerOptions(codec, pageBytes, about)
	return &Writer{
		rowMaker: rowMaker{dialect: d},
		noTime:   noTimeSpans{},
		open: func(marked bool) rowWriter {
			if marked {
				return parquet.NewGenericWriter[markedRow](w, options...)
			}
			return parquet.NewGenericWriter[row](w, options...)
		},
	}, nil
}

func writerOptions(codec zstdCodec, pageBytes int, about string) []parquet.WriterOption {
	return []parquet.WriterOption{
		// Readers use the bounds in the footer. In each page's header they would be two more of its values.
		parquet.DataPageStatistics(false),
		parquet.Compression(codec),
		parquet.PageBufferSize(pageBytes),
		parquet.DictionaryMaxBytes(dictBytes),
		parquet.CreatedBy("headerglass", "", ""),
		parquet.KeyValueMetadata(aboutKey, about),
		// These are no values that anybody looks for between two others, and they may be large.
		parquet.SkipPageBounds(colBody),
		parquet.SkipPageBounds(colContentHeader),
		parquet.SkipPageBounds("headers", "key_value", "value"),
		// Every row group has nearly all names and types.
		parquet.SkipPageBounds("headers", "key_value", "key"),
		parquet.SkipPageBounds("header_types", "key_value", "key"),
		parquet.SkipPageBounds("header_types", "key_value", "value"),
	}
}

// SetDialect sets the dialect for the messages written from now on. Nil means lenient.
func (w *Writer) SetDialect(d *fieldtable.Dialect) {
	if d == nil {
		d = fieldtable.Lenient()
	}
	w.dialect = d
}

// KeepMarks gives the file the columns redacted and method whatever its first message is. It has no effect
// after the first Write.
func (w *Writer) KeepMarks() { w.begin(true) }

// SetAbout replaces what the file says is in it.
func (w *Writer) SetAbout(about string) {
	w.begin(false)
	w.file.SetKeyValueMetadata(aboutKey, about)
}

// SetEmptySources sets About.EmptySources.
func (w *Writer) SetEmptySources(names string) {
	w.begin(false)
	w.file.SetKeyValueMetadata(emptySourcesKey, names)
}

// begin fixes the schema, unless it is fixed already.
func (w *Writer) begin(marked bool) {
	if w.file == nil {
		w.file, w.marked = w.open(marked), marked
	}
}

// Write adds a row. Once a row group is full it goes to the writer below.
func (w *Writer) Write(m archive.Message) error {
	w.begin(m.Redacted() || m.Origin().Redaction() != nil || needsMethod(m))
	if _, err := w.file.WriteRows(w.rowOf(m)); err != nil {
		return err
	}
	w.noTime.add(m)
	w.held += m.Bytes() + len(w.text)
	if cap(w.text) > maxShown || len(w.seen) > maxSpare {
		w.rowMaker = rowMaker{dialect: w.dialect, marked: w.marked}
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
	w.noTime.save(w.file)
	return w.file.Close()
}
