package web

import (
	"context"
	"encoding/binary"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/browsertest"
)

func openOnLaptop(t *testing.T, f *fixture, path string) context.Context {
	t.Helper()

	site := httptest.NewServer(f)
	t.Cleanup(site.Close)
	ctx := browsertest.Start(t)
	if err := browsertest.Viewport(ctx, 1280, 720, "light"); err != nil {
		t.Fatal(err)
	}

	doIn(t, ctx, chromedp.Navigate(site.URL+path))
	return ctx
}

func TestBrowserArrivalsThatDifferLookDifferent(t *testing.T) {
	testtier.Exhaustive(t)
	const day = 24 * 60 * 60
	sent := func(days uint64, tenant string, i int) message {
		stamp := wire.Property{Name: "timestamp", Raw: binary.BigEndian.AppendUint64(nil, 1767607200+days*day)}
		return message{
			redelivered: days == 0, props: []wire.Property{stamp},
			headers: table("tenant", tenant), body: fmt.Appendf(nil, `{"order":%d}`, i),
		}
	}
	// The rows are as expected once there are so many, and the one at an index has this text.
	row := func(count, index int, text string) browserStep {
		return until(fmt.Sprintf(`(() => {
			const rows = document.querySelectorAll("#rows [data-seq]");
			return rows.length === %d && rows[%d].innerText.trim().replace(/\s+/g, " ") === %q;
		})()`, count, index, text))
	}

	f := newFixture(t, func(c *Config, _ *archive.Config) { c.Now = time.Now })
	for i := range 50 {
		f.add(sent(0, "acme", i))
	}
	ctx := openOnLaptop(t, f, "/?time=sent&tz=UTC")
	doIn(t, ctx, row(50, 0, `10:00:00 {"order":49}`))

	f.add(sent(0, "acme", 50))
	doIn(t, ctx, row(51, 0, `10:00:00 {"order":50}`))

	f.add(sent(1, "acme", 51))
	doIn(t, ctx, row(52, 0, `2026-01-06 10:00:00 {"order":51}`), row(52, 1, `2026-01-05 10:00:00 {"order":50} redelivered`))

	f.add(sent(1, "globex", 51))
	doIn(t, ctx, row(50, 0, `2026-01-06 10:00:00 globex {"order":51}`), until(`!!document.querySelector(".files [href*='shown=tenant']")`))
}

func TestBrowserLongNamesAndValuesStayLegible(t *testing.T) {
	testtier.Exhaustive(t)
	const trace = "java.lang.IllegalStateException: no\n\tat shop.Listener.on(Listener.java:42)\r\n\tat shop.Main.run(Main.java:7)\n"
	f := fixtureWith(t, []message{{headers: table(
		"NServiceBusTransport.ConversationId", "6f1c2d0e-8c1b-4d3e-9a53-ff7e0d2a91aa", "x-retry-count", "1",
		"short", trace, "long", strings.Repeat(trace, 8),
	)}})
	ctx := openOnLaptop(t, f, "/")

	const names = `[...document.querySelectorAll("#names .has bdi")].slice(0, 4).map((name) => {
		const shown = [...name.childNodes].filter((part) => !part.tagName || part.offsetWidth > 9);
		return shown.map((part) => part.textContent).join("") + (name.scrollWidth > name.clientWidth ? " (clipped)" : "");
	}).join(" ")`
	if got, want := evaluateIn[string](t, ctx, names), "ConversationId long short x-retry-count"; got != want {
		t.Errorf("the sidebar shows %q, want %q", got, want)
	}

	doIn(t, ctx, browsertest.Click("#rows a"), until(`!!document.querySelector("#tree [tabindex='0']")`))
	if evaluateIn[bool](t, ctx, `document.querySelector("#tree [data-path*=ConversationId]").hasAttribute("aria-expanded")`) {
		t.Error("a random UUID has an arrow")
	}

	for _, name := range []string{"short", "long"} {
		row := "#tree [data-path=" + name + "]"
		doIn(t, ctx, browsertest.Click(row+" .name"), chromedp.WaitVisible(row+" .whole"))

		got := evaluateIn[string](t, ctx, `document.querySelector("`+row+`").innerText`)
		if strings.Contains(got, `\`) || !strings.Contains(got, "42)\n\tat shop.Main") {
			t.Errorf("the %s stack trace reads %q, want lines", name, got)
		}
	}

	// The test's browser hides scrollbars, so this checks that their room is reserved.
	doIn(t, ctx, browsertest.Click("[data-pane=raw]"), chromedp.WaitVisible("#hex"))
	const fits = `(() => {
		const hex = document.querySelector("#hex");
		return hex.scrollWidth === hex.clientWidth && getComputedStyle(hex).scrollbarGutter === "stable";
	})()`
	if !evaluateIn[bool](t, ctx, fits) {
		t.Error("the bytes have no room for a scrollbar")
	}
}
