package web

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// headPlaces names each visible heading with its top left corner.
const headPlaces = `[...document.querySelectorAll(".rows th.col")].filter((head) => head.offsetWidth)
	.map((head) => { const { x, y } = head.getBoundingClientRect(); return head.dataset.column + "@" + Math.round(x) + "," + Math.round(y) }).join(" ")`

// driftingQueue has other types, lengths and headers in its older messages, for which other columns would be chosen.
func driftingQueue(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t)
	for i := range 60 {
		f.add(message{key: "legacy", headers: table("tenant", "a", "batch", nth(i, "x", "y")), body: []byte("old")})
	}
	for i := range 60 {
		f.add(springMessage(i))
	}
	return f
}

func awaitColumnScript(t *testing.T, ctx context.Context) {
	t.Helper()
	awaitScript(t, ctx, "columns")
}

// awaitScript waits until a module has run that the page loads later.
func awaitScript(t *testing.T, ctx context.Context, name string) {
	t.Helper()
	doIn(t, ctx, chromedp.Evaluate[chromedp.Void](`{ window.scriptRun = false;
		const loaded = () => performance.getEntriesByType("resource").find((entry) => entry.name.includes("/`+name+`."));
		const wait = () => (loaded() ? import(loaded().name).then(() => (window.scriptRun = true)) : setTimeout(wait, 20));
		wait(); }`), until("window.scriptRun"))
}

func TestBrowserSortingAndPagingLeaveTheColumnsInPlace(t *testing.T) {
	testtier.Exhaustive(t)
	ctx := openOnLaptop(t, driftingQueue(t), "/")
	want := evaluateIn[string](t, ctx, headPlaces)
	check := func(after string) {
		t.Helper()
		if got := evaluateIn[string](t, ctx, headPlaces); got != want {
			t.Fatalf("after %s the columns are\n%s, want\n%s", after, got, want)
		}
	}

	at := evaluateIn[[2]float64](t, ctx, `(({ x, y }) => [x + 20, y + 14])(document.querySelector("[data-column=tenant]").getBoundingClientRect())`)
	samePoint := fmt.Sprintf(`{ element: document.querySelector("[data-column=tenant]"), x: %v, y: %v }`, at[0], at[1])
	for _, order := range []string{"ascending", "descending", "none"} {
		doIn(t, ctx, chromedp.Evaluate[chromedp.Void](`document.body.dataset.old = ""`), browsertest.ClickElement(samePoint))
		awaitNextPage(t, ctx)
		if got := evaluateIn[string](t, ctx, `document.querySelector("[data-column=tenant]").ariaSort`); got != order {
			t.Fatalf("the click sorts %s, want %s", got, order)
		}
		check("sorting " + order)
	}

	for _, link := range []string{"[rel=next]", "[rel=next]", "[rel=prev]", ".turn > a"} {
		clickToLoad(t, ctx, ".pager "+link)
		check("paging by " + link)
	}
}

func TestBrowserTheListOfACauseStaysInView(t *testing.T) {
	testtier.Exhaustive(t)
	f := newCause(t)
	f.addFailures(40, time.Second, castStack, true)
	ctx := openOnLaptop(t, f, f.get("/failures").link("cause"))
	doIn(t, ctx, chromedp.Evaluate[chromedp.Void](`scrollTo(0, document.body.scrollHeight)`))
	want := evaluateIn[string](t, ctx, headPlaces)

	for _, control := range []string{"#older a", "th.col .by"} {
		awaitColumnScript(t, ctx)
		clickToLoad(t, ctx, control)
		awaitColumnScript(t, ctx)
		if got := evaluateIn[string](t, ctx, headPlaces); got != want {
			t.Fatalf("after a click on %s the columns are\n%s, want\n%s", control, got, want)
		}
	}
}

func TestBrowserAddingAColumnChangesNoOtherCell(t *testing.T) {
	testtier.Exhaustive(t)
	// Each cell as its markup and width, by column. The body takes what is left, so it only has to stay in view.
	// A column that has grown into spare room gives that back, and keeps its own steps.
	const cells = `Object.fromEntries([...document.querySelectorAll(".rows th.col")].filter((head) => head.offsetWidth).map((head) => [
		head.dataset.column,
		[head.matches(".text") ? head.offsetWidth > 90 && head.getBoundingClientRect().right <= innerWidth
			: head.matches(".grows") ? head.className.match(/ w\d+/) : head.offsetWidth,
			...[...document.querySelectorAll("#rows tr")].map((row) => row.cells[head.cellIndex].innerHTML)].join(" "),
	]))`

	ctx := openOnLaptop(t, driftingQueue(t), "/")
	for _, name := range []string{"X-Request-ID", "region"} {
		before := evaluateIn[map[string]string](t, ctx, cells)
		link := fmt.Sprintf(`#names [aria-label="Show %s as a column"]`, name)
		awaitColumnScript(t, ctx)
		doIn(t, ctx, browsertest.Focus("#names li:has("+strings.TrimPrefix(link, "#names ")+") .has"))
		clickToLoad(t, ctx, link)

		after := evaluateIn[map[string]string](t, ctx, cells)
		if len(after) != len(before)+1 || !strings.HasPrefix(after["$body"], "true") {
			t.Errorf("with %s: %d columns and the body %.5s, want %d and true", name, len(after), after["$body"], len(before)+1)
		}
		for path, want := range before {
			if after[path] != want {
				t.Errorf("adding %s changes %s to\n%.200s, want\n%.200s", name, path, after[path], want)
			}
		}
	}
}

func TestBrowserAFullListScrollsForOneMoreColumn(t *testing.T) {
	testtier.Exhaustive(t)
	f := newFixture(t)
	for i := range 50 {
		long := strings.Repeat(nth(i, "x", "y"), 28)
		f.add(message{headers: table("a", long, "b", long, "c", long, "d", long, "e", long), body: fmt.Append(nil, i)})
	}
	ctx, load := startAt1280x800(t, f)
	load("/?cols=a,b,c")

	const widths = `[...document.querySelectorAll(".rows th.col:not(.text)")].map((head) => head.offsetWidth)`
	for _, name := range []string{"d", "e"} {
		before := evaluateIn[[]int](t, ctx, widths)
		link := fmt.Sprintf(`[aria-label="Show %s as a column"]`, name)
		awaitColumnScript(t, ctx)
		doIn(t, ctx, browsertest.Focus("#names li:has("+link+") .has"))
		clickToLoad(t, ctx, "#names "+link)

		if after := evaluateIn[[]int](t, ctx, widths); !slices.Equal(after[:len(after)-1], before) {
			t.Errorf("with %s the widths are %v, want %v and one more", name, after, before)
		}
	}
	awaitPage(t, ctx, `document.querySelector("#scroll").scrollWidth > document.querySelector("#scroll").clientWidth`, "true")
}

func TestBrowserRowsDifferBesideAnOpenMessage(t *testing.T) {
	testtier.Exhaustive(t)
	// Few of these messages say when they were sent. What a row shows: the letters that lie within their cell.
	const looks = `[...document.querySelectorAll("#rows [data-seq]")].map((row) => [...row.querySelectorAll(".time, .col")].map((cell) => {
		const box = cell.getBoundingClientRect();
		const texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT);
		const range = new Range();
		let seen = "";
		while (texts.nextNode()) {
			for (let i = 0; i < texts.currentNode.length; i++) {
				range.setStart(texts.currentNode, i);
				range.setEnd(texts.currentNode, i + 1);
				const { left, right, width } = range.getBoundingClientRect();
				if (width && left >= box.left + 7 && right <= box.right + 1) seen += texts.currentNode.data[i];
			}
		}
		return seen;
	}).join("|"))`

	ctx := browsertest.Start(t)
	if err := browsertest.Viewport(ctx, 1280, 720, "light"); err != nil {
		t.Fatal(err)
	}

	queues := append(sampleQueues(t, 1, 30), narrowDifferences(seededRandom(1), 30)...)
	for name, next := range map[string]func(int) message{"Spring": springMessage, "Celery": celeryMessage} {
		queue := sampleQueue{name: name}
		for i := range 30 {
			queue.messages = append(queue.messages, next(i))
		}
		queues = append(queues, queue)
	}

	for _, queue := range queues {
		t.Run(queue.name, func(t *testing.T) {
			site := httptest.NewServer(fixtureWith(t, queue.messages))
			defer site.Close()
			doIn(t, ctx, chromedp.Navigate(site.URL+"/m/1?time=sent"))
			shown := evaluateIn[[]string](t, ctx, looks)
			doIn(t, ctx, chromedp.Navigate("about:blank"))

			different := 0
			for i, m := range queue.messages {
				// The retries of one order differ in no single field.
				isTwin := func(other message) bool {
					return reflect.DeepEqual(m, other) || (queue.name == "orders.retry" && bytes.Equal(m.body, other.body))
				}
				if !slices.ContainsFunc(queue.messages[:i], isTwin) {
					different++
				}
			}

			if queue.name == "recorded .NET" {
				different -= 3 // only a checksum tells EasyNetQ's four errors apart, and it must not displace the body
			}

			// Where no single field tells all messages apart, the best one misses a few.
			if got := len(slices.Compact(slices.Sorted(slices.Values(shown)))); 10*got < 9*different {
				t.Errorf("%d different messages give %d different rows: %q", different, got, shown)
			}
		})
	}
}

func TestBadgesShowWhereAColumnsTypesDiffer(t *testing.T) {
	f := newFixture(t)
	for i := range 60 {
		f.add(message{headers: encode.Table(func(e *encode.Encoder) {
			e.Str("tenant", nth(i, "acme", "globex"))
			if i < 58 {
				e.Str("retries", nth(i, "1", "2"))
			} else {
				e.Bytes("retries", []byte("x"))
			}
		})})
	}

	badges := func(page *response) (n int) {
		for cell := range page.want(http.StatusOK).html().Descendants() {
			if isWideColumn(cell) && cell.FirstChild != nil && cell.FirstChild.Data == "b" {
				n++
			}
		}
		return n
	}
	if got := badges(f.get("/?cols=tenant")); got != 0 {
		t.Errorf("a column of one type has %d badges, want 0", got)
	}

	first := f.get("/")
	if got := badges(first); got != 50 {
		t.Errorf("two columns, one of which is mixed, have %d badges, want 50", got)
	}
	if got := badges(f.get(linkIn(t, first.html(), "href", "before=").String())); got != 10 {
		t.Errorf("the next page has %d badges, want 10", got)
	}
}

func TestAListOfFailuresShowsTheirException(t *testing.T) {
	f := newFixture(t)
	for i := range 30 {
		f.add(message{headers: table("x-exception-message", "Connection refused", "x-original-routingKey", "k",
			"x-exception-stacktrace", "java.net.ConnectException: Connection refused\n\tat shop.Main.run(Main.java:7)",
			"a", nth(i, "1", "2"), "b", nth(i/2, "1", "2"), "c", nth(i/3, "1", "2"), "d", nth(i/4, "1", "2"), "e", nth(i/5, "1", "2"))})
	}

	for _, filter := range []string{"", "a AND b AND c AND d"} {
		if got := lastRow(t, f.get("/?view=list&q="+url.QueryEscape(filter))); !strings.Contains(got, "root_message=Connection refused") {
			t.Errorf("under the filter %q a row is %s, want the exception in it", filter, got)
		}
	}
}

func TestAForgottenLayoutIsChosenAnew(t *testing.T) {
	f := driftingQueue(t)
	if got, want := lastRow(t, f.get("/?layout=forgotten")), lastRow(t, f.get("/")); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestAddingAColumnKeepsTheOneThatTellsRowsApart(t *testing.T) {
	f := newFixture(t)
	for i := range 30 {
		f.add(message{headers: table("kind", nth(i, "a", "b"), "order", fmt.Sprint(100+i), "total", fmt.Sprint(5000+i), "region", "eu")})
	}
	spareOf := func(page *response) (paths []string) {
		for n := range page.want(http.StatusOK).html().Descendants() {
			if path, ok := attr(n, "data-column"); ok && !isWideColumn(n) {
				paths = append(paths, path)
			}
		}
		return paths
	}

	first := f.get(withoutTimes + "&cols=kind")
	token, _ := attr(find(first.html(), "id", "live"), "data-layout")
	next := withoutTimes + "&layout=" + token
	for _, page := range []*response{first, f.get(next + "&cols=kind,region")} {
		if got := spareOf(page); !slices.Equal(got, []string{"order"}) {
			t.Errorf("a narrow list adds %v, want order", got)
		}
	}
}
