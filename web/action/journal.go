package action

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

// journal is the directory of all actions.
type journal struct {
	disk durable.FS
	dir  string
}

func onDisk(dir string) journal { return journal{durable.OS{}, dir} }

func journalError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("the journal cannot be written, so nothing further is acted on: %w", err)
}

func (j journal) lockFile(name string) string { return filepath.Join(j.dir, locksDir, name) }

func (j journal) lock(id string) (unlock func(), err error) {
	if err := j.disk.MkdirAll(filepath.Join(j.dir, locksDir)); err != nil {
		return nil, journalError(err)
	}
	unlock, err = j.disk.TryLock(j.lockFile(id))
	if errors.Is(err, durable.ErrLocked) {
		return nil, fmt.Errorf("action %s %w", id, err)
	}
	return unlock, journalError(err)
}

// markQueue tells other actions with this journal that the queue is held, and reports whether one of them has
// said so before. The broker shows that too, unless the queue is read without a consumer. A journal that does
// not exist yet is not created for this.
func (j journal) markQueue(r *Record) (unmark func(), contended bool) {
	where := r.Cluster
	if where == "" {
		where = r.Broker
	}
	unmark, err := j.disk.TryLock(j.lockFile(fmt.Sprintf("queue-%.8x", sha256.Sum256(fmt.Appendf(nil, "%q%q%q", where, r.VHost, r.Queue)))))
	if err != nil {
		return func() {}, errors.Is(err, durable.ErrLocked)
	}
	return unmark, false
}

// stage creates the directory of a plan, and removes those that killed processes have left.
func (j journal) stage() (*entry, error) {
	names, _ := j.disk.Subdirs(j.dir)
	for _, name := range names {
		if id, left := strings.CutPrefix(name, stagingPrefix); left {
			if unlock, err := j.lock(id); err == nil {
				(&entry{journal: j, path: filepath.Join(j.dir, name), unlock: unlock, staged: true}).close()
			}
		}
	}
	id := time.Now().UTC().Format("20060102-150405-") + strings.ToLower(rand.Text()[:4])
	unlock, err := j.lock(id)
	if err != nil {
		return nil, err
	}
	e := &entry{journal: j, path: filepath.Join(j.dir, stagingPrefix+id), unlock: unlock, staged: true}
	if err = j.disk.MkdirAll(e.path); err == nil {
		e.originals, err = j.disk.OpenFile(filepath.Join(e.path, originalsFile), os.O_CREATE|os.O_EXCL|os.O_WRONLY)
	}
	if err != nil {
		e.close()
		return nil, journalError(err)
	}
	e.writer = bufio.NewWriterSize(e.originals, 64<<10)
	return e, nil
}

// open locks an action, and reads its record under that lock.
func (j journal) open(id string) (*entry, Record, error) {
	unlock, err := j.lock(id)
	if err != nil {
		return nil, Record{}, err
	}
	e := &entry{journal: j, path: filepath.Join(j.dir, id), unlock: unlock}
	r, err := j.record(id)
	if err == nil {
		err = e.openOriginals()
	}
	if err != nil {
		e.close()
		return nil, r, err
	}
	return e, r, nil
}

func (j journal) record(id string) (r Record, err error) {
	dir := filepath.Join(j.dir, id)
	text, err := durable.ReadFile(j.disk, filepath.Join(dir, recordFile))
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal(text, &r); r.Format > journalFormat {
		return r, fmt.Errorf("%s was written by a newer version of headerglass", dir)
	} else if err != nil || r.Format < 1 {
		return r, fmt.Errorf("%s is damaged", filepath.Join(dir, recordFile))
	}
	r.ID = id
	return r, nil
}

func (j journal) list() (records []Record, err error) {
	ids, err := j.disk.Subdirs(j.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, id := range ids {
		if strings.HasPrefix(id, ".") {
			continue
		}
		switch r, unreadable := j.record(id); {
		case unreadable == nil:
			records = append(records, r)
		case !errors.Is(unreadable, fs.ErrNotExist):
			err = errors.Join(err, unreadable)
		}
	}
	slices.SortStableFunc(records, func(a, b Record) int { return a.Started.Compare(b.Started) })
	return records, err
}

func (j journal) find(id string) (Record, error) {
	records, err := j.list()
	for _, r := range slices.Backward(records) {
		if r.ID == id || (id == "last" && err == nil) {
			return r, nil
		}
	}
	if err != nil {
		return Record{}, err
	}
	return Record{}, UsageError(fmt.Sprintf("the journal %s has no action %q; headerglass journal lists them", j.dir, id))
}
