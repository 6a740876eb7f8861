package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestOnlyWhatNewestRunsIsLeftToIt(t *testing.T) {
	t.Chdir("../..")
	pattern, err := leftToNewest()
	if err != nil {
		t.Fatal(err)
	}
	all, _ := testFunctions("Test")
	journeysOf, _ := journeys()

	skips := regexp.MustCompile(pattern).MatchString
	for dir, names := range all {
		for _, name := range names {
			needsInstalled := dependsOnVersion(name) || slices.Contains(journeysOf[dir], name)
			if skips(name) && (needsInstalled || !strings.HasPrefix(name, nodeTest)) {
				t.Errorf("%s %s is skipped", dir, name)
			}
		}
	}
	for _, name := range append(sameOnEveryVersion(), "TestNodeQuery") {
		if !skips(name) {
			t.Errorf("%s runs on two versions, or does not exist", name)
		}
	}
	if skips("TestNodeCompatPoison") {
		t.Error("TestNodeCompatPoison is left out on the installed version")
	}
}

func TestConcurrentPackages(t *testing.T) {
	t.Chdir("../..")
	packages, err := concurrentPackages()
	if err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]bool{"./web": true, "./web/history": true, "./fieldtable/archive": true, "./fieldtable/plural": false} {
		if got := slices.Contains(packages, dir); got != want {
			t.Errorf("%s runs under the race detector: %t, want %t", dir, got, want)
		}
	}
}
