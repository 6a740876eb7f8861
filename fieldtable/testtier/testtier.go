// Package testtier lets a test of headerglass declare which command runs it.
//
//	declaration   go test ./...   cmd/check   cmd/check -gate   cmd/check -all
//	none          yes             yes         yes               yes
//	Journey       no              yes         yes               yes
//	Long          no              no          yes               yes
//	Exhaustive    no              no          no                yes
//
// A test that -run selects runs, and so does every test if HEADERGLASS_REQUIRE is 1, unless HEADERGLASS_WITHOUT lists
// what it needs. Tests of other modules, which get here through helpers such as rabbittest, have no tiers.
//
// # Choosing a tier
//
//   - A test that takes about a second or less declares nothing. A slower one calls [Long].
//   - A test that starts a broker, a browser or another program declares nothing either, because helpers such as
//     programs.Need call Long for it. The gate has only RabbitMQ 4.2 and Chromium, and leaves other programs to -all.
//   - A test that boots a cluster, kills headerglass at many moments or visits every page calls [Exhaustive]. So does
//     one that drives a browser or takes more than about 10 seconds, unless it is a journey or guards data or a secret.
//   - A test with many seeds or generated cases gets their number from [Pick], or the cases from [Sample].
//   - A test that does one of the user's main jobs from start to end calls [Journey]. Put it into cmd/headerglass, and
//     use that package's sharedNode and sharedBrowser instead of starting another RabbitMQ or Chromium. A journey must
//     be quick, so it must never wait for a timeout to expire.
//   - What browsers may do differently, such as the clipboard, hovering and the size of menus, gets a step in
//     TestNodeEveryEngine in cmd/headerglass. That runs in Chromium, Firefox and WebKit.
//
// # Names
//
//   - If a test needs a RabbitMQ node, start its name with TestNode. cmd/check -all then runs it against the newest RabbitMQ.
//   - If it depends on RabbitMQ's version, start its name with TestNodeCompat, so that it also runs against 4.0, 4.2 and
//     the installed version. With a browser it skips 4.0 and 4.2, and cmd/check/selection.go lists the other exceptions.
//     Do not call t.Skip for a version, because a skipped test fails -all. Ask for the version with Node.AtLeast, and
//     assert what each version does.
//   - If it kills headerglass at many different moments, end its name with WhenKilled or Kills. The step "race" skips
//     such tests, because they would be too slow there.
//
// # Rules for every tier
//
//   - Use the node that the package's tests share, with a virtual host of your own.
//   - Call t.Parallel in a test that needs a node, unless it changes something outside its virtual host. In
//     cmd/headerglass, also leave it out of a test that drives a browser, boots a cluster or changes the working directory.
//   - In cmd/headerglass, do not call t.Setenv. Pass a command's environment variables to runCLIWith instead.
//   - Get the path of another program from programs.Need in web/programs, and add the program to furtherTools in
//     cmd/check/tools.go.
//   - Never assert how long something takes. Assert a count instead, such as the number of requests. If a duration
//     matters, report it as a benchmark metric or with t.Attr, and add its target to cmd/check/targets.go.
//   - Use a timeout only to detect a hang, and make it generous.
//   - Wait for a condition with the package web/eventually, which prints the last value that it saw if the wait times out.
//
// # Avoiding false failures
//
//   - A read has not ended when its last message is stored. Wait with awaitRead in cmd/headerglass, or untilRead in web/broker.
//   - A live page moves. Click with browsertest.Click, which checks what it has hit, and wait with browsertest.Until.
//     Type with browsertest.Focus and browsertest.SendKeys.
//   - Do not try to be faster than a timer or the broker's statistics. Stop the other side at a gate, such as publishGate.
//     In views, holdTimeouts does that for the timers of a page.
//   - Acks reach those statistics within seconds, and the queue then counts as in use. A test that reads a work queue
//     after taking messages from it passes --accept shared-queue.
//   - A goroutine that uses the broker needs its own channel: ownChannel in cmd/headerglass, or another in web/broker.
package testtier

import (
	"flag"
	"os"
	"runtime/debug"
	"testing"
)

const module = "github.com/headerglass/headerglass"

// Long leaves the test to cmd/check -gate and -all. The helpers that start a broker, a browser or another program call it.
// Any other slow test calls it in its first line.
func Long(tb testing.TB) {
	tb.Helper()
	skipUnlessRequested(tb, "go run ./cmd/check -all")
}

// Exhaustive leaves the test to cmd/check -all, the release check. The gate lists "exhaustive" in HEADERGLASS_WITHOUT.
func Exhaustive(tb testing.TB) {
	tb.Helper()
	Long(tb)
	Needs(tb, "exhaustive")
}

// Journey adds the test to the default tier of cmd/check. It must be the first statement of a top-level test, because
// cmd/check finds it in the source and selects the test with -run.
func Journey(tb testing.TB) {
	tb.Helper()
	skipUnlessRequested(tb, "go run ./cmd/check")
}

// Pick returns few in the lower tiers, and all wherever a long test would run. A seeded or generated test gets its
// number of cases from it. HEADERGLASS_CASES=few keeps the few cases under -run, to repeat a failure of a lower tier.
func Pick[T any](few, all T) T {
	if requested() && os.Getenv("HEADERGLASS_CASES") != "few" {
		return all
	}
	return few
}

// Sample returns at most few of the cases in the lower tiers, evenly spaced, and otherwise all of them.
func Sample[T any](few int, cases []T) []T {
	sample := make([]T, min(Pick(few, len(cases)), len(cases)))
	for i := range sample {
		sample[i] = cases[i*len(cases)/len(sample)]
	}
	return sample
}

func skipUnlessRequested(tb testing.TB, command string) {
	tb.Helper()
	if _, benchmark := tb.(*testing.B); !benchmark && !requested() {
		tb.Attr(AttrTier, command)
		tb.Skipf("left out by its tier: name it with -run, or use %s", command)
	}
}

// requested reports whether more than the fast tests is wanted.
func requested() bool {
	if os.Getenv("HEADERGLASS_REQUIRE") == "1" {
		return true
	}
	if run := flag.Lookup("test.run"); run != nil && run.Value.String() != "" {
		return true
	}

	info, ok := debug.ReadBuildInfo()
	return !ok || info.Main.Path != module
}
