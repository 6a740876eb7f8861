package lake

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// createWithMode creates a file that has this mode whatever the umask is.
func createWithMode(name string, mode fs.FileMode) (File, error) {
	f, err := os.OpenFile(filepath.Clean(name), os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	if mode != privateMode {
		if err := f.Chmod(mode); err != nil {
			return nil, errors.Join(err, f.Close(), os.Remove(name))
		}
	}
	return f, nil
}

const privateMode = 0o600

// makeDirs creates dir and its parents, and lets whoever may read files of this mode into those below root, and
// into root if it is new. It takes no permission away.
func makeDirs(root, dir string, mode fs.FileMode) error {
	_, missing := os.Stat(root)
	if err := os.MkdirAll(dir, 0o700); err != nil || mode == privateMode {
		return err
	}
	open := mode | mode&0o444>>2
	for root = filepath.Clean(root); ; dir = filepath.Dir(dir) {
		if dir == root && missing == nil {
			return nil
		}
		info, err := os.Stat(dir)
		if err == nil && info.Mode()&open != open {
			err = os.Chmod(dir, info.Mode()|open)
		}
		if err != nil || dir == root || dir == filepath.Dir(dir) {
			return err
		}
	}
}
