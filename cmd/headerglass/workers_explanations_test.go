//go:build workers

package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// failuresOfEach is how many dead letters each defect has.
const failuresOfEach = 50

// startTwoWorkQueues has a worker consume carts and invoices, each of which has a key of its own.
func startTwoWorkQueues(t *testing.T, command []string) *busyQueue {
	q := &busyQueue{publishing: startPublishing(t), t: t}
	q.fill(t, "dlq", false, nil, 0)
	noError(t, q.ch.ExchangeDeclare("shop", "topic", true, false, false, false, nil))
	for _, queue := range []string{"carts", "invoices"} {
		q.fill(t, queue, false, nil, 0)
		noError(t, q.ch.QueueBind(queue, queue+".*", "shop", false, nil))
	}

	startWorker(t, command, q.url, nil)
	return q
}

// publishTo sends a JSON body with an id of its own. Without a tenant in headers, it is one of seven.
func (q *busyQueue) publishTo(ch *amqp.Channel, queue, body string, headers amqp.Table) error {
	q.sent++
	if headers["tenant"] == nil {
		headers["tenant"] = fmt.Sprint("t", q.sent*q.sent%13)
	}

	m := amqp.Publishing{ContentType: "application/json", MessageId: fmt.Sprint("m", q.sent), Headers: headers, Body: []byte(body)}
	return ch.Publish("shop", queue+".new", false, false, m)
}

// summary returns what Copy summary would copy.
func (p *newcomer) summary() string {
	return eval[string](p.t, p.ctx, `document.querySelector("#copy-summary").dataset.text`)
}

func (p *newcomer) causeText() string {
	return eval[string](p.t, p.ctx, `document.querySelector("#cause").innerText`)
}

func wantUnsaid(t *testing.T, said string, unwanted ...string) {
	t.Helper()
	for _, text := range unwanted {
		if strings.Contains(said, text) {
			t.Errorf("%q is in:\n%s", text, said)
		}
	}
}

// Spring records no queue, so only their routes tell the two causes' traffic apart.
func TestWorkersOfSpring_EachCauseHasItsOwnLead(t *testing.T) {
	const cast, tax = "ClassCastException", "IllegalArgumentException"

	q := startTwoWorkQueues(t, javaWorker("SpringTwoQueues.java"))
	for range failuresOfEach {
		noError(t, q.publishTo(q.ch, "carts", `{"cart":7}`, amqp.Table{"retries": "0"}))
		noError(t, q.publishTo(q.ch, "invoices", `{"vat":null}`, amqp.Table{"retries": int32(0)}))
	}
	q.untilWaiting(t, "dlq", 2*failuresOfEach)

	printed := asked(t, "", "query", q.url, "dlq", "--failures", "--format", "table")
	wantSaid(t, printed, "$body.vat is null", "retries = 0 as longstr")
	wantUnsaid(t, printed, "retries = 0 as int32")

	defer q.keepPublishing(func(ch *amqp.Channel) error {
		return q.publishTo(ch, "carts", `{"cart":7}`, amqp.Table{"retries": int32(0)})
	})()
	user := q.explore("dlq", "--management", q.management)
	awaitRead(t, user.site, 2*failuresOfEach)
	user.open("/failures")
	user.click(cast)
	user.hit("Compare with live traffic")
	user.pointAt(2, 2)
	user.reads("#live-comparison", `healthy messages of "carts"`)
	wantSaid(t, user.causeText(), "retries is a string, was int32.", "Redrive them as int32…")
	user.audit("cast")

	user.open("/failures")
	user.click(tax)
	user.reads("#cause .page-head", tax)
	wantSaid(t, user.causeText(), "In all 50 messages, $body.vat is null.")
	user.audit("tax")
	wantSaid(t, user.summary(), "$body.vat is null")
	wantUnsaid(t, user.summary(), "cart", "int32", "other messages to the same queue")
	wantUnsaid(t, string(get(t, user.site+"/api/failures", http.StatusOK)), "is missing", "changed over time")
}

func TestWorkers_AWidthThatALibraryChangedExplainsNothing(t *testing.T) {
	for library, c := range map[string]struct {
		command   []string
		published any
		rewritten string
		thrown    string
	}{
		"amqplib": {[]string{"node", "testdata/workers/amqplib_republisher.js"}, int32(0), "int8", "Error"},
		"pika":    {pythonWorker("pika_republisher.py"), int8(0), "int32", "KeyError"},
	} {
		t.Run(library, func(t *testing.T) {
			q := startTwoWorkQueues(t, c.command)
			for range failuresOfEach {
				noError(t, q.publishTo(q.ch, "carts", `{}`, amqp.Table{"retries": c.published, "tenant": "hooli"}))
			}
			q.untilWaiting(t, "dlq", failuresOfEach)
			wantSaid(t, asked(t, "", "query", q.url, "dlq", "--top", "retries"), c.rewritten)

			defer q.keepPublishing(func(ch *amqp.Channel) error {
				return q.publishTo(ch, "carts", `{}`, amqp.Table{"retries": c.published})
			})()
			printed := asked(t, "", "query", q.url, "dlq", "--management", q.management, "--failures", "--compare-live")
			wantSaid(t, printed, `"explanations":[{"filter":"tenant = 'hooli'"`)
			wantUnsaid(t, printed, "type(retries)")

			user := q.explore("dlq", "--management", q.management)
			awaitRead(t, user.site, failuresOfEach)
			user.open("/failures")
			user.click(c.thrown)
			user.hit("Compare with live traffic")
			user.pointAt(2, 2)
			user.reads("#live-comparison", `healthy messages of "carts"`)
			wantSaid(t, user.causeText(), "In all 50 messages, tenant = hooli")
			user.audit(library)
			wantUnsaid(t, user.causeText()+user.summary(), "Redrive them as", "int8", "int32")

			user.click("Beside a healthy message")
			user.reads("#differences tbody", "hooli")
			user.audit(library + "-healthy")
			wantUnsaid(t, eval[string](t, user.ctx, `document.querySelector("#differences").innerText`), "retries")
		})
	}
}
