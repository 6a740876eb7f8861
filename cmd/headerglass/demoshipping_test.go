package main

import "testing"

func TestDemoThatEndsAtOnceFillsItsCopies(t *testing.T) {
	t.Parallel()
	site, end := startPicking(t, "demo", "--messages", "2000", "--rate", "0")
	defer end()

	// The shares vary with the clock, since retries that are due count too.
	for name, least := range map[string]int{"shipping": 150, "audit": 1500} {
		eventual(t, name+" has its share", func() bool {
			return getJSON[struct{ Count int }](t, site+"/s/"+name+"/api/count").Count >= least
		})
	}
}
