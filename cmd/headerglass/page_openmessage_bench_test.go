package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/headerglass/headerglass/fieldtable/specimens"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/browsertest"
)

const clicksPerTurn = 12

// BenchmarkOpenMessage times a click on a row until the message is painted, in turns with release 694f3ea.
//
// It builds that release, which paints only the headers, and clicks in Chromium at 1280 × 720. The goal is a median of at
// most 1.5 times that release's. Each of these ratios is of 72 clicks in each version, on 2 cores of an Intel Xeon:
//
//	body                  1 KiB   64 KiB
//	JSON                  1.1     1.2
//	text in short lines   1.1     1.3
//	binary                1.2     1.3
//
//	go test -run '^$' -bench OpenMessage -benchtime 3x ./cmd/headerglass
func BenchmarkOpenMessage(b *testing.B) {
	dir := buildNowAndThen(b, "694f3ea")
	ctx := browsertest.Start(b)
	noError(b, browsertest.Viewport(ctx, 1280, 720, "light"))

	for _, kib := range []int{1, 64} {
		for _, format := range []string{"json", "text", "binary"} {
			b.Run(fmt.Sprintf("%s-%dKiB", format, kib), func(b *testing.B) {
				file := exportWithBody(b, bodyOfFormat(format, kib<<10))
				sites := map[string]string{}
				for _, name := range []string{"then", "now"} {
					site, stop := startBinary(b, filepath.Join(dir, name), "replay", file)
					defer stop()
					sites[name] = site
				}

				times := map[string][]float64{}
				for b.Loop() {
					for _, name := range []string{"then", "now", "now", "then"} {
						times[name] = append(times[name], timeClicks(ctx, b, sites[name])...)
					}
				}

				median := func(name string) float64 { return slices.Sorted(slices.Values(times[name]))[len(times[name])/2] }
				b.ReportMetric(median("now")/median("then"), "now/then")
				b.ReportMetric(median("now"), "ms")
				b.ReportMetric(median("then"), "then-ms")
			})
		}
	}
}

func bodyOfFormat(format string, size int) []byte {
	switch format {
	case "json":
		const end = `{}]}`
		body := []byte(`{"items":[`)
		for i := 0; len(body) < size-100; i++ {
			body = fmt.Appendf(body, `{"sku":"A-%d","count":%d,"price":9.95},`, i, i%7)
		}
		return slices.Concat(body, bytes.Repeat([]byte(" "), size-len(body)-len(end)), []byte(end))
	case "text":
		return bytes.Repeat([]byte("A-224,umbrella,1,9.95,EUR,north\n"), size)[:size]
	}

	body := make([]byte, size)
	rand.New(rand.NewSource(1)).Read(body) // #nosec G404 -- a seeded test
	return body
}

// exportWithBody writes messages with the headers of common frameworks, two ids and this body.
func exportWithBody(b *testing.B, body []byte) string {
	random := rand.New(rand.NewSource(1)) // #nosec G404 -- a seeded test
	var export bytes.Buffer
	for i := range clicksPerTurn + 1 {
		id := fmt.Appendf([]byte{8}, "%08d", i)
		header := wire.AppendContentHeaderPayload(nil, uint64(len(body)),
			wire.Property{Name: "headers", Raw: specimens.Mix(random)}, wire.Property{Name: "delivery_mode", Raw: []byte{2}},
			wire.Property{Name: "correlation_id", Raw: id}, wire.Property{Name: "message_id", Raw: id})
		noError(b, json.NewEncoder(&export).Encode(map[string]any{
			"received": "2026-03-01T12:00:00Z", "routing_key": "order.paid", "content_header_base64": header, "body_base64": body,
		}))
	}

	file := filepath.Join(b.TempDir(), "orders.jsonl")
	noError(b, os.WriteFile(file, export.Bytes(), 0o600))
	return file
}

// timeNextClick sets window.painted to a promise of milliseconds. A task that is posted from a frame's callback runs
// once that frame is painted.
const timeNextClick = `void (window.painted = new Promise((resolve) => {
	addEventListener("click", (click) => new MutationObserver((_, observer) => requestAnimationFrame(() => {
		observer.disconnect();
		const channel = new MessageChannel();
		channel.port1.onmessage = () => resolve(performance.now() - click.timeStamp);
		channel.port2.postMessage(0);
	})).observe(document.querySelector("#inspector"), { childList: true }), { once: true, capture: true });
}))`

// timeClicks opens one message after another. The first is not counted, because it also waits for the page's scripts and fonts.
func timeClicks(ctx context.Context, b *testing.B, site string) (milliseconds []float64) {
	noError(b, chromedp.Do(ctx, navigate(site+"?view=list"), chromedp.WaitReady("#rows [tabindex='0']")))

	for seq := range clicksPerTurn + 1 {
		noError(b, chromedp.Do(ctx, chromedp.Evaluate[chromedp.Void](timeNextClick), browsertest.Click(fmt.Sprintf(`#rows [data-seq="%d"] a`, seq+1))))
		elapsed, err := chromedp.Run(ctx, chromedp.Evaluate[float64]("window.painted", chromedp.EvalAwaitPromise))
		noError(b, err)
		milliseconds = append(milliseconds, elapsed)
	}
	return milliseconds[1:]
}
