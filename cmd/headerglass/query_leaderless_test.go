//go:build unix

package main

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

const unconfirmedZero = "the count of 0 is not confirmed"

// bareCount is what query --count does with a queue, for a user with the API or one who may only read.
type bareCount struct {
	queue     string
	api       bool
	code      int
	out, says string // says is "" if no line may cast doubt on the count
}

func (a *actingOn) expectCounts(readOnly string, counts ...bareCount) {
	a.t.Helper()
	for _, c := range counts {
		login := strings.Split(readOnly, "|")[1:]
		if c.api {
			login = []string{"--management", a.management}
		}
		code, out, errs := runCLI(a.t, "", slices.Concat([]string{"query", "--count", "--amqp", a.url, "--queue", c.queue}, login)...)
		if code != c.code || out != c.out || !strings.Contains(errs, c.says) || (c.says == "" && errs != "") {
			a.t.Errorf("want %+v, got exit code %d and %q: %s", c, code, out, errs)
		}
	}
}

func TestNodeCompatABareCountConfirmsAZero(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	_, readOnly := a.limitedUser("^$", "^$")
	quorum := amqp.Table{"x-queue-type": "quorum"}
	a.queue("empty.dlq", quorum)
	a.queue("empty", quorum)
	a.filled("orders.dlq", quorum, 3)

	a.expectCounts(readOnly,
		bareCount{"empty.dlq", true, exitOK, "0\n", ""},
		bareCount{"empty.dlq", false, exitOK, "0\n", ""},
		bareCount{"empty", true, exitOK, "0\n", ""},
		bareCount{"empty", false, exitOK, "0\n", unconfirmedZero},
		bareCount{"orders.dlq", false, exitOK, "3\n", ""},
	)

	// The API goes by the nodes that run, so only the queue's last report shows that something is wrong.
	eventual(t, "the statistics have the messages", func() bool {
		var q struct{ Messages int }
		return a.node.API(http.MethodGet, "queues/"+a.vhost+"/orders.dlq", nil, &q) == nil && q.Messages == 3
	})
	member := fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<"orders.dlq">>)), Id = amqqueue:get_pid(Q), `, a.vhost)
	a.node.Eval(t, member+"ra:stop_server(quorum_queues, Id).")
	a.expectCounts(readOnly,
		bareCount{"orders.dlq", true, exitFailed, "", "cannot be counted"},
		bareCount{"orders.dlq", false, exitFailed, "", "cannot be counted"},
	)

	a.node.Eval(t, member+"ra:restart_server(quorum_queues, Id).")
	for _, d := range a.expect("orders.dlq", "0 1 2") {
		if d.Redelivered {
			t.Errorf("a count has marked message %s", d.Body)
		}
	}
}

func TestNodeCompatABareCountFailsWithoutALeader(t *testing.T) {
	testtier.Exhaustive(t)
	rabbittest.Require(t, "")
	cluster, err := rabbittest.StartCluster(3, rabbittest.Options{})
	noError(t, err)
	defer cluster.Stop()
	for _, joined := range cluster.Nodes[1:] { // each listens before it counts as running, and would miss a new virtual host
		joined.Eval(t, "rabbit:await_startup().")
	}

	a := startActing(t, cluster.Nodes[1])
	_, readOnly := a.limitedUser("^$", "^$")
	alone := amqp.Table{"x-queue-type": "quorum", "x-quorum-initial-group-size": int32(1), "x-queue-leader-locator": "client-local"}
	a.filled("orders.dlq", alone, 3)
	a.filled("orders", alone, 3)
	a.reconnect(cluster.Nodes[0])
	cluster.Nodes[1].Kill()
	defer func() { noError(t, cluster.Nodes[1].Restart()) }() // the virtual host is deleted through it
	eventual(t, "the queue counts 0", func() bool { return a.waitingIn(t, "orders.dlq") == 0 })

	a.expectCounts(readOnly,
		bareCount{"orders.dlq", true, exitFailed, "", "has no leader"},
		bareCount{"orders", true, exitFailed, "", "has no leader"},
		bareCount{"*.dlq", true, exitFailed, "", "has no leader"},
		bareCount{"orders.dlq", false, exitFailed, "", "cannot be counted"},
		bareCount{"orders", false, exitOK, "0\n", unconfirmedZero},
	)
	code, out, errs := runCLI(t, "", "query", "--count", "--dead-letters", "--amqp", a.url, "--management", a.management)
	if code == exitOK || !strings.Contains(errs, `"orders.dlq"`) { // it reads, so this is no bare count
		t.Errorf("--dead-letters: exit code %d, want the queue named as not read: %s%s", code, out, errs)
	}
}

// The listing of a queue whose only member has stopped keeps the state and the depth of its last report.
func TestNodeCompatDeadLettersWithAStoppedMemberAreNotSkipped(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.filled("orders.dlq", amqp.Table{"x-queue-type": "quorum"}, 3)
	eventual(t, "the API has the depth", func() bool {
		listing, _ := getWhole(strings.Replace(a.management, "//", "//guest:guest@", 1) + "/api/queues/" + a.vhost)
		return strings.Contains(listing, `"messages_ready":3`)
	})
	member := "quorum_queues, {'" + a.vhost + "_orders.dlq', node()}"
	a.node.Eval(t, "ra:stop_server("+member+").")
	defer a.node.Eval(t, "ra:restart_server("+member+").") // or the virtual host could not be deleted

	code, out, errs := runCLI(t, "", "query", "--count", "--dead-letters", "--amqp", a.url, "--management", a.management)
	if code == exitOK || !strings.Contains(errs, `"orders.dlq"`) {
		t.Errorf("exit code %d, want the queue named as not read: %s%s", code, out, errs)
	}
}
