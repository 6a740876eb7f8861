package main

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

func TestHideFromProcessList(t *testing.T) {
	t.Parallel()
	if os.Getenv("TEST_PROCESS_LIST") != "" {
		hideFromProcessList()
		listed, err := os.ReadFile("/proc/self/cmdline")
		noError(t, err)
		fmt.Printf("own %q, listed %q\n", os.Args[3:], listed)
		return
	}

	// #nosec G204 G702 -- this binary
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestHideFromProcessList$", "--", "amqp://ann:s3cr3t@host", "orders")
	cmd.Env = append(os.Environ(), "TEST_PROCESS_LIST=1")
	out, err := cmd.Output()
	noError(t, err)
	wantSaid(t, string(out), `own ["amqp://ann:s3cr3t@host" "orders"]`, `\x00amqp://ann:******@host\x00orders\x00"`)
}
