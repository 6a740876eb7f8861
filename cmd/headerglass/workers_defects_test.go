//go:build workers

package main

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// TestWorkersOfSpring_OneDefectIsOneCause has real Spring fail messages with ten defects. Among them are two
// errors behind one wrapper, one exception from two methods, and two HTTP statuses from one.
func TestWorkersOfSpring_OneDefectIsOneCause(t *testing.T) {
	t.Parallel()
	const defects, each = 10, 200
	a := startActing(t, sharedNode.Node(t))
	a.queue("work", nil)
	a.queue("dead", nil)
	command := append(javaWorker("SpringDefects.java"), a.url, strconv.Itoa(defects*each))
	if out, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput(); err != nil { // #nosec G204 G702 -- the check's own
		t.Fatalf("%v: %s", err, out[max(0, len(out)-4000):])
	}
	file := filepath.Join(t.TempDir(), "dead.jsonl")
	asked(t, "", "export", "--amqp", a.url, "--queue", "dead", "--out", file)
	groups := printedGroups(t, []string{file})
	for _, g := range groups {
		truth := asked(t, "", "query", file, "--q", g.Filter, "--top", "defect")
		if g.Count != each || strings.Count(truth, "\n") != 1 {
			t.Errorf("%+v has the defects\n%swant the %d messages of one", g, truth, each)
		}
	}
	if len(groups) != defects {
		t.Errorf("got %d groups, want %d", len(groups), defects)
	}
}
