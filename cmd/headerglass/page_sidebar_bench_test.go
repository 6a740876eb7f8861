package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/demoserver"
)

// BenchmarkSidebar times the sidebar on a million orders, in turns with release 84886e1, which it builds. There, each
// case has the same header open, and nothing else.
func BenchmarkSidebar(b *testing.B) {
	dir := buildNowAndThen(b, "84886e1")
	now := serveMillion(b, filepath.Join(dir, "now"))
	then := serveMillion(b, filepath.Join(dir, "then"))

	const filter = "q=region%3D'eu-west-1'"
	for _, c := range []struct{ name, now, then string }{
		{"none-open", "?" + filter, "?" + filter},
		{"few-values", "summary?facet=region&" + filter, "summary?facet=region&" + filter},
		{"search", "summary?facet=traceparent&among=traceparent&contain=ABC1", "summary?facet=traceparent"},
		{"range", "summary?facet=amount&q=amount+BETWEEN+100+AND+300", "summary?facet=amount"},
		{"unique-range", "summary?facet=x-published-ms&q=x-published-ms>%3D1", "summary?facet=x-published-ms"},
		{"nested", "summary?facet=context&facet=" + url.QueryEscape(`"context".channel`), "summary?facet=context"},
		{"array", "summary?facet=x-death", "summary?facet=x-death"},
		{"nested-array", "summary?facet=x-death&facet=x-death[*].reason", "summary?facet=x-death"},
	} {
		b.Run(c.name, func(b *testing.B) { timeInTurns(b, 5, now+c.now, then+c.then) })
	}
}

// BenchmarkBodySection times the sidebar's section Body on 200,000 JSON bodies of 1 KiB, in turns with release 20fe613, which
// it builds. That has no such section, so it shows the same page without one, and a field without the object around it.
//
// On 2 cores of an AMD EPYC, the open section makes a page take 1.1 to 1.3 times as long. A field's values take about
// 40 ms once it has an index.
func BenchmarkBodySection(b *testing.B) {
	dir := buildNowAndThen(b, "20fe613")
	now, pid := serveBodies(b, filepath.Join(dir, "now"))
	then, _ := serveBodies(b, filepath.Join(dir, "then"))

	const (
		filter = "q=$body.pattern%3D'deal.won'"
		field  = "facet=$body.data.tenant"
	)
	for _, c := range []struct{ name, now, then string }{
		{"closed", "?bodyfields=0", "?view=list"},
		{"open", "?bodyfields=1", "?view=list"},
		{"closed-filtered", "?bodyfields=0&" + filter, "?" + filter},
		{"open-filtered", "?bodyfields=1&" + filter, "?" + filter},
		{"field", "summary?bodyfields=0&" + field, "summary?" + field},
		{"field-in-its-object", "summary?bodyfields=1&facet=$body.data&" + field, "summary?" + field},
	} {
		b.Run(c.name, func(b *testing.B) {
			timeInTurns(b, 51, now+c.now, then+c.then)
			reportPeakRSS(b, pid)
		})
	}
}

// timeInTurns reports the median times of two URLs, and their ratio.
func timeInTurns(b *testing.B, turns int, now, then string) {
	var nowTimes, thenTimes []float64
	for b.Loop() {
		for range turns {
			nowTimes = append(nowTimes, timeWholeAnswer(b, now))
			thenTimes = append(thenTimes, timeWholeAnswer(b, then))
		}
	}

	slices.Sort(nowTimes)
	slices.Sort(thenTimes)
	middle := len(nowTimes) / 2
	b.ReportMetric(nowTimes[middle]/thenTimes[middle], "now/then")
	b.ReportMetric(nowTimes[middle], "ms")
	b.ReportMetric(thenTimes[middle], "then-ms")
}

// reportPeakRSS reports nothing on systems other than Linux.
func reportPeakRSS(b *testing.B, pid int) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return
	}

	_, line, _ := strings.Cut(string(status), "VmHWM:")
	var kib float64
	_, err = fmt.Sscan(line, &kib)
	noError(b, err)
	b.ReportMetric(kib/1024, "peak-MiB")
}

func serveBodies(b *testing.B, binary string) (site string, pid int) {
	const size = 1024

	data := newOrdinaryData(0)
	return serveDrained(b, binary, "384MiB", 200_000, func(i int) demoserver.Message {
		body := strings.TrimSuffix(data.contactEvent(i).body, "}}") + `,"history":[`
		for len(body) < size-100 {
			body += fmt.Sprintf(`{"by":%q,"step":%d},`, data.hex(24), len(body))
		}
		body += `{"note":"`
		body += strings.Repeat("n", size-len(body)-len(`"}]}}`)) + `"}]}}`

		return demoserver.Message{RoutingKey: "crm", Header: wire.AppendContentHeaderPayload(nil, size), Body: []byte(body)}
	})
}

func serveMillion(b *testing.B, binary string, flags ...string) (site string) {
	data := newOrdinaryData(0)
	site, _ = serveDrained(b, binary, "2GiB", 1_000_000, func(i int) demoserver.Message {
		data.now = ordinaryStart().Add(time.Duration(i) * time.Millisecond)
		m := data.order(i)
		m.headers["x-death"] = []any{map[string]any{
			"queue": "billing", "reason": data.oneOf("rejected expired"), "count": int64(1), "time": data.now,
			"exchange": m.exchange, "routing-keys": []any{m.key},
		}}

		headers := wire.Property{Name: "headers", Raw: encode.Table(func(e *encode.Encoder) { encodeFields(e, m.headers) })}
		header := wire.AppendContentHeaderPayload(nil, uint64(len(m.body)), headers)
		return demoserver.Message{RoutingKey: m.key, Header: header, Body: []byte(m.body)}
	}, flags...)
	return site
}

// serveDrained returns once the binary has stored so many messages.
func serveDrained(
	b *testing.B, binary, memory string, messages int, next func(int) demoserver.Message, flags ...string,
) (site string, pid int) {
	endpoint, err := demoserver.Listen("127.0.0.1:0", demoserver.Config{})
	noError(b, err)
	b.Cleanup(func() { _ = endpoint.Close() })
	endpoint.Declare("q")

	args := []string{"--amqp", endpoint.URL(), "--queue", "q", "--mode", "drain", "--accept", "loss", "--memory", memory}
	site, pid, stop := startProcess(b, binary, append(args, flags...)...)
	b.Cleanup(stop)

	for i := range messages {
		noError(b, endpoint.Publish(b.Context(), "q", next(i)))
	}
	for left, _ := endpoint.Queue("q"); left.Ready+left.Unsettled > 0; left, _ = endpoint.Queue("q") {
		time.Sleep(100 * time.Millisecond)
	}
	return site, pid
}

// timeWholeAnswer returns the milliseconds until a page or a summary comes whose counts are complete.
func timeWholeAnswer(b *testing.B, address string) float64 {
	start := time.Now()
	for range 100 {
		resp, err := http.Get(address) // #nosec G107 -- the benchmark's own server
		noError(b, err)
		page, err := io.ReadAll(resp.Body)
		noError(b, err)
		noError(b, resp.Body.Close())

		if bytes.Contains(page, []byte("aria-expanded")) && !bytes.Contains(page, []byte("data-summary=")) {
			return time.Since(start).Seconds() * 1000
		}
	}
	b.Fatalf("%s has no sidebar, or its counts keep timing out", address)
	return 0
}
