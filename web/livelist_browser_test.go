package web

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

const hangTimeout = time.Minute

// liveList is a page whose n-th message has the header n.
type liveList struct {
	handler http.Handler
	path    string
	add     func(n int)
}

// eachLiveList runs a test on each kind of list, because their rows' keys and their cursors differ.
func eachLiveList(t *testing.T, test func(t *testing.T, ctx context.Context, list liveList)) {
	t.Helper()
	ctx := browsertest.Start(t)
	if err := browsertest.Viewport(ctx, 1280, 720, "light"); err != nil {
		t.Fatal(err)
	}

	t.Run("the only queue", func(t *testing.T) {
		f := newFixture(t, func(c *Config, _ *archive.Config) { c.Now = time.Now })
		test(t, ctx, liveList{f, "/?cols=n", func(n int) { f.add(message{headers: table("n", fmt.Sprint(n))}) }})
	})
	t.Run("one queue of several", func(t *testing.T) {
		f := newSeveral(t, 0, func(c *Config) { c.Now = time.Now })
		test(t, ctx, liveList{f, "/s/orders/?cols=n", func(n int) { f.addTo(0, "n", fmt.Sprint(n)) }})
	})
	t.Run("all queues", func(t *testing.T) {
		f := newSeveral(t, 0, func(c *Config) { c.Now = time.Now })
		test(t, ctx, liveList{f, "/?cols=n", func(n int) { f.addTo(n%2, "n", fmt.Sprint(n)) }})
	})
}

func (l liveList) addAll(from, to int) {
	for n := from; n <= to; n++ {
		l.add(n)
	}
}

// open shows the list, and leaves it before its server ends.
func (l liveList) open(t *testing.T, ctx context.Context) {
	t.Helper()
	site := httptest.NewServer(l.handler)
	t.Cleanup(func() {
		doIn(t, ctx, chromedp.Navigate("about:blank"))
		site.Close()
	})
	doIn(t, ctx, chromedp.MouseEvent("mouseMoved", 5, 5), chromedp.Navigate(site.URL+l.path))
}

const shownNumbers = `[...document.querySelectorAll("#rows [data-seq] .col:not(.spare, .text)")].map((cell) => +cell.textContent)`

func firstRowIs(n int) browserStep { return until(fmt.Sprintf("%s[0] === %d", shownNumbers, n)) }

// clickToLoad presses a link by pointer, and waits until the next page has run its scripts.
func clickToLoad(t *testing.T, ctx context.Context, selector string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, hangTimeout)
	defer cancel()

	doIn(t, ctx, chromedp.Evaluate[chromedp.Void](`document.body.dataset.old = ""`), browsertest.Click(selector))
	awaitNextPage(t, ctx)
}

func awaitNextPage(t *testing.T, ctx context.Context) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, hangTimeout)
	defer cancel()

	doIn(t, ctx, chromedp.WaitReady("body:not([data-old])"), until(`document.readyState === "complete"`))
}

func TestBrowserOlderContinuesAfterArrivals(t *testing.T) {
	testtier.Exhaustive(t)
	eachLiveList(t, func(t *testing.T, ctx context.Context, list liveList) {
		list.addAll(1, 60)
		list.open(t, ctx)
		list.addAll(61, 63)
		doIn(t, ctx, firstRowIs(63))

		clickToLoad(t, ctx, "#older a")
		if got := fmt.Sprint(evaluateIn[[]int](t, ctx, shownNumbers)); got != "[10 9 8 7 6 5 4 3 2 1]" {
			t.Errorf("Older shows %s, want 10 to 1", got)
		}
	})
}

func TestBrowserGapLeadsToTheMessagesNotShown(t *testing.T) {
	testtier.Exhaustive(t)
	eachLiveList(t, func(t *testing.T, ctx context.Context, list liveList) {
		// The feed starts only after the burst, so that it gets all of it as one batch.
		burst := make(chan struct{})
		server := list.handler
		list.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/live") {
				<-burst
			}
			server.ServeHTTP(w, r)
		})

		list.addAll(1, 5)
		list.open(t, ctx)
		doIn(t, ctx, chromedp.WaitReady("#rows a[tabindex='0']"), browsertest.Click("#live"))
		list.addAll(6, 125)
		close(burst)
		doIn(t, ctx, until(`document.querySelector("#pill").textContent === "Show 120 new"`))

		// A tall window, because a burst keeps only a screenful of rows.
		if err := browsertest.Viewport(ctx, 1280, 2000, "light"); err != nil {
			t.Fatal(err)
		}
		doIn(t, ctx, browsertest.Click("#pill button"), firstRowIs(125))

		clickToLoad(t, ctx, "#rows .gap a")
		if got := evaluateIn[[]int](t, ctx, shownNumbers); len(got) == 0 || got[0] != 75 {
			t.Errorf("the gap leads to %v, want 75 and older", got)
		}
	})
}

func TestBrowserPollsWithoutWebsockets(t *testing.T) {
	testtier.Exhaustive(t)
	eachLiveList(t, func(t *testing.T, ctx context.Context, list liveList) {
		var attempts atomic.Int32
		arrived := make(chan struct{})
		server := list.handler
		list.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, "/live") {
				server.ServeHTTP(w, r)
				return
			}

			if attempts.Add(1) == 1 {
				<-arrived
			}
			http.Error(w, "a proxy without websockets", http.StatusBadGateway)
		})

		list.addAll(1, 40)
		list.open(t, ctx)
		list.addAll(41, 100)
		close(arrived)
		doIn(t, ctx, firstRowIs(100))

		clickToLoad(t, ctx, "#rows .gap a")
		if got := evaluateIn[[]int](t, ctx, shownNumbers); len(got) == 0 || got[0] != 50 {
			t.Errorf("the gap leads to %v, want 50 and older", got)
		}
	})
}

func TestBrowserPauseWithoutWebsocketsCountsEveryArrival(t *testing.T) {
	testtier.Exhaustive(t)
	eachLiveList(t, func(t *testing.T, ctx context.Context, list liveList) {
		server := list.handler
		list.handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header.Del("Upgrade")
			server.ServeHTTP(w, r)
		})

		list.addAll(1, 60)
		list.open(t, ctx)
		doIn(t, ctx, until(`document.querySelector("#live").innerText === "Every 5 s"`), browsertest.Click("#live"))
		list.addAll(61, 180)
		doIn(t, ctx, until(`document.querySelector("#pill").textContent === "Show 120 new"`), firstRowIs(60))

		doIn(t, ctx, browsertest.Click("#live"), firstRowIs(180))
		const accounted = `[...document.querySelectorAll("#rows .gap")].reduce((n, gap) => n + parseInt(gap.textContent), 0) + ` +
			shownNumbers + `.filter((n) => n > 60).length`
		if got := evaluateIn[int](t, ctx, accounted); got != 120 {
			t.Errorf("the new rows and their gaps make %d, want 120", got)
		}
	})
}

func TestACursorOutlivesItsMessageAmongSeveralQueues(t *testing.T) {
	f := newSeveral(t, 4)
	for range 2000 {
		f.addTo(0, "filler", strings.Repeat("x", 1000))
	}

	page := f.get("/?before=orders:2").want(http.StatusOK)
	if got, want := strings.Join(page.rows(), " "), "payments.dlq:2 payments.dlq:1"; got != want {
		t.Errorf("before an evicted message: %s, want %s", got, want)
	}
}
