package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// runTests runs the tests of the tier. Each test declares its tier with the package testtier.
func (o options) runTests(ctx context.Context, out io.Writer) error {
	switch {
	case o.quick:
		return (&tally{allowSkips: true}).goTest(ctx, out, fastEnv(), "./...")
	case o.gate:
		return runGateTests(ctx, out)
	case o.everyTest():
		return o.runEveryTest(ctx, out)
	}

	err := runFastTests(ctx, out)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return errors.Join(err, runJourneys(ctx, out))
}

func fastEnv() []string { return []string{casesEnv + "=few"} }

// runFastTests runs what a plain go test runs.
func runFastTests(ctx context.Context, out io.Writer, flags ...string) error {
	fmt.Fprintln(out, "the fast tests")
	return goTest(ctx, out, fastEnv(), append(flags, "./...")...)
}

func runJourneys(ctx context.Context, out io.Writer, flags ...string) error {
	byPackage, err := journeys()
	if err != nil {
		return err
	}
	packages := slices.Sorted(maps.Keys(byPackage))
	names := slices.Concat(slices.Collect(maps.Values(byPackage))...)
	fmt.Fprintf(out, "%d journeys, with RabbitMQ and Chromium\n", len(names))

	// Only what is missing now is excused, so any other skip still fails.
	env := []string{requireEnv}
	missing := leaveOut(ctx, journeyTools()...)
	if len(missing) > 0 {
		env = append(env, withoutEnv+"="+strings.Join(missing, ","))
	}

	// The test cache cannot see an upgrade of the broker or the browser.
	selection := []string{"-count", "1", "-run", anyOf(names)}
	err = goTest(ctx, out, env, slices.Concat(flags, selection, packages)...)
	if errors.Is(err, errNoTestRan) && len(missing) > 0 {
		return nil
	}
	return err
}

// everyTestCommand returns the environment and the arguments of go test that leave no test out.
func (o options) everyTestCommand() (env, args []string, err error) {
	args = []string{"-p", "2"}
	if o.soak {
		args = []string{"-p", "1", "-tags", "soak", "-timeout", "3h"}
	}

	packages, err := everyPackage()
	return []string{requireEnv}, append(args, packages...), err
}

func (o options) runEveryTest(ctx context.Context, out io.Writer) error {
	env, args, err := o.everyTestCommand()
	if err != nil {
		return err
	}

	if o.everyBroker() && !o.soak { // the step newest does not build the soak tests
		skipped, err := leftToNewest()
		if err != nil {
			return err
		}
		if o.all {
			skipped += "|" + pageTests
		}
		args = append([]string{"-skip", skipped}, args...)
	}
	if !o.everyBroker() {
		// The list is part of the test cache's key, so the tests run once their program is installed.
		without := append(leaveOut(ctx, append(testTools(), condaTools()...)...), "versions")
		env = append(env, withoutEnv+"="+strings.Join(without, ","))
	}
	return goTest(ctx, out, env, args...)
}

// everyPackage starts with the packages that take longest, so that the run does not end on a single core. Those with a
// browser come before those with only a broker, whose tests watch timers and should not have Chromium beside them.
func everyPackage() ([]string, error) {
	withBrowser, browserErr := findInTests(regexp.MustCompile(`(?m)^\t"(\S+/browsertest)"$`))
	withBroker, brokerErr := packagesWith(nodeTest)
	packages := slices.Concat(slices.Sorted(maps.Keys(withBrowser)), withBroker, []string{"./..."})
	return packages, errors.Join(browserErr, brokerErr)
}

// checkPlantedBugs requires the simulations to catch each planted bug. They run in virtual time, so the step can run in
// the background, where it may wait long for the CPU.
func checkPlantedBugs(ctx context.Context, out io.Writer) error {
	const prefix = "TestPlantedBugs"
	packages, err := packagesWith(prefix)
	if err != nil {
		return err
	}

	selection := []string{"-count", "1", "-timeout", "1h", "-run", "^" + prefix}
	return goTest(ctx, out, []string{requireEnv}, slices.Concat(selection, packages, []string{"-args", "-plant"})...)
}
