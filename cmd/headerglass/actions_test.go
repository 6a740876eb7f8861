package main

import (
	"bytes"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// redrivenOnce returns the headers that a first redrive adds.
func redrivenOnce(source, target string) amqp.Table {
	return amqp.Table{"x-headerglass-redrives": int32(1), "x-headerglass-source": source, "x-headerglass-target": target}
}

func TestNodeCompatActions(t *testing.T) {
	t.Parallel()
	start := func(t *testing.T) *actingOn {
		t.Parallel()
		return startActing(t, sharedNode.Node(t))
	}
	for kind, dlq := range deadLetterQueueKinds() {
		t.Run("redrive from a "+kind+" queue", func(t *testing.T) { redriveAndFailAgain(start(t), dlq) })
		t.Run("delete from a "+kind+" queue", func(t *testing.T) { deleteAndRestore(start(t), dlq) })
	}
	for name, test := range map[string]func(*actingOn){
		"nothing happens unasked":         nothingHappensUnasked,
		"a queue is named like the key":   queueNamedLikeTheKey,
		"targets are missing or full":     missingAndFullTargets,
		"routing headers and user ids":    routingHeadersAndUserIDs,
		"frameworks":                      frameworksAreRedriven,
		"a journal cannot be written":     unwritableJournal,
		"a target is deleted midway":      targetDeletedMidway,
		"so is one with its own exchange": func(a *actingOn) { a.queue("key", nil); targetDeletedMidway(a) },
		"two operators at once":           twoOperators,
		"Symfony names no queue":          symfonyNeedsATarget,
		"a delay is not repeated":         delayIsNotRepeated,
		"a purge leaves what is held":     purgeLeavesWhatIsHeld,
		"held messages expire":            heldMessagesExpire,
		"connections are cut":             connectionsAreCut,
	} {
		t.Run(name, func(t *testing.T) { test(start(t)) })
	}
}

func redriveAndFailAgain(a *actingOn, dlq amqp.Table) {
	a.deadLetters(6, dlq)
	a.act(exitOK, "redrive", "--queue|dlq|--q|i IN (1, 4)|--set|retries=0|--set|cloudEvents:id=x|--unset|small",
		`redrive 2 messages to queue "orders"`, "drop failure headers ", " x-death", "2 messages redriven.")
	d := a.take("orders", 2, true)[0]
	want := amqp.Table{"i": int32(1), "raw": []byte{0, 0xff}, "retries": int8(0), "cloudEvents:id": "x"}
	maps.Copy(want, redrivenOnce("dlq", "orders"))
	if d.RoutingKey != "order.placed" || d.MessageId != "1" || d.DeliveryMode != amqp.Persistent || !reflect.DeepEqual(d.Headers, want) {
		a.t.Errorf("%+v", d)
	}
	a.untilWaiting(a.t, "dlq", 6)
	a.act(exitOK, "redrive", "--queue|dlq|--q|x-headerglass-redrives|--limit|1")
	if again := a.expect("orders", "1"); again[0].Headers["x-headerglass-redrives"] != int32(2) {
		a.t.Error(again[0].Headers)
	}
	a.expect("audit", "")
	a.expect("dlq", "0 2 3 5 4")
	a.act(exitOK, "restore", "last", "The messages that were redriven also remain")
	if back := a.expect("dlq", "1")[0]; back.RoutingKey != "order.placed" || back.Headers["x-death"] == nil {
		a.t.Errorf("%+v", back)
	}
}

func deleteAndRestore(a *actingOn, args amqp.Table) {
	withDLX := amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"}
	for name, value := range args {
		withDLX[name] = value
	}
	a.queue("dlq", withDLX)
	large := bytes.Repeat([]byte("x"), 300<<10)
	a.put("", "dlq", 0, 4)
	a.put("", "dlq", 9, 10, func(m *amqp.Publishing) { m.Body = large })
	a.untilWaiting(a.t, "dlq", 5)
	a.act(exitOK, "delete", "--queue|dlq|--q|i IN (0, 2, 9)", "3 messages deleted.")
	a.untilWaiting(a.t, "dlq", 2)
	a.expect("q", "")
	if got := asked(a.t, "", "query", a.journal, "--count"); got != "3\n" {
		a.t.Errorf("the journal has %s", got)
	}
	a.act(exitOK, "restore", "last", "3 messages restored.")
	a.act(exitOK, "restore", "last", "There is nothing to restore.")
	a.expect("dlq", "1 3 0 2 "+string(large))
	listed, detail := asked(a.t, "", "journal", "--journal", a.journal), asked(a.t, "", "journal", "last", "--journal", a.journal)
	if !strings.Contains(listed, "3 of 3 done, 3 restored") || !strings.Contains(detail, "i IN (0, 2, 9)") || !strings.Contains(detail, localUser()) {
		a.t.Error(listed, detail)
	}
}

func nothingHappensUnasked(a *actingOn) {
	a.deadLetters(3, nil)
	env := environment{"HEADERGLASS_YES=true", "HEADERGLASS_ALL=true", "HEADERGLASS_TO=q", "HEADERGLASS_Q=i = 1"}
	for flags, want := range map[string]int{
		"--all": exitUsage, "--yes": exitUsage, "--yes --q=": exitUsage, "--yes --all --q=i": exitUsage, "--all --yes --dry-run": exitOK,
		"--all --yes --to=dlq": exitUsage, "--all --yes --set=retries:int8=300": exitUsage, "--all --yes --set=retries=many": exitFailed,
	} {
		code, out, errs := runCLIWith(a.t, env, "", a.args("redrive", append(strings.Fields(flags), "--queue", "dlq")...)...)
		if code != want || strings.Contains(out, `queue "q"`) {
			a.t.Errorf("%s: exit code %d: %s%s", flags, code, out, errs)
		}
		a.untilWaiting(a.t, "dlq", 3)
	}
	a.expect("dlq", "0 1 2")
	if left, _ := filepath.Glob(filepath.Join(a.journal, "*", "*.json*")); len(left) > 0 {
		a.t.Error(left)
	}
}

func queueNamedLikeTheKey(a *actingOn) {
	a.deadLetters(2, nil)
	a.queue("order.placed", nil)
	a.act(exitOK, "redrive", "--queue|dlq|--all", "through an exchange of its own")
	a.take("orders", 2, true)
	a.expect("order.placed", "")
	a.expect("dlq", "0 1")
	exists := func() bool {
		return a.node.API(http.MethodGet, "exchanges/"+a.vhost+"/headerglass.to.orders", nil, nil) == nil
	}
	if !exists() {
		a.t.Error("the exchange has not stayed")
	}
	_, err := a.ch.QueueDelete("orders", false, false, false)
	noError(a.t, err)
	eventual(a.t, "the exchange goes with its queue", func() bool { return !exists() })
}

func missingAndFullTargets(a *actingOn) {
	a.put("", "q", 0, 5)
	a.untilWaiting(a.t, "q", 5)
	a.queue("drops", amqp.Table{"x-max-length": 2})
	a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/rejects", map[string]any{ // no declare reveals a policy
		"pattern": "^rejects$", "definition": map[string]any{"max-length": 1, "overflow": "reject-publish"},
	})
	a.queue("rejects", nil)
	a.put("", "drops", 7, 8)
	a.put("", "rejects", 8, 9)
	a.untilWaiting(a.t, "rejects", 1)
	a.act(exitFailed, "move", "--queue|q|--all|--to|nowhere", `5 messages cannot go: queue "nowhere" does not exist (#1 "0", #2 "1"`)
	a.act(exitFailed, "redrive", "--queue|q|--all", "does not name the queue")
	a.act(exitFailed, "move", "--queue|q|--all|--to|drops", "4 messages cannot go", "length limit", "1 message moved.")
	a.act(exitFailed, "move", "--queue|q|--all|--to|rejects|--management|off",
		"Could not check the length limit", "1 message failed", "basic.nack", "0 messages moved.")
	a.expect("drops", "7 0")
	a.expect("q", "1 2 3 4")
}

func routingHeadersAndUserIDs(a *actingOn) {
	a.queue("copied", nil)
	a.queue("target", nil)
	login, _ := url.Parse(a.url)
	a.put("", "q", 0, 1, func(m *amqp.Publishing) { m.Headers["CC"] = []any{"copied"} })
	a.put("", "q", 1, 2, func(m *amqp.Publishing) { m.UserId = login.User.Username() })
	a.expect("copied", "0")
	a.node.Do(a.t, http.MethodPut, "users/mover", map[string]any{"password": "made-up", "tags": "management"})
	a.node.Do(a.t, http.MethodPut, "permissions/"+a.vhost+"/mover", map[string]any{"configure": ".*", "write": ".*", "read": ".*"})
	const other = "|--amqp-user|mover|--amqp-password|made-up"
	a.act(exitFailed, "move", "--queue|q|--all|--to|target"+other, "drop header CC", "user_id of another user", "1 message moved.")
	a.act(exitOK, "redrive", "--queue|q|--all|--to|target|--unset|$user_id"+other, "drop property user_id")
	if moved := a.expect("target", "0 1")[0]; !reflect.DeepEqual(moved.Headers, amqp.Table{"i": int32(0)}) || moved.RoutingKey != "q" {
		a.t.Errorf("%+v", moved)
	}
	a.expect("copied", "")
}

func frameworksAreRedriven(a *actingOn) {
	a.queue("billing", nil)
	for i, headers := range []amqp.Table{
		{"MT-Reason": "fault", "MT-Fault-Message": "no", "MT-Fault-InputAddress": "rabbitmq://h/billing", "MT-Redelivery-Count": 3},
		{"NServiceBus.FailedQ": "billing", "NServiceBus.ExceptionInfo.Message": "no", "NServiceBus.Retries": "3", "NServiceBus.Retries.Timestamp": "t"},
		{"rbs2-error-details": "no", "rbs2-source-queue": "billing", "rbs2-delivery-count": "6"},
		{"exception-type": "E", "original-destination": "rabbitmq://queue/billing", "attempts": "3", "x-deduplication-header": "d"},
		{"x-exception-message": "no", "x-original-exchange": "shop", "x-original-routingKey": "invoice"},
	} {
		a.put("", "q", i, i+1, func(m *amqp.Publishing) { m.Headers = headers })
	}
	a.put("", "q", 5, 6, func(m *amqp.Publishing) {
		m.Body = []byte(`{"RoutingKey":"k","Exchange":"e","Queue":"billing","Exception":"E: no","Message":"5",` +
			`"BasicProperties":{"Type":"Order","DeliveryMode":2,"AppId":"stale","AppIdPresent":false,"Headers":{}}}`)
	})
	a.untilWaiting(a.t, "q", 6)
	a.act(exitFailed, "redrive", "--queue|q|--all", "5 messages redriven.", "a target must be given")
	a.act(exitOK, "redrive", "--queue|q|--all|--to|billing")
	all := a.expect("billing", "0 1 2 3 5 4")
	for _, d := range all {
		if !reflect.DeepEqual(d.Headers, redrivenOnce("q", "billing")) {
			a.t.Errorf("%s: %v", d.Body, d.Headers)
		}
	}
	if d := all[4]; d.Type != "Order" || d.AppId != "" || d.DeliveryMode != amqp.Persistent || d.RoutingKey != "k" {
		a.t.Errorf("%+v", d)
	}
}

func symfonyNeedsATarget(a *actingOn) {
	const stamp = `X-Message-Stamp-Symfony\Component\Messenger\Stamp\`
	a.queue("async", nil) // named like the transport, which need not be the transport's queue
	a.put("", "q", 0, 1, func(m *amqp.Publishing) {
		m.Headers[stamp+"SentToFailureTransportStamp"] = `[{"originalReceiverName":"async"}]`
	})
	a.untilWaiting(a.t, "q", 1)
	a.act(exitFailed, "redrive", "--queue|q|--all", "a target must be given")
	a.act(exitOK, "redrive", "--queue|q|--all|--to|async")
	if d := a.expect("async", "0")[0]; len(d.Headers) != 4 {
		a.t.Error(d.Headers)
	}
}

// A delayed exchange would hold the message again, so it must not pass the exchange that it came through.
func delayIsNotRepeated(a *actingOn) {
	a.deadLetters(0, nil)
	a.put("shop", "order.placed", 0, 1, func(m *amqp.Publishing) { m.Headers["x-delay"] = int32(60_000) })
	a.take("orders", 1, true)
	a.untilWaiting(a.t, "dlq", 1)
	a.act(exitOK, "redrive", "--queue|dlq|--all")
	if d := a.expect("orders", "0")[0]; d.Exchange == "shop" || d.Headers["x-delay"] != int32(60_000) {
		a.t.Errorf("%+v", d)
	}
}

func purgeLeavesWhatIsHeld(a *actingOn) {
	code, said := a.during("200", func() {
		_, err := a.ch.QueuePurge("q", false)
		noError(a.t, err)
	})
	if code != exitOK {
		a.t.Errorf("exit code %d: %s", code, said)
	}
	a.account(400, 0, "target")
}

// The chosen messages go although their TTL ends while they are held. The others expire once they are requeued,
// and so take the queue's own dead-letter route.
func heldMessagesExpire(a *actingOn) {
	a.queue("target", nil)
	const ttl = 15 * time.Second // a busy machine must get to the plan within it
	a.queue("expiring", amqp.Table{"x-message-ttl": ttl.Milliseconds(), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"})
	a.put("", "expiring", 0, 7)
	a.untilWaiting(a.t, "expiring", 7)
	expired := time.After(ttl)
	code, said := a.afterThePlan("--queue|expiring|--q|i < 6|--to|target", func() { <-expired })
	if code != exitOK || !strings.Contains(said, "6 messages moved.") || !strings.Contains(said, "1 fewer than expected. Messages expire in it") {
		a.t.Errorf("exit code %d: %s", code, said)
	}
	a.expect("target", "0 1 2 3 4 5")
	a.expect("q", "6")
}

func unwritableJournal(a *actingOn) {
	a.put("", "q", 0, 3)
	noError(a.t, os.WriteFile(a.journal, nil, 0o600))
	a.act(exitFailed, "delete", "--queue|q|--all", "the journal cannot be written")
	a.expect("q", "0 1 2")
}

// waitingToMove puts 400 messages into q, and declares their target.
func (a *actingOn) waitingToMove() {
	a.queue("target", nil)
	noError(a.t, a.ch.QueueBind("q", "", "amq.fanout", false, nil))
	a.put("amq.fanout", "key", 0, 400)
	a.untilWaiting(a.t, "q", 400)
}

func targetDeletedMidway(a *actingOn) {
	code, said := a.during("100", func() {
		_, err := a.ch.QueueDelete("target", false, false, false)
		noError(a.t, err)
	})
	if code != exitFailed || (!strings.Contains(said, "312 NO_ROUTE") && !strings.Contains(said, "does not exist")) {
		a.t.Errorf("exit code %d: %s", code, said)
	}
	a.act(exitOK, "restore", "last")
	a.account(400, 0, "q")
}

func twoOperators(a *actingOn) {
	a.waitingToMove()
	code, said := a.afterThePlan("--queue|q|--all|--to|target", func() {
		a.put("", "q", 400, 410)
		a.untilWaiting(a.t, "q", 10)
		a.act(exitIncomplete, "move", "--queue|q|--all|--to|target", "Another action holds this queue", "10 messages moved.")
		a.put("", "q", 410, 411) // it arrives after both plans
		a.untilWaiting(a.t, "q", 1)
	})
	if code != exitOK || !strings.Contains(said, "400 messages moved.") || !strings.Contains(said, "1 more than expected. Those have arrived") {
		a.t.Errorf("exit code %d: %s", code, said)
	}
	a.expect("q", "410")
	a.account(410, 0, "target")
}

func connectionsAreCut(a *actingOn) {
	// The command closes its other connections when it loses one, so each call can find its connection gone.
	code, said := a.during("100", func() {
		a.node.Eval(a.t, `[catch rabbit_networking:close_connection(C, "cut") || C <- rabbit_networking:connections(),
			Info <- [catch rabbit_networking:connection_info(C, [client_properties, vhost])],
			is_list(Info), lists:member({vhost, <<"`+a.vhost+`">>}, Info),
			string:find(io_lib:format("~p", [Info]), "headerglass move") =/= nomatch].`)
	})
	if code != exitFailed {
		a.t.Errorf("exit code %d: %s", code, said)
	}
	a.act(exitOK, "move", "--queue|q|--all|--to|target", "goes on with the interrupted action")
	a.expect("q", "")
	a.account(400, 100, "target")
}
