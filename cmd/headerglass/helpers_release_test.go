package main

import (
	"slices"
	"testing"
)

// heldRelease is a release whose files are in testdata/releases.
type heldRelease struct {
	name         string
	indexVersion int // 0 if it wrote no index
}

// releasesSince returns the release first and all later ones, oldest first. A test names the release that introduced
// what it checks, and so covers each release that is added here.
func releasesSince(t *testing.T, first string) []heldRelease {
	t.Helper()
	all := []heldRelease{
		{"e44430a", 0},
		{"b182346", 0},
		{"faf471e", 2},
		{"2abac08", 4},
		{"19136d8", 5},
		{"6dc49e1", 6},
		{"694f3ea", 7},
		{"fee19a8", 8},
	}

	i := slices.IndexFunc(all, func(r heldRelease) bool { return r.name == first })
	if i < 0 {
		t.Fatalf("got the release %s, want one of %v", first, all)
	}
	return all[i:]
}

// forReleasesSince runs a test, in parallel, for the release first and all later ones.
func forReleasesSince(t *testing.T, first string, test func(t *testing.T, release string)) {
	t.Parallel()
	for _, release := range releasesSince(t, first) {
		t.Run(release.name, func(t *testing.T) {
			t.Parallel()
			test(t, release.name)
		})
	}
}
