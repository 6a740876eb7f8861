//go:build unix

package main

import (
	"bufio"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// killedAction kills a move or a redrive at a random moment after its plan, or sometimes before it.
func (a *actingOn) killedAction(command string, flags ...string) {
	cmd := childCommand(a.t.Context(), a.args(command, append(flags, "--queue", "dlq", "--all", "--yes")...)...)
	out, err := cmd.StdoutPipe()
	noError(a.t, err)
	noError(a.t, cmd.Start())
	if rand.IntN(5) > 0 { // #nosec G404 -- a moment
		_, _ = bufio.NewReader(out).ReadString('\n')
	}
	time.Sleep(rand.N(80 * time.Millisecond)) // #nosec G404 -- a moment
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	eventual(a.t, "the broker has noticed", func() bool {
		q, err := a.ch.QueueDeclarePassive("dlq", true, false, false, false, nil)
		return err == nil && q.Consumers == 0
	})
}

func TestNodeMoveLosesNothingWhenKilled(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	const kills, n = 5, 1500 // few kills a round, since each costs a quorum queue's messages a delivery
	for kind, args := range deadLetterQueueKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			a := startActing(t, sharedNode.Node(t))
			a.wireMixedRoutes(args)
			for round := range rounds(10) {
				a.failOverMixedRoutes(n)
				for range kills {
					if round%2 == 0 {
						a.killedAction("move", "--to", "target")
					} else {
						a.killedAction("redrive")
					}
				}
				a.finishMove(n, kills*100)
				a.journal = a.t.TempDir() // the next round has the same messages
			}
		})
	}
}

func (a *actingOn) reconnect(node *rabbittest.Node) {
	a.url, a.management = node.URL(a.vhost), node.ManagementURL()
	var conn *amqp.Connection
	var err error
	eventual(a.t, "the virtual host runs on the node", func() bool {
		conn, err = amqp.Dial(a.url)
		return err == nil
	})
	a.t.Cleanup(func() { _ = conn.Close() })
	a.ch, err = conn.Channel()
	noError(a.t, err)
}

func TestNodeMoveGoesOnAfterItsBrokerWhenKilled(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	lazy := rabbittest.NewLazy(rabbittest.Options{})
	t.Cleanup(lazy.Stop)
	node := lazy.Node(t)

	a := startActing(t, node)
	noError(t, a.ch.Confirm(false)) // so that the broker syncs what the test publishes
	code, said := a.during("100", node.Kill)
	if code != exitFailed {
		t.Errorf("exit code %d: %s", code, said)
	}
	noError(t, node.Restart())
	throughGate := a.url
	a.reconnect(node)
	a.url = throughGate // the same command as before
	t.Log(a.act(exitOK, "move", "--queue|q|--all|--to|target"))
	a.account(400, 100, "target")

	a = startActing(t, node)
	code, said = a.during("100", func() {
		// The alarm's handler tells the connections, so they have been told when it lists the alarm.
		node.Eval(t, `vm_memory_monitor:set_vm_memory_high_watermark(0.0000001),
			(fun Wait() -> case rabbit_alarm:get_alarms() of [] -> timer:sleep(20), Wait(); _ -> ok end end)().`)
	})
	if code != exitIncomplete || !strings.Contains(said, "blocked publishing") {
		t.Errorf("exit code %d: %s", code, said)
	}
	eventual(t, "messages are requeued during the alarm", func() bool { return a.waitingIn(t, "q") > 0 })
	a.act(exitOK, "move", "--queue|q|--all|--to|target|--dry-run", "Nothing was changed")
	node.Eval(t, "vm_memory_monitor:set_vm_memory_high_watermark(0.6).")
	a.act(exitOK, "move", "--queue|q|--all|--to|target")
	a.account(400, 100, "target")
}

// A limit on the size of files fails writes as a full disk does.
func TestNodeMoveOnAFullDisk(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.queue("target", nil)
	a.put("", "q", 0, 1000)
	a.untilWaiting(t, "q", 1000)
	child := childCommand(t.Context(), a.args("move", "--queue", "q", "--all", "--to", "target", "--yes")...)
	limited := exec.CommandContext(t.Context(), "sh", append([]string{"-c", `trap '' XFSZ; ulimit -f 40; exec "$@"`, "sh"}, child.Args...)...) // #nosec G204 -- this binary
	limited.Env = child.Env
	if out, err := limited.CombinedOutput(); err == nil || !strings.Contains(string(out), "the journal cannot be written") {
		t.Errorf("%v: %s", err, out)
	}
	a.expect("target", "")
	a.account(1000, 0, "q")
	if left, _ := os.ReadDir(a.journal); len(left) != 1 { // the locks
		t.Error(left)
	}
}

func TestVersion4ClusterMove(t *testing.T) {
	testtier.Exhaustive(t)
	rabbittest.Require(t, rabbittest.Version4)
	cluster, err := rabbittest.StartCluster(3, rabbittest.Options{Version: rabbittest.Version4})
	noError(t, err)
	defer cluster.Stop()
	const n = 1000
	a := startActing(t, cluster.Nodes[0])
	a.wireMixedRoutes(amqp.Table{"x-queue-type": "quorum"}) // this node leads both queues
	a.failOverMixedRoutes(n)
	a.reconnect(cluster.Nodes[1])
	t.Log(a.disturbAfter(51, "target", "move", "--queue|dlq|--all|--to|target|--rate|200", cluster.Nodes[0].Kill))
	a.finishMove(n, 100)
}
