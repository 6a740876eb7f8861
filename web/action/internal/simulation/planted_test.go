package simulation

import (
	"flag"
	"regexp"
	"testing"

	"github.com/headerglass/headerglass/web/internal/planted"
)

var plant = flag.Bool("plant", false, "compile each planted bug, and require the simulation to fail")

// TestPlantedBugs always checks that each bug still fits the source. With -plant, as in cmd/check -all, it also builds and runs them.
func TestPlantedBugs(t *testing.T) {
	suite := planted.Suite{Tests: "^TestSimulation_SeveralQueues$", Caught: regexp.MustCompile(`(seed \d+):.*\n\s*(.*)`)}
	for _, bug := range []struct{ Name, File, Right, Wrong string }{
		{"originals not synced", "internal/journal/entry.go", " e.originals.Sync(),", ""},
		{"states not synced", "internal/journal/states.go", "journalError(e.log.Sync())", "nil"},
		{"limit ignored", "run_limit.go", "b.used+selected >= b.limit", "false"},
		{"limit forgotten after a kill", "run_limit.go", "b.used += done", ""},
		{"all to the first origin", "plan_queue.go", "t := p.byQueue[out.queue]", "var t *target\nfor _, t = range p.targets {\n}"},
		{"copies sent by the next run", "select_copies.go", "c.ledger.readBackTo(failed)", ""},
		{"stale bindings trusted", "route_originalexchange.go", "l.broker.FreshRouting(ctx)", "l.model(ctx)"},
		{"an explorer hides an unbinding", "route_originalexchange.go", "alone && (!copied || r.copied)", "alone && (!copied || !r.copied)"},
		{"room promised twice", "plan_targets.go", "promised.add(p.VHost, t)", ""},
		{"last deliveries not journaled", "read_lastdeliveries.go", "count < l.limit", "count <= l.limit"},
		{"last deliveries requeued after the plan", "run_queue.go", "h.lastDeliveries.atRisk() > 0", "false"},
		{"a drop succeeds", "read_hold.go", "q.dropped = true", ""},
		{"trial skips a target", "trial_plan.go", "!tried[share.name()]", "len(tried) == 0"},
		{"trial takes prefetched for acknowledged", "trial_target.go", "return w.proof.SettledAt()", "return w.takenAt"},
		{"trial goes on where failures are dropped", "plan_secondfailure.go", "path.dropped && !parked", "false"},
		{"a plan replaces a colleague's", "desk_conflicts.go", " && j.belongsTo(user)", ""},
	} {
		bug.File = "../../" + bug.File // in web/action
		suite.Bugs = append(suite.Bugs, bug)
	}
	suite.Check(t, *plant)
}
