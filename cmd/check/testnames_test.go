package main

import (
	"regexp"
	"testing"
)

// A call in another place would silently leave its test to -all, and a second package would start a second broker.
func TestJourneys_AreAllFoundInOnePackage(t *testing.T) {
	t.Chdir("../..")
	found, err := journeys()
	if err != nil {
		t.Fatal(err)
	}
	calls, err := findInTests(regexp.MustCompile(`(testtier\.Journey)\(`))
	if err != nil {
		t.Fatal(err)
	}

	const home = "./cmd/headerglass"
	if len(calls) != 1 || len(found[home]) == 0 || len(found[home]) != len(calls[home]) {
		t.Errorf("got the journeys %v for the calls %v, want each call in the first line of a test in %s", found, calls, home)
	}
}
