package query

import (
	"context"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// Cause is what failed messages have in common: $failure.reason, .queue, .type and .template. An empty
// field is absent.
type Cause struct{ Reason, Queue, Type, Template string }

// Filter returns the condition that exactly the messages of this cause match.
func (c Cause) Filter() string {
	names := [...]string{"$failure.reason", "$failure.queue", "$failure.type", "$failure.template"}
	var all [len(names)]string
	for i, text := range [...]string{c.Reason, c.Queue, c.Type, c.Template} {
		all[i] = KindValue{Text: text, Set: text != ""}.Filter(names[i])
	}
	return strings.Join(all[:], " AND ")
}

// CauseGroup is the messages of one cause.
type CauseGroup struct {
	Timeline
	// Publishers counts the messages by $publisher, for the first few that were met.
	Publishers map[string]uint64
	// Example is the sequence number of the message that failed last.
	Example uint64
	// Part is the index of the part that has the example.
	Part int
}

// Add adds other messages of the same cause. It reports whether their example replaced g's.
func (g *CauseGroup) Add(other *CauseGroup) (newer bool) {
	if newer = g.isLatest(other.Last, other.Example); newer {
		g.Example, g.Part = other.Example, other.Part
	}
	g.Timeline.Add(other.Timeline)
	for name, n := range other.Publishers {
		g.addPublisher([]byte(name), n)
	}
	return newer
}

func (g *CauseGroup) isLatest(at time.Time, seq uint64) bool {
	return g.Count == 0 || at.After(g.Last) || at.Equal(g.Last) && seq > g.Example
}

func (g *CauseGroup) addPublisher(name []byte, n uint64) {
	if g.Publishers == nil {
		g.Publishers = map[string]uint64{}
	}
	if name = name[:min(len(name), maxPublisherName)]; len(g.Publishers) < maxPublishers || g.Publishers[string(name)] > 0 {
		g.Publishers[string(name)] += n
	}
}

// Causes is the failed messages by cause.
type Causes struct {
	Groups map[Cause]*CauseGroup
	// Matched counts all messages that match, Failed those of them that record a failure, and Other those
	// of them that are in no group because there were too many causes. Frequent causes always have a
	// group, and the count of every group is exact.
	Matched, Failed, Other uint64
	Explain
}

// These limit the memory of one worker to about 3 MiB.
const (
	maxCauses        = 1000
	maxPublishers    = 16
	maxPublisherName = 80
)

// Causes groups the failed messages that match. If ctx ends first, its error comes with what was
// counted so far.
func (q *Filter) Causes(ctx context.Context, s archive.Snapshot, r PageRequest, axis Axis) (Causes, error) {
	return Parts{{q, s, r}}.Causes(ctx, axis, 0)
}

// Causes groups the failed messages into at most 1,000 groups, or limit if that is more.
func (p Parts) Causes(ctx context.Context, axis Axis, limit int) (Causes, error) {
	var all Causes
	found, err := tally[CauseGroup, *causeCounter]{
		table: heavy.New(max(maxCauses, limit), func(into, from *CauseGroup) { into.Add(from) }),
		newCollector: func(part int, table *heavy.Table[CauseGroup], columns archive.Columns) *causeCounter {
			r := &p[part].Request
			c := &causeCounter{table: table, part: part, axis: axis, index: r.index(columns)}
			c.collector = r.visitEach(c.note, c.addSummary)
			return c
		},
		done: func(c *causeCounter) { all.Matched, all.Failed = all.Matched+c.matched, all.Failed+c.failed },
	}.run(ctx, p)
	all.Groups = make(map[Cause]*CauseGroup, len(found.entries))
	for _, e := range found.entries {
		all.Groups[causeOf(e.Key)] = &e.Payload
	}
	all.Other, all.Explain = unlisted(all.Failed, found.entries), found.explain
	return all, err
}

// causeCounter is one worker's share.
type causeCounter struct {
	collector
	table           *heavy.Table[CauseGroup]
	part            int
	axis            Axis
	index           indexReader
	key             []byte // scratch
	matched, failed uint64
}

// note counts the current message.
func (c *causeCounter) note(s *Scratch) {
	c.matched++
	var failed bool
	if c.key, failed = s.appendCause(c.key[:0]); !failed {
		return
	}
	c.failed++
	if e := c.table.Add(c.key, 1); e != nil {
		e.Payload.Part = c.part
		e.Payload.note(s, s.eventTime(), c.axis)
	}
}

// note adds the current message, whose $time is at.
func (g *CauseGroup) note(s *Scratch, at time.Time, axis Axis) {
	if g.isLatest(at, s.message.Seq()) {
		g.Example = s.message.Seq()
	}
	g.Timeline.note(at, axis)
	if name := s.failureReader().Publisher(); name != nil {
		g.addPublisher(name, 1)
	}
}

// appendCause appends the key of the current message's cause, if it has failed. Summaries store this key.
func (s *Scratch) appendCause(dst []byte) (_ []byte, failed bool) {
	f, p := s.failure()
	if p != present {
		return dst, false
	}
	return appendBytes(appendBytes(appendBytes(appendBytes(dst, f.Reason), f.Queue), f.Type), s.template(f)), true
}

// causeOf decodes a key.
func causeOf(key string) Cause {
	fields := keyFields(key)
	return Cause{fields.text(), fields.text(), fields.text(), fields.text()}
}
