package lake

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go"
)

// maxFooter is how large the description of a file's contents may be, in bytes: that of a file
// with a thousand row groups takes some 6 MiB.
const maxFooter = 16 << 20

// footerGrowth is about how many bytes of memory a byte of a footer can become.
const footerGrowth = 32

var (
	errCutOff    = errors.New("the file has no Parquet footer: it is truncated, or was never finished")
	errFooter    = fmt.Errorf("the Parquet footer is larger than %d MiB", maxFooter>>20)
	errMetadata  = errors.New("the Parquet footer is damaged")
	errMemory    = errors.New("needs more memory than an upload may take; open the file with headerglass replay")
	errEncrypted = errors.New("the file is encrypted")
)

// file is a Parquet file that is being read.
type file struct {
	*parquet.File
	most int64  // bytes of a page
	room *int64 // what the current row group has left of ReadOptions.Memory, in bytes; nil without that limit
}

func openFile(r io.ReaderAt, size int64, o ReadOptions) (file, error) {
	var end [8]byte
	if size < int64(len("PAR1")+len(end)) {
		return file{}, errCutOff
	}
	if _, err := r.ReadAt(end[:], size-int64(len(end))); err != nil {
		return file{}, err
	}
	switch magic, footer := string(end[4:]), int64(binary.LittleEndian.Uint32(end[:])); {
	case magic == "PARE":
		return file{}, errEncrypted
	case magic != "PAR1":
		return file{}, errCutOff
	case footer > size:
		return file{}, errMetadata
	case footer > maxFooter:
		return file{}, errFooter
	case o.Memory > 0 && footer > o.Memory/footerGrowth:
		return file{}, fmt.Errorf("the Parquet footer %w", errMemory)
	}
	f, err := parquet.OpenFile(r, size, parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true),
		parquet.FileCompressionCodecs(boundedCodecs()...))
	if err != nil {
		return file{}, fmt.Errorf("%w: %w", errMetadata, err)
	}
	return file{File: f, most: maxPage + int64(max(o.BodyLimit, 0))}, nil
}

// column returns a top-level column, or nil. SQL engines change the case of names.
func (f file) column(name string) *parquet.Column {
	if c := f.Root().Column(name); c != nil {
		return c
	}
	for _, c := range f.Root().Columns() {
		if strings.EqualFold(c.Name(), name) {
			return c
		}
	}
	return nil
}

// values reads a leaf column of one row group.
type values struct {
	reader parquet.ColumnChunkValueReader
	buf    [256]parquet.Value
	ready  []parquet.Value
}

func (f file) values(group int, c *parquet.Column) (*values, error) {
	chunk := &f.Metadata().RowGroups[group].Columns[c.Index()].MetaData
	need, err := checkPages(f.File, f.Size(), chunk, f.most)
	if err != nil {
		return nil, err
	}
	if f.room != nil {
		if need > *f.room {
			return nil, errMemory
		}
		*f.room -= need
	}
	return &values{reader: parquet.NewColumnChunkValueReader(f.RowGroups()[group].ColumnChunks()[c.Index()])}, nil
}

// peek returns the next value, or io.EOF. Its bytes are valid until the value after it is asked for.
func (v *values) peek() (parquet.Value, error) {
	for len(v.ready) == 0 {
		n, err := v.reader.ReadValues(v.buf[:])
		v.ready = v.buf[:n]
		if n == 0 && err != nil {
			return parquet.Value{}, err
		}
	}
	return v.ready[0], nil
}

func (v *values) next() (parquet.Value, error) {
	value, err := v.peek()
	if err == nil {
		v.ready = v.ready[1:]
	}
	return value, err
}

// nextRow returns the entries of the next row of a repeated column. An empty or null map has one, "".
func (v *values) nextRow() (row []string, err error) {
	for len(row) <= maxFields {
		value, err := v.peek()
		if len(row) > 0 && (errors.Is(err, io.EOF) || (err == nil && value.RepetitionLevel() == 0)) {
			return row, nil
		} else if err != nil {
			return nil, err
		}
		row, v.ready = append(row, string(value.ByteArray())), v.ready[1:]
	}
	return nil, errPage
}

func (v *values) close() {
	if v != nil {
		_ = v.reader.Close() // it only returns buffers
	}
}
