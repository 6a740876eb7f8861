package planted

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

const sample = `package sample

import ("fmt"; "testing")

const base = 100

func sum() (n int) { n = base + 10; return n + 1 }

func TestPrint(*testing.T) { fmt.Println("sum", sum()) }
`

func TestPlant_RefusesABugThatDoesNotFit(t *testing.T) {
	for _, right := range []string{"absent", "base", "= 100"} {
		if _, err := plant(sample, []Bug{{Right: right}}); err == nil {
			t.Errorf("%q was accepted", right)
		}
	}
}

// If a bug were on together with the others, it would hide that the simulation misses them.
func TestBuild_SwitchesOneBugOn(t *testing.T) {
	testtier.Long(t)
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"go.mod": "module sample\n", "a_test.go": sample} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	sources, err := Suite{Bugs: []Bug{
		{"tens", "a_test.go", "+ 10", "+ 20"},
		{"ones", "a_test.go", "n + 1", "n + 2"},
		{"word", "a_test.go", `"sum"`, `"total"`},
	}}.sources()
	if err != nil {
		t.Fatal(err)
	}
	binary := build(t, sources)

	for bug, want := range map[string]string{"": "sum 111", "tens": "sum 121", "ones": "sum 112", "word": "total 111"} {
		t.Setenv(switchEnv, bug)
		got, err := exec.CommandContext(t.Context(), binary).Output() // #nosec G204 -- just built
		if err != nil || !strings.HasPrefix(string(got), want+"\nPASS") {
			t.Errorf("bug %q: got %q, %v, want %q", bug, got, err, want)
		}
	}
}
