//go:build !windows

package broker

import "syscall"

func diskFullErrors() []syscall.Errno { return []syscall.Errno{syscall.ENOSPC} }
