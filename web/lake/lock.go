package lake

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/gofrs/flock"
)

// lockName begins with a dot, as all names of files that are not data do: Spark and pyarrow skip
// those.
const lockName = ".headerglass.lock"

// lockDir locks the directory of a source, so that no second process doubles its rows or removes
// the file that is being written.
func lockDir(dir string) (*flock.Flock, error) {
	for {
		lock := flock.New(filepath.Join(dir, lockName), flock.SetPermissions(0o600))
		locked, err := lock.TryLock()
		if err != nil {
			return nil, fmt.Errorf("lock %s: %w", dir, err)
		}
		if !locked {
			return nil, fmt.Errorf("%s is in use by another explorer: stop it, or name another directory", dir)
		}
		// The previous owner may have removed the file between our open and our lock.
		held, heldErr := lock.Stat()
		named, err := os.Stat(lock.Path())
		if heldErr == nil && err == nil && os.SameFile(held, named) {
			return lock, nil
		}
		_ = lock.Close()
		if err := errors.Join(heldErr, err); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("lock %s: %w", dir, err)
		}
	}
}

// Close releases the directory of a Keeper that will not run. Run releases it when it returns.
func (k *Keeper) Close() error {
	if !k.lock.Locked() {
		return nil
	}
	_ = os.Remove(k.lock.Path()) // fails on Windows, where the file stays and does no harm
	return k.lock.Close()
}
