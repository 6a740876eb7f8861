package journal

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/web/internal/durable"
	"github.com/headerglass/headerglass/web/sources"
)

// State is something that has happened to a message of an action.
type State string

// The states.
const (
	Done        State = "done" // confirmed by its target, or about to be deleted
	Failed      State = "failed"
	Unconfirmed State = "unconfirmed"
	Restored    State = "restored"

	// Only older journals have these.
	twin        State = "twin"         // the queue had an identical message; it says nothing of the outcome
	doneEarlier State = "done-earlier" // removed unpublished; it is done in an action that this one continued
)

// StateSet is all that has happened to one message.
type StateSet []State

// Has reports whether this has happened.
func (s StateSet) Has(one State) bool { return slices.Contains(s, one) }

// Settled reports whether the log says what became of the message.
func (s StateSet) Settled() bool {
	return slices.ContainsFunc(s, func(one State) bool { return one != twin })
}

// StateLog is what has happened to each message, by its line in OriginalsFile.
type StateLog map[int]StateSet

// Count returns how many messages have a state.
func (l StateLog) Count(one State) (n int) {
	for _, s := range l {
		if s.Has(one) {
			n++
		}
	}
	return n
}

// States reads the log of an action.
func (j Journal) States(id string) (StateLog, error) {
	text, err := durable.ReadFile(j.disk, filepath.Join(j.dir, id, StatesFile))
	if err != nil {
		return nil, fmt.Errorf("read the journal: %w", err)
	}
	all := StateLog{}
	for line := range bytes.Lines(text) {
		number, rest, _ := strings.Cut(string(line), " ")
		name, whole := strings.CutSuffix(strings.TrimSpace(rest), ".")
		if n, err := strconv.Atoi(number); err == nil && whole {
			all[n] = append(all[n], State(name))
		}
	}
	return all, nil
}

// Event is a new state of the message in line N of the originals.
type Event struct {
	N     int
	State State
}

// LogStates appends the states of messages to the log, and syncs it. Each line ends with a full stop, so that a
// torn one is never read as another state.
func (e *Entry) LogStates(events []Event) (err error) {
	var lines []byte
	if e.log == nil {
		if e.log, err = e.disk.OpenFile(filepath.Join(e.path, StatesFile), os.O_APPEND|os.O_WRONLY); err != nil {
			return journalError(err)
		}
		lines = []byte("\n") // it ends a line that a crash has torn
	}
	for _, event := range events {
		lines = fmt.Appendf(lines, "%d %s.\n", event.N, event.State)
	}
	if _, err := e.log.Write(lines); err != nil {
		return journalError(err)
	}
	return journalError(e.log.Sync())
}

// Taken is a message that an action has acted on.
type Taken struct {
	Print    Fingerprint
	Restored bool
	// Read decodes the message, and Target returns the queue that it was sent to. Both work only during the visit.
	Read   func() (archive.Message, error)
	Target func() string
}

// EachTaken visits the messages that an action has acted on, as far as they can be read.
func (j Journal) EachTaken(id string, visit func(Taken)) {
	var batch sources.Batch
	j.eachWithStates(id, func(e *Entry, o Original, states StateSet) {
		if states.Has(Done) {
			read := func() (archive.Message, error) { return e.ReadOriginal(&o, &batch) }
			target := func() string { return e.TargetOf(&o) }
			visit(Taken{Print: o.Print, Restored: states.Has(Restored), Read: read, Target: target})
		}
	})
}

// EachMaybeDone visits the messages of an action that can be read, except those that are known to have failed.
func (j Journal) EachMaybeDone(id string, visit func(archive.Message)) {
	var batch sources.Batch
	j.eachWithStates(id, func(e *Entry, o Original, states StateSet) {
		if m, err := e.ReadOriginal(&o, &batch); err == nil && !states.Has(Failed) {
			visit(m)
		}
	})
}

// eachWithStates takes no lock, because the originals never change and the log only grows.
func (j Journal) eachWithStates(id string, visit func(*Entry, Original, StateSet)) {
	e := &Entry{Journal: j, path: filepath.Join(j.dir, id), unlock: func() {}}
	states, err := j.States(id)
	if err != nil || e.openOriginals() != nil {
		return
	}
	defer e.Close()

	_ = e.EachOriginal(func(o Original) error {
		visit(e, o, states[o.N])
		return nil
	})
}
