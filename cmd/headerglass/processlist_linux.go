package main

import (
	"os"
	"strings"
	"unsafe"
)

// hideFromProcessList overwrites the secrets in the memory that /proc/PID/cmdline shows to every account. The strings
// of os.Args point into that memory, so they are replaced with copies first.
func hideFromProcessList() {
	shown := os.Args
	os.Args = make([]string, len(shown))
	for i, arg := range shown {
		os.Args[i] = strings.Clone(arg)
	}

	for i, masked := range maskSecrets(os.Args) {
		if masked != shown[i] {
			copy(unsafe.Slice(unsafe.StringData(shown[i]), len(shown[i])), masked) // #nosec G103 -- the kernel's copy is writable
		}
	}
}
