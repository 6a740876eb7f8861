package web

import (
	"net/http"
	"strings"
	"testing"
)

func TestInspectReadsACutTableUpToTheBreak(t *testing.T) {
	const link = "/inspect?hex=0000001d0674656e616e74530000000461636d650772657472696573490000"

	f := newFixture(t)
	page := f.get(link).want(http.StatusOK).html()
	if find(page, "data-path", "tenant") == nil {
		t.Error("the header before the break is not shown")
	}
	if got := text(find(page, "class", "damage")); !strings.Contains(got, "at byte 29") || !strings.Contains(got, "retries") {
		t.Errorf("got %q, want the break at byte 29 in retries", got)
	}
	f.get(link + "&part=value").want(http.StatusOK).wantText(`"tenant": "acme"`)
	for _, tab := range []string{"raw", "readings", "code"} {
		f.get(link + "&tab=" + tab).want(http.StatusOK)
	}
}
