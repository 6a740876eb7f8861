//go:build soak && linux

package main

import (
	"fmt"
	"os"
	"strings"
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
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.cmd.Process.Pid))
	noError(t, err)
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	var peakKiB int
	_, err = fmt.Sscan(line, &peakKiB)
	noError(t, err)
	t.Logf("peak RSS: %d MiB", peakKiB>>10)
	if peakKiB>>10 > memoryMiB*115/100+64+memoryMiB/4 {
		t.Error("that is above the bound")
	}
}
