package export

import (
	"bytes"
	"errors"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/capture"
)

func TestAnExportWithoutMatchesIsReadAsNoMessages(t *testing.T) {
	all, err := query.Compile("")
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range Formats() {
		if f.Columns { // it cannot be read back
			continue
		}
		for _, remark := range []string{"", "incomplete (window): searched 2 of an unknown number of messages"} {
			var file bytes.Buffer
			w, err := f.Begin(&file, Selection{Dialect: fieldtable.Lenient(), Filter: all, Incomplete: remark})
			if err != nil {
				t.Fatal(err)
			}

			closed := w.Close()
			read, err := capture.New("export", bytes.NewReader(file.Bytes()), int64(file.Len()))
			if err := errors.Join(closed, err); err != nil {
				t.Fatalf("%s: %v", f.Extension, err)
			}
			report, err := read.Read(t.Context(), capture.Config{Archive: archive.New(archive.Config{})})
			if err != nil || report.Messages != 0 || report.Partial != (remark != "") {
				t.Errorf("%s with the remark %q: got %+v and %v", f.Extension, remark, report, err)
			}
		}
	}
}
