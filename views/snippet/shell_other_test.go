//go:build !unix

package snippet

import "os/exec"

func withoutTerminal(*exec.Cmd) {}
