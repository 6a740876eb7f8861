package main

import (
	"bytes"
	"compress/gzip"
	"errors"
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

func TestNodeOurOwnLimitsMakeAnAnswerIncomplete(t *testing.T) {
	t.Parallel()
	order := func(padding int) []byte {
		return fmt.Appendf(nil, `{"lines":%q,"status":"failed"}`, strings.Repeat("x", padding))
	}
	packed := func(body []byte) []byte {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, err := w.Write(body)
		noError(t, errors.Join(err, w.Close()))
		return b.Bytes()
	}

	for _, tt := range []struct {
		name                string
		other               []byte
		ofQueue, ofExplorer int
	}{
		{"larger than an explorer keeps", order(100_000), exitOK, exitIncomplete},
		{"larger than is decompressed", packed(order(300_000)), exitIncomplete, exitIncomplete},
		{"damaged", packed(order(10))[:25], exitOK, exitOK},
		{"large and no JSON", bytes.Repeat([]byte("plain words "), 10_000), exitOK, exitOK},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			q := &busyQueue{publishing: startPublishing(t), t: t}
			q.fill(t, "orders.dlq", false, nil, 0)
			q.sendBodies("", "orders.dlq", [][]byte{tt.other, order(10), order(10)})
			q.untilWaiting(t, "orders.dlq", 3)
			file := filepath.Join(t.TempDir(), "all.jsonl")
			asked(t, "", "export", q.url, "orders.dlq", "--management", q.management, "-o", file)
			site, end := startPicking(t, "replay", file)
			defer end()
			awaitRead(t, site, 3)

			expectExitOfBodyQuestions(t, tt.ofQueue, q.url, "orders.dlq", "--management", q.management)
			expectExitOfBodyQuestions(t, tt.ofQueue, file)
			expectExitOfBodyQuestions(t, tt.ofExplorer, file, "--body-limit", "64KiB")
			expectExitOfBodyQuestions(t, tt.ofExplorer, "--server", site)

			download := saved(t, site+"/export.jsonl?q=%24body.status%3Dfailed")
			if code, _, said := runCLI(t, "", "query", download, "--count"); code != tt.ofExplorer {
				t.Errorf("the explorer's export: got exit code %d, want %d: %s", code, tt.ofExplorer, said)
			}
		})
	}
}

// expectExitOfBodyQuestions asks a source of three messages for their field status, which the first may hide.
func expectExitOfBodyQuestions(t *testing.T, want int, source ...string) {
	t.Helper()
	for question, want := range map[string]int{
		"query -q $body.status=failed --count":             want,
		"query -q $body.status=failed":                     want,
		"query -q $body.status=failed --failures":          want,
		"query -q $body.status=failed --top order":         want,
		"query --top $body.status":                         want,
		"query --sort $body.status --limit 1":              want,
		"export -q $body.status=failed -o -":               want,
		"export -q $body.status=failed -o - --format zip":  want,
		"query -q $body.status=failed --limit 2":           exitOK,
		"query -q order=1 --count":                         exitOK,
		"query --sort $body.status --format csv":           exitOK,
		"query -q order>1 --top $body.status --format csv": exitOK,
	} {
		words := strings.Fields(question)
		if words[0] == "export" && source[0] == "--server" {
			continue
		}

		code, _, said := runCLI(t, "", slices.Concat(words[:1], source, words[1:])...)
		if code != want || strings.Contains(said, "incomplete (truncated): searched 2 of 3") != (want == exitIncomplete) {
			t.Errorf("%s of %q: got exit code %d, want %d: %s", question, source, code, want, said)
		}
	}
}
