package action

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// Record is what the journal says of an action: its file action.json.
type Record struct {
	Format  int       `json:"format"`
	ID      string    `json:"id"`
	Verb    Verb      `json:"verb"`
	User    string    `json:"user"`
	Started time.Time `json:"started"`
	// UserName is a readable name, if User is an opaque id.
	UserName string `json:"user_name,omitempty"`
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
	// Job is the id in the page's links to the action. It is empty for a command's, and in older journals.
	Job string `json:"job,omitempty"`
	// Plan is the same for the actions that one confirmation took on several queues.
	Plan string `json:"plan,omitempty"`
	// Queues names all queues of that plan.
	Queues []string `json:"queues,omitempty"`
	// Planned counts the messages of the plan, and Refused says which could not go.
	Planned int      `json:"planned"`
	Refused []string `json:"refused,omitempty"`
	// Targets are the queues that the plan sends to. Causes names the first few reasons why redriven messages had failed.
	Targets []string `json:"targets,omitempty"`
	Causes  []string `json:"causes,omitempty"`
	// Taken has the messages that it has acted on, by the id of their cause. A crash and earlier releases leave none.
	Taken map[string]Taken `json:"taken,omitempty"`
	// CameBack is the latest count of its redriven messages that have failed again. It is zero until one was seen.
	CameBack Figure `json:"came_back,omitzero"`
	// Skipped says which messages its plan has left in their queues on purpose, such as copies.
	Skipped []string `json:"skipped,omitempty"`
	// Lost has the lines of the originals that may have missed their target because a binding was removed, in order.
	Lost []int `json:"lost,omitempty"`
	// Continues names the interrupted actions that this one went on with.
	Continues []string `json:"continues,omitempty"`
	// Finished is set once it, or an action that went on with it, has ended in good order.
	Finished bool `json:"finished"`
	// Runs has its own result, unless it crashed, and that of each restore.
	Runs []Result `json:"runs,omitempty"`
}

// Taken is the messages of one cause that an action has taken from their queue.
type Taken struct {
	Count int `json:"count"`
	// First is their earliest $time.
	First time.Time `json:"first"`
}

// Figure is a count, with the time at which it was reached.
type Figure struct {
	Count int       `json:"count"`
	At    time.Time `json:"at"`
}

// raise reports whether a count is higher. A lower one has only lost sight of messages.
func (f *Figure) raise(count int) bool {
	if count <= f.Count {
		return false
	}

	*f = Figure{count, time.Now()}
	return true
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
	// Certain says that despite Error it is known what was published and removed, as after a stop on request.
	Certain bool `json:"certain,omitempty"`
	// UserName is a readable name, if User is an opaque id.
	UserName string `json:"user_name,omitempty"`
	// Job is as in Record.
	Job string `json:"job,omitempty"`
}

// Place is the queue that the action has taken its messages from.
func (r *Record) Place() source.Place {
	return source.Place{Cluster: r.Cluster, Hosts: r.Broker, VHost: r.VHost, Name: r.Queue}
}

// IsOfJob reports whether the page's job with this id was the action, or a restore of it.
func (r *Record) IsOfJob(id string) bool {
	return id != "" && (r.Job == id || slices.ContainsFunc(r.Runs, func(run Result) bool { return run.Job == id }))
}

// UserLabel says who took the action, for people to read.
func (r *Record) UserLabel() string { return userLabel(r.User, r.UserName) }

// UserLabel says who started the run, for people to read.
func (r *Result) UserLabel() string { return userLabel(r.User, r.UserName) }

// userLabel never leaves out the id, because users may be able to choose their names.
func userLabel(id, name string) string {
	if name == "" {
		return id
	}
	return name + " (" + id + ")"
}

func newRecord(r *Request, b Broker) Record {
	address, vhost := b.Location()
	record := Record{
		Format: journal.Format, Verb: r.Verb, User: r.User, UserName: r.UserName, Broker: address,
		VHost: vhost, Queue: r.Queue, To: r.To, Edits: r.Edits.words(), Limit: r.Limit, Job: r.job,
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

func (r *Record) sameVHost(other *Record) bool { return r.sameBroker(other) && r.VHost == other.VHost }

// sameEffect reports whether both do the same to a message of the same queue.
func (r *Record) sameEffect(other *Record) bool {
	return r.sameCommand(other) && r.VHost == other.VHost && r.Queue == other.Queue
}

// sameCommand reports whether both do the same to a message, whichever queue it is in.
func (r *Record) sameCommand(other *Record) bool {
	return r.Verb == other.Verb && r.sameBroker(other) && r.To == other.To && slices.Equal(r.Edits, other.Edits)
}

// ownResult returns the result of the action itself, or nil if it crashed.
func (r *Record) ownResult() *Result {
	if i := slices.IndexFunc(r.Runs, func(run Result) bool { return run.Verb == r.Verb }); i >= 0 {
		return &r.Runs[i]
	}
	return nil
}

// restored returns how many messages the restores of an action have reported.
func (r *Record) restored() (messages int) {
	for _, run := range r.Runs {
		if run.Verb == Restore {
			messages += run.Done
		}
	}
	return messages
}
