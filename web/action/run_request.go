// Package action redrives, moves and deletes chosen messages of a queue, and restores them.
//
// An action never reads an explorer's copy. It holds the queue's messages unacked and plans. For each
// message it then takes these steps, and the next only when the one before is done:
//
//  1. the original is synced to the journal;
//  2. it is published as mandatory, and confirmed without a return;
//  3. that is synced to the journal;
//  4. it is acknowledged, and the queue has applied that.
//
// A crash at any point therefore leaves a message in its queue, in its target, or in both. An action believes
// only what it sees itself: it never removes a message because an earlier run has published one like it, and
// it ends by counting the queue.
//
// A run has a queueRun for each queue. Its selector turns deliveries into a queuePlan, with a preparer for each message
// and a lookup for the broker's facts; its courier carries that plan out while a holding keeps the messages unacked.
package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/durable"
)

// Verb is what an action does.
type Verb string

// The verbs. Restore undoes one of the others.
const (
	Redrive Verb = "redrive"
	Move    Verb = "move"
	Delete  Verb = "delete"
	Restore Verb = "restore"
)

func (v Verb) past() string { return actionplan.Past(string(v)) }

// Request is an action that somebody asks for.
type Request struct {
	Verb Verb
	// Broker is closed by Run. Queue is where the messages are; Restore takes it from the journal.
	Broker Broker
	Queue  string
	// Journal is the journal's directory, and User who is recorded in it.
	Journal, User string
	// UserName is recorded beside a User that is an opaque id. It decides nothing.
	UserName string
	// Anonymous tells a Desk that User has not logged in, so that everyone counts as the same person.
	Anonymous bool
	// Asked is the form that a page has made the request from. A Desk only hands it back in the Job.
	Asked map[string][]string

	// Filter selects the messages; nil selects all. With Chosen it is only recorded.
	Filter *query.Filter
	Chosen *Chosen
	// FilterText is Filter as it was typed, if that is known.
	FilterText string
	// Leave, if set, returns why a selected message is to stay in the queue, or "". That does not count as a failure. It also says
	// that the queue was not named alone, so a redrive leaves what was moved into it.
	Leave func(archive.Message) (why string)
	// A redrive leaves the dead letters whose twins the journal has as redriven from another queue, and not as restored,
	// unless Broker accepts duplicates. SkipSent leaves them even then, and also those with moved or deleted twins.
	SkipSent bool
	// ReadAccepted lets a Desk read a queue that is in use, or that has delayed retry.
	ReadAccepted bool
	// Dialect reads the field tables for Filter and for a message's origin. Nil is lenient, the dialect of every
	// broker that allows actions.
	Dialect *fieldtable.Dialect
	// Redact has the values that the plan must not quote when it names another site. A Desk has its own.
	Redact *archive.Redaction
	// ID is the action to restore, or "last".
	ID string
	// To is the queue that all messages are sent to, instead of their origins.
	To    string
	Edits Edits
	// Limit is the most messages to act on, and Rate the most a second. 0: no limit.
	Limit  int
	Rate   float64
	DryRun bool
	// Trial is how many messages of a redrive go first. The rest follows only if consumers take them and none
	// comes back within TrialWait, which is DefaultTrialWait if 0. With ConfirmRest, Confirm is called for the rest.
	Trial       int
	TrialWait   time.Duration
	ConfirmRest bool
	// SameBroker says that a restore is at the broker of its action, where the journal cannot tell. It answers
	// Plan.Question in advance.
	SameBroker bool

	// Confirm is called with the plan, while the messages are held. Its error ends the action with nothing
	// changed. It must return when its context ends.
	Confirm func(context.Context, *Plan) error
	// Unattended says that Confirm asks nobody, so reading need not allow for a plan that is declined.
	Unattended bool
	// Progress, if set, is called with the number of messages that are dealt with.
	Progress func(done int)
	// Ended, if set, is called by a Desk when the job is over.
	Ended func(Job)
	// Disk has the journal. Nil: that of the operating system.
	Disk durable.FS

	// Set by a Desk:
	listRules listRules
	censor    *censor
	onPage    bool
	job       string
}

func (r *Request) openJournal() journal.Journal {
	if r.Disk != nil {
		return journal.At(r.Disk, r.Journal)
	}
	return onDisk(r.Journal)
}

// Part is one queue of an action on several.
type Part struct {
	// Name is what the report calls it if it cannot be opened.
	Name string
	// Label replaces Name in sentences, unless it is empty.
	Label string
	// Open connects to its broker. It is called for the plan, and again whenever the queue is needed after that
	// broker was closed.
	Open func(context.Context) (b Broker, queue string, err error)
	// Chosen and ID replace those of the request, and so does Leave if it is set.
	Chosen *Chosen
	ID     string
	Leave  func(archive.Message) (why string)
}

func (p *Part) label() string { return cmp.Or(p.Label, p.Name) }

// UsageError is a request that cannot be meant.
type UsageError string

func (e UsageError) Error() string { return string(e) }

// OptionError is a UsageError about one option.
type OptionError struct {
	// Option is the name of its field in a form, such as trial_wait.
	Option string
	Err    error
}

func (e *OptionError) Error() string { return e.Err.Error() }

func (e *OptionError) Unwrap() error { return e.Err }

// InvalidOption returns an OptionError.
func InvalidOption(option, why string) error { return &OptionError{option, UsageError(why)} }

// SetLimit takes a limit that the user has given. It refuses 0, which a script's computed count can be, and which
// would take every message.
func (r *Request) SetLimit(n int) error {
	if n < 1 {
		return InvalidOption("limit", "the limit must be at least 1; leave it out to act on every selected message")
	}
	r.Limit = n
	return nil
}

func (r *Request) check() error {
	switch {
	case r.Rate < 0:
		return InvalidOption("rate", "the rate must not be negative")
	case r.Trial < 0 || r.Trial > actionplan.MaxNames || (r.Trial > 0 && r.Verb != Redrive):
		return UsageError(fmt.Sprintf("only a redrive can have a trial, of 1 to %d messages", actionplan.MaxNames))
	case r.TrialWait < 0 || r.TrialWait > maxTrialWait:
		return InvalidOption("trial_wait", fmt.Sprintf("a trial waits for up to %s", maxTrialWait))
	case r.Verb == Move && r.To == "":
		return InvalidOption("to", "move needs the name of a target queue")
	case len(r.To) > 255:
		return InvalidOption("to", "a queue name is limited to 255 bytes")
	case r.To != "" && r.To == r.Queue:
		return InvalidOption("to", "the target is the queue that the messages are in")
	case !slices.Contains([]Verb{Redrive, Move, Delete, Restore}, r.Verb):
		return UsageError("the action must be redrive, move or delete")
	}
	return nil
}

// Run plans an action, asks for confirmation, and carries it out. The report is valid with an error too.
// When ctx ends, what is in flight is finished, and the rest is requeued.
func Run(ctx context.Context, r Request) (report Report, err error) {
	if err := r.check(); err != nil {
		r.Broker.Close()
		return report, err
	}

	open := func(context.Context) (Broker, string, error) { return r.Broker, r.Queue, nil }
	return newRun(r, []Part{{Name: r.Queue, Open: open, Chosen: r.Chosen, ID: r.ID}}, "").do(ctx)
}

// RunAll is Run for a redrive from several queues, or for restoring one, with a single confirmation. Each queue is read
// for the plan and requeued, and read again after the confirmation; only one whose messages are on their last
// delivery stays held. Only planned messages are sent. A queue that cannot be read is named, and the others go on.
// Equal dead letters in several queues are sent once, also over repeated runs with one journal.
//
// Each queue gets its own entry in the journal. The report's ID is that of their common plan, and Entries has the
// id of each part's entry. r.Broker and r.Queue are not used.
func RunAll(ctx context.Context, r Request, parts []Part) (Report, error) {
	if err := r.check(); err != nil {
		return Report{}, err
	}
	if r.Verb != Redrive && r.Verb != Restore {
		return Report{}, UsageError(string(r.Verb) + " takes one queue at a time")
	}
	return newRun(r, parts, newPlanID()).do(ctx)
}

// stopped reports whether an action ended early on purpose.
func stopped(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, ErrStopped)
}

// orderly reports whether an action has ended without anything breaking.
func orderly(err error) bool {
	return err == nil || stopped(err) || errors.Is(err, errTrialFailed) || errors.Is(err, errNotConfirmed)
}
