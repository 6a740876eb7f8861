package main

import (
	"maps"
	"net/http"
	"net/url"
	"os"
	"reflect"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/demoserver"
)

func TestNodeHomeMadeFailuresAreRedriven(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	for _, queue := range []string{"work", "parked", "repair"} {
		a.queue(queue, nil)
	}
	var parked []amqp.Table
	park := func(i int, headers amqp.Table) {
		parked = append(parked, headers)
		a.put("", "parked", i, i+1, func(m *amqp.Publishing) { m.Headers = headers })
	}

	a.queue("work.retry", amqp.Table{"x-message-ttl": 0, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "work"})
	a.put("", "work.retry", 0, 1, func(m *amqp.Publishing) { m.Headers = amqp.Table{"x-last-error": "late", "x-retry-count": 3} })
	a.untilWaiting(t, "work", 1)
	park(0, a.expect("work", "0")[0].Headers)
	park(1, amqp.Table{"x-error": "late", "x-original-queue": "work", "x-retry-count": 3, "x-failed-at": "2026-12-01T09:00:00Z"})
	park(2, amqp.Table{"x-reason": "late", "SourceQueue": "work", "x-retry-count": 3, "OriginalRoutingKey": "placed"})

	const envelope = `{"error":"late","original_queue":"work","original_message":"3"}`
	a.put("", "parked", 3, 4, func(m *amqp.Publishing) { m.Body = []byte(envelope) })
	a.untilWaiting(t, "parked", 4)

	a.act(exitOK, "redrive", "--queue|parked|--q|x-error|--dry-run", "x-retry-count stays", "--set x-retry-count=0",
		"--unset x-error --unset x-failed-at --unset x-original-queue")
	a.act(exitFailed, "redrive", "--queue|parked|--all|--set|x-retry-count=0|--management|"+a.management, "3 messages redriven.", "is an envelope")
	parked[0] = amqp.Table{"x-last-error": "late"} // without what the broker has added
	for i, d := range a.expect("work", "0 1 2") {
		want := parked[i]
		want["x-retry-count"] = int32(0)
		maps.Copy(want, redrivenOnce("parked", "work"))
		if key := []string{"work", "work", "placed"}[i]; !reflect.DeepEqual(d.Headers, want) || d.RoutingKey != key {
			t.Errorf("message %d has %v and the key %q, want %v and %q", i, d.Headers, d.RoutingKey, want, key)
		}
	}

	a.act(exitOK, "redrive", "--queue|parked|--all|--to|repair", "sent as it is")
	a.expect("repair", envelope)
	for _, queue := range []string{"work", "parked", "work.retry"} {
		a.expect(queue, "")
	}
}

func TestNodeSmallCausesShareARow(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))
	a.queue("parked", nil)
	fail := func(n int, text string) {
		a.put("", "parked", 0, n, func(m *amqp.Publishing) { m.Headers = amqp.Table{"x-error": text, "x-original-queue": "flights"} })
	}
	for airport := range strings.FieldsSeq("MIA ORD LAX SFO BOS SEA DEN") {
		fail(2, "load airport "+airport+": no rows")
	}
	fail(2, `ValueError: fare 7 has the currency "CHF"`)
	fail(2, `ValueError: fare 8 has the currency "CHF"`)
	fail(1, "connection refused")
	fail(3, "")
	a.untilWaiting(t, "parked", 22)

	site, end := startPicking(t, a.url, "parked")
	defer end()
	awaitRead(t, site, 22)
	user := visit(t, site)
	defer user.leave()

	user.open("/failures")
	user.reads("#cause-list tbody tr", "load airport #: no rows · 7 small causes")
	user.reads("#cause-list tbody tr:nth-child(2)", `fare # has the currency "CHF"`)
	user.reads("#cause-list tbody tr:nth-child(3)", "connection refused")
	user.reads("#unrecorded", "3 messages without a recorded failure")

	user.hitAmong("summary", "7 small causes")
	user.audit("folded")
	user.hit("load airport MIA: no rows")
	user.reads("#cause", "load airport MIA")
}

func TestMessagesWithoutACauseAreCounted(t *testing.T) {
	t.Parallel()
	const unrecorded = "3 messages without a recorded failure"
	symfony, err := os.ReadFile("../../fieldtable/internal/failure/testdata/symfony-text.failed")
	noError(t, err)
	broker := ordersBroker(t, 3)
	noError(t, broker.Publish(t.Context(), "orders", demoserver.Message{Body: symfony}))

	code, stdout, stderr := runCLI(t, "", "query", "--amqp", broker.URL(), "--queue", "orders", "--failures")
	if code != exitOK {
		t.Errorf("whole bodies: exit code %d", code)
	}
	wantSaid(t, stdout+stderr, `{"count":1,`, unrecorded)

	site, end := startPicking(t, "--amqp", broker.URL(), "--queue", "orders", "--body-limit", "1KiB")
	defer end()
	awaitRead(t, site, 4)
	eventual(t, "only the body is missing", func() bool {
		return getJSON[struct{ Coverage struct{ Why string } }](t, site+"/api/failures").Coverage.Why == "truncated"
	})
	wantSaid(t, string(get(t, site+"/failures", http.StatusOK)), "The cause of 1 message is unknown", unrecorded)
	wantSaid(t, string(get(t, site+"/api/count?q="+url.QueryEscape("$failure.cause = c0"), http.StatusOK)), `"undecided":1`)
	if page := string(get(t, site+"/failures?q="+url.QueryEscape("$size < 99"), http.StatusOK)); strings.Contains(page, "No failures") {
		t.Error("a queue with messages reads as if it had none")
	}

	code, stdout, stderr = runCLI(t, "", "query", "--server", site, "--failures")
	if code != exitIncomplete || stdout != "" {
		t.Errorf("truncated bodies: exit code %d, and the causes %s", code, stdout)
	}
	wantSaid(t, stderr, "searched 3 of 4", "--body-limit", unrecorded)
}
