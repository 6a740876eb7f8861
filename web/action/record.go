package action

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// journalFormat is the version of the files of an action.
const journalFormat = 1

// Record is what the journal says of an action: its file action.json.
type Record struct {
	Format  int       `json:"format"`
	ID      string    `json:"id"`
	Verb    Verb      `json:"verb"`
	User    string    `json:"user"`
	Started time.Time `json:"started"`
	// Broker is the address without the login.
	Broker string   `json:"broker"`
	VHost  string   `json:"vhost"`
	Queue  string   `json:"queue"`
	Filter string   `json:"filter"` // empty: all messages
	Chosen int      `json:"chosen,omitempty"`
	To     string   `json:"to,omitempty"`
	Edits  []string `json:"edits,omitempty"`
	Limit  int      `json:"limit,omitempty"`
	// Planned counts the messages of the plan, and Refused says which could not go.
	Planned int      `json:"planned"`
	Refused []string `json:"refused,omitempty"`
	// Continues names the interrupted actions that this one went on with.
	Continues []string `json:"continues,omitempty"`
	// Finished is set once it, or an action that went on with it, has ended in good order.
	Finished bool `json:"finished"`
	// Runs has its own result, unless it crashed, and that of each restore.
	Runs []Result `json:"runs,omitempty"`
}

// Result is the outcome of an action, or of restoring it.
type Result struct {
	Verb   Verb      `json:"verb"`
	User   string    `json:"user"`
	Ended  time.Time `json:"ended,omitzero"`
	Done   int       `json:"done"`
	Failed int       `json:"failed"`
	Lines  []string  `json:"lines,omitempty"`
	Error  string    `json:"error,omitempty"`
}

func newRecord(r *Request) Record {
	address, vhost := r.Broker.Location()
	record := Record{
		Format: journalFormat, Verb: r.Verb, User: r.User, Broker: address,
		VHost: vhost, Queue: r.Queue, To: r.To, Edits: r.Edits.words(), Limit: r.Limit,
	}
	if r.Filter != nil {
		record.Filter = r.Filter.String()
	}
	if r.Chosen != nil {
		record.Chosen = r.Chosen.Len()
	}
	return record
}

// sameEffect reports whether both do the same to a message of the same queue.
func (r *Record) sameEffect(other *Record) bool {
	return r.Verb == other.Verb && r.Broker == other.Broker && r.VHost == other.VHost && r.Queue == other.Queue &&
		r.To == other.To && slices.Equal(r.Edits, other.Edits)
}

func readRecord(dir string) (r Record, err error) {
	text, err := os.ReadFile(filepath.Join(dir, recordFile)) // #nosec G304 -- in the user's journal
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal(text, &r); r.Format > journalFormat {
		return r, fmt.Errorf("%s was written by a newer version of headerglass", dir)
	} else if err != nil || r.Format < 1 {
		return r, fmt.Errorf("%s is damaged", filepath.Join(dir, recordFile))
	}
	r.ID = filepath.Base(dir)
	return r, nil
}

// List returns the actions of a journal, the oldest first. Those that cannot be read are in the error.
func List(journal string) (records []Record, err error) {
	entries, err := os.ReadDir(journal)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if !e.IsDir() || strings.HasPrefix(e.Name(), ".") {
			continue
		}
		switch r, unreadable := readRecord(filepath.Join(journal, e.Name())); {
		case unreadable == nil:
			records = append(records, r)
		case !errors.Is(unreadable, fs.ErrNotExist):
			err = errors.Join(err, unreadable)
		}
	}
	slices.SortStableFunc(records, func(a, b Record) int { return a.Started.Compare(b.Started) })
	return records, err
}

// Find returns the action with this id, or the latest for "last".
func Find(journal, id string) (Record, error) {
	records, err := List(journal)
	for _, r := range slices.Backward(records) {
		if r.ID == id || id == "last" && err == nil {
			return r, nil
		}
	}
	if err != nil {
		return Record{}, err
	}
	return Record{}, UsageError(fmt.Sprintf("the journal %s has no action %q; headerglass journal lists them", journal, id))
}

// Counts returns how many messages of an action were acted on, and how many of those were restored. Unlike
// its Runs, these are right after a crash too.
func Counts(journal, id string) (acted, putBack int, err error) {
	states, err := (&entry{dir: filepath.Join(journal, id)}).states()
	for _, s := range states {
		if s.has(done) {
			acted++
		}
		if s.has(restored) {
			putBack++
		}
	}
	return acted, putBack, err
}

// Originals returns the files with the messages of a journal, or of one action in it, by the actions' ids.
// It is empty if dir is neither.
func Originals(dir string) (files map[string]string, err error) {
	records, err := List(dir)
	if own, notOne := readRecord(dir); !errors.Is(notOne, fs.ErrNotExist) {
		records, dir, err = []Record{own}, filepath.Dir(filepath.Clean(dir)), notOne
	}
	files = map[string]string{}
	for _, r := range records {
		files[r.ID] = filepath.Join(dir, r.ID, originalsFile)
	}
	return files, err
}
