// Package journal keeps the files of actions: for each a record, the original messages, and a write-ahead log of what
// has happened to them. What a record says is up to package action.
package journal

import (
	"bufio"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// Journal is the directory of all actions.
type Journal struct {
	disk durable.FS
	dir  string
}

// Format is the version of the files of an action.
const Format = 1

// At returns the journal in a directory, which need not exist yet.
func At(disk durable.FS, dir string) Journal { return Journal{disk, dir} }

// OnDisk is At for the operating system's files. What root writes into another account's journal belongs to that
// account, and root follows no link out of such a journal.
func OnDisk(dir string) Journal { return At(diskOf(dir), dir) }

// LacksRecords reports whether dir is known to be neither a journal nor an action. It opens no file, so root may ask
// this of a path that OnDisk would refuse, such as a user's link to a directory of histories.
func LacksRecords(dir string) bool {
	ids, err := durable.OS{}.Subdirs(dir)
	mayHaveRecord := func(id string) bool {
		_, err := os.Lstat(filepath.Join(dir, id, RecordFile))
		return !errors.Is(err, fs.ErrNotExist)
	}
	return err == nil && !mayHaveRecord(".") && !slices.ContainsFunc(ids, mayHaveRecord)
}

// Dir returns its directory.
func (j Journal) Dir() string { return j.dir }

func journalError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the journal cannot be written, so nothing further is acted on: %w", err)
}

func (j Journal) lockFile(name string) string { return filepath.Join(j.dir, locksDir, name) }

func (j Journal) lock(id string) (unlock func(), err error) {
	if err := j.disk.MkdirAll(filepath.Join(j.dir, locksDir)); err != nil {
		return nil, journalError(err)
	}
	unlock, err = j.disk.TryLock(j.lockFile(id))
	if errors.Is(err, durable.ErrLocked) {
		return nil, fmt.Errorf("action %s %w", id, err)
	}
	return unlock, journalError(err)
}

// MarkQueue tells other actions with this journal that the queue is held, and reports whether one of them has
// said so before. The broker shows that too, unless the queue is read without a consumer. A journal that does
// not exist yet is not created for this.
func (j Journal) MarkQueue(broker, vhost, queue string) (unmark func(), contended bool) {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q%q%q", broker, vhost, queue))
	unmark, err := j.disk.TryLock(j.lockFile(fmt.Sprintf("queue-%.8x", sum)))
	if err != nil {
		return func() {}, errors.Is(err, durable.ErrLocked)
	}
	return unmark, false
}

// Stage creates the directory of a plan, and removes those that killed processes have left.
func (j Journal) Stage() (*Entry, error) {
	names, _ := j.disk.Subdirs(j.dir)
	for _, name := range names {
		if id, left := strings.CutPrefix(name, stagingPrefix); left {
			if unlock, err := j.lock(id); err == nil {
				(&Entry{Journal: j, path: filepath.Join(j.dir, name), unlock: unlock, staged: true}).Close()
			}
		}
	}
	id, unlock, err := j.lockNewID(names)
	if err != nil {
		return nil, err
	}
	e := &Entry{Journal: j, path: filepath.Join(j.dir, stagingPrefix+id), unlock: unlock, staged: true}
	if err = j.disk.MkdirAll(e.path); err == nil {
		e.originals, err = j.disk.OpenFile(filepath.Join(e.path, OriginalsFile), os.O_CREATE|os.O_EXCL|os.O_RDWR)
	}
	if err != nil {
		e.Close()
		return nil, journalError(err)
	}
	e.writer = bufio.NewWriterSize(e.originals, 256<<10)
	return e, nil
}

func idPrefix(t time.Time) string { return t.UTC().Format("20060102-150405-") }

// lockNewID draws until it has an id that is neither taken nor locked. An id is short enough to type, so two of the
// many that a plan over several queues draws within a second can be equal.
func (j Journal) lockNewID(taken []string) (id string, unlock func(), err error) {
	const mostDraws = 10 // ends the loop on a file system that refuses every lock

	for range mostDraws {
		id = idPrefix(time.Now()) + strings.ToLower(rand.Text()[:4])
		if slices.Contains(taken, id) {
			continue
		}
		if unlock, err = j.lock(id); !errors.Is(err, durable.ErrLocked) {
			return id, unlock, err
		}
	}
	return "", nil, journalError(errors.New("no new action could be locked"))
}

// Open locks an action. Its record cannot change until the entry is closed.
func (j Journal) Open(id string) (*Entry, error) {
	unlock, err := j.lock(id)
	if err != nil {
		return nil, err
	}

	e := &Entry{Journal: j, path: filepath.Join(j.dir, id), unlock: unlock}
	if err := e.openOriginals(); err != nil {
		e.Close()
		return nil, err
	}
	return e, nil
}

// ReadRecord decodes an action's record. The error wraps fs.ErrNotExist if there is none.
func (j Journal) ReadRecord(id string, record any) error {
	path := filepath.Join(j.dir, id, RecordFile)
	text, err := durable.ReadFile(j.disk, path)
	if err != nil {
		return err
	}

	var version struct{ Format int }
	_ = json.Unmarshal(text, &version) // damage leaves it 0
	switch {
	case version.Format > Format:
		return fmt.Errorf("%s was written by a newer version of headerglass", filepath.Dir(path))
	case version.Format < 1, json.Unmarshal(text, record) != nil:
		return fmt.Errorf("%s is damaged", path)
	}
	return nil
}

// OriginalsPath returns the file with an action's messages, for a reader that opens it by name. It fails where the
// journal itself would refuse that file. If the file is missing, the reader says so.
func (j Journal) OriginalsPath(id string) (string, error) {
	path := filepath.Join(j.dir, id, OriginalsFile)
	f, err := j.disk.OpenFile(path, os.O_RDONLY)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return path, nil
	case err != nil:
		return "", err
	}
	return path, f.Close()
}

// IDs returns the names of the directories that may be actions.
func (j Journal) IDs() ([]string, error) {
	ids, err := j.disk.Subdirs(j.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return slices.DeleteFunc(ids, func(id string) bool { return strings.HasPrefix(id, ".") }), err
}

// IDsSince returns those of IDs that were drawn at that time or later.
func (j Journal) IDsSince(t time.Time) ([]string, error) {
	ids, err := j.IDs()
	return slices.DeleteFunc(ids, func(id string) bool { return id < idPrefix(t) }), err
}
