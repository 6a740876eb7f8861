package history

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/web/internal/durable"
)

const (
	// statePrefix begins the name of a state file. Retention and older releases only touch files
	// that are named after a message number, so both leave these alone.
	statePrefix   = "state-"
	maxStateBytes = 1 << 20
)

// SaveState atomically replaces the named state with data, and returns when it is synced. After a
// crash State returns the old data or the new, never a mix. A name consists of a-z, 0-9 and "-";
// data is limited to 1 MiB. It is safe for concurrent use.
func (s *History) SaveState(name string, data []byte) error {
	if err := checkStateName(name); err != nil {
		return err
	}
	if err := s.saveFile(statePrefix+name, data); err != nil {
		return s.explain(fmt.Errorf("save state %s: %w", name, err))
	}
	return nil
}

// State returns what SaveState last saved under name, or nil and no error if it saved nothing. It
// is safe for concurrent use.
func (s *History) State(name string) ([]byte, error) {
	if err := checkStateName(name); err != nil {
		return nil, err
	}
	s.saving.Lock() // Windows cannot replace a file that is open
	defer s.saving.Unlock()
	data, err := readSmallFile(s.disk, statePrefix+name)
	if err != nil {
		return nil, s.explain(fmt.Errorf("read state %s: %w", name, err))
	}
	return data, nil
}

func checkStateName(name string) error {
	if name == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return fmt.Errorf("%q is not a valid state name: use a-z, 0-9 and -", name)
	}
	return nil
}

// saveFile atomically replaces a small file, and keeps a copy to write again if it is deleted.
func (s *History) saveFile(name string, data []byte) error {
	if s.readOnly {
		return ErrReadOnly
	}
	if len(data) > maxStateBytes {
		return fmt.Errorf("%d bytes exceed the limit of %d", len(data), maxStateBytes)
	}
	s.saving.Lock()
	defer s.saving.Unlock()
	if err := replaceFile(s.disk, name, data); err != nil {
		return err
	}
	if s.saved == nil {
		s.saved = make(map[string][]byte)
	}
	s.saved[name] = append([]byte{}, data...)
	return nil
}

func (s *History) savedNames() []string {
	s.saving.Lock()
	defer s.saving.Unlock()
	return slices.Collect(maps.Keys(s.saved))
}

// restoreSaved writes the small files again after the directory was deleted.
func (s *History) restoreSaved() error {
	s.saving.Lock()
	defer s.saving.Unlock()
	for name, data := range s.saved {
		if err := replaceFile(s.disk, name, data); err != nil {
			return err
		}
	}
	return nil
}

func replaceFile(d disk, name string, data []byte) error {
	return durable.Replace(newFiles{d}, name, data)
}

// newFiles is a disk as durable.Files. It opens only files that it has just created, so that it never writes
// through a link or into a file of another owner.
type newFiles struct{ disk }

func (d newFiles) OpenFile(name string, _ int) (durable.File, error) {
	f, err := createAnew(d.disk, name)
	if err != nil {
		return nil, err
	}
	return struct {
		file
		io.Writer
	}{f, io.NewOffsetWriter(f, 0)}, nil
}

func (d newFiles) Rename(from, to string) error { return d.rename(from, to) }
func (d newFiles) RemoveAll(name string) error  { return d.remove(name) }
func (d newFiles) SyncDir(string) error         { return d.sync() }

// createAnew creates a file, and removes one that an earlier attempt has left.
func createAnew(d disk, name string) (file, error) {
	f, err := d.create(name)
	if errors.Is(err, fs.ErrExist) {
		if err = d.remove(name); err == nil {
			f, err = d.create(name)
		}
	}
	return f, err
}

// readSmallFile returns nil and no error if the file does not exist.
func readSmallFile(d disk, name string) ([]byte, error) {
	f, err := d.view(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.NewSectionReader(f, 0, maxStateBytes+1))
	if err == nil && len(data) > maxStateBytes {
		err = fmt.Errorf("%s is larger than %d bytes", name, maxStateBytes)
	}
	return data, errors.Join(err, f.Close())
}
