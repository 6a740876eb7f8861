package action_test

import (
	"encoding/json"
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var plant = flag.Bool("plant", false, "compile each planted bug, and require the simulation to fail")

// TestPlantedBugs always checks that each bug still fits the source. With -plant it also builds and runs them.
func TestPlantedBugs(t *testing.T) {
	for _, bug := range []struct{ name, file, right, wrong string }{
		{"originals not synced", "internal/journal/entry.go", " e.originals.Sync(),", ""},
		{"states not synced", "internal/journal/states.go", "journalError(e.log.Sync())", "nil"},
		{"limit ignored", "limit.go", "b.used+selected >= b.limit", "false"},
		{"limit forgotten after a kill", "limit.go", "b.used += done", ""},
		{"all to the first origin", "queueplan.go", "t := p.byQueue[out.queue]", "var t *target\nfor _, t = range p.targets {\n}"},
		{"copies sent by the next run", "copies.go", "c.ledger.readBackTo(failed)", ""},
		{"stale bindings trusted", "originalexchange.go", "b.FreshRouting(ctx)", "l.model(ctx)\n_ = b"},
		{"room promised twice", "targets.go", "promised.add(p.VHost, t)", ""},
		{"last deliveries not journaled", "lastdeliveries.go", "count < l.limit", "count <= l.limit"},
		{"last deliveries requeued after the plan", "queuerun.go", "h.lastDeliveries.atRisk() > 0", "false"},
		{"a drop succeeds", "holding.go", "q.dropped = true", ""},
		{"trial skips a target", "trialplan.go", "!tried[share.name()]", "len(tried) == 0"},
		{"trial takes prefetched for acknowledged", "trialtarget.go", "return w.proof.SettledAt()", "return w.takenAt"},
		{"trial goes on where failures are dropped", "secondfailure.go", "path.dropped && !parked", "false"},
		{"a plan replaces a colleague's", "deskconflicts.go", " && j.belongsTo(user)", ""},
	} {
		t.Run(bug.name, func(t *testing.T) {
			text, err := os.ReadFile(bug.file)
			if err != nil || strings.Count(string(text), bug.right) != 1 {
				t.Fatalf("%s must have %q once: %v", bug.file, bug.right, err)
			}
			if *plant {
				simulateWith(t, bug.file, strings.Replace(string(text), bug.right, bug.wrong, 1))
			}
		})
	}
}

func simulateWith(t *testing.T, file, text string) {
	changed, overlay := filepath.Join(t.TempDir(), "changed.go"), filepath.Join(t.TempDir(), "overlay.json")
	mapping, err := json.Marshal(map[string]any{"Replace": map[string]string{file: changed}})
	err = errors.Join(err, os.WriteFile(changed, []byte(text), 0o600), os.WriteFile(overlay, mapping, 0o600)) // #nosec G703 -- temporary
	if err != nil {
		t.Fatal(err)
	}

	// #nosec G204 -- the test's own file
	out, _ := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-overlay", overlay, "-run", "^TestSimulation_SeveralQueues$", ".").CombinedOutput()
	broken := regexp.MustCompile(`(seed \d+):.*\n\s*(.*)`).FindSubmatch(out)
	if broken == nil {
		t.Fatalf("the simulation has not caught it:\n%s", out)
	}
	t.Logf("%s: %s", broken[1], broken[2])
}
