package web

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
	"github.com/headerglass/headerglass/web/eventually"
)

// messagesOfEverySize are, from the oldest: a short one, one with 60 headers, one with a long body, one with 22
// headers, and a short one again.
func messagesOfEverySize() []message {
	withHeaders := func(count int, body []byte) message {
		var fields []string
		for i := range count {
			fields = append(fields, fmt.Sprint("header-", i), "value")
		}
		return message{key: "order.paid", headers: table(fields...), props: textProperty("message_id", "m-1"), body: body}
	}

	short := jsonItems(1)
	return []message{withHeaders(2, short), withHeaders(60, short), withHeaders(5, jsonItems(3000)), withHeaders(22, short), withHeaders(3, short)}
}

// awaitPage waits until an expression has the wanted text. It needs none of the page's scripts, and outlasts a navigation.
func awaitPage(t *testing.T, ctx context.Context, expression, want string) {
	t.Helper()
	eventually.Equal(t, time.Minute, expression, func() string {
		got, err := chromedp.Run(ctx, chromedp.Evaluate[string]("String("+expression+")"))
		if err != nil {
			return err.Error()
		}
		return got
	}, want)
}

// awaitSection waits for a message whose tab is the section that begins at the top, just below the tabs if these stay in sight.
func awaitSection(t *testing.T, ctx context.Context, seq int, section string) {
	t.Helper()
	const position = `(() => {
		const article = document.querySelector("#inspector article");
		const head = article.querySelector(".message-head").getBoundingClientRect();
		const atTop = [...article.querySelectorAll(".headers, #properties, #body")]
			.find((section) => Math.abs(section.getBoundingClientRect().top - Math.max(head.bottom, 0)) < 2);
		const tabs = [article.querySelector(".panetabs [aria-current]").dataset.pane, new URL(location).searchParams.get("tab") ?? "headers"];
		return [article.dataset.seq, atTop && (atTop.id || "headers"), ...tabs].join(" ");
	})()`
	awaitPage(t, ctx, position, fmt.Sprintf("%d %[2]s %[2]s %[2]s", seq, section))
}

func TestBrowserShowsAMessageInOneView(t *testing.T) {
	testtier.Exhaustive(t)
	f := fixtureWith(t, messagesOfEverySize())
	ctx := openOnLaptop(t, f, "/?view=list")
	site := evaluateIn[string](t, ctx, "location.origin")
	const ready = `!!document.querySelector("#rows [tabindex='0'], #tree [tabindex='0']")`
	open := func(t *testing.T, path string) {
		t.Helper()
		doIn(t, ctx, chromedp.Navigate(site+path), until(ready))
	}
	press := func(t *testing.T, section string) {
		t.Helper()
		doIn(t, ctx, browsertest.Click("[data-pane="+section+"]"))
	}
	inSight := func(selector string) string {
		return `[...document.querySelectorAll("` + selector + `")].filter((e) => e.checkVisibility() && e.getBoundingClientRect().bottom <= innerHeight).length`
	}

	t.Run("without a click", func(t *testing.T) {
		open(t, "/m/5")
		awaitPage(t, ctx, inSight("#tree tbody tr, #properties tr, #body .content"), "5")
		browsertest.Axe(t, ctx, "a whole message")

		open(t, "/m/4")
		awaitPage(t, ctx, inSight("#tree tbody tr"), "22")
	})

	t.Run("the next message opens at the same section", func(t *testing.T) {
		for _, section := range []string{"properties", "body"} {
			open(t, "/m/5")
			press(t, section)
			for seq := 5; seq > 1; seq-- {
				awaitSection(t, ctx, seq, section)
				doIn(t, ctx, chromedp.KeyEvent("j"))
			}
			awaitSection(t, ctx, 1, section)

			doIn(t, ctx, browsertest.Click("#rows [data-seq='3'] a"))
			awaitSection(t, ctx, 3, section)
			doIn(t, ctx, browsertest.Focus("#older-message"), chromedp.KeyEvent(kb.Enter))
			awaitSection(t, ctx, 2, section)

			press(t, "headers")
			awaitSection(t, ctx, 2, "headers")
			evaluateIn[any](t, ctx, "history.back()")
			awaitSection(t, ctx, 2, section)
		}
	})

	t.Run("scrolling chooses the section", func(t *testing.T) {
		open(t, "/m/2?view=full")
		evaluateIn[any](t, ctx, `void document.querySelector("#inspector").scrollTo(0, 1e6)`)
		awaitSection(t, ctx, 2, "body")
		doIn(t, ctx, browsertest.Click("#older-message"))
		awaitSection(t, ctx, 1, "body")

		press(t, "raw")
		awaitPage(t, ctx, inSight("#properties, #body .content"), "0")
		press(t, "properties")
		awaitSection(t, ctx, 1, "properties")
	})

	t.Run("the rest of a body appears in place", func(t *testing.T) {
		open(t, "/m/3?tab=body")
		awaitSection(t, ctx, 3, "body")
		evaluateIn[any](t, ctx, `void document.querySelector("#inspector").scrollTo(0, 1e6)`)
		const scrolled = `document.querySelector("#inspector").scrollTop`
		before := evaluateIn[string](t, ctx, "String("+scrolled+")")

		doIn(t, ctx, browsertest.Click("#body > .turn a"), until(`document.querySelector("#body").innerText.includes("A-02999")`))
		awaitPage(t, ctx, scrolled, before)
	})

	t.Run("arrow keys", func(t *testing.T) {
		open(t, "/m/5")
		doIn(t, ctx, chromedp.KeyEvent(kb.Escape), chromedp.KeyEvent(kb.ArrowDown+kb.ArrowDown+kb.ArrowUp+kb.Enter))
		awaitSection(t, ctx, 4, "headers")
		doIn(t, ctx, chromedp.KeyEvent(kb.ArrowDown+kb.ArrowDown))
		awaitSection(t, ctx, 2, "headers")

		doIn(t, ctx, browsertest.Click("#tree tbody .name"), chromedp.KeyEvent(kb.ArrowDown))
		awaitPage(t, ctx, `document.activeElement.dataset.path`, "header-1")
		doIn(t, ctx, browsertest.Click(".title h1"), chromedp.KeyEvent(kb.ArrowDown))
		awaitPage(t, ctx, `document.querySelector("#inspector").scrollTop > 0 && document.querySelector("#rows .sel").dataset.seq`, "2")
	})

	t.Run("the help is one screen", func(t *testing.T) {
		open(t, "/?view=list")
		doIn(t, ctx, chromedp.KeyEvent("?"), chromedp.WaitVisible("#help"))
		awaitPage(t, ctx, `document.querySelector("#help").scrollHeight - document.querySelector("#help").clientHeight`, "0")
		browsertest.Axe(t, ctx, "the help")

		for _, example := range evaluateIn[[]string](t, ctx, `[...document.querySelectorAll("#help th a")].map((link) => link.getAttribute("href"))`) {
			f.in(t).get(example).want(http.StatusOK)
		}
	})

	t.Run("on a phone", func(t *testing.T) {
		if err := browsertest.Viewport(ctx, 390, 720, "light"); err != nil {
			t.Fatal(err)
		}
		open(t, "/m/5")
		press(t, "body")
		awaitSection(t, ctx, 5, "body")
		doIn(t, ctx, browsertest.Click("#older-message"))
		awaitSection(t, ctx, 4, "body")
	})

	t.Run("without scripts", func(t *testing.T) {
		if err := browsertest.Viewport(ctx, 1280, 720, "light"); err != nil {
			t.Fatal(err)
		}
		if _, err := chromedp.Call(ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true}); err != nil {
			t.Fatal(err)
		}

		doIn(t, ctx, chromedp.Navigate(site+"/m/2?tab=body"))
		awaitSection(t, ctx, 2, "body")
		press(t, "properties")
		awaitSection(t, ctx, 2, "properties")
		doIn(t, ctx, browsertest.Click("#older-message"))
		awaitSection(t, ctx, 1, "properties")
	})
}

func TestBrowserSummaryCutsNoPart(t *testing.T) {
	testtier.Exhaustive(t)
	f := fixtureWith(t, []message{{key: "order.paid", props: textProperty("app_id", "the-checkout-service-of-the-northern-shop")}})
	ctx := openOnLaptop(t, f, "/m/1")
	const parts = `[...document.querySelector(".origin").children].map((part) => {
		const box = part.getBoundingClientRect(), frame = part.parentNode.getBoundingClientRect();
		if (box.top >= frame.bottom) return "-";
		return box.left >= frame.left - 1 && box.right <= frame.right + 1 && part.scrollWidth <= box.width + 1 ? "w" : "cut";
	}).join("")`

	// From 1600 px on, the sidebar stays, so the message is narrower there than at 1560.
	seenAt := func(widest, narrowest int64) (seen []string) {
		for width := widest; width >= narrowest; width -= 40 {
			if err := browsertest.Viewport(ctx, width, 720, "light"); err != nil {
				t.Fatal(err)
			}
			seen = append(seen, evaluateIn[string](t, ctx, parts))
		}
		return seen
	}

	if beside := seenAt(2200, 1600); slices.ContainsFunc(beside, func(parts string) bool { return strings.Contains(parts, "cut") }) {
		t.Errorf("beside the sidebar, publisher, time and number are %q, want none cut", beside)
	}
	if got := seenAt(1920, 1920)[0]; !strings.HasSuffix(got, "ww") {
		t.Errorf("at 1920 px they are %q, want the time and the number whole", got)
	}

	seen := append(seenAt(2200, 2000), seenAt(1560, 1000)...)
	if got, want := slices.Compact(seen), []string{"www", "-ww", "-w-", "--w"}; !slices.Equal(got, want) {
		t.Errorf("as the window narrows, publisher, time and number are %q, want %q (w: whole, -: left out)", got, want)
	}
}
