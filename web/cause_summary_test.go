package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/encode"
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

func TestALeadHasWhatStandsOutInItsOwnCause(t *testing.T) {
	f := newFixture(t)
	for range 50 {
		f.add(message{body: []byte(`{"vat":null,"note":""}`), headers: encode.Table(func(e *encode.Encoder) {
			e.Str("x-exception-message", "no vat")
			e.Int32("retries", 0)
		})})
		f.add(message{body: []byte(`{"vat":19,"note":"x"}`), headers: table("x-exception-message", "String cannot be cast to Integer", "retries", "0")})
	}

	want := map[string][]string{
		"no vat":                           {"In all 50 messages, $body.vat is null.", "In common: $body.note is empty (100%)"},
		"String cannot be cast to Integer": {"All 50 have retries = 0 as longstr."},
	}
	for _, g := range f.get("/api/failures").json()["groups"].([]any) {
		group := g.(map[string]any)
		page := f.get("/?cause=" + group["cause"].(string)).html()
		summary, _ := attr(find(page, "id", "copy-summary"), "data-text")

		for _, part := range want[group["message"].(string)] {
			if !strings.Contains(summary, part) {
				t.Errorf("got\n%s\nwant %q", summary, part)
			}
		}
		if all := summary + fmt.Sprint(group["in_common"]); strings.Contains(all, "int32") || strings.Contains(summary, "have $body.vat") {
			t.Errorf("lacking the other defect is named:\n%s", all)
		}
		if strings.Count(summary, "retries") > 1 || strings.Count(summary, "$body.vat") > 1 {
			t.Errorf("a field is named twice:\n%s", summary)
		}
	}
}

func TestTheOnlyExplanationHasNoTable(t *testing.T) {
	f := newCause(t)
	page := f.get(f.get("/failures").link("cause"))
	if n := strings.Count(text(find(page.html(), "id", "cause")), "is a string, was int32"); n != 1 || find(page.html(), "id", "explanations") != nil {
		t.Errorf("the explanation is there %d times, want once, and no table", n)
	}
}

func TestASummaryLeavesOutWhatBodiesMerelyShare(t *testing.T) {
	f := newFixture(t)
	for range 20 {
		f.add(message{body: []byte(`{"api_key":"sk_live_123"}`), headers: table("x-exception-message", "no", "region", "north", "x-retry-count", "3")})
	}

	page := f.get(f.get("/failures").link("cause")).wantText("sk_live_123")
	summary, _ := attr(find(page.html(), "id", "copy-summary"), "data-text")
	if !strings.Contains(summary, "In common: region = north") || strings.Contains(summary, "sk_live") || strings.Contains(summary, "x-retry-count") {
		t.Errorf("got\n%s\nwant the region, and neither the key nor the count of retries", summary)
	}
}
