package action

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/web/action/internal/journal"
)

// journaled is an action on one message.
type journaled struct {
	Record
	exchange string
	states   []journal.State
}

func (a journaled) writeTo(t *testing.T, j journal.Journal) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	entry, err := j.Stage()
	check(err)
	defer entry.Close()

	m := bareDeadLetter(t, a.exchange, time.Now())
	check(entry.AddOriginal(m, "", &journal.Original{Print: journal.FingerprintOf(m)}))
	check(beginRecord(entry, &a.Record))
	for _, state := range a.states {
		check(entry.LogStates([]journal.Event{{N: 1, State: state}}))
	}
}

func TestCopyLedger_SkipsAsManyAsWereTaken(t *testing.T) {
	t.Parallel()
	here := Record{Format: journal.Format, Broker: "host:5672", Cluster: "one", VHost: "/", Queue: "all.dlq"}
	taken := func(verb Verb, changes ...func(*journaled)) journaled {
		a := journaled{here, "dlx", []journal.State{journal.Done}}
		a.Verb = verb
		a.Queue = "pay.dlq"
		for _, change := range changes {
			change(&a)
		}
		return a
	}
	logged := func(states ...journal.State) func(*journaled) { return func(a *journaled) { a.states = states } }
	restored := func(a *journaled) {
		a.states = append(a.states, journal.Restored)
		a.Runs = []Result{{Verb: a.Verb, Done: 1}, {Verb: Restore, Done: 1}}
	}
	afterRestore := func(a *journaled) { a.exchange = "" }
	atLimit := func(line string) func(*journaled) {
		return func(a *journaled) {
			a.Filter = "x-delivery-count >= 3"
			a.Runs = []Result{{Verb: Delete, Lines: []string{line}}}
		}
	}

	for name, test := range map[string]struct {
		actions          []journaled
		skipSent, always int // of three equal copies
	}{
		"each verb":             {[]journaled{taken(Redrive), taken(Move), taken(Delete)}, 3, 1},
		"unconfirmed":           {[]journaled{taken(Redrive, logged(journal.Unconfirmed)), taken(Move, logged(journal.Failed)), taken(Delete, logged())}, 0, 0},
		"restored":              {[]journaled{taken(Redrive, restored), taken(Move, restored), taken(Delete, restored)}, 0, 0},
		"an unconfirmed return": {[]journaled{taken(Delete, logged(journal.Done, journal.Unconfirmed))}, 1, 0},
		"restored, then sent":   {[]journaled{taken(Delete, restored), taken(Redrive, afterRestore)}, 1, 1},
		"restored twice":        {[]journaled{taken(Delete, restored), taken(Move, afterRestore, restored), taken(Delete, afterRestore)}, 1, 0},
		"from this queue":       {[]journaled{taken(Delete, func(a *journaled) { a.Queue = here.Queue })}, 0, 0},
		"moved to this queue":   {[]journaled{taken(Move, func(a *journaled) { a.To = here.Queue })}, 0, 0},
		"another vhost":         {[]journaled{taken(Delete, func(a *journaled) { a.VHost = "other" })}, 0, 0},
		"another cluster":       {[]journaled{taken(Delete, func(a *journaled) { a.Cluster = "two" })}, 0, 0},
		"an older journal":      {[]journaled{taken(Move, logged("twin", journal.Done), func(a *journaled) { a.Cluster = "" })}, 1, 0},
		"done earlier":          {[]journaled{taken(Move), taken(Move, logged("done-earlier"))}, 1, 0},
		"dropped by its queue":  {[]journaled{taken(Delete, atLimit(`1 message was on the last delivery, and left queue "pay.dlq"`))}, 0, 0},
		"deleted by its count":  {[]journaled{taken(Delete, atLimit("Deleted 1 message."))}, 1, 0},
	} {
		j := onDisk(t.TempDir())
		for _, a := range test.actions {
			a.writeTo(t, j)
		}

		m := bareDeadLetter(t, "dlx", time.Now())
		for skipSent, want := range map[bool]int{true: test.skipSent, false: test.always} {
			check := newCopyLedger(j, skipSent).check(&here, false)
			got := 0
			for range 3 {
				if check.skip(m, journal.FingerprintOf(m), time.Time{}) != "" {
					got++
				}
			}
			if got != want {
				t.Errorf("%s, SkipSent %t: got %d skipped, want %d", name, skipSent, got, want)
			}
		}
	}
}
