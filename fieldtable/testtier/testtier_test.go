package testtier

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

type skipRecorder struct {
	testing.TB
	skips int
}

func (r *skipRecorder) Skipf(string, ...any) { r.skips++ }
func (r *skipRecorder) Skip(...any)          { r.skips++ }
func (r *skipRecorder) Attr(_, _ string)     {}

func setRunFlag(t *testing.T, pattern string) {
	t.Helper()
	if err := flag.Set("test.run", pattern); err != nil {
		t.Fatal(err)
	}
}

func TestHigherTiersRunOnlyOnRequest(t *testing.T) {
	defer setRunFlag(t, flag.Lookup("test.run").Value.String())

	for _, tt := range []struct {
		run, require, cases string
		skips               int
		picked              string
	}{
		{"", "", "", 2, "few [1 3]"},
		{"", "0", "", 2, "few [1 3]"},
		{"TestA", "", "", 0, "all [1 2 3 4]"},
		{"TestA", "", "few", 0, "few [1 3]"},
		{"", "1", "", 0, "all [1 2 3 4]"},
	} {
		setRunFlag(t, tt.run)
		t.Setenv("HEADERGLASS_REQUIRE", tt.require)
		t.Setenv("HEADERGLASS_CASES", tt.cases)

		recorder := &skipRecorder{TB: t}
		Long(recorder)
		Journey(recorder)
		picked := fmt.Sprint(Pick("few ", "all "), Sample(2, []int{1, 2, 3, 4}))
		if recorder.skips != tt.skips || picked != tt.picked {
			t.Errorf("%+v: got %d skips and %s", tt, recorder.skips, picked)
		}
	}
}

func TestOnlyTheGateLeavesOutExhaustiveTests(t *testing.T) {
	t.Setenv("HEADERGLASS_REQUIRE", "1")
	for without, want := range map[string]int{"": 0, "browser,versions": 0, "exhaustive,versions": 1} {
		t.Setenv("HEADERGLASS_WITHOUT", without)
		recorder := &skipRecorder{TB: t}
		Exhaustive(recorder)
		if recorder.skips != want {
			t.Errorf("without %q: got %d skips, want %d", without, recorder.skips, want)
		}
	}
}

func TestOtherModulesHaveNoTiers(t *testing.T) {
	Long(t)
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}

	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"go.mod": fmt.Sprintf("module other\ngo 1.26.0\nrequire %[1]s v0.0.0\nreplace %[1]s => %[2]q\n", module, root),
		"a_test.go": `package other
			import ("testing"; "` + module + `/web/programs")
			func TestA(t *testing.T) { programs.Need(t, "go") }`,
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	t.Setenv("HEADERGLASS_REQUIRE", "")
	out, err := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-v").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: TestA") {
		t.Errorf("got %v, want that TestA runs:\n%s", err, out)
	}
}
