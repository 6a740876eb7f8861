package broker

import "syscall"

// Package syscall has no names for these.
const (
	errHandleDiskFull syscall.Errno = 39
	errDiskFull       syscall.Errno = 112
)

func diskFullErrors() []syscall.Errno { return []syscall.Errno{errDiskFull, errHandleDiskFull} }
