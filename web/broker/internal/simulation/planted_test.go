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
	const reading = "../reading/"
	suite := planted.Suite{Tests: "^TestSimulation", Caught: regexp.MustCompile(`FAIL: (\w+/\S+)(?s:.*?)BROKEN: (.{1,80})`)}
	for _, bug := range []struct{ Name, File, Right, Wrong string }{
		{"a count of 0 is the end", reading + "pass.go", "case arrived >= p.target:", "case arrived >= p.target, c.Ready == 0:\np.target = arrived"},
		{"a low first count is trusted", reading + "pass.go", "p.extension.Granted(c.Ready, c.Others, p.progress.Redelivered)", "false"},
		{"a short pause is the end", reading + "pass.go", "&& quiet >= silence", "&& quiet >= passCountEvery"},
		{"later deliveries hide a poller", "../../peek_pass.go", "s.unacked.suspected = 0", ""},
		{"an arrival during a count is unread", reading + "machine.go", "return Command{Verb: CatchUp}", ""},
		{"a restart ends the use", reading + "use.go", "if quiet < quietTime ||", "u.end()\nif quiet < quietTime ||"},
		{"a copy and its trace are two", reading + "twins.go", "max(t.Copies, t.Firsts,", "max(t.Copies+t.Firsts,"},
		{"complete without evidence", reading + "view.go", "return cmp.Or(m.audit.doubt(", "_ = cmp.Or(m.audit.doubt("},
		{"a pass does not requeue", "../../peek_pass.go", "s.closeChannel(true)", "s.unsubscribe(true)"},
		// These break no invariant, and only liveness notices them.
		{"a dead-letter queue stays in use", reading + "use.go", "if deadLetterQueue || u.client == person", "if u.client == person"},
		{"what has left is never marked", reading + "schedule.go", "return fell && ", "return false && fell && "},
		{"a warning outlasts its worker", reading + "view.go", "(!m.hasWorker(now) &&", "(!m.shared() &&"},
	} {
		suite.Bugs = append(suite.Bugs, bug)
	}
	suite.Check(t, *plant)
}
