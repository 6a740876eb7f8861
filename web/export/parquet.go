package export

import (
	"io"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/lake"
)

// parquetRows is a row a message; see package lake. A file that is cut off has no footer, and no
// program takes it for one.
func parquetRows() Format {
	return Format{
		Extension:  "parquet",
		Type:       "application/vnd.apache.parquet",
		Label:      "Parquet",
		Use:        "for DuckDB, Spark and others",
		Compressed: true,
		Decodes:    true,
		Memory:     lake.Memory,
		Copies:     lake.Copies,
		Begin: func(w io.Writer, s Selection) (Writer, error) {
			if s.Bulk {
				file, err := lake.NewBulkWriter(w, s.String())
				return bulkWriter{file, s, writtenSources{}}, err
			}
			file, err := lake.NewWriter(w, s.Dialect, s.String())
			if err != nil {
				return nil, err
			}
			file.KeepMarks() // any message of a selection may be a redacted one
			return parquetWriter{file, s, writtenSources{}}, nil
		},
	}
}

// parquetWriter reads each message with the dialect of its source.
type parquetWriter struct {
	*lake.Writer
	selection Selection
	written   writtenSources
}

func (w parquetWriter) Write(m archive.Message) error {
	w.SetDialect(w.selection.dialect(m))
	return w.Writer.Write(w.written.add(m))
}

func (w parquetWriter) Close() error {
	w.SetAbout(w.selection.String())
	if names := w.written.emptyJSON(w.selection); names != "" {
		w.SetEmptySources(names)
	}
	return w.Writer.Close()
}

type bulkWriter struct {
	*lake.BulkWriter
	selection Selection
	written   writtenSources
}

func (w bulkWriter) Write(m archive.Message) error {
	return w.BulkWriter.Write(w.written.add(m), w.selection.dialect(m))
}

func (w bulkWriter) Close() error {
	w.SetAbout(w.selection.String())
	if names := w.written.emptyJSON(w.selection); names != "" {
		w.SetEmptySources(names)
	}
	return w.BulkWriter.Close()
}
