package main

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// sameOnEveryVersion are the Compat tests that check only headerglass's own logic. Other Compat tests pin what they
// need from the broker.
func sameOnEveryVersion() []string {
	return []string{
		"TestNodeCompatCommandsUseTheTraceWithoutTheManagementAPI",
		"TestNodeCompatCompareWithLiveTraffic",
		"TestNodeCompatEndingACopyStoresItsBacklog",
		"TestNodeCompatListMarksDeadLetterQueues",
		"TestNodeCompatOneClickOpensAnyQueueBesideTheNamedOne",
		"TestNodeCompatRedactedPeekStoresEachMessageOnce",
		"TestNodeCompatRouterReportsALastingChannelLimit",
		"TestNodeCompatSourcesShareConnections",
	}
}

// leftOutOn returns the Compat tests that the step brokers does not run on a version.
func leftOutOn(version rabbittest.Version) []string {
	if version != rabbittest.Version4 {
		return sameOnEveryVersion()
	}

	// These are slow, and expect the same of every version. They still run on the installed one, 4.2 and the newest.
	return append(sameOnEveryVersion(),
		"TestNodeCompatBystander_Restarts",
		"TestNodeCompatMessageLargerThanTheHistory",
		"TestNodeCompatPublishAndLake",
		"TestNodeCompatRoutingModelAgreesWithTheBroker",
		"TestNodeCompatThePageStaysTrue",
	)
}

func dependsOnVersion(test string) bool {
	return strings.HasPrefix(test, compatTest) && !slices.Contains(sameOnEveryVersion(), test)
}

// anyOf returns the value of -run or -skip that matches exactly these tests.
func anyOf(tests []string) string { return "^(" + strings.Join(tests, "|") + ")$" }

// leftToNewest returns the value of -skip for the broker tests that need only one version of RabbitMQ. The step newest
// runs them. Journeys are not among them, because the default tier runs those on the installed version.
func leftToNewest() (string, error) {
	all, err := testFunctions(nodeTest)
	if err != nil {
		return "", err
	}
	journeysOf, err := journeys()
	if err != nil {
		return "", err
	}

	kept := slices.Concat(slices.Collect(maps.Values(journeysOf))...)
	names := slices.DeleteFunc(slices.Concat(slices.Collect(maps.Values(all))...), func(name string) bool {
		return dependsOnVersion(name) || slices.Contains(kept, name)
	})
	slices.Sort(names)
	return anyOf(names), nil
}

// concurrentPackages returns the packages whose code or tests start a goroutine, or prepare for one. In the others, the
// race detector would only find what the tests of their dependencies find.
func concurrentPackages() ([]string, error) {
	sign := regexp.MustCompile(`(?m)^\s*go \w|\bchan\b|\.Parallel\(\)|AfterFunc\(|"(sync|sync/atomic|testing/synctest|net|net/http.*)"$`)
	files, err := sourceFiles(".go")
	if err != nil {
		return nil, err
	}

	found := map[string]bool{}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Clean(file))
		if err != nil {
			return nil, err
		}
		if dir := filepath.ToSlash(filepath.Dir(file)); !strings.Contains(dir, "testdata") && sign.Match(text) {
			found["./"+dir] = true
		}
	}

	slow, err := packagesWith(nodeTest) // first, so that the run does not end on a single core
	return append(slow, slices.Sorted(maps.Keys(found))...), err
}
