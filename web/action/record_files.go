package action

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/web/action/internal/journal"
)

func onDisk(dir string) journal.Journal { return journal.OnDisk(dir) }

func readRecord(j journal.Journal, id string) (r Record, err error) {
	err = j.ReadRecord(id, &r)
	r.ID = id
	return r, err
}

// openRecord locks an action, and reads its record under that lock.
func openRecord(j journal.Journal, id string) (*journal.Entry, Record, error) {
	e, err := j.Open(id)
	if err != nil {
		return nil, Record{}, err
	}

	r, err := readRecord(j, id)
	if err != nil {
		e.Close()
		return nil, r, err
	}
	return e, r, nil
}

// beginRecord makes a staged entry an action of the journal.
func beginRecord(e *journal.Entry, r *Record) error {
	r.ID, r.Started = e.ID(), time.Now()
	return e.Begin(r)
}

// markFinished records that no later run has to go on with these actions.
func markFinished(j journal.Journal, ids []string) (err error) {
	for _, id := range ids {
		e, r, unopened := openRecord(j, id)
		if unopened != nil { // it is being restored, or was deleted
			continue
		}
		if !r.Finished {
			r.Finished = true
			err = errors.Join(err, e.Save(&r))
		}
		e.Close()
	}
	return err
}

func saveCameBack(j journal.Journal, id string, count int) error {
	e, r, err := openRecord(j, id)
	if err != nil {
		return err
	}
	defer e.Close()

	if !r.CameBack.raise(count) {
		return nil
	}
	return e.Save(&r)
}

func listRecords(j journal.Journal) (records []Record, err error) {
	ids, err := j.IDs()
	for _, id := range ids {
		switch r, unreadable := readRecord(j, id); {
		case unreadable == nil:
			records = append(records, r)
		case !errors.Is(unreadable, fs.ErrNotExist):
			err = errors.Join(err, unreadable)
		}
	}
	slices.SortStableFunc(records, func(a, b Record) int { return a.Started.Compare(b.Started) })
	return records, err
}

func findRecord(j journal.Journal, id string) (Record, error) {
	records, err := listRecords(j)
	for _, r := range slices.Backward(records) {
		if r.ID == strings.TrimSuffix(id, lostSuffix) || (id == "last" && err == nil) {
			return r, nil
		}
	}
	if err != nil {
		return Record{}, err
	}
	return Record{}, UsageError(fmt.Sprintf("the journal %s has no action %q; headerglass journal lists them", j.Dir(), id))
}

// CreateJournal creates a journal unless it exists, and fails if an action could not write to it.
func CreateJournal(dir string) error {
	plan, err := onDisk(dir).Stage()
	if err != nil {
		return err
	}
	plan.Close()
	return nil
}

// List returns the actions of a journal, the oldest first. Those that cannot be read are in the error.
func List(dir string) (records []Record, err error) { return listRecords(onDisk(dir)) }

// RanSince reports whether a journal has an action on a queue that has begun or ended at that time or later. It does not
// compare brokers, because one broker can have many addresses.
func RanSince(dir, vhost, queue string, since time.Time) bool {
	const longestAction = 20 * time.Minute // it holds its messages for 15 at most

	ids, _ := onDisk(dir).IDsSince(since.Add(-longestAction)) // what cannot be read proves nothing
	for _, id := range slices.Backward(ids) {
		r, err := readRecord(onDisk(dir), id)
		if err != nil || r.VHost != vhost || r.Queue != queue {
			continue
		}
		if result := r.ownResult(); !r.Started.Before(since) || (result != nil && !result.Ended.Before(since)) {
			return true
		}
	}
	return false
}

// Find returns the action with this id, or the latest for "last".
func Find(dir, id string) (Record, error) { return findRecord(onDisk(dir), id) }

// Together returns the actions of a plan on several queues: that with this id, or the latest action's for "last". It
// returns none for any other id.
func Together(dir, id string) []Record {
	records, _ := List(dir) // restoring by Find names what cannot be read
	if id == "last" && len(records) > 0 {
		id = records[len(records)-1].Plan
	}
	return slices.DeleteFunc(records, func(r Record) bool { return id == "" || r.Plan != id })
}

func newPlanID() string { return "plan-" + strings.ToLower(rand.Text()[:8]) }

// Counts returns how many messages of an action were acted on, and how many of those were restored. Unlike
// its Runs, these are right after a crash too.
func Counts(dir, id string) (acted, putBack int, err error) {
	states, err := onDisk(dir).States(id)
	return states.Count(journal.Done), states.Count(journal.Restored), err
}

// Originals returns the files with the messages of a journal, or of one action in it, by the actions' ids.
// It is empty if dir is neither.
func Originals(dir string) (files map[string]string, err error) {
	if journal.LacksRecords(dir) {
		return nil, nil
	}

	records, err := List(dir)
	parent := filepath.Dir(filepath.Clean(dir))
	if own, notOne := readRecord(onDisk(parent), filepath.Base(dir)); !errors.Is(notOne, fs.ErrNotExist) {
		records = []Record{own}
		dir = parent
		err = notOne
	}
	files = map[string]string{}
	for _, r := range records {
		path, refused := onDisk(dir).OriginalsPath(r.ID)
		if refused != nil {
			err = errors.Join(err, refused)
			continue
		}
		files[r.ID] = path
	}
	return files, err
}
