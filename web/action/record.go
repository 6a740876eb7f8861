package action

import (
	"crypto/rand"
	"errors"
	"io/fs"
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
	Broker string `json:"broker"`
	// Cluster is the broker's name for its cluster. It is empty if the broker told none, and in older journals.
	Cluster string   `json:"cluster,omitempty"`
	VHost   string   `json:"vhost"`
	Queue   string   `json:"queue"`
	Filter  string   `json:"filter"` // empty: all messages
	Chosen  int      `json:"chosen,omitempty"`
	To      string   `json:"to,omitempty"`
	Edits   []string `json:"edits,omitempty"`
	Limit   int      `json:"limit,omitempty"`
	// Plan is the same for the actions that one confirmation took on several queues.
	Plan string `json:"plan,omitempty"`
	// Planned counts the messages of the plan, and Refused says which could not go.
	Planned int      `json:"planned"`
	Refused []string `json:"refused,omitempty"`
	// Skipped says which messages its plan has left in their queues on purpose, such as copies.
	Skipped []string `json:"skipped,omitempty"`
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
		VHost: vhost, Queue: r.Queue, To: r.To, Edits: r.Edits.words(), Limit: r.Limit, Plan: r.plan,
	}
	if r.Filter != nil {
		record.Filter = r.Filter.String()
	}
	if r.Chosen != nil {
		record.Chosen = r.Chosen.Len()
	}
	return record
}

// sameBroker reports whether both are known to be at the same broker.
func (r *Record) sameBroker(other *Record) bool {
	if r.Cluster != "" && other.Cluster != "" {
		return r.Cluster == other.Cluster
	}
	return r.Broker == other.Broker
}

// sameEffect reports whether both do the same to a message of the same queue.
func (r *Record) sameEffect(other *Record) bool {
	return r.Verb == other.Verb && r.sameBroker(other) && r.VHost == other.VHost && r.Queue == other.Queue &&
		r.To == other.To && slices.Equal(r.Edits, other.Edits)
}

// ownResult returns the result of the action itself, or nil if it crashed.
func (r *Record) ownResult() *Result {
	if i := slices.IndexFunc(r.Runs, func(run Result) bool { return run.Verb == r.Verb }); i >= 0 {
		return &r.Runs[i]
	}
	return nil
}

// List returns the actions of a journal, the oldest first. Those that cannot be read are in the error.
func List(journal string) (records []Record, err error) { return onDisk(journal).list() }

// Find returns the action with this id, or the latest for "last".
func Find(journal, id string) (Record, error) { return onDisk(journal).find(id) }

// Together returns the actions of a plan on several queues: that with this id, or the latest action's for "last". It
// returns none for any other id.
func Together(journal, id string) []Record {
	records, _ := List(journal) // restoring by Find names what cannot be read
	if id == "last" && len(records) > 0 {
		id = records[len(records)-1].Plan
	}
	return slices.DeleteFunc(records, func(r Record) bool { return id == "" || r.Plan != id })
}

func newPlanID() string { return "plan-" + strings.ToLower(rand.Text()[:8]) }

// Counts returns how many messages of an action were acted on, and how many of those were restored. Unlike
// its Runs, these are right after a crash too.
func Counts(journal, id string) (acted, putBack int, err error) {
	states, err := onDisk(journal).states(id)
	return states.count(done), states.count(restored), err
}

// Originals returns the files with the messages of a journal, or of one action in it, by the actions' ids.
// It is empty if dir is neither.
func Originals(dir string) (files map[string]string, err error) {
	records, err := List(dir)
	parent := filepath.Dir(filepath.Clean(dir))
	if own, notOne := onDisk(parent).record(filepath.Base(dir)); !errors.Is(notOne, fs.ErrNotExist) {
		records = []Record{own}
		dir = parent
		err = notOne
	}
	files = map[string]string{}
	for _, r := range records {
		files[r.ID] = filepath.Join(dir, r.ID, originalsFile)
	}
	return files, err
}
