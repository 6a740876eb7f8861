package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestQueryNamesTheRuleThatEachMessageBreaks(t *testing.T) {
	t.Parallel()
	const rule = "missing property 'absent'"

	contract := writeFile(t, filepath.Join(t.TempDir(), "c.yaml"), "required: [absent]")
	saved := writeFile(t, filepath.Join(t.TempDir(), "saved.jsonl"), exportedLine("a"))
	site, end := startPicking(t, "replay", saved, "--contract", contract)
	defer end()
	awaitStored(t, site, 1)

	for _, source := range []string{saved, "--server=" + site} {
		for format, want := range map[string][2]string{
			"table": {rule, ""},
			"flat":  {`,"violations":[{"path":null,"text":"` + rule + `"}]}` + "\n", ""},
			"jsonl": {"", "message 1: " + rule},
			"csv":   {"", "message 1: " + rule},
		} {
			code, out, errs := runCLI(t, "", "query", source, "-q", "violates()", "--contract", contract, "--format", format)
			if code != exitOK || !strings.Contains(out, want[0]) || !strings.Contains(errs, want[1]) || strings.Count(out+errs, rule) != 1 {
				t.Errorf("%s as %s: exit code %d, %s%s, want %q", source, format, code, out, errs, want)
			}
		}
	}

	_, _, errs := runCLI(t, "", "query", "--server", site, "-q", "violates()")
	wantSaid(t, errs, "give the explorer's contract in --contract")
	if out := asked(t, "", "query", saved, "--contract", contract); strings.Contains(out, "violations") {
		t.Errorf("without violates(): %s", out)
	}
}
