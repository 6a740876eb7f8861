//go:build workers

package main

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// watermillWorker builds the worker in the module that the step "workers" has made for it.
func watermillWorker(t *testing.T) []string {
	source, err := filepath.Abs("testdata/workers/watermill.go")
	noError(t, err)
	program := filepath.Join(t.TempDir(), "worker")

	build := exec.CommandContext(t.Context(), "go", "-C", installed("watermill"), "build", "-o", program, source) // #nosec G204 G702 -- the check's own
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	return []string{program}
}

// TestWorkersWatermill has the worker fail until the filter for cron gives up. A header that is not text would block
// its queue, so that the handler reports nothing.
func TestWorkersWatermill(t *testing.T) {
	t.Parallel()
	const (
		each = 5 // messages that the middleware parks, and that the broker dead-letters
		cron = "--queue|shop.dlq|--q|x-headerglass-redrives IS NULL OR x-headerglass-redrives < 3"
	)
	a := startActing(t, sharedNode.Node(t))
	a.queue("shop.dlq", nil)
	w := startWorker(t, watermillWorker(t), a.url, []topology{{name: "shop"}})
	allFail := func() {
		t.Helper()
		w.expect(t, "shop failed", 2*each)
		a.expectOnly(map[string]int{"shop.dlq": 2 * each})
	}

	for range each {
		w.sendFailing(t, "shop", "poison")
		w.sendFailing(t, "shop", "reject")
	}
	allFail()

	for _, flags := range []string{"|--to|shop.work", "", ""} { // Watermill records a topic, which need not be a queue
		t.Log(a.act(exitOK, "redrive", cron+flags, "10 messages redriven."))
		allFail()
	}
	a.act(exitOK, "redrive", cron)
	a.expectOnly(map[string]int{"shop.dlq": 2 * each})

	// Without the permission to declare an exchange, the route has the header BCC.
	_, login := a.limitedUser("^$", ".*")
	a.exchange("parked", "fanout", "shop.dlq", "")
	for _, d := range a.take("shop.dlq", 2*each, false) {
		d.Headers["x-headerglass-redrives"] = int32(3) // as released versions have written it
		a.park(d, "parked", "order.failed")
	}
	a.untilWaiting(t, "shop.dlq", 2*each)

	w.fix(t)
	a.act(exitOK, "redrive", "--queue|shop.dlq|--all|--to|shop.work"+login, "in BCC")
	w.expect(t, "shop succeeded", 2*each)
	w.stop(t)
	a.expectOnly(nil)
}
