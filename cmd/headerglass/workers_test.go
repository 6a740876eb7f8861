//go:build workers

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestWorkers reads what real Dramatiq and Celery workers leave in their dead-letter queues. The step
// "workers" of cmd/check installs them.
func TestWorkers(t *testing.T) {
	p := startPublishing(t)
	p.fill(t, "mail.dlq", false, nil, 0)
	python := filepath.Join(os.Getenv("HEADERGLASS_VENV"), "bin", "python")
	// #nosec G204 G702 -- the check's own interpreter
	if out, err := exec.CommandContext(t.Context(), python, "testdata/workers.py", p.url).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	type cause struct {
		Reason, Queue, Type, Message string
		Count                        int
	}
	for _, tc := range []struct {
		queue, convention, publisher string
		attempts                     int
		cause                        cause
	}{
		{"billing.XQ", "dramatiq", "", 2, cause{"rejected", "billing", "LookupError", "order # not found", 3}},
		{"mail.dlq", "celery", "@", 3, cause{"rejected", "mail", "", "", 3}},
	} {
		p.untilWaiting(t, tc.queue, 3)
		site, end := startPicking(t, p.url, tc.queue)
		sourcesWhen(t, site, "3 are stored", func(s checkedSource) bool { return s.Stored == 3 })
		groups := getJSON[struct{ Groups []cause }](t, site+"/api/failures").Groups
		if len(groups) != 1 || groups[0] != tc.cause {
			t.Errorf("%s: %+v", tc.queue, groups)
		}
		type named struct{ Publishers []string }
		for _, g := range getJSON[struct{ Groups []named }](t, site+"/api/failures").Groups {
			if !strings.Contains(strings.Join(g.Publishers, ""), tc.publisher) {
				t.Errorf("%s: published by %q", tc.queue, g.Publishers)
			}
		}
		type failure struct {
			Convention string
			Attempts   int
		}
		if got := getJSON[struct{ Failure failure }](t, site+"/api/messages/1").Failure; got != (failure{tc.convention, tc.attempts}) {
			t.Errorf("%s: %+v", tc.queue, got)
		}
		end()
		p.untilWaiting(t, tc.queue, 3)
	}
}
