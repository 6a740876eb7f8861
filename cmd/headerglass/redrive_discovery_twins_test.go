package main

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// interruptingWriter calls a function before its first write.
type interruptingWriter struct {
	io.Writer
	once   sync.Once
	before func()
}

func (w *interruptingWriter) Write(text []byte) (int, error) {
	w.once.Do(w.before)
	return w.Writer.Write(text)
}

// failuresArriveDuringTheRun has failures arrive after the queues were counted. Their home was empty, so it is not read.
func failuresArriveDuringTheRun(a *actingOn) {
	a.boundQueue("all.dlq", "topic", "dlx", "#", nil)
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 2)
	a.untilWaiting(a.t, "all.dlq", 2)
	a.boundQueue("pay.dlq", "topic", "dlx", "pay", nil)

	a.queue("idle", nil) // a note names it between counting and reading
	a.put("", "idle", 0, 1)
	a.untilWaiting(a.t, "idle", 1)

	copies := 2
	for _, step := range []struct {
		command string
		code    int
		says    string
	}{
		{"query|--count", exitIncomplete, "in the journal, for 2 messages"},
		{"redrive|--all|--yes", exitIncomplete, "in the journal, for 5 messages"},
		{"redrive|--q|i >= 100|--yes", exitIncomplete, "in the journal, for 6 messages"},
		{"redrive|--q|i >= 111|--yes", exitOK, "twins of the dead letters"},
	} {
		var out, errs bytes.Buffer
		arrive := &interruptingWriter{Writer: &errs, before: func() {
			first := 100 + copies
			a.put("", "pay", first, first+2)
			a.take("pay", 2, true)
			a.put("dlx", "pay", first+2, first+3) // it has no time
			copies += 3
			a.untilWaiting(a.t, "all.dlq", copies)
		}}

		words := strings.Split(step.command, "|")
		args := a.args(words[0], append(words[1:], "--dead-letters")...)
		code := run(a.t.Context(), args, stdio{strings.NewReader(""), &out, arrive, testEnv()})
		if got := out.String() + errs.String(); code != step.code || !strings.Contains(got, step.says) {
			a.t.Fatalf("%s: got exit code %d, want %d and %q:\n%s", step.command, code, step.code, step.says, got)
		}
		a.take("pay.dlq", 3, false) // the next run finds three more old copies without twins
	}
}

func failuresArriveOnThePage(a *actingOn) {
	a.boundQueue("all.dlq", "topic", "dlx", "#", nil)
	a.boundQueue("pay.dlq", "topic", "dlx", "pay", amqp.Table{"x-max-length": int32(0)}) // no twin is ever seen
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 2)
	a.untilWaiting(a.t, "all.dlq", 2)

	site, end := startPicking(a.t, "--amqp", a.url, "--management", a.management, "--dead-letters", "--journal", a.journal, "--hold", "1s")
	defer end()
	page := func() string { return string(get(a.t, site+"/failures", http.StatusOK)) }
	const named = "in the journal, for 2 messages of queue"
	eventually.Contains(a.t, hangTimeout, "the page names the old copies", page, named)

	a.put("", "pay", 2, 5)
	a.take("pay", 3, true)
	eventually.Contains(a.t, hangTimeout, "the page has the new copies", page, "dead letters, 5 messages of queue")
	eventually.Contains(a.t, hangTimeout, "the page names only the old copies", page, named)
}

func skipSentFollowsTheTwins(a *actingOn) {
	const offered = "--skip-sent|--queue|all.dlq|--all"
	a.boundQueue("pay.dlq", "topic", "dlx", "pay", nil)
	a.boundQueue("all.dlq", "topic", "dlx", "#", nil)
	a.queue("quarantine", nil)
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 7)
	a.put("dlx", "pay", 7, 8) // it records no failure
	a.untilWaiting(a.t, "pay.dlq", 8)
	a.untilWaiting(a.t, "all.dlq", 8)

	a.act(exitOK, "redrive", "--queue|pay.dlq|--q|i = 0")
	a.act(exitOK, "move", "--queue|pay.dlq|--q|i = 1|--to|quarantine")
	a.act(exitOK, "delete", "--queue|pay.dlq|--q|i = 2 OR i = 7")
	a.act(exitOK, "delete", "--queue|pay.dlq|--q|i = 3 OR i = 4")
	a.act(exitOK, "restore", "last")
	a.act(exitOK, "redrive", "--queue|pay.dlq|--q|i = 3")
	a.expect("pay", "0 3")

	// The twin of 4 was restored, and those of 5 and 6 were never taken.
	a.act(exitOK, "delete", "--queue|all.dlq|--q|i = 6")
	a.act(exitOK, "redrive", offered, `was sent from queue "pay.dlq"`, `was deleted from queue "pay.dlq"`,
		`was moved from queue "pay.dlq" to queue "quarantine"`, "without --skip-sent")
	a.expect("pay", "4 5")

	// Deleting its copy does not hold back 6.
	a.act(exitOK, "redrive", "--dead-letters|--all|--skip-sent")
	a.expect("pay", "6")
	a.expect("pay.dlq", "5 4")
	a.expect("all.dlq", "0 1 2 3 7")
}
