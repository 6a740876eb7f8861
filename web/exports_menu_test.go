package web

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/browsertest"
)

func limitedExports(t *testing.T, tenants ...string) *fixture {
	t.Helper()
	f := newFixture(t, func(c *Config, _ *archive.Config) { c.ExportLimit = 3 })
	for _, tenant := range tenants {
		f.add(message{headers: table("tenant", tenant)})
	}
	return f
}

func TestTheExportMenuNamesALimitOnlyWhereItApplies(t *testing.T) {
	f := limitedExports(t, "a", "a", "a", "b")
	for path, want := range map[string]string{
		"/":                           "All messages, at most the newest 3, as",
		"/?q=tenant":                  "Matching messages, at most the newest 3, as",
		"/?q=tenant%3Da":              "Matching messages, as",
		"/?from=2026-03-01T12:00:02Z": "Messages in this time range, as",
	} {
		f.get(path).wantText(want)
	}
	limitedExports(t, "a").get("/").wantText("All messages, as")
}

func TestTheExportMenuNamesTheLimitOfAFormat(t *testing.T) {
	f := newFixture(t)
	for _, tt := range []struct {
		list    listing.List
		limited int
	}{
		{listing.List{Total: 20}, 0},
		{listing.List{Total: 50_000}, 1},
		{listing.List{Total: 50_000, Count: &query.Count{Matched: 20}}, 1},
		{listing.List{Total: 50_000, Count: &query.Count{Matched: 20, Complete: true}}, 0},
	} {
		limited := 0
		for _, form := range f.exportForms(&tt.list, archive.DefaultBodyLimit) {
			limited += strings.Count(form.Use, "at most the newest 16,383")
		}
		if limited != tt.limited {
			t.Errorf("%+v of %d: got %d formats with a limit, want %d", tt.list.Count, tt.list.Total, limited, tt.limited)
		}
	}
}

func TestBrowserExportMenuNamesALimitThatArrivalsReach(t *testing.T) {
	testtier.Exhaustive(t)
	f := limitedExports(t, "a")
	ctx := openOnLaptop(t, f, "/?view=list")
	const note = `document.querySelector("#export-note").textContent`

	doIn(t, ctx, browsertest.Click(".files summary"))
	awaitPage(t, ctx, note, "Every body is whole.")

	for range 3 {
		f.add(message{headers: table("tenant", "b")})
	}
	doIn(t, ctx, browsertest.Click(".files summary"), until(note+` === ""`), browsertest.Click(".files summary"))
	awaitPage(t, ctx, note, "A file has at most the newest 3.Every body is whole.")
}
