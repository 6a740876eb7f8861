//go:build unix

package snippet

import (
	"os/exec"
	"syscall"
)

// withoutTerminal keeps an interactive shell away from the terminal in which the tests run.
func withoutTerminal(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} }
