//go:build unix

package main

import (
	"bytes"
	"compress/zlib"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

const (
	pastDeadline    = "2020-01-02T03:04:05.678901+00:00"
	distantDeadline = "2999-01-01T00:00:00+00:00"
)

// rejectedTasks has orders reject a Celery task into dlq for each value of the header expires.
func (a *actingOn) rejectedTasks(deadlines ...any) {
	a.queue("dlq", nil)
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	for i, expires := range deadlines {
		a.put("", "orders", i, i+1, func(m *amqp.Publishing) {
			m.Headers = amqp.Table{"lang": "py", "task": "shop.order", "id": m.MessageId, "expires": expires}
		})
	}

	a.take("orders", len(deadlines), true)
	a.untilWaiting(a.t, "dlq", len(deadlines))
}

func deadlineHasPassed(a *actingOn) {
	a.rejectedTasks(pastDeadline, distantDeadline, nil, pastDeadline)
	a.queue("aside", nil)

	a.act(exitFailed, "redrive", "--all|--queue|dlq|--limit|2", "its deadline has passed", "--unset expires sends it")
	if got := a.expect("orders", "1 2")[0].Headers["expires"]; got != distantDeadline {
		a.t.Errorf("expires is %v, want %s", got, distantDeadline)
	}

	for _, flags := range []string{"--to|orders", "--trial|1", "--queue|aside", "--set|expires=", "--set|expires=2021-01-01"} {
		a.act(exitFailed, "redrive", "--all|--queue|dlq|"+flags, "2 messages cannot go", "--unset expires sends it")
	}
	a.expectOnly(map[string]int{"dlq": 2})

	a.act(exitOK, "move", "--all|--queue|dlq|--to|aside")
	a.act(exitOK, "restore", "last")
	a.act(exitOK, "redrive", "--all|--queue|dlq|--limit|1|--set|expires:longstr="+distantDeadline)
	a.act(exitOK, "redrive", "--all|--queue|dlq|--unset|expires")
	a.expectOnly(map[string]int{"orders": 2, "aside": 2})
}

// deadlineInTheBody has tasks of Celery's protocol 1, and other messages that only look like them.
func deadlineInTheBody(a *actingOn) {
	task := func(expires string) []byte {
		return []byte(`{"task":"shop.order","id":"1","args":[{"expires":"2999-01-01"}],"kwargs":{},"expires":` + expires + `}`)
	}
	var packed bytes.Buffer
	packer := zlib.NewWriter(&packed)
	_, _ = packer.Write(task(strconv.Quote(pastDeadline)))
	noError(a.t, packer.Close())

	bodies := [][]byte{
		packed.Bytes(), task(strconv.Quote(pastDeadline)), task(`""`),
		task(strconv.Quote(distantDeadline)), task("null"), task(`"2020-W01-1"`),
		[]byte(`{"task":"renew","id":"7","expires":"2020-01-01"}`), []byte(`{"id":"7","args":[],"expires":"2020-01-01"}`),
	}
	a.queue("dlq", nil)
	a.queue("aside", nil)
	a.queue("orders", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	for i, body := range bodies {
		a.put("", "orders", i, i+1, func(m *amqp.Publishing) {
			m.ContentType = "application/json"
			m.Body = body
			if i == 0 {
				m.Headers["compression"] = "application/x-gzip" // which Kombu calls zlib's format
			}
		})
	}
	a.take("orders", len(bodies), true)
	a.untilWaiting(a.t, "dlq", len(bodies))

	const expired = "$body.task IS NOT NULL AND $body.id IS NOT NULL AND ($body.args IS NOT NULL OR $body.kwargs IS NOT NULL) " +
		"AND instant($body.expires) < NOW()"
	if out, _ := a.ask(exitOK, "query", "--queue", "dlq", "--count", "-q", expired); strings.TrimSpace(out) != "2" {
		a.t.Errorf("the plan's filter selects %s, want only the 2 expired tasks", out)
	}
	a.act(exitFailed, "redrive", "--all|--queue|dlq", "5 messages redriven.", "would crash", expired+"', move sets it aside, and delete removes it")
	a.act(exitFailed, "redrive", "--all|--queue|dlq|--to|orders|--unset|expires", "the deadline in its body has passed")
	a.act(exitOK, "move", "--queue|dlq|--to|aside|-q|"+expired)
	a.expectOnly(map[string]int{"orders": 5, "aside": 2, "dlq": 1})
}

// redriveAcrossDeadline lets the tasks 1, 2 and 4 of five expire while the plan waits. On a slow machine the plan
// itself refuses them, which must leave the same messages.
func (a *actingOn) redriveAcrossDeadline(flags string, beforeSending func()) {
	deadline := time.Now().Add(2 * time.Second)
	soon := deadline.Format(time.RFC3339Nano)
	a.rejectedTasks(nil, soon, soon, distantDeadline, soon)

	code, said := a.afterThePlanOf("redrive", "--all|--queue|dlq"+flags, func() {
		beforeSending()
		time.Sleep(time.Until(deadline))
	})
	a.t.Log(said)
	if code != exitFailed || !strings.Contains(said, "its deadline has passed") || !strings.Contains(said, "2 messages redriven.") {
		a.t.Errorf("exit code %d, want %d, two messages redriven and the deadline named", code, exitFailed)
	}
	a.expect("dlq", "1 2 4")
}

func deadlinePassesAfterThePlan(a *actingOn) {
	a.redriveAcrossDeadline("", func() {})
	a.expect("orders", "0 3")

	a.act(exitOK, "restore", "last")
	a.expect("dlq", "0 3")
	a.expectOnly(nil)
}

func deadlinePassesBeforeTheTrial(a *actingOn) {
	a.redriveAcrossDeadline("|--trial|1|--trial-wait|1s", func() {
		a.consumeOrders(func(string) bool { return false })
	})
	a.expectOnly(nil)
}

func TestNodeDeadlinesThatAreNoTime(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.rejectedTasks("20200101T1200Z", "2020-01-01T24:00:00", "2020-W01-1", nil)

	for _, value := range []string{"int32=0", "int64=0", "bool=false", "float64=0"} {
		a.act(exitFailed, "redrive", "--all|--queue|dlq|--set|expires:"+value, "4 messages cannot go", "would crash the Celery worker")
	}
	a.expectOnly(map[string]int{"dlq": 4})

	a.act(exitOK, "redrive", "--all|--queue|dlq", `warning: the deadline in header "expires" cannot be read`, "removes it (3 messages)")
	a.expectOnly(map[string]int{"orders": 4})
}

func TestNodeTheRefusalsDeleteRemovesOnlyOverdueTasks(t *testing.T) {
	t.Parallel()
	const overdue = "task IS NOT NULL AND instant(expires) < NOW()"
	a := startActing(t, sharedNode.Node(t))
	a.rejectedTasks(pastDeadline, distantDeadline, nil, time.Unix(1600000000, 0), "2020-01-02T03:04:05", "2020-01-02")

	a.act(exitFailed, "redrive", "--all|--queue|dlq|--dry-run", "4 messages cannot go", "delete -q '"+overdue+"'")
	a.act(exitOK, "delete", "--queue|dlq|-q|"+overdue, "4 messages deleted.")
	a.act(exitOK, "redrive", "--all|--queue|dlq")
	a.expect("orders", "1 2")
	a.expectOnly(nil)
}

func TestNodeCompatDeletingAnOverdueTaskFreesAQuorumQueue(t *testing.T) {
	testtier.Exhaustive(t)
	a := startActing(t, sharedNode.Node(t))

	const limit = 10
	task := func(expires string) func(*amqp.Publishing) {
		return func(m *amqp.Publishing) {
			m.Headers = amqp.Table{"lang": "py", "task": "shop.order", "id": m.MessageId, "expires": expires}
		}
	}
	a.filled("dlq", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": int32(limit)}, 1, task(pastDeadline))
	for range limit / 2 {
		a.act(exitFailed, "redrive", "--all|--queue|dlq|--to|q", "delete -q 'task IS NOT NULL AND instant(expires) < NOW()'")
	}

	a.put("", "dlq", 1, 2, task(distantDeadline))
	a.untilWaiting(t, "dlq", 2)
	if a.freeRequeue { // the task has lost no delivery, so it holds up no other
		a.act(exitFailed, "redrive", "--all|--queue|dlq|--to|q", "1 message redriven.")
		a.act(exitOK, "delete", "--queue|dlq|-q|task IS NOT NULL AND instant(expires) < NOW()", "1 message deleted.")
		a.expectOnly(map[string]int{"q": 1})
		return
	}

	a.act(exitFailed, "redrive", "--all|--queue|dlq|--to|q", "--accept low-limit")
	a.untilWaiting(t, "dlq", 2)
	a.act(exitOK, "delete", "--queue|dlq|-q|task IS NOT NULL AND instant(expires) < NOW()|--accept|low-limit", "1 message deleted.")
	a.act(exitOK, "redrive", "--all|--queue|dlq|--to|q", "1 message redriven.")
	a.expectOnly(map[string]int{"q": 1})
}

func TestNodePageOffersToRemoveTheDeadline(t *testing.T) {
	testtier.Exhaustive(t)
	const offer = "Plan again without the deadline"

	a := startActing(t, sharedNode.Node(t))
	a.rejectedTasks(pastDeadline, nil, pastDeadline, pastDeadline)
	w, end := a.follow(a.url, "dlq", "--redact", "expires")
	awaitRead(t, w.site, 4)
	user := visit(t, w.site)

	user.open("/?view=list&q=id%3C%3E%273%27")
	user.click("Redrive…")
	user.reads("#plan", "2 messages cannot go: its deadline has passed")
	user.audit("deadline-plan")
	user.hitAmong("button.go", "Redrive 1 message")
	user.hasSent("1")
	user.picture("deadline-result")
	user.click(offer)
	user.reads("#plan", "header expires (2 messages)")
	user.hitAmong("button.go", "Redrive 2 messages")
	user.hasSent("2")
	a.expect("orders", "1 0 2")

	// The offer keeps the other options, but for an edit of the deadline itself.
	job := w.expectPlan("id = '3'", "do=redrive&set=expires%3D2021-01-01&set=tenant%3Dacme", pageCounts{})
	user.open("/actions?id=" + job.ID)
	user.click(offer)
	user.hitAmong("button.go", "Redrive 1 message")
	user.hasSent("1")
	if got := a.expect("orders", "3")[0].Headers; got["expires"] != nil || got["tenant"] != "acme" {
		t.Errorf("the headers are %v, want a tenant and no deadline", got)
	}

	user.leave()
	end()
	a.expectOnly(nil)
}
