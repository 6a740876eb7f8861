package history

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/gofrs/flock"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// disk is a folder, as far as a history needs one.
type disk interface {
	// lock makes sure that the folder is there, that it is the owner's alone, and that no other
	// process uses it. After the folder was lost it locks what is there now.
	lock() error
	unlock() error
	// locked reports whether what lock has locked is still what is in the folder.
	locked() bool
	names() ([]string, error)
	// size is 0 for a file that is gone.
	size(name string) int64
	create(name string) (file, error) // which is not there yet
	open(name string) (file, error)
	view(name string) (file, error) // to read only
	// holds reports whether the folder has this file by that name. The error is fs.ErrNotExist
	// where it has none.
	holds(name string, f file) (bool, error)
	remove(name string) error
	rename(from, to string) error // atomically replaces to
	// sync makes sure that new names outlive a crash of the machine.
	sync() error
}

type file interface {
	io.ReaderAt
	io.WriterAt
	io.Closer
	Sync() error
	Truncate(size int64) error
	Size() (int64, error)
}

// folder is a disk.
type folder struct {
	path string
	mine *flock.Flock
	info atomic.Value // the fs.FileInfo of the locked file
}

func (d *folder) at(name string) string { return filepath.Join(d.path, name) }

func (d *folder) lock() error {
	if err := os.MkdirAll(d.path, 0o700); err != nil {
		return fmt.Errorf("it cannot be created: %w", err)
	}
	d.undoGroupAccess()
	info, err := os.Lstat(d.path)
	if err != nil {
		return err
	}
	if err := private(info, true); err != nil {
		return err
	}
	if info, err = os.Lstat(d.at(lockFile)); err == nil {
		err = private(info, false)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: %w", lockFile, err)
	}
	mine := flock.New(d.at(lockFile), flock.SetFlag(os.O_CREATE|os.O_RDWR|noFollow), flock.SetPermissions(0o600))
	got, err := mine.TryLock()
	if err == nil && !got {
		err = d.holder()
	}
	if err == nil {
		info, err = mine.Stat()
	}
	if err != nil {
		_ = mine.Close()
		return err
	}
	if d.mine != nil {
		_ = d.mine.Close()
	}
	d.mine = mine
	d.info.Store(info)
	d.sign()
	return nil
}

// undoGroupAccess takes back what Kubernetes does to a volume with fsGroup at each start: it lets the group
// read and write everything. Any other mode is somebody's decision, and is left for private to refuse.
func (d *folder) undoGroupAccess() {
	undo := func(path string, given, own fs.FileMode) {
		if info, err := os.Lstat(path); err == nil && info.Mode()&^fs.ModeSetgid == given && owned(info, info.IsDir()) == nil {
			_ = os.Chmod(path, own) // private reports what is left
		}
	}
	info, err := os.Lstat(d.path)
	if !modes || err != nil || info.Mode()&^fs.ModeSetgid != fs.ModeDir|0o770 {
		return
	}
	names, _ := d.names()
	for _, name := range names {
		undo(d.at(name), 0o660, 0o600)
	}
	undo(d.path, fs.ModeDir|0o770, 0o700) // last, so that the next start goes on after a crash
}

// sign writes into the locked file who has locked it. On a full disk nobody learns that.
func (d *folder) sign() {
	f, err := d.openFile(lockFile, os.O_RDWR|os.O_TRUNC)
	if err != nil {
		return
	}
	defer f.Close()
	host, _ := os.Hostname()
	_, _ = f.WriteAt(fmt.Appendf(nil, "%d on %s", os.Getpid(), host), 0)
}

// holder is errInUse with what sign has written.
func (d *folder) holder() error {
	f, err := d.view(lockFile)
	if err != nil {
		return errInUse
	}
	defer f.Close()
	b := make([]byte, 300)
	n, _ := f.ReadAt(b, 0)
	var pid int
	var host string
	if _, err := fmt.Sscanf(string(b[:n]), "%d on %s", &pid, &host); err != nil {
		return errInUse
	}
	return fmt.Errorf("%w: %d on %q", errInUse, pid, host)
}

func (d *folder) unlock() error { return d.mine.Close() }

func (d *folder) locked() bool {
	info, err := os.Lstat(d.at(lockFile))
	mine, ok := d.info.Load().(fs.FileInfo)
	return err == nil && ok && os.SameFile(info, mine)
}

func (d *folder) names() (names []string, err error) {
	entries, err := os.ReadDir(d.path)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, err
}

func (d *folder) size(name string) int64 {
	info, err := os.Lstat(d.at(name))
	if err != nil {
		return 0
	}
	return info.Size()
}

func (d *folder) create(name string) (file, error) {
	return d.openFile(name, os.O_CREATE|os.O_EXCL|os.O_RDWR)
}

func (d *folder) open(name string) (file, error) {
	info, err := os.Lstat(d.at(name))
	if err == nil {
		err = private(info, false)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return d.openFile(name, os.O_RDWR)
}

func (d *folder) view(name string) (file, error) { return d.openFile(name, os.O_RDONLY|nonBlock) }

func (d *folder) openFile(name string, flag int) (file, error) {
	f, err := durable.OpenFile(d.at(name), flag|noFollow)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return &folderFile{f, info}, nil
}

func (d *folder) holds(name string, f file) (bool, error) {
	info, err := os.Lstat(d.at(name))
	if err != nil {
		return false, err
	}
	return os.SameFile(info, f.(*folderFile).info), nil
}

var errStillOpen = errors.New("another process still has it open")

// remove does not wait for a program that holds the file, because leftoverDisk tries again later.
func (d *folder) remove(name string) error {
	if err := os.Remove(d.at(name)); err != nil {
		return err
	}

	// On FAT, on network shares and under Wine, the name stays until the last reader has closed the file.
	if _, err := os.Lstat(d.at(name)); !errors.Is(err, fs.ErrNotExist) {
		return &fs.PathError{Op: "remove", Path: d.at(name), Err: errStillOpen}
	}
	return nil
}

func (d *folder) rename(from, to string) error { return durable.Rename(d.at(from), d.at(to)) }

func (d *folder) sync() error { return durable.OS{}.SyncDir(d.path) }

type folderFile struct {
	*os.File
	info fs.FileInfo
}

func (f *folderFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// private reports why what info describes is not the history's own.
func private(info fs.FileInfo, dir bool) error {
	what, mode := "file", fs.FileMode(0o600)
	if dir {
		what, mode = "directory", 0o700
	}
	switch {
	case info.Mode()&fs.ModeSymlink != 0:
		return fmt.Errorf("it is a link: name the %s itself", what)
	case info.IsDir() != dir || !dir && !info.Mode().IsRegular():
		return fmt.Errorf("it is not a %s", what)
	}
	if err := owned(info, dir); err != nil {
		return err
	}
	if modes && info.Mode().Perm()&0o077 != 0 {
		return fmt.Errorf("other users can access it: messages need a %s of mode %04o, so name one that does not "+
			"exist yet, or run chmod %o", what, mode, mode)
	}
	return nil
}
