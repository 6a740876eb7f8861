// Package durable writes files so that they survive a crash, through a file system that a test can replace
// with one that loses what was not synced. It also opens, renames and removes files that other processes have open.
package durable

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/gofrs/flock"
)

// FS is a file system. What it creates is private to the user.
type FS interface {
	Files
	// Subdirs returns the names of the directories in dir, sorted.
	Subdirs(dir string) ([]string, error)
	// MkdirAll returns when the directory will survive a crash.
	MkdirAll(dir string) error
	// TryLock locks a file against other processes until unlock is called or the process ends.
	TryLock(name string) (unlock func(), err error)
}

// Files is the part of an FS that writing a file needs.
type Files interface {
	// OpenFile takes the flags of os.OpenFile.
	OpenFile(name string, flag int) (File, error)
	Rename(from, to string) error
	RemoveAll(name string) error
	// SyncDir makes the names in a directory survive a crash.
	SyncDir(dir string) error
}

// File is an open file of an FS.
type File interface {
	io.WriteCloser
	io.ReaderAt
	Sync() error
}

// ErrLocked is the error of TryLock if somebody else has the lock.
var ErrLocked = errors.New("is in use by another process")

// ReadFile returns the content of a file.
func ReadFile(disk FS, name string) ([]byte, error) {
	f, err := disk.OpenFile(name, os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(io.NewSectionReader(f, 0, math.MaxInt64))
	return content, cmp.Or(err, f.Close())
}

// WriteFile syncs the content, but not the name: the caller syncs the directory.
func WriteFile(disk Files, name string, content []byte) error {
	f, err := disk.OpenFile(name, os.O_CREATE|os.O_TRUNC|os.O_WRONLY)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return cmp.Or(err, f.Sync(), f.Close())
}

// Replace leaves either the old content or the new one, wherever a crash interrupts it.
func Replace(disk Files, name string, content []byte) error {
	temp := name + ".tmp"
	err := WriteFile(disk, temp, content)
	if err == nil {
		err = disk.Rename(temp, name)
	}
	if err != nil {
		_ = disk.RemoveAll(temp) // the next attempt overwrites it otherwise
		return err
	}
	return disk.SyncDir(filepath.Dir(name))
}

// OS is the operating system's file system.
type OS struct{}

// OpenFile implements FS.
func (OS) OpenFile(name string, flag int) (File, error) {
	f, err := OpenFile(name, flag)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// Subdirs implements FS.
func (OS) Subdirs(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// MkdirAll implements FS.
func (disk OS) MkdirAll(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return os.MkdirAll(dir, 0o700) // it has the right error for a file in the way
	}
	if err := disk.MkdirAll(parent); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return disk.SyncDir(parent)
}

// Rename implements FS.
func (OS) Rename(from, to string) error { return Rename(from, to) }

// RemoveAll implements FS.
func (OS) RemoveAll(name string) error {
	return retryWhile(isHeld, func() error { return os.RemoveAll(name) })
}

// SyncDir implements FS.
func (OS) SyncDir(dir string) error {
	if runtime.GOOS == "windows" { // it cannot, and need not
		return nil
	}
	d, err := os.Open(dir) // #nosec G304 -- a directory that the user has named
	if err != nil {
		return err
	}
	err = d.Sync()
	// Some network and FUSE file systems cannot sync a directory, and say so in one of these ways.
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.EBADF) {
		err = nil
	}
	return cmp.Or(err, d.Close())
}

// TryLock implements FS.
func (OS) TryLock(name string) (unlock func(), err error) {
	lock := flock.New(name, flock.SetPermissions(0o600))
	locked, err := lock.TryLock()
	if err == nil && !locked {
		err = ErrLocked
	}
	return func() { _ = lock.Close() }, err
}
