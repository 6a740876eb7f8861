//go:build soak && linux

package main

import (
	"fmt"
	"strings"
	"testing"
)

// memoryBound is the peak RSS that the manual allows for a --memory and a number of relayed connections.
func memoryBound(t *testing.T, memory, connections int64) int64 {
	t.Helper()
	const (
		percent        = 115
		programMiB     = 64
		leastBudgetMiB = 32
		connectionKiB  = 24
	)

	manual := read(t, manualDir+"/limits.md")
	for _, statement := range []string{
		fmt.Sprintf("%.2f × `--memory` + %d MiB + the request budget", percent/100.0, programMiB),
		fmt.Sprintf("A quarter of `--memory`, at least %d MiB", leastBudgetMiB),
		fmt.Sprintf("%d KiB for each connection", connectionKiB),
	} {
		if !strings.Contains(manual, statement) {
			t.Errorf("limits.md does not say %q", statement)
		}
	}

	return memory*percent/100 + programMiB<<20 + max(memory/4, leastBudgetMiB<<20) + connections*connectionKiB<<10
}

// peakRSS is the most memory that a child has had, in bytes.
func peakRSS(t *testing.T, c *child) int64 {
	t.Helper()
	_, line, _ := strings.Cut(read(t, fmt.Sprintf("/proc/%d/status", c.cmd.Process.Pid)), "VmHWM:")

	var kib int64
	_, err := fmt.Sscan(line, &kib)
	noError(t, err)
	return kib << 10
}
