//go:build soak && linux

package main

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/broker/rabbittest"
)

// TestSoakScanOfAMillion reads a million small messages into a history, within the documented memory bound.
func TestSoakScanOfAMillion(t *testing.T) {
	const n, memoryMiB = 1_000_000, 256
	q := startBenchQueues(t, rabbittest.Options{Config: "vm_memory_high_watermark.relative = 0.7"})
	q.fill(t, "q", n, 64)
	c := startChild(t, nil, "--amqp", q.url, "--queue", "q", "--window", "all", "--accept", "broker-memory",
		"--history", t.TempDir(), "--listen", "127.0.0.1:0")
	for getJSON[struct{ Stored int }](t, c.site+"/api/status").Stored < n {
		time.Sleep(time.Second)
	}

	peak := peakRSS(t, c)
	bound := memoryBound(t, memoryMiB<<20, 0)
	t.Logf("peak RSS: %d MiB of %d MiB", peak>>20, bound>>20)
	if peak > bound {
		t.Error("that is above the bound")
	}
}
