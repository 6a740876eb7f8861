package main

import (
	"bytes"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestPlan(t *testing.T) {
	const standard = "tools test"
	for _, tt := range []struct {
		options options
		want    string // empty: an error
	}{
		{options{quick: true}, "tools format generated vet test"},
		{options{}, standard},
		{options{gate: true}, "tools modules format generated vet lint deadcode test"},
		{options{all: true}, "tools modules format compile generated vet static lint deadcode build planted test lake workers newest " +
			"brokers clients figures pages race fuzz windows readme release siege"},
		{options{soak: true}, standard + " lake"},
		{options{bench: true}, "tools bench peers"},
		{options{brokers: "all", release: true, clients: true}, "tools test lake newest brokers clients release"},
		{options{fuzzTime: time.Second}, standard + " fuzz"},
		{options{only: "fuzz,format,figures"}, "format figures fuzz"},
		{options{only: "nothing"}, ""},
		{options{brokers: "some"}, ""},
		{options{quick: true, all: true}, ""},
		{options{gate: true, all: true}, ""},
	} {
		steps, err := tt.options.plan()
		var names []string
		for _, s := range steps {
			names = append(names, s.name)
		}
		if got := strings.Join(names, " "); got != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%+v: got %q, %v, want %q", tt.options, got, err, tt.want)
		}
	}
}

func TestTestCommand_AllLeavesNothingOut(t *testing.T) {
	env, args, err := options{all: true}.everyTestCommand()
	if err != nil {
		t.Fatal(err)
	}
	narrows := func(arg string) bool { return arg == "-skip" || arg == "-short" || arg == "-run" }
	if !slices.Equal(env, []string{requireEnv}) || slices.ContainsFunc(args, narrows) || !slices.Contains(args, "./...") {
		t.Errorf("-all runs go test %q with %q", args, env)
	}
}

func TestTools_OfTheDefaultTier(t *testing.T) {
	var got []string
	for _, tool := range (options{}).tools() {
		got = append(got, tool.pkg)
	}
	if want := []string{"rabbitmq-server", "chromium"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := (options{quick: true}).tools(); len(got) > 0 {
		t.Errorf("-quick installs %v, want nothing", got)
	}
}

func TestDocumentedCommands(t *testing.T) {
	want := map[string][]string{
		".ci/run":                     {"go run ./cmd/check -gate\n"},
		".goreleaser.yaml":            {"flags: [" + releaseFlags + "]"},
		"README.md":                   {"\n" + readmeDemo + "  ", "\n" + readmeCheck + "  "},
		"static/manual/deployment.md": {releaseCommand, imageCommand},
	}
	root, err := os.OpenRoot("../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	for name, phrases := range want {
		text, err := root.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, phrase := range phrases {
			if !bytes.Contains(text, []byte(phrase)) {
				t.Errorf("%s does not contain %q", name, phrase)
			}
		}
	}
}

// No CI step runs -bench, so this notices a benchmark or test that was renamed.
func TestFigures_NameExistingFunctions(t *testing.T) {
	t.Chdir("../..")
	functions, err := testFunctions("")
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, names := range functions {
		all = append(all, names...)
	}
	for _, f := range slices.Concat(counts(), timings(), sweepTimings(), soakTimings(), againstTimings("")) {
		if name, _, _ := strings.Cut(f.name, "/"); !slices.Contains(all, name) {
			t.Errorf("there is no function %s", name)
		}
	}
}

func TestFigure_Report(t *testing.T) {
	measured := parseResults("goos: linux\nBenchmarkScale/idle-2 \t 10\t 39.9 count-x\t 0.04 ms/page\n" +
		"=== ATTR  TestAbuse/a seconds 3.01\n=== ATTR  TestAbuse/b seconds 1\nPASS\n")
	for _, tt := range []struct {
		figure  figure
		reached bool
	}{
		{figure{name: "BenchmarkScale/idle", unit: "count-x", limit: atLeast, bound: 39.9}, true},
		{figure{name: "BenchmarkScale/idle", unit: "count-x", limit: atLeast, bound: 40}, false},
		{figure{name: "TestAbuse", unit: "seconds", limit: atMost, bound: 3}, false},
		{figure{name: "TestAbuse/b", unit: "seconds", limit: atMost, bound: 1}, true},
	} {
		if reached, err := tt.figure.report(io.Discard, measured); reached != tt.reached || err != nil {
			t.Errorf("%+v: reached is %v, %v", tt.figure, reached, err)
		}
	}
	if _, err := (figure{name: "TestAbuse", unit: "bytes"}).report(io.Discard, measured); err == nil {
		t.Error("a figure that was not measured did not fail")
	}
}
