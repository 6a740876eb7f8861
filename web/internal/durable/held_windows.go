package durable

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

func isOpenElsewhere(err error) bool { return errors.Is(err, windows.ERROR_SHARING_VIOLATION) }

// isHeld includes "access denied", which is what Windows says of an open target, and of a directory with an open file.
func isHeld(err error) bool {
	return isOpenElsewhere(err) || errors.Is(err, windows.ERROR_ACCESS_DENIED)
}

// openFile reads through an os.Root, because only that opens a file with FILE_SHARE_DELETE. A writer keeps the
// protection of os.OpenFile: nobody should remove its file.
func openFile(name string, flag int) (*os.File, error) {
	if dir, base := filepath.Split(name); flag == os.O_RDONLY && base != "" {
		if f, err := os.OpenInRoot(cmp.Or(dir, "."), base); err == nil {
			return f, nil
		}
	}

	// This also opens what a Root refuses, such as a device or a link to another directory.
	return os.OpenFile(name, flag, 0o600) // #nosec G304 -- in a directory that the user has named
}

// rename falls back on an os.Root, because only that replaces a file which a reader has open with FILE_SHARE_DELETE.
func rename(from, to string) error {
	refusal := os.Rename(from, to)
	if !isHeld(refusal) || filepath.Dir(from) != filepath.Dir(to) {
		return refusal
	}

	root, err := os.OpenRoot(filepath.Dir(from))
	if err != nil {
		return refusal
	}
	defer func() { _ = root.Close() }()

	if root.Rename(filepath.Base(from), filepath.Base(to)) != nil {
		return refusal
	}
	return nil
}
