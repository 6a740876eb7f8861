package main

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/heapprofiler"
	"github.com/chromedp/cdproto/memory"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// timePaints sets window.elapsed to the milliseconds from the start of a load, or from a click, until the list is painted.
// A task that is posted from a frame's callback runs once that frame is painted.
const timePaints = `{
	let start = 0;
	const note = () => requestAnimationFrame(() => {
		const channel = new MessageChannel();
		channel.port1.onmessage = () => (window.elapsed = performance.now() - start);
		channel.port2.postMessage(0);
	});
	addEventListener("click", (click) => ([start, window.elapsed] = [click.timeStamp, 0]), { capture: true });
	addEventListener("DOMContentLoaded", note);
	addEventListener("list", note);
}`

// BenchmarkTick times a tick in the sidebar until its list is painted, in turns with a load of the same URL.
//
//	go test -run '^$' -bench Tick -benchtime 20x ./cmd/headerglass
//
// On 2 cores of an AMD EPYC, a tick takes 1.0 times as long as the load.
func BenchmarkTick(b *testing.B) {
	site, end := startPicking(b, "demo", "--single", "--rate", "0", "--messages", "3000")
	defer end()
	ctx := browsertest.Start(b)
	noError(b, browsertest.Viewport(ctx, 1440, 900, "light"))
	_, err := chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: timePaints})
	noError(b, err)

	noError(b, chromedp.Do(ctx, navigate(site+"/?facet=tenant")))
	_, err = chromedp.Run(ctx, browsertest.Until[bool](`document.querySelector("#total").textContent.includes("3,000")`))
	noError(b, err)
	timeTickAndLoad(ctx, b) // fills the caches

	var ticks, loads []float64
	for b.Loop() {
		tick, load := timeTickAndLoad(ctx, b)
		ticks = append(ticks, tick)
		loads = append(loads, load)
	}

	median := func(times []float64) float64 { return slices.Sorted(slices.Values(times))[len(times)/2] }
	b.ReportMetric(median(ticks)/median(loads), "tick/load")
	b.ReportMetric(median(ticks), "tick-ms")
	b.ReportMetric(median(loads), "load-ms")
}

// timeTickAndLoad ticks or unticks the first value, and then loads the URL that this has led to.
func timeTickAndLoad(ctx context.Context, b *testing.B) (tick, load float64) {
	painted := func() float64 {
		elapsed, err := chromedp.Run(ctx, browsertest.Until[float64](isSettled+" && window.elapsed"))
		noError(b, err)
		return elapsed
	}

	noError(b, chromedp.Do(ctx, browsertest.Click("#facet [aria-label=Values] .check")))
	tick = painted()

	url, err := chromedp.Run(ctx, chromedp.Evaluate[string]("(window.elapsed = 0, location.href)"))
	noError(b, err)
	noError(b, chromedp.Do(ctx, navigate(url)))
	return tick, painted()
}

// pageSize is what a page holds after a garbage collection.
type pageSize struct {
	Listeners, Nodes int64
	HeapKiB          float64
}

func (u *listUser) measure() pageSize {
	u.t.Helper()
	u.shows("")
	for range 3 { // the DOM and the scripts are collected in turns
		_, err := chromedp.Call(u.ctx, heapprofiler.CollectGarbage, cdp.Empty{})
		noError(u.t, err)
	}

	counters, err := chromedp.Call(u.ctx, memory.GetDOMCounters, cdp.Empty{})
	noError(u.t, err)
	heap, err := chromedp.Call(u.ctx, runtime.GetHeapUsage, cdp.Empty{})
	noError(u.t, err)
	return pageSize{counters.JsEventListeners, counters.Nodes, heap.UsedSize / 1024}
}

func TestNodeManyClicksLeaveNothingBehind(t *testing.T) {
	testtier.Exhaustive(t)
	const (
		clicks       = 500
		warmUpClicks = 100 // scripts are loaded and compiled
		tolerance    = 1.1
		// The compiler goes on optimizing. A leaked list would take more than this in a few clicks.
		heapToleranceKiB = 1024
	)

	_, site := serveFailedOrders(t)
	u := visitList(t, site, "")
	check := func(value string) string { return valueLine(value) + `.querySelector(".check")` }
	// The second row of acme is of eu, so its message stays open.
	round := []string{
		check("acme"), rowCell(1), check("eu"), nameLink("i"), nameLink("i"), `document.querySelector("#close")`,
		sortLink, `document.querySelector("#shown a")`, check("eu"), check("acme"),
	}

	var early pageSize
	for i := range clicks {
		if i == warmUpClicks {
			early = u.measure()
		}
		// browsertest.Click would add listeners of its own.
		element := round[i%len(round)]
		u.runScript(element + `.scrollIntoView({ block: "nearest" })`)
		u.clickOver(element)
		u.awaitTrue(fmt.Sprint("the result of click ", i), `!("updating" in document.documentElement.dataset) && !walk.requests.size`)
	}

	late := u.measure()
	t.Logf("after %d clicks %+v, after %d %+v", warmUpClicks, early, clicks, late)
	if float64(late.Listeners) > tolerance*float64(early.Listeners) || float64(late.Nodes) > tolerance*float64(early.Nodes) ||
		late.HeapKiB > early.HeapKiB+heapToleranceKiB {
		t.Error("the page has kept growing")
	}

	u.hasLoaded(0)
	if got, want := u.gate.lists.Load(), int32(clicks*8/10); got < want {
		t.Errorf("got %d requests for a list, want at least %d: clicks have missed", got, want)
	}
	eventual(t, "one websocket is open", func() bool { return u.gate.websockets.Load() == 1 })
}
