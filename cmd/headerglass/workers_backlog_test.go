//go:build workers

package main

import (
	"os/exec"
	"testing"
)

func TestWorkersBacklogFromTheBrokersURL(t *testing.T) {
	for kind, args := range deadLetterQueueKinds() {
		t.Run(kind, func(t *testing.T) {
			p := startPublishing(t)
			if kind == "quorum" { // without a limit, the page would not ask
				args["x-delivery-limit"] = int32(20)
			}
			p.declareBacklog(t, args)
			script := exec.CommandContext(t.Context(), installed("bin", "python"), "testdata/backlog.py", p.url) // #nosec G204 G702 -- the check's own
			if out, err := script.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			p.backlogFromURL(t, kind == "quorum")
		})
	}
}
