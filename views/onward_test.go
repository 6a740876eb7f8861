package views

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/static"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/viewtest"
	"github.com/headerglass/headerglass/web/browsertest"
)

// click presses what a selector finds where a person would.
func (b tab) click(selector string) {
	b.t.Helper()
	b.do(browsertest.Click(selector))
}

// A search that took longer than a page may goes on by itself, rests when it is told to, and ends
// where the page is full. Only then is the rest counted, or the search would have to wait for that.
func TestSearchGoesOn(t *testing.T) {
	testtier.Exhaustive(t)
	assets, err := static.New()
	if err != nil {
		t.Fatal(err)
	}
	var rows []listing.Row
	var page Page
	for _, f := range fixtures(t, assets) {
		switch f.name {
		case "list":
			rows = f.page.List.Rows
		case "searching":
			page = f.page
		}
	}
	search := *page.List.Search
	page.Chart.Complete = false

	type asked struct {
		answer chan listing.List
		gone   <-chan struct{}
	}
	asks, counted := make(chan asked), make(chan struct{})
	others := fixtureServer(t, silent, nil)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/searching":
			w.Header().Set("Content-Security-Policy", csp)
			if err := Document(page).Render(r.Context(), w); err != nil {
				t.Error(err)
			}
		case "/onward":
			ask := asked{make(chan listing.List), r.Context().Done()}
			asks <- ask
			select {
			case l := <-ask.answer:
				json.NewEncoder(w).Encode(map[string]string{
					"rows":  viewtest.Render(t, listing.LiveRows(l, address.Links{})),
					"older": viewtest.Render(t, listing.Older(l, address.Links{})),
				})
			case <-ask.gone:
			}
		case "/summary":
			close(counted)
		default:
			others.Config.Handler.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)

	b := newTab(t, 1440, 900)
	b.do(chromedp.Navigate(server.URL + "/searching"))
	ask := <-asks
	const stop, further = `#search button`, `#search a`
	seen := func(selector string) string { return `document.querySelector("` + selector + `").checkVisibility()` }
	b.wait(seen(stop) + ` && !` + seen(further))
	search.Looked = 6340
	ask.answer <- listing.List{Rows: rows[3:5], Older: "6000", Search: &search}
	ask = <-asks
	b.wait(`document.querySelector("#search progress").value === 6340 && document.querySelectorAll("#rows tr").length === 5`)

	b.click(stop)
	<-ask.gone
	b.wait(seen(further) + ` && !` + seen(stop))
	b.click(further)
	ask = <-asks
	select {
	case <-counted:
		t.Error("counting began before the search had ended")
	default:
	}
	ask.answer <- listing.List{Rows: rows[5:50], Older: "5000"}
	<-counted
	b.wait(`!document.querySelector("#search") && document.querySelectorAll("#rows tr").length === 50`)
	if got := b.text(`document.querySelector("#shown").textContent`); got != "" {
		t.Errorf("the pager says %q", got)
	}
	if got := b.text(`document.querySelector(".pager [rel=next]").search`); got != "?before=5000" {
		t.Errorf("older messages are at %q", got)
	}
}
