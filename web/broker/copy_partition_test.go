package broker

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/testtier"
	"github.com/headerglass/headerglass/web/broker/rabbittest"
	"github.com/headerglass/headerglass/web/eventually"
)

// The applications are on the side of the majority. Each row has a virtual host.
func TestNodeCompatAPartitionEndsTheCopyThatIsCutOff(t *testing.T) {
	testtier.Exhaustive(t)
	t.Parallel()
	if !node.Node(t).AtLeast(4, 2) { // an older cluster deletes a lost node's exclusive queues
		return
	}

	cluster, err := rabbittest.StartCluster(3, rabbittest.Options{})
	must(t, err)
	t.Cleanup(cluster.Stop)
	home, cut := cluster.Nodes[0], cluster.Nodes[1]
	awaitRunning(t, home, len(cluster.Nodes))

	row := func(name, hosts string, cfg Config) *clusterRow {
		r := newClusterRow(t, home, addVHost(t, home, name))
		cfg.URL = strings.Replace(r.url(), home.Addr(), hosts, 1)
		cfg.Queue = "q"
		r.read(t, cfg)
		return r
	}
	both := cut.Addr() + "," + home.Addr()
	copies := Config{Mode: source.Copy}
	apiCutOff := Config{Mode: source.Copy, SeekManagement: true, ManagementURL: cut.ManagementURL()}
	moving := []*clusterRow{row("copy", both, copies), row("default-mode", both, Config{Adaptive: true}), row("api-cut-off", both, apiCutOff)}
	staying := []*clusterRow{row("healthy", home.Addr(), copies), row("only-api-cut-off", home.Addr(), apiCutOff)}
	stranded := row("one-host", cut.Addr(), copies)

	queues := map[*clusterRow]string{}
	for _, r := range staying {
		queues[r] = r.awaitCopy(t).Name
		r.startPublishing(t)
	}
	for _, r := range append(moving, stranded) {
		r.wantDurableOn(t, cluster, cut)
		queues[r] = r.reader.Status().Queue
		r.startPublishing(t)
	}

	cluster.CutOff(t, cut)
	for _, r := range moving {
		until(t, r.vhost+" gets nacks", func() bool { return r.nacks.Load() > 0 })
		t.Logf("%s: %d nacks", r.vhost, r.nacksUntilConfirmed(t))
		until(t, r.vhost+" has another queue", func() bool { return r.awaitCopy(t).Name != queues[r] })
		r.wantDurableOn(t, cluster, home)

		stored := r.reader.Status().Stored
		until(t, r.vhost+" gets copies again", func() bool { return r.reader.Status().Stored > stored })
		if s := r.reader.Status(); !s.Unseen().Any() {
			t.Errorf("%s: got %+v, want a gap", r.vhost, s)
		}
	}
	stranded.unbindAsWarned(t)
	for _, r := range staying {
		if got := r.awaitCopy(t).Name; got != queues[r] || r.nacks.Load() > 0 {
			t.Errorf("%s: got the queue %s and %d nacks, want still %s and none", r.vhost, got, r.nacks.Load(), queues[r])
		}
	}

	cluster.Rejoin(t, cut)
	for _, r := range append(moving, staying...) {
		r.stop(t)
		eventually.Value(t, patience, r.vhost+" has none of our queues", r.temporaryQueues, func(left []listedQueue) bool {
			return left != nil && len(left) == 0
		})
	}
}
