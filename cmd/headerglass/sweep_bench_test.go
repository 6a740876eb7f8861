//go:build linux

package main

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// sweep times jobs on a queue of dead letters, and on its exports.
type sweep struct {
	*benchQueues

	b            *testing.B
	program, dir string
	size         int
	took         map[string]time.Duration
}

const ofOneTenant = "tenant = 't3'"

// BenchmarkSweep times each command, page and export once on 10,000 and on 100,000 dead letters with 16 headers. A
// job's growth is the second time over the first. A zip file holds only a tenth of them.
func BenchmarkSweep(b *testing.B) {
	program := builtProgram(b)
	q := startBenchQueues(b, rabbittest.Options{})

	small := runSweep(b, q, program, 10_000)
	large := runSweep(b, q, program, 100_000)

	for b.Loop() { // it is too slow to repeat
	}
	for _, job := range slices.Sorted(maps.Keys(large)) {
		b.ReportMetric(1000*small[job].Seconds(), job+"-small-ms")
		b.ReportMetric(1000*large[job].Seconds(), job+"-ms")
		b.ReportMetric(large[job].Seconds()/small[job].Seconds(), job+"-growth")
	}
}

// runSweep returns the time of each job.
func runSweep(b *testing.B, q *benchQueues, program string, size int) map[string]time.Duration {
	s := newSweep(b, q, program, size)
	q.fillDeadLetters(b, size, 16)
	s.readQueue()
	s.readFiles()
	s.browse()
	s.act()
	return s.took
}

func newSweep(b *testing.B, q *benchQueues, program string, size int) *sweep {
	return &sweep{benchQueues: q, b: b, program: program, dir: b.TempDir(), size: size, took: map[string]time.Duration{}}
}

// note keeps the shortest time of a job that is repeated: whatever else the machine does can only add to it.
func (s *sweep) note(job string, start time.Time) {
	took := time.Since(start)
	s.took[job] = min(took, cmp.Or(s.took[job], took))
}

func (s *sweep) file(extension string) string { return filepath.Join(s.dir, "saved."+extension) }

func (s *sweep) command(job string, args ...string) {
	var said bytes.Buffer
	cmd := exec.CommandContext(s.b.Context(), s.program, args...) // #nosec G204 -- it was just built
	cmd.Stdout = io.Discard
	cmd.Stderr = &said

	start := time.Now()
	if err := cmd.Run(); err != nil {
		s.b.Fatalf("%s: %v: %s", job, err, &said)
	}
	s.note(job, start)
}

func (s *sweep) readQueue() {
	read := func(job, command string, flags ...string) {
		s.command(job, append([]string{command, s.url, "parcels.dlq"}, flags...)...)
		s.awaitReady(s.b, "parcels.dlq", s.size)
	}

	s.took["queue-discard"] = s.discard(s.b, "parcels.dlq", s.size)
	read("queue-count", "query", "--count", "-q", ofOneTenant)
	read("queue-list", "query")
	read("queue-failures", "query", "--failures")
	read("queue-export", "export", "--overwrite", "--out", s.file("jsonl"))
	read("queue-plan", "redrive", "--all", "--dry-run", "--journal", s.dir)
}

func (s *sweep) readFiles() {
	s.command("write-zip", "export", s.file("jsonl"), "--overwrite", "--out", s.file("zip"), "-q", ofOneTenant)
	for _, format := range []string{"parquet", "pcapng", "csv"} {
		s.command("write-"+format, "export", s.file("jsonl"), "--overwrite", "--out", s.file(format))
	}
	s.command("write-jsonl", "export", s.file("parquet"), "--overwrite", "--out", s.file("again.jsonl"))

	for _, format := range []string{"jsonl", "parquet", "zip", "pcapng"} {
		s.command("count-"+format, "query", s.file(format), "--count", "-q", ofOneTenant)
	}

	ask := func(job string, flags ...string) {
		s.command(job, append([]string{"query", s.file("parquet")}, flags...)...)
	}
	ask("file-limit", "--limit", "5")
	ask("file-list")
	ask("file-table", "--format", "table")
	ask("file-sort", "--sort", "weight-grams")
	ask("file-top", "--top", "depot")
	ask("file-body", "--count", "-q", "$body.price > 100")
	ask("file-search", "--count", "-q", "search('PCL-4711')")
	ask("file-failures", "--failures")
}

func (s *sweep) browse() {
	start := time.Now()
	site, stop := startBinary(s.b, s.program, "replay", s.file("jsonl"), "--query-budget", "1m", "--memory", "1GiB")
	defer stop()
	for !answerHas(s.b, site+"api/status", `"state":"replayed"`) {
		time.Sleep(10 * time.Millisecond)
	}
	s.note("replay", start)

	for _, page := range [][2]string{
		{"list", ""}, {"filter", "?q=tenant%3Dt3"}, {"search", "?q=PCL-4711"}, {"body", "?q=%24body.price%3E100"}, {"sorted", "?sort=weight-grams"},
		{"values", "?facet=depot"}, {"message", "m/5"}, {"failures", "failures"}, {"breakdown", "kinds"}, {"contract", "contract.json"},
	} {
		s.get("page-"+page[0], site+page[1])
	}

	causes, err := getWhole(site + "api/failures?explanations=0")
	noError(s.b, err)
	s.get("page-cause", site+"?cause="+inPage(causes, `"cause":"(\w+)"`))

	s.get("download-zip", site+"export.zip?q=tenant%3Dt3")
	for _, format := range []string{"jsonl", "parquet", "pcapng", "csv"} {
		s.get("download-"+format, site+"export."+format)
	}
}

func (s *sweep) get(job, address string) {
	request, err := http.NewRequestWithContext(s.b.Context(), http.MethodGet, address, http.NoBody)
	noError(s.b, err)
	request.Header.Set("Accept-Encoding", "identity")

	start := time.Now()
	resp, err := http.DefaultClient.Do(request)
	noError(s.b, err)
	defer func() { _ = resp.Body.Close() }()
	if _, err := io.Copy(io.Discard, resp.Body); err != nil || resp.StatusCode != http.StatusOK {
		s.b.Fatalf("%s: status %d, %v", job, resp.StatusCode, err)
	}
	s.note(job, start)
}

// act leaves every queue empty.
func (s *sweep) act() {
	act := func(verb, flags, filled string) {
		s.command(verb, slices.Concat([]string{verb, s.url}, strings.Fields(flags), []string{"--yes", "--journal", s.dir})...)
		s.awaitReady(s.b, filled, s.size)
	}
	purge := func(queue string) {
		_, err := s.ch.QueuePurge(queue, false)
		noError(s.b, err)
	}

	s.fill(s.b, "to", 0, 100)
	s.command("publish", "publish", s.url, "--to", "to", "--yes", s.file("jsonl"))
	s.awaitReady(s.b, "to", s.size)

	s.command("delete", "delete", s.url, "to", "--all", "--yes", "--journal", s.dir)
	act("restore", "last", "to")
	purge("to")

	act("move", "parcels.dlq --all --to to", "to")
	act("redrive", "to --all --trial 0", "parcels")
	purge("parcels")
}
