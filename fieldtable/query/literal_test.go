package query

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// tenRetries returns a message with the header retries = 10.
func tenRetries(t *testing.T) archive.Message {
	t.Helper()
	header := append([]byte{0, 60, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x20, 0},
		encode.Table(func(e *encode.Encoder) { e.Int32("retries", 10) })...)
	a := archive.New(archive.Config{})
	a.Writer().Begin(&wire.Delivery{Header: header}, time.Unix(1, 0))
	a.Writer().Commit()
	return slices.Collect(a.Snapshot().Forward(0))[0]
}

func TestCompile_LeadingZerosAreDecimal(t *testing.T) {
	m := tenRetries(t)
	seen := []archive.KeyCount{{Key: "retries"}}
	for _, src := range []string{
		"retries = 010", "010 = retries", "retries = 010L", "retries IN (1, 010)", "retries BETWEEN 010 AND 11",
		"retries + 010 = 20", "retries * 2 = 010 + 010", "retries + -010 = 0", "NOT retries > 010",
	} {
		q, err := Compile(src)
		if err != nil {
			t.Fatalf("%s: %v", src, err)
		}
		if got := q.Match(m, nil, new(Scratch)); got != Yes {
			t.Errorf("%s: verdict %v", src, got)
		}
		if notes := q.Notes(seen); len(notes) != 1 || !strings.Contains(notes[0].Text, "10 here") {
			t.Errorf("%s: notes %v", src, notes)
		}
	}
	for _, src := range []string{"retries = 0", "retries = 0.10", "retries = '010'", "retries = 0x10"} {
		if q, err := Compile(src); err != nil || len(q.Notes(seen)) > 0 {
			t.Errorf("%s has a note, or the error %v", src, err)
		}
	}
}
