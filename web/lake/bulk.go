package lake

import (
	"cmp"
	"io"
	"runtime"
	"slices"

	"github.com/parquet-go/parquet-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

const (
	bulkGroupBytes = 16 << 20
	bulkPageBytes  = 1 << 20
	// bulkBatch rows are written at once, as each call visits every column.
	bulkBatch = 16
	// mostBulkWorkers bounds the memory: reading feeds no more than these.
	mostBulkWorkers = 4
)

// BulkWriter writes the same columns as a Writer after KeepMarks. It encodes several row groups at once and
// compresses larger pages, so it is faster and its files are smaller, but it takes some hundred MiB.
type BulkWriter struct {
	file    *parquet.GenericWriter[markedRow]
	filling []bulkRow
	held    int          // bytes in filling
	busy    []*bulkGroup // the oldest first
	workers int
	noTime  noTimeSpans
}

type bulkRow struct {
	message archive.Message
	dialect *fieldtable.Dialect
}

// bulkGroup is a row group that a goroutine encodes.
type bulkGroup struct {
	rows *parquet.ConcurrentRowGroupWriter
	done chan error
}

// NewBulkWriter begins a file on w. about says what is in it.
func NewBulkWriter(w io.Writer, about string) (*BulkWriter, error) {
	workers := min(runtime.GOMAXPROCS(0), mostBulkWorkers)
	codec, err := newZstdCodec(bulkPageBytes, workers)
	if err != nil {
		return nil, err
	}
	file := parquet.NewGenericWriter[markedRow](w, writerOptions(codec, bulkPageBytes, about)...)
	return &BulkWriter{file: file, workers: workers, noTime: noTimeSpans{}}, nil
}

// Write adds a row for m, read under dialect d; nil means lenient.
func (w *BulkWriter) Write(m archive.Message, d *fieldtable.Dialect) error {
	w.noTime.add(m)
	w.filling = append(w.filling, bulkRow{m.Clone(), cmp.Or(d, fieldtable.Lenient())})
	if w.held += m.Bytes(); w.held < bulkGroupBytes {
		return nil
	}
	return w.encode()
}

// encode starts a goroutine for the rows so far. It ends by itself, also if the file is abandoned.
func (w *BulkWriter) encode() (err error) {
	g := &bulkGroup{done: make(chan error, 1)}
	if len(w.busy) < w.workers {
		g.rows = w.file.BeginRowGroup()
	} else if g.rows, err = w.commit(); err != nil {
		return err
	}
	rows := w.filling
	w.filling = make([]bulkRow, 0, len(rows))
	w.held = 0
	w.busy = append(w.busy, g)
	go func() { g.done <- g.encode(rows) }()
	return nil
}

func (g *bulkGroup) encode(rows []bulkRow) error {
	makers, batch := make([]rowMaker, bulkBatch), make([]parquet.Row, 0, bulkBatch)
	for some := range slices.Chunk(rows, bulkBatch) {
		for i, r := range some {
			makers[i].marked = true
			makers[i].dialect = r.dialect
			some[i] = bulkRow{}
			batch = append(batch[:i], makers[i].rowOf(r.message)...)
		}
		if _, err := g.rows.WriteRows(batch); err != nil {
			return err
		}
	}
	return g.rows.Flush()
}

// commit writes the oldest row group, and returns its writer for the next one.
func (w *BulkWriter) commit() (*parquet.ConcurrentRowGroupWriter, error) {
	g := w.busy[0]
	w.busy = w.busy[1:]
	err := <-g.done
	if err == nil {
		_, err = g.rows.Commit()
	}
	return g.rows, err
}

// SetAbout replaces what the file says is in it.
func (w *BulkWriter) SetAbout(about string) { w.file.SetKeyValueMetadata(aboutKey, about) }

// SetEmptySources sets About.EmptySources.
func (w *BulkWriter) SetEmptySources(names string) {
	w.file.SetKeyValueMetadata(emptySourcesKey, names)
}

// Close writes what is left, and the footer.
func (w *BulkWriter) Close() (err error) {
	if len(w.filling) > 0 {
		err = w.encode()
	}
	for len(w.busy) > 0 && err == nil {
		_, err = w.commit()
	}
	if err != nil {
		return err
	}
	w.noTime.save(w.file)
	return w.file.Close()
}
