package sources

import (
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func TestHintsForTruncatedBodiesAndAbsentHeaders(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	absent, err := QueryText{Filter: "reviewed IS NULL"}.Compile()
	must(err)
	plan := NewHinter(absent)

	batch := Batch{BodyLimit: 32}
	for _, padding := range []int{0, 100, 200} {
		body := []byte(strings.Repeat("ORD-1 ", padding) + "end")
		size := uint64(len(body))
		m, err := batch.Put(wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}, time.Now(), body, nil)
		must(err)
		plan.AddMessage(m)
	}
	v, _, err := batch.Take(fieldtable.Lenient())
	must(err)

	const saved = "anywhere('ORD-2') OR $body CONTAINS 'ORD-2'"
	for _, filter := range []string{saved, "ORD-2 OR " + saved} {
		q, err := QueryText{Filter: filter}.Compile()
		must(err)
		if got := v.Hints(t.Context(), q, Outcome{}).String(); !strings.HasPrefix(got, "2 messages have a truncated body") {
			t.Errorf("%s: got %q, want 2 truncated bodies", filter, got)
		}
	}

	if got := v.Hints(t.Context(), absent, Outcome{Matched: true}); len(got) > 0 {
		t.Errorf("a list with matches has the hints %q, want none", got)
	}
	if got := plan.PlanHints(true).String(); !strings.Contains(got, "no message has a header reviewed") {
		t.Errorf("the plan says %q, want the absent header", got)
	}
}
