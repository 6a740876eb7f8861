//go:build workers

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// python runs a script of testdata with the broker's URL, and returns its output. The step "workers" of
// cmd/check installs the clients.
func (p *publishing) python(t *testing.T, script string, args ...string) string {
	t.Helper()
	return output(t, filepath.Join(os.Getenv("HEADERGLASS_VENV"), "bin", "python"), append([]string{"testdata/" + script, p.url}, args...)...)
}

func (p *publishing) spring(t *testing.T, mode string) string {
	t.Helper()
	return output(t, "java", "-cp", filepath.Join(os.Getenv("HEADERGLASS_VENV"), "spring", "*"), "testdata/SpringWorker.java", p.url, mode)
}

func output(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput() // #nosec G204 G702 -- the check's own
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

func TestWorkersBacklogFromTheBrokersURL(t *testing.T) {
	for kind, args := range deadLetterQueueKinds() {
		t.Run(kind, func(t *testing.T) {
			p := startPublishing(t)
			p.declareBacklog(t, args)
			p.python(t, "backlog.py")
			p.backlogFromURL(t, kind == "quorum")
		})
	}
}

// TestWorkers reads what real Dramatiq, Celery and Spring workers leave in their dead-letter queues, and
// redrives it to the fixed workers.
func TestWorkers(t *testing.T) {
	p := startPublishing(t)
	for _, queue := range []string{"mail.dlq", "invoices", "invoices.dlq"} {
		p.fill(t, queue, false, nil, 0)
	}
	p.python(t, "workers.py")
	p.spring(t, "broken")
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
		{"invoices.dlq", "spring", "", 0, cause{"exception", "", "java.lang.IllegalStateException", "order # not found", 3}},
	} {
		p.untilWaiting(t, tc.queue, 3)
		site, end := startPicking(t, p.url, tc.queue)
		sourcesWhen(t, site, "3 are stored", func(s checkedSource) bool { return s.Stored == 3 })
		groups := getJSON[struct{ Groups []cause }](t, site+"/api/failures").Groups
		if len(groups) != 1 || groups[0] != tc.cause {
			t.Errorf("%s: %+v in %.3000s", tc.queue, groups, get(t, site+"/api/messages/1", 200))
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

	redrive := []string{"redrive", "--amqp", p.url, "--journal", t.TempDir(), "--all", "--yes", "--queue"}
	asked(t, "", append(redrive, "mail.dlq")...)
	asked(t, "", append(redrive, "invoices.dlq", "--to", "invoices")...)
	if celery, spring := p.python(t, "fixed.py"), p.spring(t, "fixed"); !strings.Contains(celery, "tasks done: 3") || strings.Count(spring, "471") != 3 {
		t.Errorf("the fixed workers printed:\n%s\n%s", celery, spring)
	}
	for _, queue := range []string{"mail", "mail.dlq", "invoices", "invoices.dlq"} {
		p.untilWaiting(t, queue, 0)
	}
}
