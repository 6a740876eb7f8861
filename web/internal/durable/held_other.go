//go:build !windows

package durable

import "os"

// Here an open file stands in nobody's way.

func isOpenElsewhere(error) bool { return false }

func isHeld(error) bool { return false }

func openFile(name string, flag int) (*os.File, error) {
	return os.OpenFile(name, flag, 0o600) // #nosec G304 -- in a directory that the user has named
}

func rename(from, to string) error { return os.Rename(from, to) }
