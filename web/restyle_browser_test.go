package web

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/tracing"
	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/browsertest"
)

// One careless :has() anywhere in the style sheets makes each arrival restyle the whole page. See app.css.
func TestBrowserANewRowRestylesFewElements(t *testing.T) {
	testtier.Exhaustive(t)
	ctx, cancel := context.WithTimeout(browsertest.Start(t), 5*time.Minute)
	defer cancel()
	f := newFixture(t)
	for i := range 50 {
		f.add(springMessage(i))
	}
	site := httptest.NewServer(f)
	defer site.Close()

	noError(t, browsertest.Viewport(ctx, 1280, 720, "light"))
	noError(t, chromedp.Do(ctx, chromedp.Navigate(site.URL)))
	cells, err := chromedp.Run(ctx, browsertest.Until[int](`document.querySelectorAll("#rows :is(th, td)").length`))
	noError(t, err)

	restyled := countRestyled(t, ctx, `const row = document.querySelector("#rows tr"); row.before(row.cloneNode(true))`)
	t.Logf("%d elements were restyled, and the list has %d cells", restyled, cells)
	if restyled == 0 || restyled > cells/2 {
		t.Errorf("want 1 to %d restyled elements", cells/2)
	}
}

// countRestyled returns the number of elements whose style Chromium computes again because of a script.
func countRestyled(t *testing.T, ctx context.Context, script string) (elements int) {
	t.Helper()
	// The page's own scripts cannot run between the two marks.
	const flushAndMark = `document.body.offsetWidth; console.timeStamp();`
	events := traceScript(t, ctx, flushAndMark+"{"+script+"}"+flushAndMark)

	var marks []float64
	for _, e := range events {
		if e.Name == "TimeStamp" {
			marks = append(marks, e.Time)
		}
	}
	if len(marks) != 2 {
		t.Fatalf("the trace has %d marks, want 2", len(marks))
	}

	for _, e := range events {
		if e.Name == "UpdateLayoutTree" && e.Time >= marks[0] && e.Time <= marks[1] {
			elements += e.Args.ElementCount
		}
	}
	return elements
}

type timelineEvent struct {
	Name string
	Time float64 `json:"ts"`
	Args struct{ ElementCount int }
}

func traceScript(t *testing.T, ctx context.Context, script string) []timelineEvent {
	t.Helper()
	var collected [][]byte
	complete := make(chan struct{})
	noError(t, chromedp.Listen(ctx, func(event any) {
		switch event := event.(type) {
		case *tracing.EventDataCollected:
			for _, value := range event.Value {
				collected = append(collected, value)
			}
		case *tracing.EventTracingComplete:
			close(complete)
		}
	}))

	timeline := &tracing.TraceConfig{IncludedCategories: []string{"devtools.timeline"}, ExcludedCategories: []string{"*"}}
	_, err := chromedp.Call(ctx, tracing.Start, tracing.StartParams{TraceConfig: timeline})
	noError(t, err)
	noError(t, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](script)))
	_, err = chromedp.Call(ctx, tracing.End, cdp.Empty{})
	noError(t, err)

	select {
	case <-complete:
	case <-ctx.Done():
		t.Fatal("the trace has not ended")
	}

	events := make([]timelineEvent, len(collected))
	for i, text := range collected {
		noError(t, json.Unmarshal(text, &events[i]))
	}
	return events
}
