// Package actions renders the pages on which messages are redriven, moved, deleted and restored.
package actions

import (
	"cmp"
	"net/url"
	"strings"
	"time"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/shell"
)

// Choice is the page on which an action is chosen for the matches of a filter.
type Choice struct {
	shell.Frame
	Back shell.WayBack
	// Queue is empty unless a source of the list peeks. QueueNames are those that have matches.
	Queue      string
	QueueNames []string
	// QueueQualifier is as shell.Frame.Qualifier, for Queue.
	QueueQualifier string
	// TrialWait is how long a trial watches by default.
	TrialWait time.Duration
	// Filter is that of the list, with its time range. Matches counts its messages.
	Filter  string
	Matches uint64
	// Chosen has the fields m, if they select the messages. OnlySeq is the number of the message, if that is only one.
	Chosen  []string
	OnlySeq uint64
	// Notice says why a form has led to this page.
	Notice string
	// Edited is the form that was just refused because of Invalid, or nil.
	Edited  url.Values
	Invalid InvalidField
	// Incomplete says that a queue may have matches that the page has not stored.
	Incomplete bool
	// Refusal says why this page cannot act; it then shows the commands only.
	Refusal string
	Command Selection
	// Elsewhere are the sources that have matches, if there are several.
	Elsewhere []string
}

// Selection is how a command in a terminal selects the same messages as the page.
type Selection struct {
	// Filter is empty for all messages, and Dialect for the broker's own.
	Filter, Dialect string
	// VHosts has the virtual host of each of the page's QueueNames, or "" where the broker's URL names it.
	VHosts []string
	// Obstacle names what a command cannot take over. No command is offered then.
	Obstacle string
	// Withheld says that the filter reads what the explorer has not stored. No command is offered then either.
	Withheld bool
}

// Job is the page of a planned, running or ended action.
type Job struct {
	shell.Frame
	ID, Verb, Stage string
	Plan, Report    []string
	Count, Done     int
	// Trial is how many of Count go first.
	Trial int
	Error string
	// Abandonable says that leaving the page ends the plan, which would else go on holding the queue.
	Abandonable bool
	// AllFailed says that the action has ended without success for any message.
	AllFailed bool
	// Restorable is the id in the journal, if the action has taken messages.
	Restorable string

	Back shell.WayBack
	// Total, Summary and Targets are those of the first plan. Count is less once a trial has passed.
	Total            int
	Summary, Targets []string
	// Rows shows the first messages of that plan. It may be nil.
	Rows templ.Component
	// Tried is the size of a trial that has ended, and CameBack says that it has not passed.
	Tried    int
	CameBack bool
	// Undecided says that the trial cannot tell whether its messages have succeeded.
	Undecided bool
	// From has the queues that the messages are in, and Brokers where those are.
	From, Brokers []string
	// Places are the queues that its summary links to.
	Places []source.Place

	// Selection has the links with the filter that chose the messages. Those of the frame are without it.
	Selection *address.Links
	// Asked is the form that made the plan, and TrialWait the default of its field.
	Asked     url.Values
	TrialWait time.Duration
	// Sent counts the messages that an ended action has acted on, and Onward is where to go then.
	Sent     int
	Onward   shell.WayBack
	Offer    Offer
	Finished time.Time
	// ConfirmBy is when a plan that waits will end by itself.
	ConfirmBy time.Time
	// Returns is nil unless a redrive has ended. Report then lacks the lines of Routine.
	Returns *Returns
	Routine []string
	// CauseTitle and Filter say which messages were chosen. They have no redacted value.
	CauseTitle, Filter string
	// Deadline is nil unless messages stay because of their deadline.
	Deadline *DeadlineOffer
	// NeedsBCC says that the plan needs a tick for its route with BCC.
	NeedsBCC bool
	// ConsentURL is where to post a plan that reads a queue in use. It is empty unless this one has left such a queue.
	ConsentURL string

	// Refusal says why the form of this page was just refused. Edited is that form, if its options differ from Asked.
	Refusal string
	Edited  url.Values
	// Invalid replaces Refusal if that is about one field.
	Invalid InvalidField
}

func (c *Choice) defaults() url.Values {
	asked := url.Values{"set": {c.Links.State.Convert}}
	if c.Links.State.Cause != "" && c.Matches > 5 {
		asked.Set("trial", "5")
	}
	return asked
}

func (j *Job) selection() *address.Links { return cmp.Or(j.Selection, &j.Links) }

func (j *Job) succeeded() bool { return j.Stage == "ended" && j.Sent > 0 && !j.CameBack }

func (j *Job) asksCount() bool { return j.Verb == "delete" && j.Stage == "planned" }

// isUnfinishedRestore is true if a restore has ended before all its messages were put back.
func (j *Job) isUnfinishedRestore() bool {
	return j.Verb == "restore" && j.Stage == "ended" && (j.Sent < j.Total || len(j.Plan) == 0)
}

// changeable is also true for a plan without messages, which may only lack a target.
func (j *Job) changeable() bool {
	return j.Verb != "restore" && ((j.Stage == "planned" && j.Tried == 0) || (j.Stage == "ended" && !j.succeeded()))
}

func (j *Job) result() string {
	count := kit.Num(j.Sent)
	if j.Sent < j.Total {
		count += " of " + kit.Num(j.Total)
	}
	if j.Verb == "redrive" {
		return count + " sent"
	}
	return count + " " + j.Verb + "d"
}

func (c *Choice) heading() shell.Heading {
	h := shell.Heading{Title: "Redrive, move or delete", Back: c.Back}
	switch {
	case c.Queue == "":
		return h
	case c.OnlySeq != 0:
		h.Note = "message " + kit.Num(c.OnlySeq) + " of queue " + c.Queue + c.QueueQualifier
	case len(c.QueueNames) > 1:
		h.Title, h.Note = "Redrive", kit.Plural(c.Matches, "message")+" of "+kit.Plural(len(c.QueueNames), "queue")
	default:
		h.Note = kit.Plural(c.Matches, "message") + " of queue " + c.Queue + c.QueueQualifier
	}
	if c.Incomplete && c.Matches > 0 {
		h.Note = "at least " + h.Note
	}
	if c.Filter != "" {
		h.Note += " with " + c.Filter
	}
	return h
}

func (j *Job) title() string {
	title := capital(j.Verb)
	if j.Total > 0 {
		title += " " + kit.Plural(j.Total, "message")
	}
	if j.succeeded() {
		title = j.result()
	} else if j.Verb != "restore" {
		title += queuePhrase(" from ", j.From)
	}
	return title + queuePhrase(" to ", j.Targets)
}

func queuePhrase(preposition string, queues []string) string {
	switch len(queues) {
	case 0:
		return ""
	case 1:
		return preposition + queues[0]
	}
	return preposition + kit.Plural(len(queues), "queue")
}

func (j *Job) heading() shell.Heading {
	h := shell.Heading{Title: j.title(), Back: j.Back}
	if j.Abandonable {
		h.Back.Form = "leave"
	}
	if len(j.Brokers) > 0 {
		h.Note = "on " + strings.Join(j.Brokers, "; ")
	}
	return h
}

// Reminder says how far the action is, for a link to it on another page.
func (j *Job) Reminder() string {
	state := "running"
	switch {
	case j.CameBack:
		state = "its trial has not passed"
	case j.Stage == "planning":
		state = "reading the queue"
	case j.Stage == "planned" && j.Tried > 0:
		state = "its trial has ended, and the rest waits for you"
	case j.Stage == "planned":
		state = "its plan waits for you"
	case j.Trial > 0:
		state = "its trial is running"
	}
	return j.title() + ": " + state
}

// hasRemarks reports whether the form of a redrive's result has anything to show.
func (j *Job) hasRemarks() bool {
	return j.Error != "" || j.Refusal != "" || len(j.Report) > 0 || j.offers()
}

// confirmation is the label of the button that carries a plan out.
func (j *Job) confirmation() string {
	switch {
	case j.Trial > 0:
		return "Try " + kit.Num(j.Trial) + " of " + kit.Plural(j.Count, "message")
	case j.Undecided:
		return "Send the other " + kit.Num(j.Count) + " anyway"
	case j.Tried > 0:
		return "Send the other " + kit.Num(j.Count)
	}
	return capital(j.Verb) + " " + kit.Plural(j.Count, "message")
}

func capital(verb string) string { return strings.ToUpper(verb[:1]) + verb[1:] }
