// Package faulty must be rejected by errcheck and by gosec.
package faulty

import "os"

// Write ignores an error and creates a file that everyone may write.
func Write() {
	os.WriteFile("file", nil, 0o666)
}
