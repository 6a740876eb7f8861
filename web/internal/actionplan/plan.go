// Package actionplan is an action's plan and its outcome as data, one entry for each queue, and their wording.
// Nothing reads the sentences back: every summary is made from the entries.
package actionplan

// Queue is what an action is about to do with one queue.
type Queue struct {
	Name, VHost, Broker string
	// Label is what the user has called it.
	Label string
	// LeftOut is why it could not be planned. Only Label is set then.
	LeftOut string
	// RestoredID and RestoredVerb name the action that a restore undoes.
	RestoredID, RestoredVerb string

	Read, Count int
	// Partial says that it may have more messages than were read, or matches that the page had not chosen.
	Partial bool
	Others  Others
	Sends   []Send
	// Changes counts the messages by what is done to them.
	Changes map[Change]int
	// Refused messages cannot go. Skipped ones stay on purpose, and do not count as failures.
	Refused, Skipped Groups
	Overdue          Overdue // of Refused
	Warnings         []string
	// RouteRemarks are those of the Warnings that only describe a route. A summary leaves them out.
	RouteRemarks []string
}

// Overdue is the messages that a redrive leaves because of their deadline.
type Overdue struct {
	Count int
	// Header holds the deadline. A redrive that removes it sends them.
	Header string
}

// Add counts messages whose deadline is in this header. Without a header, no edit would send them.
func (o *Overdue) Add(header string, count int) {
	if count > 0 && header != "" {
		o.Count += count
		o.Header = header
	}
}

// Send is the messages that go to one queue by one route. For a delete it has only Count.
type Send struct {
	Target, Route string
	Count         int
}

// Change is something that is done to a message on its way.
type Change struct {
	Kind ChangeKind
	// Text is the header's name for DropFailureHeader, and otherwise a phrase.
	Text string
}

// ChangeKind decides how a summary shows a change.
type ChangeKind uint8

// The kinds of changes.
const (
	Notable           ChangeKind = iota // always shown
	DropFailureHeader                   // all of these are one sentence
	Routine                             // left out
)

// Outcome is what an action has done with one queue.
type Outcome struct {
	Name, VHost, Label string
	// JournalID is empty if nothing was begun.
	JournalID        string
	Done             int
	Refused, Skipped Groups  // by the plan
	Failed           Groups  // while sending
	Overdue          Overdue // of Refused and Failed
	// Repeated messages were published although an interrupted run may have done so. Unconfirmed ones were sent
	// without an answer. Unremoved ones are done but for the proof that they have left the queue.
	Repeated, Unconfirmed, Unremoved []string
	// Remarks are about targets, and Recounts about the queue after each reading.
	Remarks, Recounts []string
	// Trial is set for the queue whose Remarks describe the trial.
	Trial TrialResult
}

// Tally is a queue's plan and outcome without anything that quotes a message, for the API and the audit log.
type Tally struct {
	Label, JournalID               string
	Targets                        []string
	Planned, Skipped, Done, Failed int
	// Others counts the matches that the plan leaves out, because the page had not stored them.
	Others  int
	Overdue Overdue
}
