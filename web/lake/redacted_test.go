package lake

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Only the files of an archive that redacts get the column redacted. Where it is missing, the marks
// come from the column headers, over many pages and row groups.
func TestRedactedColumn(t *testing.T) {
	redaction, err := archive.ParseRedaction("amount")
	if err != nil {
		t.Fatal(err)
	}
	first := archive.New(archive.Config{Redact: redaction})
	replayed := archive.New(archive.Config{})
	for i := range 20_000 {
		d := wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, 0)}
		if i%5 > 0 {
			table := encode.Table(func(e *encode.Encoder) {
				e.Str("padding", strings.Repeat("abcdefghijklmnopqrstuvwxyz"[i%26:][:1], i%300))
				e.Int32([]string{"retries", "amount"}[i%2], int32(i%3))
			})
			d.Header = wire.AppendContentHeaderPayload(nil, 0, wire.Property{Name: "headers", Raw: table})
		}
		first.Writer().Begin(&d, received)
		first.Writer().Commit()
	}
	var want [][]archive.Span
	for m := range first.Snapshot().Forward(0) {
		replayed.Writer().BeginRedacted(&wire.Delivery{Header: m.Header().Payload()}, received, m.Removed())
		replayed.Writer().Commit()
		want = append(want, m.Removed())
	}
	for a, column := range map[*archive.Archive]bool{first: true, replayed: false} {
		file := bytes.NewReader(written(t, a))
		f, err := openFile(file, file.Size(), ReadOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if ok := f.column(colRedacted) != nil; ok != column || len(f.RowGroups()) < 2 {
			t.Errorf("has the column: %t, want %t; %d row groups", ok, column, len(f.RowGroups()))
		}
		var got [][]archive.Span
		_, err = ReadExport(t.Context(), file, file.Size(), ReadOptions{}, func(r Row) error {
			got = append(got, r.Removed)
			return nil
		})
		if err != nil || !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("with the column: %t: the marks of %d rows differ, %v", column, len(got), err)
		}
	}
}
