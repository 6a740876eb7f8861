package web

import (
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/browsertest"
)

func TestBrowserAddressOfALongFilterOutlivesARestart(t *testing.T) {
	testtier.Exhaustive(t)
	var messages []message
	var ids []string
	for i := range 9 {
		messages = append(messages, message{headers: table("request", generatedID(i)), body: []byte("paid")})
		ids = append(ids, "'"+generatedID(i)+"'")
	}
	eight := "request IN (" + strings.Join(ids[:8], ", ") + ")"

	f := fixtureWith(t, messages)
	ctx := openOnLaptop(t, f, "/?view=list")
	site := evaluateIn[string](t, ctx, "location.origin")

	wantSpelled := func(path, filter string) {
		t.Helper()
		awaitPage(t, ctx, `location.pathname + " " + new URL(location).searchParams.get("q")`, path+" "+filter)

		restarted := fixtureWith(t, messages)
		saved := evaluateIn[string](t, ctx, "location.pathname + location.search")
		if page, _ := restarted.follow(saved); len(page.rows()) != 8 {
			t.Errorf("after a restart, %s has the status %d and %d rows, want 8", saved, page.StatusCode, len(page.rows()))
		}
	}

	// The box shows the second filter without its search().
	for _, filter := range []string{eight, eight + " AND search(paid)"} {
		f.get("/?q=" + url.QueryEscape(filter))
		doIn(t, ctx, chromedp.Navigate(site+"/?filter="+address.FilterKey(filter)))
		wantSpelled("/", filter)

		doIn(t, ctx, browsertest.Click(`#rows tr[data-seq="3"] a`), until(`!!document.querySelector("#inspector article")`))
		wantSpelled("/m/3", filter)

		doIn(t, ctx, browsertest.Click(".rows thead a.by"), until(`location.search.includes("sort=") && document.readyState === "complete"`))
		wantSpelled("/m/3", filter)

		doIn(t, ctx, until(`document.querySelector("#inspector").dataset.seq === "3"`), browsertest.Click("#close"))
		wantSpelled("/", filter)
	}

	doIn(t, ctx, chromedp.Navigate(site+"/?and=request&filter="+address.FilterKey(eight)))
	wantSpelled("/", eight+" AND request")
}
