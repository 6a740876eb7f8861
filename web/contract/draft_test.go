package contract

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestADraftLeavesOutWhatIsAddedInTransit(t *testing.T) {
	names := query.Names{Matched: 1}
	for _, header := range []string{"tenant", "x-own", "x-stream-offset", "x-death", "x-delivery-count", "x-headerglass-redrives"} {
		names.Keys = append(names.Keys, archive.KeyCount{Key: header, Count: 1})
	}

	draft, err := Draft(names, fieldtable.Lenient())
	got := strings.Join(strings.Fields(string(draft)), "")
	if want := `"properties":{"tenant":{},"x-own":{}},"required":["tenant","x-own"]`; err != nil || !strings.Contains(got, want) {
		t.Errorf("got %s, want %s: %v", got, want, err)
	}
}
