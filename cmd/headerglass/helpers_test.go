package main

import (
	"runtime/debug"
	"slices"
)

// rounds returns n, or a fifth of it under the race detector, which slows a test tenfold.
func rounds(n int) int {
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		return n / 5
	}
	return n
}
