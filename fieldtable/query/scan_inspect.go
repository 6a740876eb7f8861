package query

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// Inspection is the current message of [Parts.Inspect]. It and its slices are valid during the call.
type Inspection struct {
	Seq    uint64
	Failed bool
	// Groups has the indexes of the groups that the message is in.
	Groups []int
	// Queue is $failure.queue. Exchange and RoutingKey are those before a failure, if there was one.
	Queue, Exchange, RoutingKey []byte
	// Time is $time. Recorded is false if that is the time of arrival.
	Time     time.Time
	Recorded bool

	scratch *Scratch
	message archive.Message // as it is stored
	matcher Scratch
	fields  fieldWalker
}

// Inspect shows every match to a function, on all cores: newVisitor is called for each worker, one after the other.
// groups are some of those that [Parts.Causes] has found with the same operand. The error is that of ctx.
func (p Parts) Inspect(ctx context.Context, by *Operand, groups []Cause, newVisitor func() func(*Inspection)) error {
	indexes := make(map[Cause]int, len(groups))
	for i, g := range groups {
		g.Reason = "" // it is no part of a key
		indexes[g] = i
	}
	for i := range p {
		part := &p[i]
		_, err := part.Filter.scan(ctx, part.Snapshot, part.Request, func(archive.Columns) collector {
			w := &inspector{visit: newVisitor(), by: by, grouper: newGrouper(by, &part.Request), indexes: indexes, known: map[string]int{}}
			w.collector = part.Request.visitEach(w.inspect, nil)
			return w
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// inspector is one worker of Inspect.
type inspector struct {
	collector
	current Inspection
	visit   func(*Inspection)
	by      *Operand
	grouper *grouper
	indexes map[Cause]int
	known   map[string]int // by key: the index, or -1
}

func (w *inspector) message(m archive.Message) {
	w.current.message = m
	w.collector.message(m)
}

func (w *inspector) segment(g archive.Segment, matches []int32) { showEach(w, g, matches) }

func (w *inspector) inspect(s *Scratch) {
	i := &w.current
	f, found := s.failure()
	if found == unreadable {
		return
	}
	i.scratch = s
	i.Seq = i.message.Seq()
	i.Failed = f != nil
	i.Groups = i.Groups[:0]
	i.Queue = nil
	i.Exchange = s.message.Exchange()
	i.RoutingKey = s.message.RoutingKey()
	i.Time = s.recordedTime()
	if i.Recorded = !i.Time.IsZero(); !i.Recorded {
		i.Time = s.message.Received()
	}
	if f != nil {
		i.Queue = f.Queue
		i.Exchange = f.Exchange
		i.RoutingKey = f.RoutingKey
		for _, key := range w.grouper.keys(s) {
			if index := w.indexOf(key); index >= 0 {
				i.Groups = append(i.Groups, index)
			}
		}
	}
	w.visit(i)
}

func (w *inspector) indexOf(key []byte) int {
	index, ok := w.known[string(key)]
	if ok {
		return index
	}
	if index, ok = w.indexes[causeOf(string(key), w.by)]; !ok {
		index = -1
	}
	if ok || len(w.known) < maxCauses {
		w.known[string(key)] = index
	}
	return index
}

// Wrapped reports whether the body is a report of the failure, with the original message somewhere inside.
func (i *Inspection) Wrapped() bool {
	f, _ := i.scratch.failure()
	return f != nil && (string(f.Convention) == failure.Envelope || string(f.Convention) == "easynetq")
}

// Matches reports whether the message matches a filter.
func (i *Inspection) Matches(f *Filter) bool {
	return f.Match(i.message, i.scratch.dialect, &i.matcher) == Yes
}
