package query

import (
	"fmt"
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

func TestPairFieldsFindsWhichOfARepeatedNameRemains(t *testing.T) {
	before := encode.Table(func(e *encode.Encoder) {
		e.Str("t", "gone")
		e.Str("t", "kept")
		e.Int64L("t", 7)
		e.Str("u", "old")
	})
	after := encode.Table(func(e *encode.Encoder) {
		e.Int64("t", 7)
		e.Str("t", "kept")
		e.Str("u", "new")
		e.Str("u", "added")
	})

	var got []string
	for _, p := range PairFields(fieldtable.View(before, nil), fieldtable.View(after, nil)) {
		got = append(got, fmt.Sprintf("%s was %d, remains %t, differs %t", p.Name, p.Was, !p.After.IsZero(), p.Differs()))
	}
	want := []string{
		"t was 0, remains false, differs true",
		"t was 2, remains true, differs true",
		"t was 1, remains true, differs false",
		"u was 3, remains true, differs true",
		"u was -1, remains true, differs true",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
