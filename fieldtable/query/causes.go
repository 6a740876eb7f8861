package query

import (
	"context"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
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
}

// Add adds other messages of the same cause. It reports whether their example replaced g's.
func (g *CauseGroup) Add(other *CauseGroup) (newer bool) {
	if newer = g.isLatest(other.Last, other.Example); newer {
		g.Example = other.Example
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
	// of them that are in no group because there were too many causes.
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
	var parts []*Causes
	explain, err := q.scan(ctx, s, r, func(columns archive.Columns) collector {
		part := &Causes{Groups: map[Cause]*CauseGroup{}}
		parts = append(parts, part)
		summaries := causeSummaries{index: r.index(columns), into: part, axis: axis, known: map[string]*CauseGroup{}}
		return r.visitEach(func(s *Scratch) { part.note(s, axis) }, summaries.add)
	})
	all := Causes{Groups: map[Cause]*CauseGroup{}, Explain: explain}
	for _, part := range parts {
		all.Matched, all.Failed, all.Other = all.Matched+part.Matched, all.Failed+part.Failed, all.Other+part.Other
		for cause, group := range part.Groups {
			if known := all.Groups[cause]; known != nil {
				known.Add(group)
			} else {
				all.Groups[cause] = group
			}
		}
	}
	return all, err
}

// note counts the current message, and returns its group if it is in one.
func (c *Causes) note(s *Scratch, axis Axis) *CauseGroup {
	c.Matched++
	f, p := s.failure()
	if p != present {
		return nil
	}
	c.Failed++
	template := s.template(f)
	g := c.Groups[Cause{string(f.Reason), string(f.Queue), string(f.Type), string(template)}]
	if g == nil {
		if len(c.Groups) == maxCauses {
			c.Other++
			return nil
		}
		g = new(CauseGroup)
		c.Groups[Cause{string(f.Reason), string(f.Queue), string(f.Type), string(template)}] = g
	}
	at := s.eventTime()
	if g.isLatest(at, s.message.Seq()) {
		g.Example = s.message.Seq()
	}
	g.Timeline.note(at, axis)
	if name := s.failureReader().Publisher(); name != nil {
		g.addPublisher(name, 1)
	}
	return g
}
