package opened

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/query"
)

func TestFailureWords(t *testing.T) {
	for want, f := range map[string]query.Failure{
		"a consumer reported an error":                       {Reason: "exception"},
		"a consumer reported an error in orders, 3 attempts": {Reason: "exception", Queue: "orders", Attempts: 3},
		"rejected in orders":                                 {Reason: "rejected", Queue: "orders"},
	} {
		if got := failureWords(&f); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
