package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

func TestBrowserEnterOnATabMovesTheFocusToItsSection(t *testing.T) {
	testtier.Exhaustive(t)
	f := fixtureWith(t, []message{{headers: table("tenant", "acme"), props: textProperty("type", "t"), body: []byte(`{"id":1}`)}})
	ctx := openOnLaptop(t, f, "/m/1")
	enter := func(tab string) browserStep {
		return browsertest.SendKeys(fmt.Sprintf(".panetabs [data-pane=%s]", tab), kb.Enter)
	}
	isAt := func(path string) browserStep {
		return until(fmt.Sprintf(`document.activeElement?.closest("[data-path]")?.dataset.path === %q`, path))
	}

	doIn(t, ctx, until(`!!document.querySelector("#tree [tabindex='0']")`),
		enter("body"), isAt("$body.id"), enter("properties"), isAt("$type"), enter("headers"), isAt("tenant"),
		browsertest.Click(".panetabs [data-pane=readings]"),
		until(`!!document.querySelector("[data-shows=readings] [data-pane=readings]:focus")`), // before that, its links load a page
		enter("body"), isAt("$body.id"),
		browsertest.Click(".panetabs [data-pane=properties]"), until(`document.activeElement.dataset.pane === "properties"`))
}

func TestBrowserADownloadOfABodyThatHasLeftSpareMemorySaysWhy(t *testing.T) {
	testtier.Exhaustive(t)
	f := withSpareBodies(t)
	f.addBodies(1, 1<<20)
	ctx := openOnLaptop(t, f, "/m/1?view=full")
	if _, err := browsertest.Downloads(ctx, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	doIn(t, ctx, until(`document.body.textContent.includes("The download is complete")`))

	f.addBodies(2*exportedBodies, 1<<20)
	f.get("/m/1").want(http.StatusOK)
	doIn(t, ctx, browsertest.Click(".downloads summary"), browsertest.Click(".downloads .sheet [href*='body.bin']"),
		until(`/^Not downloaded: .*made room for newer messages/.test(document.querySelector(".not-downloaded")?.textContent)`))
}

func TestBrowserADownloadOfAnEvictedMessageSaysWhy(t *testing.T) {
	testtier.Exhaustive(t)
	f := fixtureWith(t, []message{{headers: table("tenant", "acme")}}, func(_ *Config, a *archive.Config) { a.MaxBytes = 1 << 20 })
	ctx := openOnLaptop(t, f, "/m/1?view=full")
	if _, err := browsertest.Downloads(ctx, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	doIn(t, ctx, until(`!!document.querySelector("#tree [tabindex='0']")`))

	for range 200 {
		f.add(message{body: []byte(strings.Repeat("x", 20_000))})
	}
	doIn(t, ctx, browsertest.Click("#download"),
		until(`/^Not downloaded: .*(evicted|no longer)/.test(document.querySelector(".not-downloaded")?.textContent)`))
}
