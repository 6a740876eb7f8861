package testtier

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// A test that is left out on purpose has one of these attributes (see [testing.T.Attr]). cmd/check fails any other skip.
const (
	// AttrTier has the command that runs the test.
	AttrTier = "left-to"
	// AttrWithout has what the test needs and HEADERGLASS_WITHOUT lists.
	AttrWithout = "left-without"
)

// Needs skips the test if HEADERGLASS_WITHOUT lists what it needs, such as "broker" or the name of a program.
func Needs(tb testing.TB, what string) {
	tb.Helper()
	if slices.Contains(strings.Split(os.Getenv("HEADERGLASS_WITHOUT"), ","), what) {
		tb.Attr(AttrWithout, what)
		tb.Skip("left out by HEADERGLASS_WITHOUT, for lack of " + what)
	}
}
