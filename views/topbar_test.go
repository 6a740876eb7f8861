package views

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/static"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/views/viewtest"
)

// widestStatuses have the most words and buttons in the top bar.
func widestStatuses() []source.Status {
	lastWeek := viewtest.Now.AddDate(0, 0, -7)
	return []source.Status{
		{
			Mode: source.Peek, State: source.WindowFull, Held: 65000, Stored: 9, More: 1000, Scan: source.Scan{Releasable: true},
			Unread: 5,
		},
		{Mode: source.Peek, State: source.Consuming, Held: 100000, Stored: 9, DeliveryLimit: 20, Unread: 5, Scan: source.Scan{Releasable: true}},
		{
			Mode: source.Peek, State: source.Paused, Released: true, RefreshCounts: true, Stored: 9, DeliveryLimit: 20,
			ReadAt: lastWeek, ObservedAt: lastWeek,
		},
		{Mode: source.Peek, State: source.Ended, Resumable: true, RefreshCounts: true, Stored: 9, DeliveryLimit: 20},
		{
			Mode: source.Copy, State: source.Consuming, Sampling: &source.Sampling{}, Scan: source.Scan{SampleOffered: true},
			Kept: source.Kept{Rate: 50000},
		},
		{Mode: source.Drain, State: source.Consuming, Kept: source.Kept{Rate: 50000}},
	}
}

func TestTopBarNamesTheQueueOnOneLine(t *testing.T) {
	testtier.Exhaustive(t)
	b := newTab(t, 1280, 720)
	assets, err := static.New()
	if err != nil {
		t.Fatal(err)
	}

	var frames []shell.Frame
	for _, status := range widestStatuses() {
		for _, name := range []string{"payment-commands.dlq", strings.Repeat("warehouse.", 25) + "dlq"} {
			status.Name = name
			alone := shell.Frame{Assets: assets, Broker: status, Section: shell.SectionMessages, Queues: true, Token: "t", Now: viewtest.Now}
			several := alone
			several.SourceNames = []string{name, "other"}
			several.Links.Source = name
			frames = append(frames, alone, several)
		}
	}

	mux := newMux()
	mux.Handle("/", fixtureServer(t, silent, nil).Config.Handler)
	for i, frame := range frames {
		mux.HandleFunc("/bar"+strconv.Itoa(i), func(w http.ResponseWriter, r *http.Request) {
			_ = shell.Layout(frame, "page").Render(r.Context(), w)
		})
	}
	server := httptest.NewServer(mux)
	defer server.Close()

	for i, frame := range frames {
		b.do(chromedp.Navigate(server.URL+"/bar"+strconv.Itoa(i)), chromedp.WaitReady("#announce"))
		got := b.text(`(() => {
			const parts = [...document.querySelectorAll(".top > *, .broker > *:not(.trouble)")].filter((e) => e.offsetWidth > 0);
			const name = [...document.querySelectorAll(".queue, .chosen")].find((e) => e.checkVisibility());
			const end = name.lastElementChild;
			const below = parts.filter((e) => e.getBoundingClientRect().bottom > 44).map((e) => "below: " + e.innerText);
			const cut = end.scrollWidth > end.clientWidth || name.scrollWidth > name.clientWidth;
			return [...below, cut ? "cut" : name.textContent].join("; ")
		})()`)
		if got != frame.Broker.Name {
			t.Errorf("with the status %q: got %q, want only the queue's name", b.text(`document.querySelector("#status").innerText`), got)
		}
	}
}
