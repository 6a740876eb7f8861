package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// tier says how much a run checks. Each tier runs the tests of those below it.
type tier int

const (
	tierQuick tier = iota
	tierDefault
	tierGate
	tierAll
	tierBench // in no tier: only -bench and -only run it
	tierNone  // only -only runs it
)

func (t tier) String() string {
	return [...]string{"-quick", "default", "-gate", "-all", "-bench", "-only"}[t]
}

// runs reports whether the tier has this step. The default tier spends its time on tests alone.
func (t tier) runs(s step) bool {
	if t == tierDefault && s.lane == background {
		return false
	}
	return s.tier <= t
}

// options are the command line's flags.
type options struct {
	quick, gate, all, bench bool
	soak, release, clients  bool
	only, brokers, against  string
	fuzzTime                time.Duration
}

func (o options) tier() tier {
	switch {
	case o.all:
		return tierAll
	case o.gate:
		return tierGate
	case o.quick:
		return tierQuick
	}
	return tierDefault
}

// everyBroker reports whether the run uses other brokers than the installed RabbitMQ.
func (o options) everyBroker() bool { return o.all || o.brokers == allBrokers }

// everyTest reports whether the run includes the long tests.
func (o options) everyTest() bool { return o.everyBroker() || o.soak }

// steps returns every step. Those of one lane run in this order. The foreground steps that wait the
// most come first, so that the background steps get CPU time early. Among those, compile leads, because
// the step newest would otherwise compile the same packages a second time.
func (o options) steps() []step {
	return []step{
		{"tools", tierQuick, alone, "install the programs that this tier needs, and compile its tests", o.toolsStep(o.tools())},
		{"modules", tierGate, foreground, "go.mod is tidy, module sums match", checkModules},
		{"format", tierQuick, background, "gofmt", checkFormat},
		{"compile", tierAll, background, "the tests, for the steps that need other compiler flags", precompile},
		{"generated", tierQuick, background, "templ output is what is committed", checkGenerated},
		{"vet", tierQuick, background, "go vet, with all build tags", command("go", "vet", "-tags", allTags, "./...")},
		{"static", tierAll, background, "staticcheck", command("go", "tool", "staticcheck", "./...")},
		{"lint", tierGate, background, "golangci-lint, ESLint and tsc on new files", o.checkLint},
		{"deadcode", tierGate, background, "a program reaches every function", checkDeadCode},
		{"build", tierAll, background, "Linux, macOS and Windows on amd64 and arm64", checkBuilds},
		{"planted", tierAll, background, "the simulations catch each planted bug", checkPlantedBugs},
		{"test", tierQuick, foreground, "the tests of this tier", o.runTests},
		{"lake", tierAll, foreground, "DuckDB and pandas read and write Parquet", o.checkLake},
		{"workers", tierAll, foreground, "real workers of frameworks fail messages, and get them redriven", workersStep()},
		{"newest", tierAll, foreground, "the TestNode tests against the newest RabbitMQ, most under the race detector", checkNewest},
		{"brokers", tierAll, foreground, "the tests that depend on the broker, against RabbitMQ 4.0, 4.2 and Qpid Broker-J", checkBrokers},
		{"clients", tierAll, foreground, "what the page says of clients, against their releases", checkClients},
		{"figures", tierAll, foreground, "documented counts: allocations, heap, bytes read, size on disk", checkCounts},
		{"pages", tierAll, foreground, "every page fits the screen and is accessible, and every control works", checkPages},
		{"race", tierAll, foreground, "the tests of concurrent code that need no broker or browser, under the race detector", checkRaces},
		{"fuzz", tierAll, foreground, "every fuzz target for a short time", fuzzStep(cmp.Or(o.fuzzTime, 2*time.Second))},
		{"windows", tierAll, foreground, "the Windows build under Wine, beside programs that hold its files", checkWindows},
		{"readme", tierAll, alone, "the README's commands, with the newest release of Go", checkReadme},
		{"release", tierAll, alone, "archives, packages and the image, as a snapshot", checkRelease},
		{"siege", tierAll, alone, "the overload test: bounded memory, and every page is served", checkSiege},
		{"bench", tierBench, alone, "times and ratios beside their targets; a miss does not fail", o.benchStep()},
		{"peers", tierBench, alone, "a history beside VictoriaLogs and ClickHouse, and Parquet beside DuckDB", peersStep(o.soak)},
		{"coverage", tierNone, alone, "the share of statements that the fast tests and the journeys execute", checkCoverage},
	}
}

// plan returns the steps that the options select.
func (o options) plan() ([]step, error) {
	switch {
	case o.brokers != "" && o.brokers != allBrokers:
		return nil, fmt.Errorf(`-brokers %q is unknown: it is "all" or left out`, o.brokers)
	case o.quick && (o.all || o.soak || o.brokers != ""):
		return nil, errors.New("-quick cannot be combined with -all, -soak or -brokers")
	case o.against != "" && !o.bench:
		return nil, errors.New("-against needs -bench")
	case o.gate && (o.quick || o.bench || o.everyTest()):
		return nil, errors.New("-gate cannot be combined with -quick, -all, -bench, -soak or -brokers")
	}
	steps := o.steps()
	if o.only != "" {
		names := strings.Split(o.only, ",")
		for _, name := range names {
			if !slices.ContainsFunc(steps, func(s step) bool { return s.name == name }) {
				return nil, fmt.Errorf("there is no step %q; -list names them", name)
			}
		}
		return slices.DeleteFunc(steps, func(s step) bool { return !slices.Contains(names, s.name) }), nil
	}
	added := map[string]bool{
		"newest": o.everyBroker(), "brokers": o.everyBroker(), "release": o.release, "clients": o.clients,
		"fuzz": o.fuzzTime > 0, "bench": o.bench, "peers": o.bench && o.against == "", "tools": o.bench, "lake": o.everyTest() && !o.bench,
	}
	benchOnly := o.bench && !o.quick && !o.all
	return slices.DeleteFunc(steps, func(s step) bool {
		return !added[s.name] && (benchOnly || !o.tier().runs(s))
	}), nil
}
