package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// RabbitMQ itself raises the counts here, so the test fails if a release begins to record the last time.
func TestNodeARangeAfterTheFirstFailureCannotDecide(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	to := func(queue string) amqp.Table {
		return amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue}
	}
	a.queue("jobs", to("jobs.dlq"))
	a.queue("jobs.dlq", to("jobs"))
	reject := func(queue string, n int) {
		t.Helper()
		a.untilWaiting(t, queue, n)
		for range n {
			d, ok, err := a.ch.Get(queue, false)
			if err != nil || !ok || d.Reject(false) != nil {
				t.Fatalf("no message of %s was rejected: %v", queue, err)
			}
		}
	}

	a.put("", "jobs", 0, 4)
	reject("jobs", 4)
	a.untilWaiting(t, "jobs.dlq", 4)
	from := time.Now().Truncate(time.Second).Add(time.Second) // x-death has whole seconds
	time.Sleep(time.Until(from))
	for range 2 {
		reject("jobs.dlq", 4)
		reject("jobs", 4)
	}
	a.untilWaiting(t, "jobs.dlq", 4)
	a.put("", "jobs", 4, 5)
	reject("jobs", 1)
	a.untilWaiting(t, "jobs.dlq", 5)

	start := "--from|" + from.Format(time.RFC3339)
	const undecided = "4 messages first failed before the time range"
	expect := func(source ...string) {
		t.Helper()
		for _, tc := range []struct {
			flags     string
			code      int
			out, says string
		}{
			{"--count|" + start, exitIncomplete, "1\n", undecided},
			{start + "|-q|i < 4", exitIncomplete, "", "add -q '$time_is_first = false'"},
			{"--count|" + start + "|-q|$time_is_first = false", exitOK, "1\n", ""},
			{"--count|--from|1h", exitOK, "5\n", ""},
			{"--count|--from|2099-01-01", exitOK, "0\n", ""}, // they failed before they were read
			{"--count|--to|2020-01-01", exitOK, "0\n", ""},
		} {
			code, out, errs := runCLI(t, "", append(append([]string{"query"}, source...), strings.Split(tc.flags, "|")...)...)
			if code != tc.code || out != tc.out || !strings.Contains(errs, tc.says) || (tc.says == "") == strings.Contains(errs, undecided) {
				t.Errorf("%q with %s: exit code %d: %s%s, want %+v", source, tc.flags, code, out, errs, tc)
			}
		}

		failures := append(append([]string{"query"}, source...), "--failures", "--format")
		_, out, _ := runCLI(t, "", append(failures, "table")...)
		wantSaid(t, out, " first 20", "up to 3 attempts")
		_, out, _ = runCLI(t, "", append(failures, "jsonl")...)
		wantSaid(t, out, `"time_is_first":4,"most_attempts":3`)
	}

	expect(a.url, "jobs.dlq", "--management", "off")
	for _, format := range []string{"jsonl", "parquet"} {
		file := filepath.Join(a.dir, "jobs."+format)
		asked(t, "", "export", a.url, "jobs.dlq", "--management", "off", "--out", file)
		expect(file)
	}

	history := t.TempDir()
	site, end := startPicking(t, "--amqp", a.url, "--queue", "jobs.dlq", "--mode", "drain", "--history", history)
	awaitRead(t, site, 5)
	expect("--server", site)
	for _, clock := range []string{"event", "died"} {
		wantSaid(t, pageText(t, site+"/?view=list&time="+clock+"&from="+from.UTC().Format(time.RFC3339)), undecided)
	}
	cause := getJSON[struct{ Groups []struct{ Cause string } }](t, site+"/api/failures").Groups[0].Cause
	wantSaid(t, pageText(t, site+"/?cause="+cause), "These first failed at", "4 of them failed again (up to 3 attempts)")
	wantSaid(t, pageText(t, site+"/failures"), "up to 3 attempts")
	end()

	expect(history)
}
