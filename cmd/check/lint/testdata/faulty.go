// Package faulty must be rejected by every linter.
package faulty

import "os"

// Write ignores an error and creates a file that everyone may write.
func Write() {
	os.WriteFile("file", nil, 0o666)
}

// Packed breaks each readability rule.
func Packed() bool {
	a, b, c := true, false, true
	if Write(); a {
		return a && b || c
	}
	if a = b; c {
		return a
	}
	return false
}
