//go:build unix

package journal

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// foreignDisk is how root reaches a journal that another account controls, as in "sudo headerglass restore".
//
// A file that stayed root's would lock that account out, so each new one is given to the journal's owner. That account
// could also plant a link, and have root append to a file elsewhere or give it away. So names are resolved in an
// os.Root, and an owner is changed only through the descriptor of what was just created.
type foreignDisk struct {
	dir        string // the journal, as the names that are passed in begin
	top, below string // the same, split at the first directory that is not root's
}

// ownedDir is an open directory that no name leads out of.
type ownedDir struct {
	root  *os.Root
	owner owner
}

// inDir calls do with a directory, and closes that afterwards. Files that do has opened stay open.
func inDir(open func(string) (*os.Root, error), name string, do func(ownedDir) error) error {
	root, err := open(name)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()

	info, err := root.Stat(".")
	if err != nil {
		return err
	}
	return do(ownedDir{root, ownerOf(info)})
}

// inJournal calls do with the journal, and with name relative to it.
func (d foreignDisk) inJournal(name string, do func(journal ownedDir, name string) error) error {
	relative, err := filepath.Rel(d.dir, name)
	if err != nil {
		return err
	}

	err = inDir(os.OpenRoot, d.top, func(top ownedDir) error {
		return inDir(top.root.OpenRoot, d.below, func(journal ownedDir) error { return do(journal, relative) })
	})
	return d.explain(err)
}

// explain adds the journal's path, because os.Root names only the part below it.
func (d foreignDisk) explain(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("in %s, which another account controls: %w", d.dir, err)
}

func (d foreignDisk) open(name string, flag int) (f *os.File, err error) {
	err = d.inJournal(name, func(journal ownedDir, name string) error {
		f, err = journal.openFile(name, flag)
		return err
	})
	return f, err
}

// OpenFile implements durable.FS.
func (d foreignDisk) OpenFile(name string, flag int) (durable.File, error) {
	f, err := d.open(name, flag)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// TryLock implements durable.FS, with the same kind of lock as durable.OS.
func (d foreignDisk) TryLock(name string) (unlock func(), err error) {
	f, err := d.open(name, os.O_CREATE|os.O_RDWR)
	if err != nil {
		return nil, err
	}
	unlock = func() { _ = f.Close() }

	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) // #nosec G115 -- a descriptor
	if err == nil {
		return unlock, nil
	}
	unlock()
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, durable.ErrLocked
	}
	return nil, err
}

// Subdirs implements durable.FS.
func (d foreignDisk) Subdirs(dir string) (names []string, err error) {
	err = d.inJournal(dir, func(journal ownedDir, dir string) error {
		entries, err := fs.ReadDir(journal.root.FS(), dir)
		for _, entry := range entries {
			if entry.IsDir() {
				names = append(names, entry.Name())
			}
		}
		return err
	})
	return names, err
}

// MkdirAll implements durable.FS.
func (d foreignDisk) MkdirAll(dir string) error {
	if err := inDir(os.OpenRoot, d.top, func(top ownedDir) error { return top.mkdirAll(d.below) }); err != nil {
		return d.explain(err)
	}
	return d.inJournal(dir, ownedDir.mkdirAll)
}

// Rename implements durable.FS.
func (d foreignDisk) Rename(from, to string) error {
	to, err := filepath.Rel(d.dir, to)
	if err != nil {
		return err
	}
	return d.inJournal(from, func(journal ownedDir, from string) error { return journal.root.Rename(from, to) })
}

// RemoveAll implements durable.FS.
func (d foreignDisk) RemoveAll(name string) error {
	return d.inJournal(name, func(journal ownedDir, name string) error { return journal.root.RemoveAll(name) })
}

// SyncDir implements durable.FS.
func (d foreignDisk) SyncDir(dir string) error { return d.inJournal(dir, ownedDir.syncDir) }

// syncDir goes by the whole path, but syncing reads and changes nothing. With the dot, only a directory can be opened.
func (d ownedDir) syncDir(dir string) error {
	return durable.OS{}.SyncDir(filepath.Join(d.root.Name(), dir) + "/.")
}

// mkdirAll gives each new directory to the owner of its parent.
func (d ownedDir) mkdirAll(dir string) error {
	if _, err := d.root.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == "." {
		return err
	}
	if err := d.mkdirAll(filepath.Dir(dir)); err != nil {
		return err
	}

	name := filepath.Base(dir)
	return inDir(d.root.OpenRoot, filepath.Dir(dir), func(parent ownedDir) error {
		if err := parent.root.Mkdir(name, 0o700); errors.Is(err, fs.ErrExist) {
			return nil // another process was faster
		} else if err != nil {
			return err
		}

		created, err := parent.root.OpenFile(name, os.O_RDONLY|syscall.O_DIRECTORY, 0)
		if err != nil {
			return err
		}
		return cmp.Or(parent.handOver(created), created.Close(), d.syncDir(filepath.Dir(dir)))
	})
}

func (d ownedDir) openFile(name string, flag int) (*os.File, error) {
	if flag&os.O_CREATE == 0 {
		return d.openExisting(name, flag)
	}

	f, err := d.root.OpenFile(name, flag|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) && flag&os.O_EXCL == 0 {
		return d.openExisting(name, flag&^os.O_CREATE)
	}
	if err != nil {
		return nil, err
	}

	if err := d.handOver(f); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// openExisting truncates only after its check, and does not wait for the other end of a named pipe.
func (d ownedDir) openExisting(name string, flag int) (*os.File, error) {
	f, err := d.root.OpenFile(name, flag&^os.O_TRUNC|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}

	err = d.checkFile(f)
	if err == nil && flag&os.O_TRUNC != 0 {
		err = f.Truncate(0)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// checkFile refuses what os.Root lets through. The owner's own files may have several names, as after "cp -l".
func (d ownedDir) checkFile(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}

	stat, _ := info.Sys().(*syscall.Stat_t)
	switch {
	case !info.Mode().IsRegular():
		return fmt.Errorf("%s is not a regular file", f.Name())
	case stat.Nlink != 1 && ownerOf(info).uid != d.owner.uid:
		return fmt.Errorf("%s is a hard link to a file of somebody else", f.Name())
	}
	return nil
}

// handOver gives a new file to the directory's owner. A root that may not do so, as on NFS or in a container without
// capabilities, writes there as any other account would.
func (d ownedDir) handOver(f *os.File) error {
	err := f.Chown(d.owner.uid, d.owner.gid)
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	return err
}
