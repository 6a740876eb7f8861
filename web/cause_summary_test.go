package web

import (
	"strings"
	"testing"
)

func TestTheSummaryOfACauseIsOfTheWholeCause(t *testing.T) {
	f := newCause(t)
	link := f.get("/failures").link("cause")
	button := find(f.get(link+"&q=order+%3C%3E+%27typed%27").html(), "id", "copy-summary")

	summary, _ := attr(button, "data-text")
	for _, want := range []string{
		"ClassCastException: no int\n30 messages", "first was sent at 2026-03-01 11:00 UTC",
		"In common: retries = 2 as longstr (100%, other failures 0%)",
		"\nFilter: $failure.cause = ",
	} {
		if !strings.Contains(summary, want) || strings.Contains(summary, "typed") {
			t.Errorf("got\n%swant %q, and not the list's filter", summary, want)
		}
	}
	if got, _ := attr(button, "data-link"); got != link {
		t.Errorf("the link is %s, want %s", got, link)
	}
}
