//go:build unix

package main

import (
	"io"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/testtier"
)

func TestLakeIsLeftOutWithoutPyPI(t *testing.T) {
	testtier.Exhaustive(t)
	fakePrograms(t, nil) // for its empty cache
	t.Setenv("PIP_NO_INDEX", "1")

	got := (&scheduler{out: io.Discard}).run(t.Context(), []step{{name: "lake", run: options{}.checkLake}})[0]
	if got.err != nil || !strings.HasPrefix(got.note, "left out") {
		t.Errorf("error %v, note %q", got.err, got.note)
	}
}
