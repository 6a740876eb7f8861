package supervisor

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
)

const (
	// mostFound is how many sources all searches together may start.
	mostFound = 64
	// listEvery is how often the broker is asked for its queues, and retryAfter how soon if it gave
	// no answer.
	listEvery  = time.Minute
	retryAfter = 5 * time.Second
)

// Search finds queues while the Supervisor runs: those that match a pattern, or the partitions of a
// super stream.
type Search struct {
	// What is searched, in a few words, such as `the pattern "orders.*"`.
	What string
	// List returns the queues that match now, or the first ones if there are many.
	List func(ctx context.Context) (source.Queues, error)
	// Spec returns the source that reads one of them. Its Broker is set.
	Spec func(q source.Queue) Spec

	deadLetters *deadLetterSearch // if set, it replaces List and Spec
	base        *broker.Config    // what the search lists with, for the Supervisor to complete; may be nil
}

// ListerSearch returns a search that lists the queues in the virtual host of base. what and spec are as in [Search].
func ListerSearch(
	what string, base broker.Config, list func(context.Context, *broker.Lister) (source.Queues, error), spec func(source.Queue) Spec,
) *Search {
	return &Search{What: what, Spec: spec, base: &base, List: func(ctx context.Context) (source.Queues, error) {
		lister, err := broker.NewLister(base)
		if err != nil {
			return source.Queues{}, err
		}
		return list(ctx, lister)
	}}
}

// runningSearch is a Search with the outcome of its rounds so far.
type runningSearch struct {
	*Search
	answered bool // a round has ended without an error

	// listed is set once the broker has listed its queues and their sources are started.
	listed atomic.Bool
	// complete is set while the latest round has left no queue out.
	complete atomic.Bool
}

// round is the outcome of running a search once.
type round struct {
	notes    []string
	listed   bool // the broker has listed its queues, although a later request may have failed
	complete bool // every queue that is wanted has a source
}

// finder starts the sources that searches find. A source whose queue is deleted stays, reads on if
// the queue comes back, and is stopped only when its slot is needed.
type finder struct {
	supervisor *Supervisor
	searches   []*runningSearch // not changed after Run has begun
	started    []string         // names, the oldest first
	wake       chan struct{}    // asks for a search now
	notes      atomic.Pointer[[]string]
}

// Notes returns a sentence for each search that finds nothing, or is not read in full.
func (s *Supervisor) Notes() (all []string) {
	if notes := s.finder.notes.Load(); notes != nil {
		all = *notes
	}
	if notes := s.unread.Load(); notes != nil {
		all = append(slices.Clip(all), *notes...)
	}
	return slices.Concat(all, s.unmatchedCopies())
}

// Searching reports whether a search has not succeeded yet, so that it is unknown which sources there will be.
func (s *Supervisor) Searching() bool {
	return slices.ContainsFunc(s.finder.searches, func(search *runningSearch) bool { return !search.listed.Load() })
}

// Incomplete reports whether queues may be missing among the sources. Notes says why.
func (s *Supervisor) Incomplete() bool {
	leftOut := slices.ContainsFunc(s.finder.searches, func(search *runningSearch) bool { return !search.complete.Load() })
	return leftOut || s.readAllIncomplete.Load() || len(s.unmatchedCopies()) > 0
}

// run searches until ctx is done.
func (f *finder) run(ctx context.Context) {
	for ctx.Err() == nil {
		wait := listEvery
		if !f.searchAll(ctx) {
			wait = retryAfter
		}
		if p := f.supervisor.readAll.Load(); p != nil {
			p.follow(ctx)
		}
		select {
		case <-ctx.Done():
		case <-f.wake:
		case <-time.After(wait):
		}
	}
}

// searchNow lets Refresh find new queues too.
func (f *finder) searchNow() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// searchAll runs each search once, and reports whether all brokers answered.
func (f *finder) searchAll(ctx context.Context) (answered bool) {
	var notes []string
	answered = true
	for _, search := range f.searches {
		result, err := f.search(ctx, search)
		if ctx.Err() != nil {
			return true
		}

		search.complete.Store(result.complete)
		if result.listed {
			search.listed.Store(true)
		}

		if err != nil {
			answered = false
			notes = append(notes, fmt.Sprintf("Could not list the queues for %s: %v.", search.What, err))
			continue
		}
		search.answered = true
		notes = append(notes, result.notes...)
	}
	for _, note := range notes {
		if !slices.Contains(f.supervisor.Notes(), note) {
			f.supervisor.cfg.Logger.Warn(note)
		}
	}
	f.notes.Store(&notes)
	return answered
}

func (f *finder) search(ctx context.Context, search *runningSearch) (round, error) {
	if search.deadLetters != nil {
		return search.deadLetters.follow(ctx, f.supervisor, search.answered)
	}
	list, err := search.List(ctx)
	switch {
	case err != nil:
		return round{}, err
	case list.Matching == 0:
		return round{notes: []string{fmt.Sprintf("No queue matches %s.", search.What)}, listed: true, complete: true}, nil
	}
	return f.startAll(search, list), nil
}

// startAll starts a source for each queue that has none, and has notes about the rest.
func (f *finder) startAll(search *runningSearch, list source.Queues) round {
	var notes []string
	read, why := 0, fmt.Sprintf("the limit is %d sources", mostFound)
	var delayQueues []string
	for _, q := range list.List {
		spec := search.Spec(q)
		spec.Appeared = search.answered
		switch {
		case f.supervisor.registry.reader(spec) != "":
			read++
		// A peek would stop their retries, and nobody has chosen that by naming them.
		case q.Delays && spec.Broker.Mode != source.Copy && !slices.Contains(spec.Broker.Accept, source.RiskDelayQueue):
			delayQueues = append(delayQueues, strconv.Quote(q.Name))
		case len(f.started) < mostFound || f.stopDeleted():
			name, err := f.supervisor.Start(endsWhenDeleted(spec))
			if err != nil {
				why = err.Error()
				continue
			}
			read++
			f.started = append(f.started, name)
		}
	}
	if len(delayQueues) > 0 {
		notes = append(notes, f.delayNote(search.Search, delayQueues))
	}
	wanted := list.Matching - len(delayQueues)
	if read < wanted {
		notes = append(notes, fmt.Sprintf("Of %s that match %s, %d %s read: %s.", plural.Of(wanted, "queue"), search.What,
			read, plural.Verb(read, "is", "are"), why))
	}
	return round{notes: notes, listed: true, complete: read >= wanted}
}

func (f *finder) delayNote(search *Search, skipped []string) string {
	const named = 5
	names := strings.Join(skipped[:min(len(skipped), named)], ", ")
	if len(skipped) > named {
		names += ", …"
	}
	return fmt.Sprintf("Skipped %s for %s: %s. Messages that peek holds do not expire, so their retries would stop. %s",
		plural.Of(len(skipped), "delay queue"), search.What, names, f.supervisor.cfg.Hints.Delay)
}

// stopDeleted stops the oldest source whose queue was deleted, and reports whether there was one.
func (f *finder) stopDeleted() bool {
	for _, m := range f.supervisor.all() {
		if i := slices.Index(f.started, m.Name); i >= 0 && m.Status().State == source.Ended {
			f.supervisor.Stop(m.Name)
			f.started = slices.Delete(f.started, i, i+1)
			return true
		}
	}
	return false
}

// endsWhenDeleted makes a deleted queue a state of its source instead of a failure.
func endsWhenDeleted(spec Spec) Spec {
	inner := spec.Status
	spec.Status = func(s source.Status) source.Status {
		if inner != nil {
			s = inner(s)
		}
		if s.Kind == broker.KindNotFound || s.Kind == broker.KindCancelled {
			s.State = source.Ended
			s.Error = ""
			s.Kind = ""
			s.NextAttempt = time.Time{}
			s.Notes = append(slices.Clip(s.Notes), "The queue was deleted. Reading resumes if it is declared again.")
		}
		return s
	}
	return spec
}
