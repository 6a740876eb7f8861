package action

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/web/internal/durable"
)

// state is something that has happened to a message of an action.
type state string

const (
	done        state = "done" // confirmed by its target, or about to be deleted
	failed      state = "failed"
	unconfirmed state = "unconfirmed"
	restored    state = "restored"

	// Only older journals have these.
	twin        state = "twin"         // the queue had an identical message; it says nothing of the outcome
	doneEarlier state = "done-earlier" // removed unpublished; it is done in an action that this one continued
)

type stateSet []state

func (s stateSet) has(one state) bool { return slices.Contains(s, one) }

// settled reports whether the log says what became of the message.
func (s stateSet) settled() bool {
	return slices.ContainsFunc(s, func(one state) bool { return one != twin })
}

// stateLog is what has happened to each message, by its line in originalsFile.
type stateLog map[int]stateSet

func (l stateLog) count(one state) (n int) {
	for _, s := range l {
		if s.has(one) {
			n++
		}
	}
	return n
}

func (j journal) states(id string) (stateLog, error) {
	text, err := durable.ReadFile(j.disk, filepath.Join(j.dir, id, statesFile))
	if err != nil {
		return nil, fmt.Errorf("read the journal: %w", err)
	}
	all := stateLog{}
	for line := range bytes.Lines(text) {
		number, rest, _ := strings.Cut(string(line), " ")
		name, whole := strings.CutSuffix(strings.TrimSpace(rest), ".")
		if n, err := strconv.Atoi(number); err == nil && whole {
			all[n] = append(all[n], state(name))
		}
	}
	return all, nil
}

// logStates appends the states of messages to the log, and syncs it. Each line ends with a full stop, so that a
// torn one is never read as another state.
func (e *entry) logStates(items []*item) (err error) {
	var lines []byte
	if e.log == nil {
		if e.log, err = e.disk.OpenFile(filepath.Join(e.path, statesFile), os.O_APPEND|os.O_WRONLY); err != nil {
			return journalError(err)
		}
		lines = []byte("\n") // it ends a line that a crash has torn
	}
	for _, it := range items {
		lines = fmt.Appendf(lines, "%d %s.\n", it.N, it.state)
	}
	if _, err := e.log.Write(lines); err != nil {
		return journalError(err)
	}
	return journalError(e.log.Sync())
}

// donePrints returns the fingerprints of the messages that an action has acted on, as far as they can be read. It
// takes no lock, because the originals never change and the log only grows.
func (j journal) donePrints(id string) (prints []fingerprint) {
	e := &entry{journal: j, path: filepath.Join(j.dir, id), unlock: func() {}}
	states, err := j.states(id)
	if err != nil || e.openOriginals() != nil {
		return nil
	}
	defer e.close()

	_ = e.eachOriginal(func(o original) error {
		if states[o.N].has(done) {
			prints = append(prints, o.Print)
		}
		return nil
	})
	return prints
}
