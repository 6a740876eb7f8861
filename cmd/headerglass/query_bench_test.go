//go:build linux

package main

import (
	"bufio"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/programs"
)

// timed runs a command that must print want, as a line or in quotes. It also returns its peak RSS in MiB, sampled from the running
// process, because the figure that wait returns includes the memory of the process that started it.
func timed(b *testing.B, cmd *exec.Cmd, want string) (took time.Duration, peak float64) {
	var out, said strings.Builder
	cmd.Stdout = &out
	cmd.Stderr = &said
	start, done := time.Now(), make(chan error, 1)
	noError(b, cmd.Start())
	go func() { done <- cmd.Wait() }()
	for highWater := regexp.MustCompile(`VmHWM:\s*(\d+)`); ; {
		select {
		case err := <-done:
			if err != nil || !slices.Contains(strings.FieldsFunc(out.String(), func(r rune) bool { return r == '\n' || r == '"' }), want) {
				b.Fatalf("%s printed %q: %v: %s", cmd.Path, out.String(), err, &said)
			}
			return time.Since(start), peak
		case <-time.After(20 * time.Millisecond):
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid))
			if found := highWater.FindSubmatch(status); found != nil {
				kib, _ := strconv.ParseFloat(string(found[1]), 64)
				peak = kib / 1024
			}
		}
	}
}

// getMessagesToJQ counts as the management API and jq allow.
func (q *benchQueues) getMessagesToJQ(b *testing.B, queue string, n int, want string) time.Duration {
	login, err := url.Parse(q.url)
	noError(b, err)
	api, err := url.Parse(q.node.ManagementURL())
	noError(b, err)
	api.User = login.User
	start := time.Now()
	resp, err := http.Post(api.JoinPath("api/queues", q.vhost, queue, "get").String(), "application/json",
		strings.NewReader(fmt.Sprintf(`{"count":%d,"ackmode":"ack_requeue_true","encoding":"auto"}`, n)))
	noError(b, err)
	defer func() { _ = resp.Body.Close() }()
	jq := exec.CommandContext(b.Context(), programs.Need(b, "jq"), `map(select(.properties.headers.tenant == "t1")) | length`) // #nosec G204 -- the installed jq
	jq.Stdin = resp.Body
	timed(b, jq, want)
	return time.Since(start)
}

// BenchmarkQueryCount runs the built program, so that its start and its memory count.
func BenchmarkQueryCount(b *testing.B) {
	program := filepath.Join(b.TempDir(), "headerglass")
	noError(b, exec.CommandContext(b.Context(), "go", "build", "-o", program, ".").Run()) // #nosec G204 -- a temporary file
	q := startBenchQueues(b, rabbittest.Options{})
	count := func(queue string, n int) (time.Duration, float64) {
		defer q.awaitReady(b, queue, n)
		cmd := exec.CommandContext(b.Context(), program, "query", "--amqp", q.url, "--queue", queue, "--q", "tenant = t1", "--count") // #nosec G204 -- built above
		return timed(b, cmd, fmt.Sprint(n/4))
	}
	q.fill(b, "deep", 100_000, 1024)
	read, peak := count("deep", 100_000)
	bare, _ := timed(b, exec.CommandContext(b.Context(), program, "query", "--amqp", q.url, "--queue", "deep", "--count"), "100000") // #nosec G204 -- built above
	_, err := q.ch.QueueDelete("deep", false, false, false)
	noError(b, err)
	var ours, peer time.Duration
	for b.Loop() {
		q.fill(b, "q", 10_000, 1024)
		took, _ := count("q", 10_000)
		ours, peer = ours+took, peer+q.getMessagesToJQ(b, "q", 10_000, "2500")
		_, err := q.ch.QueueDelete("q", false, false, false)
		noError(b, err)
	}
	b.ReportMetric(ours.Seconds()/float64(b.N), "s/query")
	b.ReportMetric(peer.Seconds()/float64(b.N), "s/get-jq")
	b.ReportMetric(peer.Seconds()/ours.Seconds(), "query-x")
	b.ReportMetric(peak, "peak-MiB")
	b.ReportMetric(bare.Seconds(), "s/bare-count")
	b.ReportMetric(bare.Seconds()/read.Seconds(), "bare-over-read")
}

// BenchmarkBodyField counts by a field in the middle of a million bodies. Each round names another field,
// so that no index answers it.
func BenchmarkBodyField(b *testing.B) {
	const n, fields = 1_000_000, 8
	item := `{"sku":"SKU-000123","name":"Stainless steel bottle","quantity":2,"price":19.99},`
	items := strings.Repeat(item, 5) + item[:len(item)-1]
	a := archive.New(archive.Config{MaxBytes: 2 << 30})
	path := filepath.Join(b.TempDir(), "bodies.jsonl")
	file, err := os.Create(path) // #nosec G304 -- a temporary file
	noError(b, err)
	lines, w := bufio.NewWriter(file), a.Writer()
	for i := range n {
		body := fmt.Appendf(nil, `{"items":[%s],"order":{`, items)
		for f := range fields {
			body = fmt.Appendf(body, `"f%d":"A-%d",`, f, i%1000)
		}
		body = fmt.Appendf(body, `"n":%d},"gifts":[%s]}`, i, items[len(item):])
		size := uint64(len(body))
		w.Begin(&wire.Delivery{Header: wire.AppendContentHeaderPayload(nil, size), BodySize: size}, time.Now())
		w.Body(body)
		w.Commit()
		_, _ = lines.Write(append(body, '\n'))
	}
	noError(b, lines.Flush())
	noError(b, file.Close())
	var ours, peer time.Duration
	for round := 0; b.Loop(); round++ {
		f, err := query.Compile(fmt.Sprintf("$body.order.f%d = 'A-471'", round%fields))
		noError(b, err)
		start := time.Now()
		if got, err := f.Count(b.Context(), a.Snapshot(), query.PageRequest{}); err != nil || got.Matched != n/1000 {
			b.Fatal(got.Matched, err)
		}
		ours += time.Since(start)
		program := fmt.Sprintf(`[inputs | select(.order.f%d == "A-471") | 1] | length`, round%fields)
		took, _ := timed(b, exec.CommandContext(b.Context(), programs.Need(b, "jq"), "-n", program, path), fmt.Sprint(n/1000)) // #nosec G204 -- constants
		peer += took
	}
	b.ReportMetric(ours.Seconds()/float64(b.N), "s/field")
	b.ReportMetric(peer.Seconds()/float64(b.N), "s/jq")
	b.ReportMetric(peer.Seconds()/ours.Seconds(), "field-x")
}
