package main

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// lateFieldBodies has 7 failed orders, of which 5 say so only after the first 64 KiB, and 2 others.
func lateFieldBodies() (bodies [][]byte) {
	for i, padding := range []int{10, 100_000, 100_000, 10, 100_000, 100_000, 3 << 20, 10, 100_000} {
		status := "failed"
		if i >= 7 {
			status = "sent"
		}
		bodies = append(bodies, fmt.Appendf(nil, `{"order":%d,"lines":%q,"status":%q}`, i, strings.Repeat("x", padding), status))
	}
	return bodies
}

// expectOfferedCommandToGetAll runs the command that the Export menu offers for the failed orders of lateFieldBodies.
func expectOfferedCommandToGetAll(t *testing.T, site string, env environment, file string) {
	t.Helper()
	const filter = "$body.status = failed"
	awaitStored(t, site, uint64(len(lateFieldBodies())))

	note := get(t, site+"/cut-bodies?q=%24body.status%3Dfailed", http.StatusOK)
	wantSaid(t, string(note), "leaves out 6 messages that may match too")
	line, ok := strings.CutSuffix(firstGroup(note, `>headerglass (export [^<]*)`), " -q '"+filter+"'")
	if !ok {
		t.Fatalf("the command %q does not end with the filter", line)
	}

	out := filepath.Join(t.TempDir(), "failed.jsonl")
	command := append(strings.Fields(line), "-q", filter)
	command[slices.Index(command, "-o")+1] = out
	if i := slices.Index(command, "FILE"); i >= 0 {
		command[i] = file
	}
	if code, _, said := runCLIWith(t, env, "", command...); code != exitOK || cutIn(t, out, lateFieldBodies()[:7]) > 0 {
		t.Errorf("%q ends with %d, or cuts a body: %s", command, code, said)
	}
}

func TestExport_TheMenusCommandGetsTheUndecidedOfAFile(t *testing.T) {
	t.Parallel()
	var dump strings.Builder
	for _, body := range lateFieldBodies() {
		dump.WriteString(dumpWithBody(string(body), len(body)))
	}
	file := writeFile(t, filepath.Join(t.TempDir(), "dump.json"), dump.String())

	site, end := startPicking(t, "replay", file)
	defer end()
	expectOfferedCommandToGetAll(t, site, nil, file)
}

func TestNodeTheMenusCommandGetsTheUndecided(t *testing.T) {
	t.Parallel()
	bodies := lateFieldBodies()
	q := &busyQueue{publishing: startPublishing(t), t: t}
	env := environment{"HEADERGLASS_AMQP=" + q.url}

	q.fill(t, "orders.dlq", false, nil, 0)
	q.sendBodies("", "orders.dlq", bodies)
	q.untilWaiting(t, "orders.dlq", len(bodies))
	site, end := startPicking(t, q.url, "orders.dlq", "--management", q.management)
	awaitRead(t, site, len(bodies))
	q.untilWaiting(t, "orders.dlq", len(bodies))
	for range 2 {
		expectOfferedCommandToGetAll(t, site, env, "")
		q.untilWaiting(t, "orders.dlq", len(bodies))
	}
	end()

	q.fill(t, "events", false, amqp.Table{"x-queue-type": "stream"}, 0)
	q.sendBodies("", "events", bodies)
	site, end = startPicking(t, "--amqp", q.url, "--stream", "events", "--offset", "first")
	defer end()
	expectOfferedCommandToGetAll(t, site, env, "")
}

// A drained message is only in the history, whose filters read no more of a body than the page's do.
func TestNodeTheMenusAdviceGetsTheUndecidedOfAHistory(t *testing.T) {
	t.Parallel()
	bodies := lateFieldBodies()
	q := &busyQueue{publishing: startPublishing(t), t: t}
	q.fill(t, "orders.dlq", false, nil, 0)
	q.sendBodies("", "orders.dlq", bodies)

	history := filepath.Join(t.TempDir(), "history")
	site, end := startPicking(t, q.url, "orders.dlq", "--mode", "drain", "--history", history)
	awaitStored(t, site, uint64(len(bodies)))
	wantSaid(t, string(get(t, site+"/cut-bodies?q=%24body.status%3Dfailed", http.StatusOK)), "leaves out 6", "without a filter")
	wantSaid(t, string(get(t, site+"/?view=list", http.StatusOK)), "cuts bodies over 2 MiB")
	if size := len(get(t, site+"/export.csv?cols=%24body", http.StatusOK)); size < 5*100_000+64<<10 || size > 2<<20 {
		t.Errorf("the CSV file has %d bytes, want all bodies but the largest whole", size)
	}
	end()
	q.untilWaiting(t, "orders.dlq", 0)

	all, failed := filepath.Join(t.TempDir(), "all.jsonl"), filepath.Join(t.TempDir(), "failed.jsonl")
	asked(t, "", "export", history, "-o", all)
	asked(t, "", "export", all, "-o", failed, "-q", "$body.status = failed")
	if cut := cutIn(t, failed, bodies[:7]); cut > 0 {
		t.Errorf("%d bodies are cut", cut)
	}
}
