//go:build linux

package main

import (
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// BenchmarkAgainst times this build beside that of the commit in HEADERGLASS_AGAINST. A ratio above 1 means that this
// build is slower.
func BenchmarkAgainst(b *testing.B) {
	commit := os.Getenv("HEADERGLASS_AGAINST")
	if commit == "" {
		b.Skip("HEADERGLASS_AGAINST names no commit")
	}
	dir := buildNowAndThen(b, commit)

	then, now := filepath.Join(dir, "then"), filepath.Join(dir, "now")

	b.Run("history", func(b *testing.B) { reportRatios(b, askHistory(b, then), askHistory(b, now)) })
	b.Run("sweep", func(b *testing.B) {
		const size = 30_000
		var both []*sweep
		for _, program := range []string{then, now} { // one's acks would make a queue of the other seem to be in use
			both = append(both, newSweep(b, startBenchQueues(b, rabbittest.Options{}), program, size))
		}
		sweepInTurns(both)
		reportRatios(b, both[0].took, both[1].took)
	})
}

// sweepInTurns alternates between the builds, since the machine's speed drifts by more than they may differ.
func sweepInTurns(both []*sweep) {
	const rounds = 3

	for _, s := range both {
		s.fillDeadLetters(s.b, s.size, 16)
		s.readQueue()
		s.act()
	}
	for range rounds {
		for _, s := range both {
			s.readFiles()
			s.browse()
		}
	}
}

func reportRatios(b *testing.B, then, now map[string]time.Duration) {
	for b.Loop() { // it is too slow to repeat
	}
	for _, job := range slices.Sorted(maps.Keys(now)) {
		b.ReportMetric(1000*then[job].Seconds(), job+"-then-ms")
		b.ReportMetric(1000*now[job].Seconds(), job+"-ms")
		b.ReportMetric(now[job].Seconds()/then[job].Seconds(), job+"-ratio")
	}
}

// askHistory has a program store a million messages of the demo. It returns the median time of each everyday question,
// while the history is live and in its replay.
func askHistory(b *testing.B, program string) map[string]time.Duration {
	const messages = "1000000"
	root := b.TempDir()
	took := map[string]time.Duration{}

	ask := func(prefix, site string) {
		for name, question := range map[string]string{
			"count":     "api/count?q=" + url.QueryEscape("tenant = acme"),
			"two":       "api/count?q=" + url.QueryEscape("tenant = acme AND retries > 2"),
			"values":    "api/values?of=tenant",
			"breakdown": "kinds",
			"failures":  "failures",
			"list":      "?q=" + url.QueryEscape("tenant = acme"),
		} {
			took[prefix+name] = medianTime(func() {
				_, err := getWhole(site + question)
				noError(b, err)
			})
		}
	}

	site, stop := startBinary(b, program, "demo", "--single", "--rate", "0", "--messages", messages, "--history", root, "--query-budget", "1m")
	for !answerHas(b, site+"api/count", messages) || !isIndexedAtRest(b, site) {
		time.Sleep(time.Second)
	}
	ask("live-", site)
	stop()

	stored := filepath.Join(root, "demo")
	site, stop = startBinary(b, program, "replay", stored, "--query-budget", "1m")
	ask("replay-", site)
	stop()

	took["command"] = medianTime(func() {
		out, err := exec.CommandContext(b.Context(), program, "query", stored, "-q", "tenant = acme", "--count").Output() // #nosec G204 -- it was just built
		if err != nil || strings.TrimSpace(string(out)) == "0" {
			b.Fatalf("query: %v: %s", err, out)
		}
	})
	return took
}

// isIndexedAtRest looks twice, since a file is counted only once it is sealed.
func isIndexedAtRest(b *testing.B, site string) bool {
	const indexed = `"unindexed":0`
	if !answerHas(b, site+"api/status", indexed) {
		return false
	}
	time.Sleep(2 * time.Second)
	return answerHas(b, site+"api/status", indexed)
}

func medianTime(job func()) time.Duration {
	times := make([]time.Duration, 9)
	for i := range times {
		start := time.Now()
		job()
		times[i] = time.Since(start)
	}
	slices.Sort(times)
	return times[len(times)/2]
}
