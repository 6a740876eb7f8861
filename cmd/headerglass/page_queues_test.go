package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestNodeCompatOneClickOpensAnyQueueBesideTheNamedOne(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.service("pay", "pay.dlq", nil, 4, 0)
	a.service("mail", "mail.dlq", nil, 2, 0)
	a.service("ship", "ship.dlq", nil, 0, 0)
	a.fill(t, "named", false, nil, 3)
	a.queue("events", amqp.Table{"x-queue-type": "stream"})
	a.put("", "events", 0, 2)
	for i := range 4 {
		a.fill(t, fmt.Sprint("work", i), false, nil, 2)
	}

	site, end := startPicking(t, a.url, "named", "--management", a.management, "--allow-actions", "--journal", a.journal, "--hold", "15m")
	awaitStatus(t, site, "holding 3")
	answers := func() string {
		return fmt.Sprint(
			string(get(t, site+"/api/messages/3", http.StatusOK)),
			string(get(t, site+"/export.csv", http.StatusOK)),
			getJSON[struct{ Messages, Next any }](t, site+"/api/messages?limit=2"),
			getJSON[struct{ Messages, Next any }](t, site+"/s/named/api/messages?limit=2"),
		)
	}
	alone := answers()

	user := visit(t, site)
	user.hitAmong("#list-menu summary", "⋯")
	user.reads(".bar", "Move or delete…")
	if text := eval[string](t, user.ctx, "document.body.innerText"); strings.Contains(text, "Failures") || strings.Contains(text, "Redrive…") {
		t.Errorf("nothing has failed, but the page says: %s", text)
	}

	for _, queue := range []string{"work0", "events", "work1", "work2", "work3"} {
		user.click("Queues")
		user.click(queue)
		user.awaitRows(2)
	}
	user.open("/s/work0/") // the fifth queue has not closed it
	user.awaitRows(2)

	user.click("Queues")
	user.hitAmong("#opened form:has([value=work0]) button", "Close")
	until(t, user.ctx, "the page after closing", `document.readyState === "complete" && !document.querySelector("#opened [value=work0]")`)
	a.untilWaiting(t, "work0", 2)
	closed, err := http.NewRequestWithContext(t.Context(), http.MethodGet, site+"/s/work0/m/1", nil)
	noError(t, err)
	closed.Header.Set("Accept", "text/html")
	response, err := http.DefaultClient.Do(closed)
	noError(t, err)
	offer, err := io.ReadAll(response.Body)
	noError(t, errors.Join(err, response.Body.Close()))
	if !strings.Contains(string(offer), "Open work0…") {
		t.Errorf("the link to a closed queue does not offer to open it: %s", offer)
	}

	broker, err := url.Parse(a.url)
	noError(t, err)
	user.open("/queues")
	user.reads("h1", broker.Port())
	user.reads("#counted", "Cluster ")
	user.audit("queues")

	user.click("Read all 2")
	user.reads(".page-head", "6 of 17 messages failed")
	user.click("Messages")
	user.awaitRows(17)
	user.open("/s/named/m/3?all=1")
	user.awaitRows(17)
	if page := string(get(t, site+"/diff?m=3&m=work3:1", http.StatusOK)); strings.Contains(page, "unknown source") {
		t.Error("a message of the named queue cannot be compared with another queue's")
	}

	user.open("/m/3")
	user.awaitRows(3)
	if got := answers(); got != alone {
		t.Errorf("with other queues open, got %s, want %s", got, alone)
	}

	user.click("Release")
	a.untilWaiting(t, "named", 3)
	if n := a.waitingIn(t, "work3"); n != 0 {
		t.Errorf("releasing the named queue has requeued %d messages of another", n)
	}

	user.open("/s/~all/failures")
	user.click("IllegalStateException")
	user.click("Redrive…")
	user.reads("h1", "Redrive 4 messages")

	user.leave()
	end()
	for queue, n := range map[string]int{"named": 3, "work1": 2, "work2": 2, "work3": 2, "pay.dlq": 4, "mail.dlq": 2} {
		a.untilWaiting(t, queue, n)
	}
}
