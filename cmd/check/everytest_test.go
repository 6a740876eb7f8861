package main

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestATestThatNoStepRanFailsTheRun(t *testing.T) {
	t.Chdir("../..")
	all, err := testsOfReleaseCheck()
	if err != nil {
		t.Fatal(err)
	}
	if slices.Contains(all, module+"/web/internal/planted TestPrint") {
		t.Error("a test that is only the text of a string is expected to run")
	}
	tagged := slices.Index(all, module+"/web/broker TestQpidDrain")
	if tagged < 0 {
		t.Fatal("the tests with a build tag are not expected to run")
	}

	if err := checkEveryTestRan([]result{{ran: all[:tagged]}, {ran: all[tagged:]}}).err; err != nil {
		t.Errorf("every test ran, but: %v", err)
	}
	err = checkEveryTestRan([]result{{ran: all[:tagged]}, {ran: all[tagged+1:]}}).err
	if err == nil || !strings.HasSuffix(err.Error(), all[tagged]) {
		t.Errorf("got %v, want an error that names %s", err, all[tagged])
	}
}

func TestAStepThatRanNoTestFails(t *testing.T) {
	testtier.Long(t)
	t.Chdir("../..")

	for _, selection := range []string{"^TestOfAnotherName$", "^" + nodeTest} {
		err := goTest(t.Context(), io.Discard, []string{requireEnv, withoutEnv + "=broker"}, "-run", selection, "./web/broker/rabbittest")
		if !errors.Is(err, errNoTestRan) {
			t.Errorf("-run %s: got %v, want %v", selection, err, errNoTestRan)
		}
	}
}
