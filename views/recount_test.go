package views

import (
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/viewtest"
)

func numberedNames(prefix string, n int) []archive.KeyCount {
	names := make([]archive.KeyCount, n)
	for i := range names {
		names[i] = archive.KeyCount{Key: fmt.Sprint(prefix, i), Count: 1}
	}
	return names
}

func TestTheSidebarKeepsItsPlaceWhenNamesComeAndGo(t *testing.T) {
	testtier.Exhaustive(t)
	above, below := numberedNames("a", 40), numberedNames("z", 40)
	arrivals := numberedNames("new", 30)
	read := []archive.KeyCount{{Key: "retries", Count: 1}}
	tests := []struct {
		name, open    string
		before, after []archive.KeyCount // the names above retries
	}{
		{"names come above", "", above, slices.Concat(arrivals, above)},
		{"names go above", "", above, above[20:]},
		{"names come just above the open one", "retries", above, slices.Concat(above, arrivals)},
		{"the open one was the first", "retries", nil, arrivals},
	}
	const line = `[...document.querySelectorAll("#names li")].find((l) => l.querySelector("bdi").textContent === "retries")`
	const top = `String(Math.round(` + line + `.getBoundingClientRect().top))`

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			b := newTab(t, 1440, 500)
			feed := newFeed(t)
			server := fixtureServer(t, feed.serve, feed.opens)
			b.do(chromedp.Navigate(server.URL + "/list"))
			<-feed.opens
			links := address.Links{State: address.State{Facet: tt.open}}
			show := func(first []archive.KeyCount) {
				names := slices.Concat(first, read, below)
				panel := listing.KeyPanel(listing.KeyList{Keys: names, Messages: 1}, nil, listing.Histogram{}, links)
				feed.send(map[string]any{"t": "status", "keys": viewtest.Render(t, panel)})
				b.wait(fmt.Sprintf(`document.querySelectorAll("#names > ul:not([class]) > li").length === %d`, len(names)))
			}

			show(tt.before)
			before := b.text(`(` + line + `.scrollIntoView({block: "center"}), ` + top + `)`)
			show(tt.after)
			if after := b.text(top); after != before {
				t.Errorf("the name has moved from %s px to %s px", before, after)
			}
		})
	}
}
