package query

import (
	"strings"
	"testing"
)

func TestABackslashOutsideSingleQuotesNamesThem(t *testing.T) {
	for _, filter := range []string{`job = "App\Jobs\Send"`, `job = App\Jobs\Send`, `job IN (\App\Send)`} {
		if _, err := Compile(filter); err == nil || !strings.Contains(err.Error(), "single quotes") {
			t.Errorf("%s: got %v, want advice to use single quotes", filter, err)
		}
	}
}
