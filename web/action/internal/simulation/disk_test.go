package simulation

import (
	"bytes"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// inode is a file or a directory of the simulated disk, as it is and as it was last synced.
type inode struct {
	data           []byte
	synced         int
	names, durable map[string]*inode // nil in a file
	lockedBy       *process
}

func newDirectory() *inode { return &inode{names: map[string]*inode{}, durable: map[string]*inode{}} }

// losePower keeps the synced names, and of each file its synced bytes and some of the others.
func (n *inode) losePower(random *rand.Rand) {
	n.synced += random.IntN(len(n.data) - n.synced + 1)
	n.data, n.names = n.data[:n.synced], maps.Clone(n.durable)
	for _, name := range slices.Sorted(maps.Keys(n.names)) {
		n.names[name].losePower(random)
	}
}

// disk is one process's view of the simulated disk. Every write is an operation at which its fault can strike.
type disk struct {
	root *inode
	p    *process
}

func (d disk) find(name string) *inode {
	parent := filepath.Dir(name)
	if parent == name {
		return d.root
	}
	if dir := d.find(parent); dir != nil {
		return dir.names[filepath.Base(name)]
	}
	return nil
}

func (d disk) OpenFile(name string, flag int) (durable.File, error) {
	dir, n := d.find(filepath.Dir(name)), d.find(name)
	if dir == nil || (n == nil && flag&os.O_CREATE == 0) {
		return nil, fs.ErrNotExist
	}
	if flag&os.O_CREATE != 0 {
		if err := d.p.write(); err != nil {
			return nil, err
		}
		if n == nil || flag&os.O_TRUNC != 0 {
			n = new(inode)
			dir.names[filepath.Base(name)] = n
		}
	}
	return file{n, d.p}, nil
}

func (d disk) Subdirs(dir string) ([]string, error) {
	n := d.find(dir)
	if n == nil {
		return nil, fs.ErrNotExist
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(n.names)), func(name string) bool { return n.names[name].names == nil }), nil
}

func (d disk) MkdirAll(dir string) error {
	if d.find(dir) != nil {
		return nil
	}
	if err := d.MkdirAll(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := d.p.write(); err != nil {
		return err
	}
	d.find(filepath.Dir(dir)).names[filepath.Base(dir)] = newDirectory()
	return d.SyncDir(filepath.Dir(dir))
}

func (d disk) Rename(from, to string) error {
	if err := d.p.write(); err != nil {
		return err
	}
	d.find(filepath.Dir(to)).names[filepath.Base(to)] = d.find(from)
	delete(d.find(filepath.Dir(from)).names, filepath.Base(from))
	return nil
}

func (d disk) RemoveAll(name string) error {
	if dir := d.find(filepath.Dir(name)); dir != nil && !d.p.dead {
		delete(dir.names, filepath.Base(name))
	}
	return nil
}

func (d disk) SyncDir(dir string) error {
	err := d.p.write()
	n := d.find(dir)
	if err == nil {
		n.durable = maps.Clone(n.names)
	}
	return err
}

func (d disk) TryLock(name string) (unlock func(), err error) {
	dir := d.find(filepath.Dir(name))
	if dir == nil {
		return nil, fs.ErrNotExist
	}
	if dir.names[filepath.Base(name)] == nil {
		dir.names[filepath.Base(name)] = new(inode)
	}
	n := d.find(name)
	if n.lockedBy != nil && !n.lockedBy.dead {
		return nil, durable.ErrLocked
	}
	n.lockedBy = d.p
	return func() { n.lockedBy = nil }, nil
}

type file struct {
	n *inode
	p *process
}

func (f file) Write(b []byte) (int, error) {
	wasDead := f.p.dead
	err := f.p.write()
	switch {
	case wasDead:
		b = nil
	case err != nil: // torn
		b = b[:len(b)/2]
	}
	f.n.data = append(f.n.data, b...)
	return len(b), err
}

func (f file) Sync() error {
	err := f.p.write()
	if err == nil {
		f.n.synced = len(f.n.data)
	}
	return err
}

func (f file) ReadAt(b []byte, offset int64) (int, error) {
	return bytes.NewReader(f.n.data).ReadAt(b, offset)
}

func (file) Close() error { return nil }
