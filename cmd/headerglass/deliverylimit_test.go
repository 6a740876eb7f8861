//go:build unix

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodeCompatDeliveryLimits(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*actingOn){
		"batches read only their own": batchesReadOnlyTheirOwn,
		"a limit counts what can go":  limitCountsWhatCanGo,
		"a limit keeps the order":     limitKeepsTheOrder,
		"a refusal is remembered":     refusalIsRemembered,
		"the page remembers it too":   pageRemembersWithoutADisk,
		"the page outlasts it":        pageOutlastsARefusal(),
		"a peek outlasts it":          pageOutlastsARefusal("--mode", "peek"),
		"a query that drops fails":    queryThatDropsFails,
		"classic blocks under a kill": func(a *actingOn) { killedBetweenBlocks(a, nil) },
		"quorum blocks under a kill":  func(a *actingOn) { killedBetweenBlocks(a, limitedQuorum(20)) },
		"a kill without a limit":      func(a *actingOn) { killedBetweenBlocks(a, a.unlimitedQuorum()) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(startActing(t, sharedNode.Node(t)))
		})
	}
}

func limitedQuorum(limit int32) amqp.Table {
	return amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": limit}
}

func (a *actingOn) unlimitedQuorum() amqp.Table {
	if a.node.AtLeast(4, 0) {
		return limitedQuorum(-1)
	}
	return amqp.Table{"x-queue-type": "quorum"}
}

func bodyRange(from, to int) string {
	var bodies []string
	for i := from; i < to; i++ {
		bodies = append(bodies, fmt.Sprint(i))
	}
	return strings.Join(bodies, " ")
}

// countDLQ runs a query, and checks its exit code and its output.
func (a *actingOn) countDLQ(env environment, want int, says string, risks ...string) {
	a.t.Helper()
	args := []string{"query", "--count", "--amqp", a.url, "--management", a.management, "--queue", "dlq"}
	for _, risk := range risks {
		args = append(args, "--accept", risk)
	}
	if code, out, errs := runCLIWith(a.t, env, "", args...); code != want || !strings.Contains(out+errs, says) {
		a.t.Fatalf("exit code %d, want %d and %q: %s%s", code, want, says, out, errs)
	}
}

func batchesReadOnlyTheirOwn(a *actingOn) {
	// RabbitMQ 4.3 would mark rejected messages as redelivered from the start.
	a.filled("dlq", limitedQuorum(10), 100, func(m *amqp.Publishing) { m.Headers["NServiceBus.FailedQ"] = "orders" })
	a.queue("orders", nil)
	a.queue("empty", nil)
	for _, further := range slices.Repeat([]string{"", "|--queue|empty"}, 4) {
		a.act(exitOK, "redrive", "--all|--limit|10|--queue|dlq"+further, ": 10 messages read.", "10 messages redriven.")
	}

	a.expect("orders", bodyRange(0, 80))
	for _, d := range a.expect("dlq", bodyRange(80, 100)) {
		if d.Redelivered {
			a.t.Errorf("message %s is beyond the limit, and was delivered: %v", d.Body, d.Headers)
		}
	}
}

func limitCountsWhatCanGo(a *actingOn) {
	a.filled("dlq", limitedQuorum(20), 10)
	a.queue("full", amqp.Table{"x-max-length": int32(0)})
	a.queue("orders", nil)
	for i, origin := range []string{"gone", "full", "orders", "orders"} {
		a.put("", "dlq", 10*(i+1), 10*(i+2), func(m *amqp.Publishing) { m.Headers["NServiceBus.FailedQ"] = origin })
	}
	a.untilWaiting(a.t, "dlq", 50)

	a.act(exitFailed, "redrive", "--queue|dlq|--all|--limit|10", "10 messages redriven.")
	a.expect("orders", bodyRange(30, 40))
	a.expect("dlq", bodyRange(0, 30)+" "+bodyRange(40, 50))
}

func limitKeepsTheOrder(a *actingOn) {
	a.filled("dlq", a.unlimitedQuorum(), 40)
	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|5|--dry-run", ": 5 messages read.")
	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|3|--dry-run")
	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|5", ": 5 messages read.")
	a.expect("dlq", bodyRange(5, 40))
	a.countDLQ(nil, exitOK, "0\n") // without consent
}

func refusalIsRemembered(a *actingOn) {
	env := environment{"XDG_STATE_HOME=" + a.t.TempDir()}
	depth := 2
	query := func(want int, says string, risks ...string) {
		a.t.Helper()
		if a.node.AtLeast(4, 3) { // a requeue is no delivery there
			want, says = exitOK, ""
		}
		a.countDLQ(env, want, says, append(risks, "redelivery-count")...)
		a.untilWaiting(a.t, "dlq", depth)
	}

	a.setDeliveryLimit(10)
	a.filled("dlq", amqp.Table{"x-queue-type": "quorum"}, depth)
	for range 5 {
		query(exitOK, "2\n")
	}
	query(exitFailed, "delivery-limit -1")
	for range 12 {
		query(exitFailed, "An earlier run stopped")
	}
	query(exitOK, "2\n", "low-limit")
	query(exitFailed, "An earlier run stopped")

	a.act(exitOK, "delete", "--queue|dlq|--all|--limit|1|--accept|low-limit")
	depth--
	query(exitFailed, "reading stops at half")

	a.setDeliveryLimit(100)
	query(exitOK, "1\n")
}

func queryThatDropsFails(a *actingOn) {
	a.filled("dlq", limitedQuorum(1), 3)
	a.countDLQ(nil, exitOK, "3\n", "redelivery-count", "low-limit")
	a.untilWaiting(a.t, "dlq", 3)

	if a.node.AtLeast(4, 3) {
		a.countDLQ(nil, exitOK, "3\n")
	} else {
		a.countDLQ(nil, exitFailed, "last delivery of 3 messages", "redelivery-count", "low-limit")
	}
}

func killedBetweenBlocks(a *actingOn, args amqp.Table) {
	var s scatter
	a.filled("dlq", args, 2400, s.mark)
	a.queue("target", nil)

	a.killWhen("dlq", func() bool { return a.waitingIn(a.t, "target") > len(s.chosen)/2 }, "move", "--q|chosen|--to|target|--rate|200")
	a.act(exitOK, "move", "--queue|dlq|--q|chosen|--to|target")
	a.expect("dlq", strings.Join(s.others, " "))

	moved := map[string]bool{}
	for _, d := range a.take("target", a.waitingIn(a.t, "target"), false) {
		moved[string(d.Body)] = true
	}
	if len(moved) != len(s.chosen) {
		a.t.Errorf("%d different messages were moved, want %d", len(moved), len(s.chosen))
	}
}
