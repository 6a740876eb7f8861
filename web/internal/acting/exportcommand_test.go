package acting

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/sources"
)

func TestAnExportCommandNamesNoRedactedCause(t *testing.T) {
	headers := map[string]any{"token": "Bearer abcdefgh", "x-exception-message": "Bearer abcdefgh was refused"}
	header := wire.AppendContentHeaderPayload(nil, 0, encode.Properties(map[string]any{"headers": headers})...)
	filter, err := query.Compile("$failure.cause != c0123456789")
	if err != nil {
		t.Fatal(err)
	}

	for patterns, want := range map[string]string{"token": "", "other": filter.String()} {
		var batch sources.Batch
		if batch.Redact, err = archive.ParseRedaction(patterns); err != nil {
			t.Fatal(err)
		}
		if _, err := batch.Put(wire.Delivery{Header: header}, time.Unix(1, 0), nil, nil); err != nil {
			t.Fatal(err)
		}
		v, _, err := batch.Take(fieldtable.Lenient())
		if err != nil {
			t.Fatal(err)
		}

		if got, obstacle := exportFilter(t.Context(), v, sources.Query{Filter: filter}); got != want || (got == "") == (obstacle == "") {
			t.Errorf("under %s: got the filter %q and the obstacle %q, want %q", patterns, got, obstacle, want)
		}
	}
}
