package main

import (
	"slices"
	"testing"
)

func TestOnlyPromisedPackagesAndTestSupportMayHaveDeadCode(t *testing.T) {
	unwanted := []string{module + "/fieldtable/query Sort order.go:17:6\n", module + "/fieldtable/encode Other encoder.go:9:6\n"}
	report := "go: downloading a module\n" + module + "/fieldtable Cut table.go:86:6\n" + unwanted[0] +
		module + "/web/broker/rabbittest NewLazy rabbittest.go:80:6\n" + module + "/fieldtable/encode Claiming encoder.go:26:6\n" + unwanted[1]

	if got := unwantedFunctions(report); !slices.Equal(got, unwanted) {
		t.Errorf("got %q, want %q", got, unwanted)
	}
}
