package main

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
	// mostFound is how many sources searches may bring, all of them together.
	mostFound = 64
	// lookAgain is how often the broker is asked which queues there are, lookSoon after how long it
	// is asked again when it gave no answer.
	lookAgain = time.Minute
	lookSoon  = 5 * time.Second
)

// search finds sources while the explorer runs: queues by a pattern, or the partitions of a super
// stream.
type search struct {
	what string // is searched, in a few words
	// list are the queues that it is for now, the first ones where there are many.
	list func(ctx context.Context) (source.Queues, error)
	// source is what reads one of them.
	source func(q source.Queue) reading
}

// apart separates the sources that are named from the searches.
func apart(all []reading) (named, searches []reading) {
	for _, one := range all {
		if one.search == nil {
			named = append(named, one)
		} else {
			searches = append(searches, one)
		}
	}
	return named, searches
}

// finder starts the sources that searches find. A queue that is deleted ends as a state of its
// source, which reads on if the queue comes back, and makes way when there is no room for another.
type finder struct {
	opener   *opener
	searches []reading
	open     []*found // the oldest first
	notes    atomic.Pointer[[]string]
}

// found is a source that a search has found.
type found struct {
	name, queue string
	end         func()
}

func newFinder(o *opener, searches []reading) *finder {
	f := &finder{opener: o, searches: searches}
	f.notes.Store(new([]string))
	return f
}

// Notes say which searches bring nothing, or not all.
func (f *finder) Notes() []string { return *f.notes.Load() }

// run looks until ctx is done, and then ends what it has started.
func (f *finder) run(ctx context.Context) {
	for ctx.Err() == nil {
		wait := lookAgain
		if !f.look(ctx) {
			wait = lookSoon
		}
		select {
		case <-ctx.Done():
		case <-time.After(wait):
		}
	}
	for _, one := range f.open {
		one.end()
	}
}

// look goes through all searches once, and reports whether the brokers could be asked.
func (f *finder) look(ctx context.Context) (asked bool) {
	var notes []string
	asked = true
	for _, one := range f.searches {
		list, err := one.search.list(ctx)
		all := list.Matching
		if ctx.Err() != nil {
			return true
		}
		switch {
		case err != nil:
			asked = false
			notes = append(notes, fmt.Sprintf("What is read of %s is not known: %v.", one.search.what, err))
			continue
		case all == 0:
			notes = append(notes, fmt.Sprintf("There is no queue for %s.", one.search.what))
		}
		wanted, skipped := f.withoutDelayQueues(one.search, list.List)
		if len(skipped) > 0 {
			notes = append(notes, delayNote(one.search.what, skipped))
		}
		all -= len(skipped)
		if read, why := f.start(ctx, one.search, wanted); read < all {
			notes = append(notes, fmt.Sprintf("Of %s for %s %d %s read: %s.", plural.Of(all, "queue"), one.search.what,
				read, plural.Verb(read, "is", "are"), why))
		}
	}
	for _, note := range notes {
		if !slices.Contains(f.Notes(), note) {
			f.opener.log.Warn(note)
		}
	}
	f.notes.Store(&notes)
	return asked
}

// withoutDelayQueues splits off the delay queues, whose retries a peek would stop. Nobody has named
// them, so nobody has chosen that.
func (f *finder) withoutDelayQueues(s *search, list []source.Queue) (wanted []source.Queue, skipped []string) {
	for _, q := range list {
		one := s.source(q)
		if q.Delays && !slices.Contains(one.cfg.Accept, source.RiskDelayQueue) && !f.opener.registry.reads(one) {
			skipped = append(skipped, strconv.Quote(q.Name))
		} else {
			wanted = append(wanted, q)
		}
	}
	return wanted, skipped
}

func delayNote(search string, skipped []string) string {
	const named = 5
	names := strings.Join(skipped[:min(len(skipped), named)], ", ")
	if len(skipped) > named {
		names += ", …"
	}
	return fmt.Sprintf("Skipped %s for %s: %s. Messages that peek holds do not expire, so their retries would stop. "+
		"To read such a queue, name it with --queue, or add --accept %s.",
		plural.Of(len(skipped), "delay queue"), search, names, source.RiskDelayQueue)
}

// start has every queue of a list read, and returns how many are and why the others are not.
func (f *finder) start(ctx context.Context, s *search, list []source.Queue) (read int, why string) {
	why = fmt.Sprintf("an explorer finds %d sources at most", mostFound)
	for _, q := range list {
		one := s.source(q)
		if f.opener.registry.reads(one) {
			read++
			continue
		}
		if len(f.open) >= mostFound && !f.makeRoom() {
			return read, why
		}
		name, end, err := f.opener.start(ctx, one)
		if err != nil {
			why = err.Error()
			continue
		}
		read++
		f.open = append(f.open, &found{name, q.Name, end})
	}
	return read, why
}

// makeRoom takes away the first source whose queue was deleted; false: there is none.
func (f *finder) makeRoom() bool {
	for _, one := range f.opener.set.View().Statuses() {
		i := slices.IndexFunc(f.open, func(of *found) bool { return of.name == one.Name })
		if i >= 0 && one.State == source.Ended {
			f.open[i].end()
			f.open = slices.Delete(f.open, i, i+1)
			return true
		}
	}
	return false
}

// deleted draws the consumer of a queue that was found: if it is not there any more, that is no
// failure.
func deleted(s source.Status) source.Status {
	if s.Kind == broker.KindNotFound || s.Kind == broker.KindCancelled {
		s.State, s.Error, s.Kind, s.NextAttempt = source.Ended, "", "", time.Time{}
		s.Notes = append(slices.Clip(s.Notes), "The queue was deleted. If it comes back, it is read on.")
	}
	return s
}

// isPattern reports whether the name of a queue is a pattern for several.
func isPattern(queue string) bool { return strings.ContainsAny(queue, "*?") }

// matching finds queues by a pattern of their names.
func (c *sourceFlags) matching(pattern string) reading {
	return c.searching(fmt.Sprintf("the pattern %q", pattern),
		func(ctx context.Context, l *broker.Lister) (source.Queues, error) { return l.Match(ctx, pattern) })
}

// partitions finds those of a super stream that --share leaves to this explorer.
func (c *sourceFlags) partitions(name string) reading {
	list := func(ctx context.Context, l *broker.Lister) (list source.Queues, err error) {
		names, err := l.Partitions(ctx, name)
		for i, one := range names {
			if c.Share.has(i) {
				list.List = append(list.List, source.Queue{Name: one, Type: "stream"})
			}
		}
		list.Matching = len(list.List)
		return list, err
	}
	return c.searching(fmt.Sprintf("the super stream %q", name), list)
}

// searching is a search by what a broker lists.
func (c *sourceFlags) searching(
	what string, list func(context.Context, *broker.Lister) (source.Queues, error),
) reading {
	return reading{search: &search{
		what: what,
		list: func(ctx context.Context) (source.Queues, error) {
			l, err := broker.NewLister(c.config())
			if err != nil {
				return source.Queues{}, err
			}
			return list(ctx, l)
		},
		source: func(q source.Queue) reading {
			one := c.ofQueue(q.Name)
			if q.Type == "stream" {
				one = c.ofStream(q.Name)
			}
			draw := one.draw
			one.draw = func(s source.Status) source.Status { return deleted(draw(s)) }
			return one
		},
	}}
}

// share is a part of the partitions of super streams, such as 2/5: the second of five.
type share struct{ part, of int }

// UnmarshalText reads K/N with K from 1 to N.
func (s *share) UnmarshalText(text []byte) error {
	var rest string
	n, _ := fmt.Sscanf(string(text)+" ", "%d/%d%s", &s.part, &s.of, &rest)
	if n != 2 || s.part < 1 || s.part > s.of {
		return fmt.Errorf("%q is no share; write for example 2/5, the second of five", text)
	}
	return nil
}

// has reports whether the partition at an index belongs to the share. The zero share has all.
func (s share) has(i int) bool { return s.of == 0 || i%s.of == s.part-1 }
