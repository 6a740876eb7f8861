package views

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/static"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/facts"
	"github.com/headerglass/headerglass/views/opened"
	"github.com/headerglass/headerglass/web/browsertest"
)

// longHeadersSite serves a message with 100 long headers, as a dead letter if the URL has "failed".
func longHeadersSite(t *testing.T) string {
	t.Helper()
	assets, err := static.New()
	if err != nil {
		t.Fatal(err)
	}

	const body = `{"order":"ORD-1"}`
	long := strings.Repeat("Shop.Orders.OrderPlaced,\n", 40)
	message := facts.Message{Seq: 1, HasHeaders: true, RoutingKey: []byte(long[:200]), Body: []byte(body), BodySize: uint64(len(body))}
	message.Headers = encode.Table(func(e *encode.Encoder) {
		for i := range 100 {
			e.Str(fmt.Sprint("NServiceBus-ExceptionInfo-Data-", i), long[:10*i])
		}
	})

	mux := newMux()
	mux.Handle("/", fixtureServer(t, silent, nil).Config.Handler)
	mux.HandleFunc("/m/1", func(w http.ResponseWriter, r *http.Request) {
		var p Page
		p.Assets = assets
		p.Links.State, _ = address.Parse(r.URL.Query())

		options := opened.Options{Links: p.Links}
		if r.URL.Query().Has("failed") {
			options.Failure = &query.Failure{Reason: "rejected", Type: "TimeoutException", Message: long, Stack: long}
		}
		p.Opened = new(opened.Build(message, options))

		page := Document(p)
		if r.Header.Get("Headerglass-Part") == "true" {
			page = InspectorPane(p.Links, p.Opened, nil)
		}
		_ = page.Render(r.Context(), w) // fails if the browser has moved on
	})

	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	return server.URL
}

func TestHeadersAtAGlance(t *testing.T) {
	testtier.Exhaustive(t)
	const (
		rowsInSight = `[...tree.tBodies[0].rows].filter(r => r.getBoundingClientRect().bottom <= innerHeight).length`
		row         = "#tree tbody tr:nth-child(13)"
		height      = `document.querySelector("` + row + `").offsetHeight`
	)

	site := longHeadersSite(t)
	b := newTab(t, 1280, 720)

	b.do(chromedp.Navigate(site + "/m/1?failed"))
	b.wait(rowsInSight + ` >= 15`)
	b.do(chromedp.Navigate(site + "/m/1"))
	b.wait(ready + ` && ` + rowsInSight + ` >= 18`)

	// The tools are level with the name that they filter by.
	x, y := b.middle(row + " .name")
	b.mouse(input.DispatchMouseEventTypeMouseMoved, x, y, 0)
	b.do(chromedp.WaitVisible(row + " .is"))
	x, _ = b.middle(row + " .is")
	b.wait(fmt.Sprintf(`document.elementFromPoint(%f, %f).search.includes("Data-12")`, x, y))

	b.wait(height + ` < 30`)
	b.do(browsertest.Click(row + " .line > .v"))
	b.wait(height + ` > 100`)
	b.do(browsertest.Click(row + " summary"))
	browsertest.Axe(t, b.ctx, "the menu of an expanded row")

	for _, pane := range []string{"raw", "properties", "body"} {
		b.do(browsertest.Click("[data-pane="+pane+"]"), chromedp.WaitReady("[data-shows="+pane+"]"))
		b.wait(`location.search === "?tab=` + pane + `"`)
		browsertest.Axe(t, b.ctx, pane)
	}
	b.wait(`inspector.innerText.split("ORD-1").length === 2 && inspector.innerText.includes('  "order": ')`)

	b.do(browsertest.Click("#message-menu summary"))
	browsertest.Axe(t, b.ctx, "the message's menu")
}
