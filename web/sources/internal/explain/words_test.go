package explain

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

func TestWordsOf_AGoneTypeCanStillBeRestored(t *testing.T) {
	clauses, _ := wordsOf([]contrast.Condition{{
		Section: contrast.Header, Path: "n", Test: contrast.HasType, Gone: true,
		Type: uint8(fieldtable.KindInt64), Was: uint8(fieldtable.KindInt32),
	}})

	want := Clause{Path: "n", Says: "is int64, was int32", Restore: "int32"}
	if clauses[0] != want {
		t.Errorf("got %+v, want %+v", clauses[0], want)
	}
}
