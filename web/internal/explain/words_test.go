package explain

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web/internal/contrast"
)

func TestWordsOf_AGoneTypeCanStillBeRestored(t *testing.T) {
	clauses, _ := wordsOf([]contrast.Condition{{
		Section: contrast.Header, Path: "n", Test: contrast.HasType, Gone: true,
		Type: uint8(fieldtable.KindInt64), Was: uint8(fieldtable.KindInt32),
	}})

	want := Clause{Path: "n", Says: "is int64" + goneWords, Restore: "int32"}
	if clauses[0] != want {
		t.Errorf("got %+v, want %+v", clauses[0], want)
	}
}

func TestEqualValue(t *testing.T) {
	for test, want := range map[contrast.Test]bool{contrast.Equal: true, contrast.Unequal: false} {
		var e Explanation
		e.Clauses, e.Text = wordsOf([]contrast.Condition{{Section: contrast.Header, Path: "tenant", Test: test, Value: "acme"}})
		if value, ok := EqualValue(e); ok != want || (ok && value != "acme") {
			t.Errorf("%s: got %q, %t, want acme only for an equality", e.Text, value, ok)
		}
	}
}
