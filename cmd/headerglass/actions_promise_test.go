//go:build unix

package main

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/eventually"
)

// TestNodeCompatActionPromises has the ordinary accidents after which an action must still lose nothing and say what is so.
func TestNodeCompatActionPromises(t *testing.T) {
	t.Parallel()
	quorum := amqp.Table{"x-queue-type": "quorum"}
	for name, test := range map[string]func(*actingOn){
		"a killed move is moved back":       killedMoveIsMovedBack,
		"scattered in a classic queue":      func(a *actingOn) { scatteredFifth(a, nil) },
		"scattered in a quorum queue":       func(a *actingOn) { scatteredFifth(a, quorum) },
		"scattered without a limit":         scatteredWithoutDeliveryLimit,
		"5 channels":                        func(a *actingOn) { scatteredWithFewChannels(a, 5, "off") },
		"5 channels and the API":            func(a *actingOn) { scatteredWithFewChannels(a, 5, a.management) },
		"4 channels for a trial":            trialWithEssentialChannels,
		"10 channels":                       func(a *actingOn) { scatteredWithFewChannels(a, 10, a.management) },
		"10 channels, asked for":            func(a *actingOn) { scatteredWithFewChannels(a, 10, "off|--channels|10") },
		"a single active consumer":          singleActiveConsumer,
		"a quorum queue pauses":             quorumQueuePauses,
		"two moves into a byte limit":       twoMovesIntoAByteLimit,
		"somebody else fills the target":    somebodyElseFillsTheTarget,
		"targets that drop are named":       targetsThatDropAreNamed,
		"a target dead-letters refusals":    targetDeadLettersRefusals,
		"auto-delete is unknown":            autoDeleteIsUnknown,
		"another action holds the queue":    anotherActionHolds,
		"messages go missing":               messagesGoMissing,
		"the consumer timeout expires":      consumerTimeoutExpires,
		"restore undoes one action":         restoreUndoesOneAction,
		"restore checks the cluster":        restoreChecksTheCluster,
		"restore without the permission":    restoreWithoutPermission,
		"an unknown encoding is not chosen": unknownEncodingStays,
		"a header has outgrown frame_max":   headerHasOutgrownTheFrame,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(startActing(t, sharedNode.Node(t)))
		})
	}
}

func killedMoveIsMovedBack(a *actingOn) {
	a.filled("dlq", nil, 300)
	a.queue("parking", nil)
	gate := a.gateAfter(31)
	a.killWhen("dlq", func() bool { return a.waitingIn(a.t, "parking") > 30 }, "move", "--all|--to|parking|--rate|30")
	gate.dropAndOpen()
	a.act(exitOK, "move", "--queue|parking|--all|--to|dlq")
	a.act(exitOK, "move", "--queue|dlq|--all|--to|parking|--dry-run", "Nothing was changed: this was a dry run.")
	a.act(exitOK, "move", "--queue|dlq|--all|--to|parking", "goes on with the interrupted action", `Queue "dlq" has 0 messages ready, as expected.`)
	a.account(300, 100, "parking")
}

// scatter marks a random fifth of the messages, and lists the bodies of those and of the others.
type scatter struct{ chosen, others []string }

func (s *scatter) mark(m *amqp.Publishing) {
	if rand.IntN(5) == 0 { // #nosec G404 -- a selection
		m.Headers["chosen"], s.chosen = true, append(s.chosen, string(m.Body))
	} else {
		s.others = append(s.others, string(m.Body))
	}
}

func (s *scatter) move(a *actingOn, flags string) string {
	a.queue("target", nil)
	out := a.act(exitOK, "move", "--queue|dlq|--q|chosen|--to|target"+flags,
		fmt.Sprint(len(s.chosen), " messages moved."), fmt.Sprint(len(s.others), " messages ready, as expected."))
	a.expect("target", strings.Join(s.chosen, " "))
	a.expect("dlq", strings.Join(s.others, " "))
	return out
}

func scatteredFifth(a *actingOn, args amqp.Table) {
	var s scatter
	a.filled("dlq", args, 12_000, s.mark)
	s.move(a, "")
}

// Before RabbitMQ 4.3, a nack would send the others to the tail of such a queue. Before 4.0 it is the default.
func scatteredWithoutDeliveryLimit(a *actingOn) {
	var s scatter
	a.filled("dlq", a.unlimitedQuorum(), 5000, s.mark)
	s.move(a, "")
}

// userWithChannels returns the flags that log in as a user with this max-channels.
func (a *actingOn) userWithChannels(limit int) string {
	name, flags := a.limitedUser(".*", ".*")
	a.node.Do(a.t, http.MethodPut, "users/"+name, map[string]any{"password": "made-up", "tags": "management"})
	a.node.Do(a.t, http.MethodPut, "user-limits/"+name+"/max-channels", map[string]any{"value": limit})
	return flags
}

// A trial has the most channels open at a time: it holds, publishes, counts and looks up.
func trialWithEssentialChannels(a *actingOn) {
	a.deadLetters(20, amqp.Table{"x-queue-type": "quorum"})
	handled := a.consumeOrders(func(string) bool { return false })

	flags := "--queue|dlq|--q|i >= 3|--accept|unknown-limit" + a.userWithChannels(4)
	a.act(exitIncomplete, "redrive", flags+"|--trial|5|--trial-wait|2s", "The 5 messages of the trial were taken, and none came back")
	a.act(exitOK, "redrive", flags, "12 messages redriven.")
	eventually.Equal(a.t, hangTimeout, "all are handled", handled.Load, 17)
	a.expect("dlq", "0 1 2")
}

func scatteredWithFewChannels(a *actingOn, limit int, management string) {
	var s scatter
	a.filled("dlq", a.unlimitedQuorum(), 6000, s.mark)

	out := s.move(a, a.userWithChannels(limit)+"|--accept|unknown-limit|--management|"+management)
	cheap := strings.Contains(management, "--channels") || (a.freeRequeue && management == a.management)
	if warned := strings.Contains(out, "held on 1 channel, because"); warned == cheap {
		a.t.Errorf("with a limit of %d, the plan names the cost: %t\n%s", limit, warned, out)
	}
}

func singleActiveConsumer(a *actingOn) {
	for kind, args := range map[string]amqp.Table{"classic": {}, "quorum": {"x-queue-type": "quorum"}} {
		a.t.Log(kind)
		args["x-single-active-consumer"] = true
		for flags, depth := range map[string]int{"": 3500, "|--management|off|--accept|unknown-limit": 100} {
			var s scatter
			a.filled("dlq", args, depth, s.mark)
			s.move(a, flags)
			_, err := a.ch.QueueDelete("dlq", false, false, false)
			noError(a.t, err)
		}
	}
}

func quorumQueuePauses(a *actingOn) {
	a.filled("dlq", amqp.Table{"x-queue-type": "quorum"}, 3000)
	a.queue("target", nil)
	a.node.Eval(a.t, `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"`+a.vhost+`">>, queue, <<"dlq">>)),
		{Name, _} = amqqueue:get_pid(Q),
		spawn(fun Wait() ->
			case rabbit_quorum_queue:stat(Q) of
				{ok, Ready, _} when Ready > 0, Ready < 2999 -> erlang:suspend_process(whereis(Name)), timer:sleep(6000);
				_ -> timer:sleep(1), Wait()
			end
		end).`)
	a.act(exitOK, "move", "--queue|dlq|--all|--to|target", "3000 messages moved.")
	a.account(3000, 0, "target")
}

func twoMovesIntoAByteLimit(a *actingOn) {
	a.filled("dlq", nil, 160, func(m *amqp.Publishing) { m.Body = bytes.Repeat([]byte("x"), 1000) })
	a.queue("small", amqp.Table{"x-max-length-bytes": 100_000})
	a.act(exitOK, "move", "--queue|dlq|--all|--limit|80|--to|small", "at which it drops its oldest messages", "80 messages moved.")
	a.act(exitFailed, "move", "--queue|dlq|--all|--to|small", "cannot go", "length limit")
	a.account(160, 0, "dlq", "small")
}

func somebodyElseFillsTheTarget(a *actingOn) {
	a.filled("dlq", nil, 100)
	a.queue("small", amqp.Table{"x-max-length": 100})
	code, said := a.afterThePlan("--queue|dlq|--all|--to|small|--management|off", func() {
		a.put("", "small", 100, 150)
		a.untilWaiting(a.t, "small", 50)
	})
	if code != exitFailed || !strings.Contains(said, "50 messages moved.") || !strings.Contains(said, "length limit") {
		a.t.Errorf("exit code %d: %s", code, said)
	}
	a.account(150, 0, "dlq", "small")
}

func targetsThatDropAreNamed(a *actingOn) {
	a.filled("dlq", nil, 3)
	a.queue("expiring", amqp.Table{"x-message-ttl": 600_000})
	a.fill(a.t, "auto", true, nil, 0)
	_, err := a.ch.QueueDeclare("own", true, false, true, false, nil)
	noError(a.t, err)
	for _, api := range []string{"", "|--management|off"} {
		for queue, says := range map[string]string{"expiring": "has a message TTL and no consumer", "auto": "is auto-delete", "own": "is exclusive"} {
			a.act(exitOK, "move", "--queue|dlq|--all|--dry-run|--to|"+queue+api, says)
		}
	}
	a.queue("log", amqp.Table{"x-queue-type": "stream"}) // its count lags, and shows no loss
	a.act(exitOK, "move", "--queue|dlq|--all|--to|log|--management|off", "3 messages moved.")
}

func targetDeadLettersRefusals(a *actingOn) {
	a.filled("dlq", nil, 200)
	a.filled("full", amqp.Table{
		"x-max-length-bytes": 1, "x-overflow": "reject-publish-dlx", "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq",
	}, 1)
	a.act(exitFailed, "move", "--queue|dlq|--all|--to|full|--management|off",
		"1 refused message is now in the dead-letter queue twice", "199 messages failed", "0 messages moved.")
	a.untilWaiting(a.t, "dlq", 201)
}

func autoDeleteIsUnknown(a *actingOn) {
	a.fill(a.t, "auto", true, nil, 0)
	a.put("", "auto", 0, 1200)
	a.untilWaiting(a.t, "auto", 1200)
	_, narrow := a.limitedUser("^$", ".*")
	a.act(exitOK, "delete", "--queue|auto|--all|--dry-run"+narrow, "1200 messages read", "Nothing was changed")
	a.act(exitOK, "delete", "--queue|auto|--q|i > 600"+narrow, "599 messages deleted.")
	a.act(exitOK, "delete", "--queue|auto|--q|i > 2", "598 messages deleted.")
	a.expect("auto", "0 1 2")
}

func anotherActionHolds(a *actingOn) {
	a.filled("dlq", nil, 100)
	a.queue("target", nil)
	code, said := a.afterThePlan("--queue|dlq|--all|--to|target", func() {
		here := a.act(exitIncomplete, "delete", "--queue|dlq|--all", "Another action holds this queue")
		elsewhere := a.act(exitIncomplete, "delete", "--queue|dlq|--all|--journal|"+a.t.TempDir(), "another action holds it")
		if strings.Contains(here+elsewhere, "nothing to delete") {
			a.t.Error(here, elsewhere)
		}
	})
	if code != exitOK {
		a.t.Errorf("exit code %d: %s", code, said)
	}
	a.account(100, 0, "target")
}

func messagesGoMissing(a *actingOn) {
	a.filled("dlq", nil, 80)
	a.queue("target", nil)
	// Without the management API the action cannot see this policy, by which the requeued messages are dropped.
	code, said := a.afterThePlan("--queue|dlq|--q|i < 60|--to|target|--management|off", func() {
		a.node.Do(a.t, http.MethodPut, "policies/"+a.vhost+"/short", map[string]any{"pattern": "dlq", "definition": map[string]any{"max-length": 5}})
	})
	if code != exitFailed || !strings.Contains(said, `Queue "dlq" has 5 messages ready, 15 fewer than expected.`) {
		a.t.Errorf("exit code %d: %s", code, said)
	}
}

// From RabbitMQ 4.3 on the queue takes back what is held, and ignores its acknowledgements.
func consumerTimeoutExpires(a *actingOn) {
	args := amqp.Table{"x-queue-type": "quorum"}
	if a.node.AtLeast(4, 3) {
		args["x-consumer-timeout"] = 1000
	}
	a.filled("dlq", args, 300)
	a.queue("target", nil)
	code, out, errs := runCLI(a.t, "", a.args("move", "--queue", "dlq", "--all", "--to", "target", "--rate", "50", "--yes")...)
	if (code == exitOK) == a.node.AtLeast(4, 3) {
		a.t.Errorf("exit code %d: %s%s", code, out, errs)
	}
	a.account(300, 100, "dlq", "target")
}

func restoreUndoesOneAction(a *actingOn) {
	a.filled("dlq", nil, 310)
	logged := func() bool {
		logs, _ := filepath.Glob(filepath.Join(a.journal, "2*", "states.log"))
		text, _ := os.ReadFile(filepath.Clean(strings.Join(logs, "")))
		return bytes.Count(text, []byte("done.")) > 10
	}
	a.killWhen("dlq", logged, "delete", "--q|i >= 10|--rate|30")
	a.act(exitOK, "delete", "--queue|dlq|--q|i < 10", "10 messages deleted.")
	a.take("dlq", a.waitingIn(a.t, "dlq"), false)

	logs, _ := filepath.Glob(filepath.Join(a.journal, "2*", "states.log"))
	for _, log := range logs {
		text, err := os.ReadFile(filepath.Clean(log))
		noError(a.t, err)
		if cut, ok := bytes.CutSuffix(text, []byte("\n9 done.\n10 done.\n")); ok {
			noError(a.t, os.WriteFile(log, cut, 0o600)) // #nosec G703 -- a temporary file
		}
	}
	a.act(exitIncomplete, "restore", "last", "8 messages restored.", "The state of 2 messages is unknown", `#9 "8", #10 "9"`,
		`Queue "dlq" has 8 messages ready, as expected.`)
	a.expect("dlq", "0 1 2 3 4 5 6 7")
}

func restoreChecksTheCluster(a *actingOn) {
	a.filled("dlq", nil, 2)
	a.act(exitOK, "delete", "--queue|dlq|--all")
	records, _ := filepath.Glob(filepath.Join(a.journal, "2*", "action.json"))
	text, err := os.ReadFile(records[0])
	noError(a.t, err)
	write := func(text []byte) { noError(a.t, os.WriteFile(records[0], text, 0o600)) } // #nosec G703 -- a temporary file
	name := regexp.MustCompile(`"cluster": "[^"]+"`)
	write(name.ReplaceAll(text, []byte(`"cluster": "production"`)))
	a.act(exitUsage, "restore", "last|--same-broker", `was on cluster "production"`)
	write(name.ReplaceAll(text, []byte(`"cluster": "rabbit@another"`)))
	a.act(exitUsage, "restore", "last", "two nodes of one cluster")
	a.act(exitOK, "restore", "last|--same-broker|--dry-run", "restore 2 messages")
	write(text)
	a.url = strings.Replace(a.url, "127.0.0.1", "localhost", 1)
	a.act(exitOK, "restore", "last", "and go to localhost", "2 messages restored.")
	a.expect("dlq", "0 1")
}

func restoreWithoutPermission(a *actingOn) {
	a.filled("dlq", nil, 5)
	a.act(exitOK, "delete", "--queue|dlq|--all")
	_, readOnly := a.limitedUser(".*", "^$")
	said := a.act(exitFailed, "restore", "last"+readOnly, "5 messages cannot go", "write permission on the default exchange") +
		a.act(exitOK, "restore", "last", "5 messages restored.")
	if strings.Contains(said, "may have") || strings.Contains(said, "twice") {
		a.t.Error(said)
	}
	a.expect("dlq", "0 1 2 3 4")
}

func headerHasOutgrownTheFrame(a *actingOn) {
	a.queue("dlq", nil)
	a.queue("work", amqp.Table{"x-message-ttl": 0, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq"})
	a.put("", "work", 0, 1, func(m *amqp.Publishing) { m.Headers["large"] = strings.Repeat("x", 131_072-100) })
	a.put("", "work", 1, 2)
	a.untilWaiting(a.t, "dlq", 2)
	a.act(exitOK, "delete", "--queue|dlq|--all|--dry-run", "1 message cannot be restored", `frame_max of 131072 bytes: #1 "0"`+"\n")
	a.act(exitFailed, "move", "--queue|dlq|--all|--to|q", "1 message cannot go", "1 message moved.")
}

func unknownEncodingStays(a *actingOn) {
	a.filled("dlq", nil, 2, func(m *amqp.Publishing) {
		if m.MessageId == "0" {
			m.ContentEncoding = "x-made-up"
		}
	})
	a.act(exitOK, "delete", `--queue|dlq|--q|NOT $body LIKE "%keep%"`, "cannot decide 1 message", "1 message deleted.")
	a.expect("dlq", "0")
}
