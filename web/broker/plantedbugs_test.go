package broker

import (
	"encoding/json"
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
	const reading = "internal/reading/"
	for _, bug := range []struct{ name, file, right, wrong string }{
		{"a count of 0 is the end", reading + "pass.go", "case arrived >= p.target:", "case arrived >= p.target, c.Ready == 0:\np.target = arrived"},
		{"a low first count is trusted", reading + "pass.go", "p.extensions < mostExtensions", "false"},
		{"a short pause is the end", reading + "pass.go", "&& quiet >= silence", "&& quiet >= passCountEvery"},
		{"later deliveries hide a poller", "pass.go", "s.unacked.suspected = 0", ""},
		{"an arrival during a count is unread", reading + "machine.go", "return Command{Verb: CatchUp}", ""},
		{"a restart ends the use", reading + "use.go", `!asks && u.sign != "" && now.Sub(u.signAt) >= forgetTime`, "true"},
		{"a copy and its trace are two", reading + "twins.go", "max(t.Copies, t.Firsts,", "max(t.Copies+t.Firsts,"},
		{"complete without evidence", reading + "view.go", "return m.audit.doubt(", "_ = m.audit.doubt("},
		{"a pass does not requeue", "pass.go", "s.closeChannel(true)", "s.unsubscribe(true)"},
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
	must(t, err)
	must(t, os.WriteFile(changed, []byte(text), 0o600)) // #nosec G703 -- temporary
	must(t, os.WriteFile(overlay, mapping, 0o600))

	// #nosec G204 -- the test's own file
	out, _ := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-overlay", overlay, "-failfast", "-run", "^TestSimulation", ".").CombinedOutput()
	broken := regexp.MustCompile(`FAIL: (\w+/\S+)(?s:.*?)BROKEN: (.{1,80})`).FindSubmatch(out)
	if broken == nil {
		t.Fatalf("the simulation has not caught it:\n%s", out)
	}
	t.Logf("%s: %s", broken[1], broken[2])
}
