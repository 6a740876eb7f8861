//go:build unix

package main

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestInterruptedInstallLeavesNothingBehind: Ctrl-C during the installation takes away what keeps
// services from starting.
func TestInterruptedInstallLeavesNothingBehind(t *testing.T) {
	dir := fakePrograms(t, map[string]string{
		"apt-get":   "exit 0",
		"apt-cache": "echo Candidate: 1",
		"sudo":      `exec "$@"`,
		"env":       `[ -x "$HOME/policy" ] && echo >"$HOME/installing" && exec sleep 600`,
	})
	policy := filepath.Join(dir, "policy")
	installing := filepath.Join(dir, "installing")
	if err := syscall.Mkfifo(installing, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		_, _ = os.ReadFile(installing)
		cancel()
	}()
	if err := aptInstall(ctx, io.Discard, policy, []string{"any"}); err == nil || !strings.Contains(err.Error(), "apt-get install") ||
		ctx.Err() == nil {
		t.Error(err)
	}
	if _, err := os.Stat(policy); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file is still there: %v", err)
	}
}
