package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/eventually"
)

// exportsIn returns the paths of a release's export in each format that keeps marks.
func exportsIn(dir string) (files []string) {
	for _, format := range []string{"jsonl", "zip", "pcapng", "parquet"} {
		files = append(files, filepath.Join(dir, "export."+format))
	}
	return files
}

func wantReleasedCounts(t *testing.T, file string, counts map[string]int) {
	t.Helper()
	for filter, want := range counts {
		if code, got, said := runCLI(t, "", "query", file, "-q", filter, "--count"); code != exitOK || got != fmt.Sprintln(want) {
			t.Errorf("%s: %s matches %s with exit code %d, want %d: %s", filepath.Base(file), filter, got, code, want, said)
		}
	}
}

func TestRelease_ExportedMessagesWithoutATimeStaySo(t *testing.T) {
	forReleasesSince(t, "c38b438", func(t *testing.T, release string) {
		for _, file := range exportsIn(filepath.Join(storedBy(t, release), "two-queues")) {
			wantReleasedCounts(t, file, map[string]int{
				"$no_time = true":                     4,
				"$no_time = false AND $seq IN (3, 6)": 2,
			})
		}
	})
}

// Without the mark, a filter would take the asterisks in a body for the value.
func TestRelease_RedactedBodyValuesStayUnknown(t *testing.T) {
	forReleasesSince(t, "c38b438", func(t *testing.T, release string) {
		dir := filepath.Join(storedBy(t, release), "redacted")
		for _, file := range append(exportsIn(dir), filepath.Join(dir, "history")) {
			wantReleasedCounts(t, file, map[string]int{
				"EXISTS($body.headers.token)": 2,
				"$body.headers.token <> x":    0,
				"token <> x":                  0,
				"$body.order > 0":             3,
			})
		}
	})
}

// Without its empty source, a file would seem to be of one queue, and any target would get all of its messages.
func TestNodeReleasedExportsGiveAnEmptyQueueNothing(t *testing.T) {
	forReleasesSince(t, "c38b438", func(t *testing.T, release string) {
		a := startActing(t, sharedNode.Node(t))
		a.queue("orders", nil)
		a.queue("empty", nil)

		for _, file := range exportsIn(filepath.Join(storedBy(t, release), "two-queues")) {
			a.publishTo(exitOK, "empty", file, `0 messages recorded for "empty"`, "Nothing was published")
			a.publishTo(exitOK, "orders", file, "6 messages confirmed")
			a.expectOnly(map[string]int{"orders": 6})
			a.expect("orders", numbers(0, 6))
		}
	})
}

// The release stored the messages 0 to 5, and the broker confirmed the acks of 0 to 2. So of six redeliveries with the
// same bytes, the first three are new messages, and only the others are duplicates.
func TestNodeReleasedDrainExpectsOnlyItsUnremovedMessages(t *testing.T) {
	forReleasesSince(t, "b2365a8", func(t *testing.T, release string) {
		a := startActing(t, sharedNode.Node(t))
		a.filled("orders", nil, 6)
		for range 6 {
			_, _, err := a.ch.Get("orders", false)
			noError(t, err)
		}
		noError(t, a.ch.Nack(0, true, true))
		a.untilWaiting(t, "orders", 6)
		a.put("", "orders", 6, 7)

		dir := filepath.Join(storedBy(t, release), "unremoved")
		moveHistoryTo(t, dir, a.node.Addr(), a.vhost)
		c := startChild(t, nil, "--amqp", a.url, "--queue", "orders", "--mode", "drain", "--history", dir, "--listen", "127.0.0.1:0")
		eventually.Equal(t, hangTimeout, "the last message is stored", func() int {
			return getJSON[struct{ Count int }](t, c.site+"/api/count?q=i%3D6").Count
		}, 1)
		c.end(t)

		var bodies []string
		for _, m := range exportOf(t, dir) {
			bodies = append(bodies, string(m.Body))
		}
		if got, want := strings.Join(bodies, " "), "0 1 2 3 4 5 0 1 2 6"; got != want {
			t.Errorf("the history has %s, want %s", got, want)
		}
		a.expectOnly(nil)
	})
}

// The release's page deleted two messages, and restored them. Each of the two jobs had a link of its own.
func TestRelease_LinksOfJobsLeadToTheirAction(t *testing.T) {
	forReleasesSince(t, "b2365a8", func(t *testing.T, release string) {
		journal := filepath.Join(storedBy(t, release), "journal-page")
		records, err := filepath.Glob(filepath.Join(journal, "*", "action.json"))
		if len(records) != 1 {
			t.Fatalf("got the records %q and %v, want one", records, err)
		}
		dir := filepath.Dir(records[0])
		var record struct {
			Job  string
			Runs [2]struct{ Job string }
		}
		noError(t, json.Unmarshal([]byte(contentsOf(t, dir)["action.json"]), &record))

		c := startChild(t, nil, "--amqp", ordersBroker(t, 0).URL(), "--queue", "orders", "--allow-actions", "--journal", journal,
			"--listen", "127.0.0.1:0")
		for _, job := range []string{record.Job, record.Runs[1].Job} {
			wantSaid(t, string(get(t, c.site+"/actions?id="+job, http.StatusOK)), filepath.Base(dir))
		}
		get(t, c.site+"/actions?id=ANOTHER", http.StatusConflict)
	})
}
