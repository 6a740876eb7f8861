//go:build unix

package main

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

func TestNodeKnownMistakeCancelsYes(t *testing.T) {
	t.Parallel()
	const mistaken = "--queue|dlq|-q|tenant != Acme"
	a := startActing(t, sharedNode.Node(t))
	a.queue("aside", nil)
	a.filled("dlq", nil, 4, func(m *amqp.Publishing) {
		m.Headers["tenant"] = map[string]string{"0": "acme", "1": "acme", "2": "globex", "3": "test-eu"}[m.MessageId]
	})

	a.act(exitFailed, "delete", mistaken, "Did you mean", "leave out 2 of the 4 planned messages", "--accept filter", "Nothing was changed")
	a.act(exitFailed, "move", mistaken+"|--to|aside|--limit|1", "leave out 1 of the 1 planned message")
	a.act(exitFailed, "redrive", mistaken+"|--to|aside|--queue|q", "--accept filter")
	a.act(exitFailed, "delete", "--queue|dlq|-q|tenant = acme OR tenant = globex AND i > 0", "AND binds tighter", "--accept filter")
	a.act(exitOK, "delete", mistaken+"|--dry-run", "Did you mean")
	onScreen := a.args("delete", append(strings.Split(mistaken, "|"), "--yes")...)
	if code, screen := onTerminal(t, "n\n", onScreen...); code != exitFailed || !strings.Contains(screen, "Delete 4 messages? [y/N]") {
		t.Errorf("exit code %d, want %d and a question: %s", code, exitFailed, screen)
	}
	a.expectOnly(map[string]int{"dlq": 4})

	for _, flags := range []string{mistaken + "|--accept|filter", "--queue|dlq|-q|tenant != test", "--queue|dlq|-q|tenant = Acme OR i >= 0"} {
		a.act(exitOK, "delete", flags, "Did you mean", "4 messages deleted.")
		a.act(exitOK, "restore", "last")
	}
	if code, screen := onTerminal(t, "y\n", onScreen...); code != exitOK {
		t.Errorf("exit code %d after a yes: %s", code, screen)
	}
	a.expectOnly(nil)
}

func TestNodeRedriveSkipsRedrivenTwins(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.withCatchAll()

	a.act(exitOK, "redrive", "--queue|pay.dlq|--all")
	for range 2 {
		said := a.act(exitOK, "redrive", "--queue|all.dlq|--all", "--accept duplicates")
		if strings.Count(said, `2 messages skipped: a twin was sent from queue "pay.dlq"`) != 1 {
			t.Errorf("got %s, want the twins named once", said)
		}
		a.expectOnly(map[string]int{"pay": 2, "ship": 3, "all.dlq": 2})
	}

	w, end := a.follow(a.url, "all.dlq")
	awaitRead(t, w.site, 2)
	if job := w.expectPlan("", "do=redrive", pageCounts{}); !strings.Contains(strings.Join(job.Plan, "\n"), "twin") {
		t.Errorf("the page's plan is %q, want the twins named", job.Plan)
	}
	end()

	a.act(exitOK, "redrive", "--queue|all.dlq|--q|i = 0|--accept|duplicates")
	a.expect("pay", "0 1 0")

	// A twin that was deleted, or redriven and restored, holds nothing back.
	a.put("", "pay", 2, 4)
	a.take("pay", 2, true)
	a.untilWaiting(t, "pay.dlq", 2)
	a.act(exitOK, "delete", "--queue|pay.dlq|--q|i = 2")
	a.act(exitOK, "redrive", "--queue|pay.dlq|--q|i = 3")
	a.act(exitOK, "restore", "last")
	a.act(exitOK, "redrive", "--queue|all.dlq|--all")
	a.act(exitOK, "redrive", "--queue|pay.dlq|--all", `was sent from queue "all.dlq"`)
	a.expect("pay", "3 2 3")
	a.expectOnly(map[string]int{"ship": 3, "all.dlq": 1, "pay.dlq": 1})
}

// withUncheckedKey fills dlq with messages for a user who may publish only to the default exchange. The last one has the
// routing key of the queue "bystander", which that user cannot rule out: RabbitMQ 4.3 does not tell, and before that
// it takes more keys than are looked up. It returns the user's URL, and the number of other messages.
func (a *actingOn) withUncheckedKey() (address string, others int) {
	if !a.node.AtLeast(4, 3) {
		others = 200
	}
	a.queue("target", nil)
	a.queue("bystander", nil)
	a.boundQueue("dlq", "fanout", "dlx", "", nil)
	for i := range others {
		a.put("dlx", fmt.Sprint("key.", i), i, i+1)
	}
	a.put("dlx", "bystander", others, others+1)
	a.untilWaiting(a.t, "dlq", others+1)

	name, _ := a.limitedUser("^$", "^$")
	a.permit(name, "^$", `^amq\.default$`, "^(dlq|target)$")
	parsed, err := url.Parse(a.url)
	noError(a.t, err)
	parsed.User = url.UserPassword(name, "made-up")
	return parsed.String(), others
}

func TestNodeCompatUncheckedBCCNeedsConsent(t *testing.T) {
	t.Parallel()
	const permission = `configure, write and read permission on exchange "headerglass.to.`
	start := func(t *testing.T) (a *actingOn, as string, others int) {
		t.Parallel()
		a = startActing(t, sharedNode.Node(t))
		address, others := a.withUncheckedKey()
		return a, "|--management|off|--amqp|" + address, others
	}

	t.Run("move", func(t *testing.T) {
		a, as, others := start(t)
		const move = "--queue|dlq|--all|--to|target"
		a.act(exitFailed, "move", move+as+"|--dry-run", "1 message cannot go", "--accept bcc", permission+`target"`)
		a.act(exitOK, "move", move+as+"|--accept|bcc", "which could not be checked")
		a.expectOnly(map[string]int{"target": others + 1, "bystander": 1})
	})

	t.Run("delete and restore", func(t *testing.T) {
		a, as, others := start(t)
		if out := a.act(exitOK, "delete", "--queue|dlq|--all|--dry-run"); strings.Contains(out, "bcc") {
			t.Errorf("an administrator is warned: %s", out)
		}
		a.act(exitOK, "delete", "--queue|dlq|--all"+as, "A restore of 1 message will need --accept bcc", permission+`dlq"`)
		a.act(exitFailed, "restore", "last"+as, "1 message cannot go", "--accept bcc")
		a.untilWaiting(t, "dlq", others)

		const exchange = `^headerglass\.to\.dlq$`
		a.permit("user-"+a.vhost, exchange, exchange+"|^dlq$", exchange)
		a.act(exitOK, "restore", "last"+as, "1 message restored.")
		a.expectOnly(map[string]int{"dlq": others + 1})
	})

	t.Run("publish", func(t *testing.T) {
		a, as, others := start(t)
		file := a.saveAndPurge("backup.jsonl", map[string]int{"dlq": others + 1}, "dlq")

		a.publishTo(exitFailed, "dlq", file+as, "--accept bcc", permission+`dlq"`)
		a.expectOnly(nil)
		a.publishTo(exitOK, "dlq", file+as+"|--accept|bcc")
		a.expectOnly(map[string]int{"dlq": others + 1, "bystander": 1})
	})

	t.Run("the API lists the queues", func(t *testing.T) {
		a, as, others := start(t)
		_, err := a.ch.QueueDelete("bystander", false, false, false)
		noError(t, err)
		a.node.Do(t, http.MethodPut, "users/user-"+a.vhost, map[string]any{"password": "made-up", "tags": "management"})

		a.act(exitOK, "move", "--queue|dlq|--all|--to|target"+strings.TrimPrefix(as, "|--management|off"), "in BCC")
		a.expectOnly(map[string]int{"target": others + 1})
	})
}

func TestNodeCompatPageAsksForBCC(t *testing.T) {
	a := startActing(t, sharedNode.Node(t))
	address, others := a.withUncheckedKey()
	w, end := a.follow(address, "dlq", "--management", "off")
	defer end()
	awaitRead(t, w.site, others+1)
	job := w.step("/api/actions", "do=move&to=target")

	token := getJSON[struct{ Token string }](t, w.site+"/api/actions").Token
	resp, err := http.PostForm(w.site+"/api/actions?id="+job.ID, url.Values{"do": {"confirm"}, "token": {token}})
	noError(t, err)
	noError(t, resp.Body.Close())
	if resp.StatusCode != http.StatusBadRequest {
		t.Fatalf("a confirmation without the tick got %s", resp.Status)
	}

	user := visit(t, w.site)
	defer user.leave()
	user.open("/actions?id=" + job.ID)
	user.reads("#plan", "This question ends once the user has configure, write and read permission")
	user.audit("bcc-plan")
	user.hitAmong("label.tick", "Use the route with BCC, although a queue named like the routing key would get the messages too")
	user.picture("bcc-plan")
	user.hitAmong("button.go", "Move "+plural.Of(others+1, "message"))
	user.reads("#step", "moved.")
	a.untilWaiting(t, "target", others+1)
	a.untilWaiting(t, "bystander", 1)
}
