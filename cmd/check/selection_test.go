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
			needsInstalled := strings.HasPrefix(name, compatTest) || slices.Contains(journeysOf[dir], name)
			if skips(name) && (needsInstalled || !strings.HasPrefix(name, nodeTest)) {
				t.Errorf("%s %s is skipped", dir, name)
			}
		}
	}
	if !skips("TestNodeQuery") {
		t.Error("TestNodeQuery runs on two versions")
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
