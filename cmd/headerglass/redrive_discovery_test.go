package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/eventually"
)

func TestNodeCompatDiscovery(t *testing.T) {
	testtier.Journey(t)
	t.Parallel()
	for name, test := range map[string]func(*actingOn){
		"a catch-all":             catchAllHoldsCopies,
		"a catch-all on the page": catchAllOnThePage,
		"nine on one fanout":      nineQueuesOnOneFanout,
		"indirect wiring":         indirectWiringIsFollowed,
		"work queues":             workQueuesAreLeftAlone,
		"a newer home":            homeIsNewerThanItsMessages,
		"a notifier":              notifierConsumesAtHome,
		"arrivals":                failuresArriveDuringTheRun,
		"arrivals on the page":    failuresArriveOnThePage,
		"skip-sent":               skipSentFollowsTheTwins,
		"moved and guessed":       movedAndGuessedMessagesStay,
		"no bindings":             unlistedBindingsAreIncomplete,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(startActing(t, sharedNode.Node(t)))
		})
	}
}

func (a *actingOn) rejectNew(queue string, n int) {
	a.put("", queue, 0, n)
	a.take(queue, n, true)
}

func (a *actingOn) countsDeadLetters(code, want int, says string) {
	a.t.Helper()
	if out, errs := a.ask(code, "query", "--dead-letters", "--count", "--journal", a.journal); out != fmt.Sprintln(want) || !strings.Contains(errs, says) {
		a.t.Errorf("got %s%s, want %d and %q", out, errs, want, says)
	}
}

// withCatchAll has 2 failures of pay in pay.dlq and all.dlq, and 3 of ship in all.dlq alone.
func (a *actingOn) withCatchAll() {
	a.boundQueue("pay.dlq", "topic", "dlx", "pay", nil)
	a.boundQueue("all.dlq", "topic", "dlx", "#", nil)
	for queue, n := range map[string]int{"pay": 2, "ship": 3} {
		a.queue(queue, amqp.Table{"x-dead-letter-exchange": "dlx"})
		a.rejectNew(queue, n)
	}
	a.untilWaiting(a.t, "pay.dlq", 2)
	a.untilWaiting(a.t, "all.dlq", 5)
}

func catchAllHoldsCopies(a *actingOn) {
	const command = `headerglass redrive --skip-sent --queue all.dlq -q "x-death[0].queue = 'pay'"`
	a.withCatchAll()
	a.countsDeadLetters(exitOK, 5, command)

	for range 2 {
		a.act(exitOK, "redrive", "--dead-letters|--all", command)
		a.untilWaiting(a.t, "all.dlq", 2)
	}
	a.countsDeadLetters(exitOK, 0, command)
	a.expect("pay", "0 1")
	a.expect("ship", "0 1 2")

	a.act(exitOK, "redrive", "--queue|all.dlq|--q|x-death[0].queue = 'pay'|--accept|duplicates")
	a.expect("pay", "0 1")
}

// redriveAllAt plans a redrive of everything at an explorer's URL, which must find so many, and carries it out.
func redriveAllAt(t *testing.T, site string, want int) {
	t.Helper()
	var state struct {
		Token   string
		Actions []struct {
			ID, Stage string
			Count     int
		}
	}
	post := func(form url.Values) {
		form.Set("token", state.Token)
		resp, err := http.PostForm(site+"/api/actions", form)
		noError(t, err)
		noError(t, json.NewDecoder(resp.Body).Decode(&state))
		noError(t, resp.Body.Close())
		if resp.StatusCode != http.StatusOK {
			t.Fatalf("%v: %s", form, resp.Status)
		}

		eventual(t, "the step ends", func() bool {
			noError(t, json.Unmarshal(get(t, site+"/api/actions?id="+state.Actions[0].ID, http.StatusOK), &state))
			return state.Actions[0].Stage != "planning" && state.Actions[0].Stage != "running"
		})
	}

	noError(t, json.Unmarshal(get(t, site+"/api/actions", http.StatusOK), &state))
	post(url.Values{"do": {"redrive"}})
	if state.Actions[0].Count != want {
		t.Fatalf("got %+v, want %d planned", state.Actions[0], want)
	}
	if want > 0 {
		post(url.Values{"do": {"confirm"}, "id": {state.Actions[0].ID}, "count": {fmt.Sprint(want)}})
	}
}

func catchAllOnThePage(a *actingOn) {
	a.withCatchAll()
	a.queue("lost", amqp.Table{"x-dead-letter-exchange": "missing"})
	site, end := startPicking(a.t, "--amqp", a.url, "--management", a.management, "--dead-letters", "--allow-actions", "--journal", a.journal)
	defer end()

	untilOverviewSays(a.t, site, "The dead letters of lost reach no queue")
	untilOverviewSays(a.t, site, "receives twins of the dead letters in pay.dlq")
	eventual(a.t, "five failures are counted, and two copies named", func() bool {
		page := string(get(a.t, site+"/failures", http.StatusOK))
		return strings.Contains(page, "5 failed messages") && strings.Contains(page, "dead letters, 2 messages of queue")
	})

	redriveAllAt(a.t, site, 5)
	redriveAllAt(a.t, site+"/s/all.dlq", 0)
	a.expect("pay", "0 1")
	a.expect("ship", "0 1 2")
	a.untilWaiting(a.t, "all.dlq", 2)
}

func nineQueuesOnOneFanout(a *actingOn) {
	for i := range 9 {
		a.queue(fmt.Sprint("s", i), amqp.Table{"x-dead-letter-exchange": "dlx"})
		a.boundQueue(fmt.Sprint("s", i, "DLQ"), "fanout", "dlx", "", nil)
	}
	a.boundQueue("audit", "fanout", "dlx", "", amqp.Table{"x-queue-type": "quorum"})
	a.rejectNew("s3", 4)
	a.untilWaiting(a.t, "s3DLQ", 4)
	a.untilWaiting(a.t, "audit", 4)

	if a.node.AtLeast(4, 3) { // where reading it is free
		a.countsDeadLetters(exitOK, 4, `4 messages of queue "audit" are skipped`)
	} else {
		a.countsDeadLetters(exitOK, 4, `"audit" receives only twins`)
	}
	for range 2 {
		a.act(exitOK, "redrive", "--dead-letters|--all")
	}
	a.expect("s3", "0 1 2 3")
	a.expect("s3DLQ", "")
	a.expect("s0DLQ", "0 1 2 3")
}

func indirectWiringIsFollowed(a *actingOn) {
	a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/all", map[string]any{
		"pattern": ".*", "apply-to": "queues", "definition": map[string]any{"dead-letter-exchange": "dlx"},
	})
	noError(a.t, a.ch.ExchangeDeclare("dlx", "direct", true, false, false, false, amqp.Table{"alternate-exchange": "other"}))
	a.boundQueue("diverted", "fanout", "other", "", nil)
	a.boundQueue("chained", "fanout", "inner", "", nil)
	noError(a.t, a.ch.ExchangeBind("inner", "pay", "dlx", false, nil))
	for queue, n := range map[string]int{"pay": 3, "ship": 4} {
		a.queue(queue, nil)
		a.rejectNew(queue, n)
	}
	a.untilWaiting(a.t, "chained", 3)
	a.untilWaiting(a.t, "diverted", 4)

	a.countsDeadLetters(exitOK, 7, "")
}

func workQueuesAreLeftAlone(a *actingOn) {
	a.boundQueue("bill", "topic", "events", "order", amqp.Table{"x-dead-letter-exchange": "again"})
	a.boundQueue("audit", "topic", "events", "#", nil)
	a.boundQueue("later", "fanout", "again", "", amqp.Table{"x-dead-letter-exchange": "events", "x-message-ttl": int32(1)})
	a.put("events", "order", 0, 1)
	a.untilWaiting(a.t, "bill", 1)
	d, _, err := a.ch.Get("bill", false)
	noError(a.t, err)
	noError(a.t, d.Reject(false))
	a.untilWaiting(a.t, "audit", 2)

	a.queue("payment.failed", nil)
	a.put("", "payment.failed", 0, 2)
	a.put("", "payment.failed", 2, 3, func(m *amqp.Publishing) {
		m.Headers["x-death"] = []any{amqp.Table{"reason": "rejected", "queue": "bill", "count": int64(1), "exchange": "", "routing-keys": []any{"bill"}}}
	})
	a.untilWaiting(a.t, "payment.failed", 3)

	a.countsDeadLetters(exitOK, 1, `no consumer: "audit"`)
	a.act(exitOK, "redrive", "--dead-letters|--all", "no failure is recorded")
	a.expect("audit", "0 0")
	a.expect("bill", "0 2")
	a.expect("payment.failed", "0 1")
}

func unlistedBindingsAreIncomplete(a *actingOn) {
	a.withCatchAll()
	a.act(exitOK, "redrive", "--dead-letters|--all")
	a.untilWaiting(a.t, "all.dlq", 2)

	api, err := url.Parse(a.management)
	noError(a.t, err)
	forward := httputil.NewSingleHostReverseProxy(api)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/api/bindings") {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	a.management = proxy.URL
	a.journal = a.t.TempDir()

	a.countsDeadLetters(exitIncomplete, 2, "503")
	a.act(exitIncomplete, "redrive", "--dead-letters|--all", "503")
	a.expect("pay", "0 1")
	a.expect("all.dlq", "0 1")
}

// homeIsNewerThanItsMessages has 5 failures in a catch-all alone, and 3 later ones in their home queue too.
func homeIsNewerThanItsMessages(a *actingOn) {
	const named = "in the journal, for 5 messages of queue"
	a.boundQueue("all.dlq", "topic", "dlx", "#", nil)
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 5)
	a.untilWaiting(a.t, "all.dlq", 5)
	a.boundQueue("pay.dlq", "topic", "dlx", "pay", nil)
	a.countsDeadLetters(exitIncomplete, 0, named)

	a.put("", "pay", 5, 8)
	a.take("pay", 3, true)
	a.untilWaiting(a.t, "all.dlq", 8)
	a.untilWaiting(a.t, "pay.dlq", 3)
	for range 2 {
		a.act(exitIncomplete, "redrive", "--dead-letters|--all", named, "--skip-sent")
	}

	site, end := startPicking(a.t, "--amqp", a.url, "--management", a.management, "--dead-letters", "--journal", a.journal)
	eventually.Contains(a.t, hangTimeout, "the page names them", func() string { return string(get(a.t, site+"/failures", http.StatusOK)) }, named)
	if got := getJSON[struct{ Coverage coverageAnswer }](a.t, site+"/api/count").Coverage; got.Complete {
		a.t.Errorf("got the coverage %+v, want it incomplete", got)
	}
	end()

	a.untilWaiting(a.t, "all.dlq", 8)
	a.act(exitOK, "redrive", "--skip-sent|--queue|all.dlq|--q|x-death[0].queue = 'pay'")
	a.countsDeadLetters(exitOK, 0, "")
	a.expect("pay", "5 6 7 0 1 2 3 4")
	a.expect("all.dlq", "5 6 7")
}

func notifierConsumesAtHome(a *actingOn) {
	a.boundQueue("audit", "fanout", "dlx", "", amqp.Table{"x-queue-type": "quorum"})
	a.boundQueue("pay.dlq", "fanout", "dlx", "", nil)
	a.queue("pay", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.rejectNew("pay", 2)
	a.untilWaiting(a.t, "audit", 2)
	a.untilWaiting(a.t, "pay.dlq", 2)
	a.expect("pay.dlq", "0 1")

	a.countsDeadLetters(exitIncomplete, 0, `for 2 messages of queue "audit"`)
}

func movedAndGuessedMessagesStay(a *actingOn) {
	a.service("pay", "pay.dlq", nil, 0, 0)
	a.rejectNew("pay", 4)
	a.untilWaiting(a.t, "pay.dlq", 4)
	a.queue("quarantine", nil)
	a.act(exitOK, "move", "--queue|pay.dlq|--q|i < 3|--to|quarantine")
	a.act(exitOK, "move", "--queue|quarantine|--q|i = 2|--to|pay.dlq")

	a.queue("payment.failed", nil)
	a.put("", "payment.failed", 9, 10, func(m *amqp.Publishing) {
		m.Headers["x-error"] = "card declined"
		m.Headers["x-original-queue"] = "pay"
		m.Headers["x-headerglass-target"] = "payment.failed"
	})
	a.untilWaiting(a.t, "payment.failed", 1)

	// The first was parked by its consumer, and the second is an event.
	a.queue("ship", nil)
	a.boundQueue("ship.error", "topic", "events", "ship.error", nil)
	for i, exchange := range []string{"", "events"} {
		a.put(exchange, "ship.error", i, i+1, func(m *amqp.Publishing) {
			m.Headers["x-error"] = "no address"
			m.Headers["x-original-queue"] = "ship"
		})
	}
	a.untilWaiting(a.t, "ship.error", 2)

	for range 2 {
		a.act(exitFailed, "redrive", "--dead-letters|--all", `moved here from queue "pay.dlq"`, "only names suggest", "The exit code is 1")
	}
	a.expect("pay", "3 2")
	a.expect("ship", "0")
	a.expect("ship.error", "1")

	a.act(exitOK, "redrive", "--queue|quarantine|--queue|payment.failed|--all")
	a.expect("pay", "0 1 9")
}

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
