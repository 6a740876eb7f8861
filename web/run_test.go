package web

import (
	"net/http"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/sources"
)

func TestAMessageIsNotShownBesideStaleRows(t *testing.T) {
	f := picking(t, &fakePicker{})
	open := func() (run string) {
		if err := f.sources.Add(sources.Source{Name: "late", Archive: archive.New(archive.Config{})}); err != nil {
			t.Fatal(err)
		}
		run, _ = attr(find(f.get("/s/late/").html(), "id", "live"), "data-run")
		return run
	}
	const link = "/s/late/m/1?tab=body"
	beside := func(run string) *response { return f.get(link, "Headerglass-Part", "true", runHeader, run) }

	first := open()
	beside(first).want(http.StatusNotFound).wantHeader(loadHeader, "")
	beside("2020-01-01T00:00:00Z").wantHeader(loadHeader, link)

	f.sources.Remove("late")
	beside(first).wantHeader(loadHeader, link)

	second := open()
	beside(first).wantHeader(loadHeader, link)
	beside(second).wantHeader(loadHeader, "")
}

func TestLinksToTheListAvoidAFirstPage(t *testing.T) {
	f := newSeveral(t, 4, func(c *Config) { c.FirstMessages = "orders" })
	f.get("/s/orders/m/1?all=1").wantText(`id="close" href="/?view=list"`)
	f.get("/s/orders/m/1").wantText(`id="close" href="/s/orders/"`)
}
