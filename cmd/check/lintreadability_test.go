package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReadabilityRules(t *testing.T) {
	for statement, want := range map[string]string{
		"a, b, c := 1, 2, 3":                ruleParallel,
		"a, b, c = x.c, x.a, x.b":           ruleParallel,
		"var a, b, c = 1, 2, 3":             ruleParallel,
		"a, b := 1, 2":                      "",
		"a, b, c := f()":                    "",
		"a, b, c = b, c, a":                 "",
		"if a = 1; b {}":                    ruleFolded,
		"if x.a = 1; x.b {}":                ruleFolded,
		"if a := 1; x.a {}":                 ruleFolded,
		"if x.a += 1; x.a > 2 {}":           "",
		"if _, err := f(); err != nil {}":   "",
		"if a := f(); b {} else if a.ok {}": "",
		"_ = a && b || c":                   ruleBrackets,
		"_ = a || b && c":                   ruleBrackets,
		"_ = a || (b && c)":                 "",
	} {
		file := filepath.Join(t.TempDir(), "p.go")
		if err := os.WriteFile(file, []byte("package p\nfunc _() {\n"+statement+"\n}"), 0o600); err != nil {
			t.Fatal(err)
		}
		findings, err := lintReadability([]string{file})
		if err != nil {
			t.Fatal(err)
		}

		got := ""
		for _, f := range findings {
			got += f.FromLinter
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", statement, got, want)
		}
	}
}
