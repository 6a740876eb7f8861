package main

import (
	"maps"
	"regexp"
	"slices"
	"testing"
)

func TestUnracedShardsHaveEachTestOnce(t *testing.T) {
	t.Chdir("../..")
	shards, err := unracedShards([]string{"TestNodeBacklog/page", "TestNodeActionsOnThePage", "TestNodeCompatRouteOfAMessage"})
	if err != nil {
		t.Fatal(err)
	}

	runs := map[string]int{}
	for _, pattern := range slices.Concat(shards[0].patterns, shards[1].patterns) {
		runs[pattern]++
	}
	for name, want := range map[string]int{
		"TestNodeBacklog/page":                       1,
		"TestNodeBacklog":                            0,
		"TestNodeQuery":                              1,
		"TestNodeMoveGoesOnAfterItsBrokerWhenKilled": 1,
		"TestNodeCompatRouteOfAMessage":              1,
		"TestNodeActionsOnThePage":                   0, // a journey
	} {
		if got := runs[runPattern(name)]; got != want {
			t.Errorf("%s runs %d times, want %d", name, got, want)
		}
	}
}

func TestBulkTestsExist(t *testing.T) {
	t.Chdir("../..")
	byPackage, err := testFunctions("")
	if err != nil {
		t.Fatal(err)
	}

	names := slices.Concat(slices.Collect(maps.Values(byPackage))...)
	for _, beginning := range bulkTests() {
		if !slices.ContainsFunc(names, regexp.MustCompile("^"+beginning).MatchString) {
			t.Errorf("no test begins with %s", beginning)
		}
	}
}
