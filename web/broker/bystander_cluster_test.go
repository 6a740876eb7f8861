package broker

import (
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

const (
	publishEvery = 50 * time.Millisecond
	// mostNacks is what a node's end may cost beyond the control's nacks: two seconds of publishing.
	mostNacks = int64(2 * time.Second / publishEvery)
)

// TestNodeCompatBystander_NodeEnds stops the node of the temporary queues in order, starts it again, and kills the node
// that they have moved to. The applications, their queues and the management API are on a third node. Each row has a
// virtual host, and the rows go through the failures side by side.
func TestNodeCompatBystander_NodeEnds(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	single := newClusterRow(t, node.Node(t), node.Node(t).VHost(t))
	single.read(t, Config{URL: single.url(), Mode: source.Copy, Queue: "q"})
	single.awaitCopy(t)
	single.untilCopyParts(t, guardedCopy)
	single.stop(t)
	if !single.node.AtLeast(4, 2) { // an older cluster deletes a dead node's exclusive queues
		return
	}

	cluster, err := rabbittest.StartCluster(3, rabbittest.Options{Config: "queue_leader_locator = balanced"})
	must(t, err)
	t.Cleanup(cluster.Stop)
	home, stopped := cluster.Nodes[0], cluster.Nodes[1]
	killed := cluster.Nodes[2]
	awaitRunning(t, home, len(cluster.Nodes))

	row := func(name string) *clusterRow { return newClusterRow(t, home, addVHost(t, home, name)) }
	control := row("control")
	following := row("default-mode")
	queueCopy := row("queue-copy")
	exchangeCopy := row("exchange-copy")
	exiting := row("exit-on-error")
	balanced := row("balanced")
	restricted := row("amq.gen-only")
	local := row("client-local")
	limited := row("max-connections")
	stranded := row("stranded")
	durable := []*clusterRow{following, queueCopy, exchangeCopy, exiting, balanced}

	checkFallbacks(t, restricted)
	steerBalanced(t, balanced, killed)
	for _, r := range []*clusterRow{balanced, limited, stranded} {
		home.Do(t, http.MethodPut, "policies/"+r.vhost+"/balanced", map[string]any{
			"pattern": ".*", "apply-to": "queues", "definition": map[string]any{"queue-leader-locator": "balanced"},
		})
	}

	through := func(url string) string {
		return strings.Replace(url, home.Addr(), stopped.Addr()+","+killed.Addr()+","+home.Addr(), 1)
	}
	// It finds the API of the node that ends first. The search has a short timeout, so the others wait for it.
	exchangeCopy.read(t, Config{URL: through(exchangeCopy.url()), Exchange: "amq.fanout", Mode: source.Copy, Accept: widening(), SeekManagement: true})
	exchangeCopy.awaitCopy(t)

	following.read(t, Config{URL: through(following.url()), Queue: "q", Adaptive: true, Hosts: &Hosts{}})
	queueCopy.read(t, Config{URL: through(queueCopy.url()), Queue: "q", Mode: source.Copy})
	exiting.read(t, Config{URL: through(exiting.url()), Exchange: "amq.fanout", Mode: source.Copy, Accept: widening(), ExitOnError: true})
	balanced.read(t, Config{URL: balanced.url(), Queue: "q", Mode: source.Copy, Hosts: &Hosts{}})
	restricted.read(t, Config{URL: through(restricted.user(t, `^amq\.gen-`, `^amq\.gen-`)), Queue: "q", Adaptive: true})
	local.read(t, Config{URL: local.url(), Queue: "q", Mode: source.Copy})
	limited.read(t, Config{URL: limited.url(), Queue: "q", Adaptive: true})
	link, proxied := via(t, stranded.url())
	stranded.read(t, Config{URL: proxied, Queue: "q", Mode: source.Copy, Heartbeat: time.Minute})

	for _, r := range append(slices.Clone(durable), limited, stranded) {
		r.wantDurableOn(t, cluster, stopped)
	}
	local.wantDurableOn(t, cluster, home)
	local.stop(t)
	restricted.wantExclusive(t)
	checkDefinitions(t, following)

	compare := func(failure string, rows ...*clusterRow) {
		t.Helper()
		allowed := control.nacksUntilConfirmed(t) + mostNacks
		for _, r := range rows {
			nacks := r.nacksUntilConfirmed(t)
			t.Logf("%s, %s: %d nacks, control %d", failure, r.vhost, nacks, allowed-mostNacks)
			if nacks > allowed {
				t.Errorf("%s, %s: got %d nacks, want at most %d", failure, r.vhost, nacks, allowed)
			}
		}
	}
	for _, r := range append(slices.Clone(durable), control, restricted, limited, stranded) {
		r.startPublishing(t)
	}

	home.Do(t, http.MethodPut, "vhost-limits/"+limited.vhost+"/max-connections", map[string]int{"value": 0})
	link.strand()
	must(t, stopped.Terminate())
	compare("orderly stop", append(slices.Clone(durable), restricted)...)
	exiting.awaitExit(t)
	exiting.read(t, exiting.reader.cfg)
	for _, r := range durable {
		r.wantDurableOn(t, cluster, killed)
	}
	restricted.wantExclusive(t)
	limited.nacksUntilConfirmed(t)
	stranded.unbindAsWarned(t)
	stranded.stop(t)

	must(t, stopped.Restart())
	awaitRunning(t, home, len(cluster.Nodes))
	killed.Kill()
	restricted.followTheWarning(t)
	compare("kill", durable...)
	exiting.awaitExit(t)

	// A warning of this row would have been due before the one that was just followed.
	eventually.Equal(t, patience, "the warning at max-connections", limited.warning, "")
	limited.stop(t)

	for _, r := range append(durable, restricted) {
		if r != exiting {
			r.awaitCopy(t)
		}
		r.stop(t)
		eventually.Value(t, patience, r.vhost+" has none of our queues", r.temporaryQueues, func(left []listedQueue) bool {
			return left != nil && len(left) == 0
		})
	}
}

// clusterRow is a virtual host with the queue q, which is bound to amq.fanout and has a worker.
type clusterRow struct {
	*client
	reader *running
	log    syncedLog

	nacks, confirmedInARow atomic.Int64
}

type syncedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *syncedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *syncedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// awaitRunning is needed because a node listens before it counts as running, and would miss a new virtual host.
func awaitRunning(t *testing.T, n *rabbittest.Node, nodes int) {
	t.Helper()
	until(t, "all nodes run", func() bool {
		var vhost struct {
			Nodes map[string]string `json:"cluster_state"`
		}
		err := n.API(http.MethodGet, "vhosts/%2F", nil, &vhost)
		return err == nil && strings.Count(fmt.Sprint(vhost.Nodes), ":running") == nodes
	})
}

func addVHost(t *testing.T, n *rabbittest.Node, name string) string {
	t.Helper()
	n.Do(t, http.MethodPut, "vhosts/"+name, struct{}{})
	n.Do(t, http.MethodPut, "permissions/"+name+"/"+rabbittest.Username, map[string]string{"configure": ".*", "write": ".*", "read": ".*"})
	return name
}

func newClusterRow(t *testing.T, n *rabbittest.Node, vhost string) *clusterRow {
	t.Helper()
	r := &clusterRow{client: &client{vhost: vhost, node: n}}
	r.connect(t)
	r.declareLocal(t, "q")
	must(t, r.QueueBind("q", "", "amq.fanout", false, nil))
	r.stalledWorker(t, "q", DefaultPrefetch).resume()
	return r
}

// declareLocal overrides the cluster's configured locator. An older RabbitMQ gets no cluster.
func (c *client) declareLocal(t *testing.T, queue string) {
	t.Helper()
	args := amqp.Table{}
	if c.node.AtLeast(4, 2) {
		args["x-queue-leader-locator"] = "client-local"
	}
	c.declare(t, queue, args)
}

func (r *clusterRow) read(t *testing.T, cfg Config) {
	t.Helper()
	if !cfg.SeekManagement {
		cfg.ManagementURL = r.node.ManagementURL()
	}
	cfg.Archive = nil
	cfg.Logger = slog.New(slog.NewTextHandler(&r.log, nil))
	r.reader = run(t, cfg)
}

func (r *clusterRow) stop(t *testing.T) {
	t.Helper()
	if err := r.reader.stop(t); err != nil && !r.reader.cfg.ExitOnError {
		t.Errorf("%s: %v", r.vhost, err)
	}
}

func (r *clusterRow) awaitExit(t *testing.T) {
	t.Helper()
	until(t, r.vhost+" has exited", func() bool { return len(r.reader.done) > 0 })
}

type listedQueue struct {
	Name, Node         string
	Durable, Exclusive bool
}

// temporaryQueues returns nil if the API does not answer.
func (r *clusterRow) temporaryQueues() []listedQueue {
	var listed []listedQueue
	if r.node.API(http.MethodGet, "queues/"+r.vhost+"?disable_stats=true", nil, &listed) != nil {
		return nil
	}
	return slices.DeleteFunc(listed, func(q listedQueue) bool { return q.Name == "q" || strings.HasPrefix(q.Name, "ballast") })
}

// awaitCopy returns the temporary queue once it is read.
func (r *clusterRow) awaitCopy(t *testing.T) (found listedQueue) {
	t.Helper()
	until(t, r.vhost+" copies", func() bool {
		s := r.reader.Status()
		if s.State != source.Consuming || s.Copying == nil || s.Copying.Bindings == 0 {
			return false
		}

		listed := r.temporaryQueues()
		at := slices.IndexFunc(listed, func(q listedQueue) bool { return q.Name == s.Queue })
		if at >= 0 {
			found = listed[at]
		}
		return at >= 0
	})
	return found
}

func (r *clusterRow) wantExclusive(t *testing.T) {
	t.Helper()
	if q := r.awaitCopy(t); !q.Exclusive || q.Durable || !strings.HasPrefix(q.Name, "amq.gen-") {
		t.Fatalf("%s: got %+v, want an exclusive queue that the server has named", r.vhost, q)
	}
}

func (r *clusterRow) wantDurableOn(t *testing.T, cluster *rabbittest.Cluster, n *rabbittest.Node) {
	t.Helper()
	if q := r.awaitCopy(t); q.Exclusive || !q.Durable || !strings.HasPrefix(q.Name, management.CopyPrefix) || cluster.Named(q.Node) != n {
		t.Fatalf("%s: got %+v, want a durable queue of our own name on %s", r.vhost, q, n.Addr())
	}
}

func (r *clusterRow) startPublishing(t *testing.T) {
	publisher := r.another(t)
	var publishing sync.WaitGroup
	t.Cleanup(publishing.Wait)
	publishing.Go(func() {
		for pause(t.Context(), publishEvery) {
			confirm, err := publisher.PublishWithDeferredConfirm("amq.fanout", "", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
			if err != nil {
				t.Errorf("%s: %v", r.vhost, err)
				return
			}

			if confirmed, _ := confirm.WaitContext(t.Context()); confirmed {
				r.confirmedInARow.Add(1)
			} else {
				r.confirmedInARow.Store(0)
				r.nacks.Add(1)
			}
		}
	})
}

// nacksUntilConfirmed waits for the nacks to end, and returns how many there were since the last call.
func (r *clusterRow) nacksUntilConfirmed(t *testing.T) int64 {
	t.Helper()
	const enough = 5
	r.confirmedInARow.Store(0)
	until(t, r.vhost+" gets confirms", func() bool { return r.confirmedInARow.Load() >= enough })
	return r.nacks.Swap(0)
}

func (r *clusterRow) warning() string {
	for note, kind := range r.reader.Status().NoteKinds {
		if kind == source.NoteLeftQueue {
			return note
		}
	}
	return ""
}

// followTheWarning runs the command that the status and the log give for an exclusive queue of a dead node.
func (r *clusterRow) followTheWarning(t *testing.T) {
	t.Helper()
	eventually.Contains(t, patience, "the status warns", r.warning, "rabbitmqctl delete_queue -p "+r.vhost+" amq.gen-")
	eventually.Contains(t, patience, "the log warns", r.log.String, r.warning())
	until(t, "the queue causes nacks", func() bool { return r.nacks.Load() > 0 })

	_, command, _ := strings.Cut(r.warning(), ": ")
	r.node.Ctl(t, strings.Fields(command)[1:]...)
	r.nacksUntilConfirmed(t)
	eventually.Equal(t, patience, "the warning", r.warning, "")
}

// unbindAsWarned sends the request of the management UI's button Unbind, for a queue whose node has stopped in order.
func (r *clusterRow) unbindAsWarned(t *testing.T) {
	t.Helper()
	eventually.Contains(t, patience, "the status warns", r.warning, "unbind the temporary queue in the management UI")
	r.nacks.Store(0)
	until(t, "the queue causes nacks", func() bool { return r.nacks.Load() > 0 })

	words := strings.Fields(r.warning())
	queue := words[len(words)-1]
	r.node.Do(t, http.MethodDelete, "bindings/"+r.vhost+"/e/"+queue+management.OutletSuffix+"/q/"+queue+"/~", nil)
	r.nacksUntilConfirmed(t)
}

// checkFallbacks has users who may declare the durable queue, but could not use it without harm.
func checkFallbacks(t *testing.T, r *clusterRow) {
	const ours, generated = `^headerglass\.copy\.`, `^amq\.`
	const both = ours + "|" + generated
	const allButDiscard = `^(?!` + management.DiscardExchange + `)`
	r.node.Do(t, http.MethodPut, "policies/"+r.vhost+"/dead-letters", map[string]any{
		"pattern": ours, "apply-to": "queues", "definition": map[string]any{"dead-letter-exchange": "amq.direct"},
	})

	url := r.user(t, "", "")
	fallsBack := func(configure, write, read string) {
		t.Helper()
		r.node.Do(t, http.MethodPut, "permissions/"+r.vhost+"/user-"+r.vhost, map[string]string{"configure": configure, "write": write, "read": read})
		r.read(t, Config{URL: url, Mode: source.Copy, Accept: widening(), Exchange: "amq.fanout"})
		r.wantExclusive(t)
		if left := r.temporaryQueues(); len(left) > 1 {
			t.Errorf("got %+v, want one temporary queue", left)
		}
		r.stop(t)
	}

	fallsBack(both, allButDiscard, both)
	r.node.Do(t, http.MethodDelete, "policies/"+r.vhost+"/dead-letters", nil)
	fallsBack(generated, both, both)
	fallsBack(both, generated, both)
	fallsBack(both, both, generated)
}

// steerBalanced steers the balanced locator. That puts a queue on the running node with the fewest, so ballast makes it
// choose the empty node first, then second, and never the row's own.
func steerBalanced(t *testing.T, r *clusterRow, second *rabbittest.Node) {
	const moreThanAllCopies = 20 // each has two queues
	other := &client{vhost: r.vhost, node: second}
	other.connect(t)
	for i := range moreThanAllCopies {
		other.declareLocal(t, fmt.Sprint("ballast-second-", i))
		r.declareLocal(t, fmt.Sprint("ballast-home-", i))
		r.declareLocal(t, fmt.Sprint("ballast-home-more-", i))
	}
}

// checkDefinitions exports a virtual host during a copy, and imports it as a new one. Our own list leaves the copy out.
func checkDefinitions(t *testing.T, r *clusterRow) {
	var definitions map[string]any
	must(t, r.node.API(http.MethodGet, "definitions/"+r.vhost, nil, &definitions))
	r.node.Do(t, http.MethodPost, "definitions/"+addVHost(t, r.node, "imported"), definitions)
	r.node.Do(t, http.MethodDelete, "vhosts/imported", nil)

	lister, err := NewLister(Config{URL: r.url(), ManagementURL: r.node.ManagementURL()})
	must(t, err)
	matched, err := lister.Match(t.Context(), "*")
	must(t, err)
	if len(matched.List) != 1 || matched.Total != 1 {
		t.Errorf("got the queues %+v, want only q", matched)
	}
}
