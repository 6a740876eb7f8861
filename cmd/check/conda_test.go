package main

import (
	"testing"

	"github.com/headerglass/headerglass/web/programs"
)

func TestCondaTools_AreInstalledWhereTheTestsLook(t *testing.T) {
	for _, tool := range condaTools() {
		if pkg, ok := programs.CondaPackageOf(tool.paths[0]); !ok || pkg.Name != tool.pkg {
			t.Errorf("%s: got the package %+v, want %s", tool.paths[0], pkg, tool.pkg)
		}
	}
}
