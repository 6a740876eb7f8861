package query

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// Cause names a group of failed messages: those of one defect in one queue, or those with one value. An empty field
// is absent.
type Cause struct {
	// Type and Template are those of the innermost exception; the template is its masked message. If the
	// messages of an exception have several reasons, Reason is the first in the alphabet.
	Reason, Queue, Type, Template string
	// ID and Site are $failure.cause and $failure.site. Task is Celery's, for a failure without an exception.
	ID, Site, Task string
	// Condition is set for the group of a value, and selects the failed messages that have it. Value is the value as
	// displayed, and ValueType its type. HasValue is false for the group of the messages without one.
	Condition, Value, ValueType string
	HasValue                    bool
}

// Filter returns the condition that exactly the messages of this group match.
func (c Cause) Filter() string {
	is := func(field, text string) string {
		return KindValue{Text: text, Set: text != ""}.Filter("$failure." + field)
	}
	if c.Condition != "" {
		return c.Condition
	}
	return is("cause", c.ID) + " AND " + is("queue", c.Queue)
}

// SharedText returns the Text of two groups of this cause together.
func (c Cause) SharedText(a, b string) string { return failure.SharedText(c.Template, a, []byte(b)) }

// Compare orders groups of the same size.
func (c Cause) Compare(other Cause) int {
	return cmp.Or(strings.Compare(c.Reason, other.Reason), strings.Compare(c.Queue, other.Queue),
		strings.Compare(c.Type, other.Type), strings.Compare(c.Template, other.Template), strings.Compare(c.Site, other.Site),
		strings.Compare(c.ID, other.ID), strings.Compare(c.Condition, other.Condition))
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
	// Text is the cause's template with the values that all of these messages share.
	Text string

	reason, template string
}

// Add adds other messages of the same cause. It reports whether their example replaced g's.
func (g *CauseGroup) Add(other *CauseGroup) (newer bool) {
	if newer = g.isLatest(other.Last, other.Example); newer {
		g.Example, g.Part = other.Example, other.Part
	}
	g.Timeline.Add(other.Timeline)
	g.addReason([]byte(other.reason))
	g.template = cmp.Or(g.template, other.template)
	g.Text = failure.SharedText(g.template, g.Text, []byte(other.Text))
	for name, n := range other.Publishers {
		g.addPublisher([]byte(name), n)
	}
	return newer
}

func (g *CauseGroup) isLatest(at time.Time, seq uint64) bool {
	return g.Count == 0 || at.After(g.Last) || (at.Equal(g.Last) && seq > g.Example)
}

func (g *CauseGroup) addText(template, text []byte) {
	if g.template == "" {
		g.template = string(template)
	}
	g.Text = failure.SharedText(g.template, g.Text, text)
}

func (g *CauseGroup) addReason(reason []byte) {
	if len(reason) > 0 && (g.reason == "" || string(reason) < g.reason) {
		g.reason = string(reason)
	}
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
	// Ungrouped counts those of Other whose value forms no group.
	Ungrouped uint64
	// Truncated counts the matches that are in no group because too little of the body is stored to tell the cause, or
	// whether they have failed. Unrecorded counts those that record no failure.
	Truncated, Unrecorded uint64
	Explain
}

// These limit the memory of one worker to about 3 MiB.
const (
	maxCauses        = 1000
	maxPublishers    = 16
	maxPublisherName = 80
)

// Causes groups the failed messages into at most 1,000 groups, or limit if that is more. With an operand,
// it groups them by its values instead; a message whose value is unreadable, long, a table or an array is in none.
func (p Parts) Causes(ctx context.Context, by *Operand, axis Axis, limit int) (Causes, error) {
	var all Causes
	var causeless, undecided, lost uint64
	found, err := tally[CauseGroup, *causeCounter]{
		table: heavy.New(max(maxCauses, limit), func(into, from *CauseGroup) { into.Add(from) }),
		newCollector: func(part int, table *heavy.Table[CauseGroup], columns archive.Columns) *causeCounter {
			r := &p[part].Request
			c := &causeCounter{request: r, table: table, part: part, axis: axis, index: r.index(columns)}
			c.grouper = newGrouper(by, r)
			c.collector = r.visitEach(c.note, c.addSummary)
			if by != nil { // summaries know causes only
				c.collector = r.visitEach(c.note, nil)
			}
			return c
		},
		done: func(c *causeCounter) {
			all.Matched += c.matched
			all.Failed += c.failed
			all.Ungrouped += c.ungrouped
			causeless += c.causeless
			undecided += c.undecided
			lost += c.lost
		},
	}.run(ctx, p)
	all.Groups = make(map[Cause]*CauseGroup, len(found.entries))
	for _, e := range found.entries {
		cause := causeOf(e.Key, by)
		if by == nil {
			cause.Reason = e.Payload.reason
		}
		all.Groups[cause] = &e.Payload
	}
	all.Other = all.Ungrouped + unlisted(all.Failed-causeless-all.Ungrouped, found.entries)
	all.Truncated = causeless + undecided
	all.Unrecorded = all.Matched - all.Failed - undecided - lost
	all.Explain = found.explain
	return all, err
}

// causeCounter is one worker's share.
type causeCounter struct {
	collector
	request         *PageRequest
	table           *heavy.Table[CauseGroup]
	part            int
	axis            Axis
	index           indexReader
	grouper         *grouper
	matched, failed uint64
	ungrouped       uint64
	// Of the messages with a truncated record, the causeless have failed, and the undecided may have.
	causeless, undecided uint64
	// Nobody knows whether the messages that a damaged disk has lost had failed.
	lost uint64
}

// note counts the current message.
func (c *causeCounter) note(s *Scratch) {
	c.matched++
	if s.message.Lost() {
		c.lost++
		return
	}
	if _, p := s.failure(); p != present {
		if s.failed.reader.Truncated() {
			c.undecided++
		}
		return
	}

	c.failed++
	byCause := c.grouper.by == nil
	if byCause && s.failed.reader.Truncated() {
		c.causeless++
	}

	keys := c.grouper.keys(s)
	if !byCause && len(keys) == 0 {
		c.ungrouped++
	}
	for _, key := range keys {
		if e := c.table.Add(key, 1); e != nil {
			e.Payload.Part = c.part
			e.Payload.note(s, c.request.timeOf(s), c.axis)
			if byCause {
				e.Payload.addText(s.cause().Masked, s.cause().Text)
			}
		}
	}
}

// note adds the current message, whose $time is at, or zero if it is omitted.
func (g *CauseGroup) note(s *Scratch, at time.Time, axis Axis) {
	if g.isLatest(at, s.message.Seq()) {
		g.Example = s.message.Seq()
	}
	g.Timeline.note(&s.message, at, axis)
	if f := s.failed.failure; f.TimeIsFirst {
		g.Retried.add(Retried{1, f.Attempts})
	}
	g.addReason(s.failed.failure.Reason)
	if name := s.failureReader().Publisher(); name != nil {
		g.addPublisher(name, 1)
	}
}

// IsCeleryTask reports whether these are the headers of a Celery task, failed or not.
func IsCeleryTask(headers fieldtable.Table) bool { return failure.IsCeleryTask(headers) }

// grouper finds the keys of the groups that a failed message is in.
type grouper struct {
	by *operandReader // nil: by cause
	// found has slices of buffer. Under [*] a message is in the group of each of its values.
	found   [][]byte
	buffer  []byte
	present bool
}

// maxGroupsOfMessage keeps the search for a repeated value short.
const maxGroupsOfMessage = 256

func newGrouper(by *Operand, r *PageRequest) *grouper {
	g := new(grouper)
	if by == nil {
		return g
	}
	g.by = new(newOperandReader(by, r, func(s *Scratch, d *datum) bool {
		g.present = g.present || d.class != classVoid
		if !d.isArray() {
			return g.add(s, d)
		}

		// The filter of a string also selects the arrays that have it. That of another value names its type.
		s.eachElement(d, false, func(element *datum) bool {
			_, isText := element.asText()
			return !isText || g.add(s, element)
		})
		return len(g.found) < maxGroupsOfMessage
	}))
	return g
}

// add puts the current message into the group of d, if a filter can name that.
func (g *grouper) add(s *Scratch, d *datum) (more bool) {
	start := len(g.buffer)
	if text, ok := d.asText(); ok && d.isBinary() && len(text) <= maxFacetText { // the filter of that string selects it
		g.buffer = appendKeyTraits(append(g.buffer, text...), 0, fieldtable.KindLongStr, 'S', 0)
	} else {
		g.buffer = g.by.appendValueKey(g.buffer, s, d)
	}

	key := g.buffer[start:]
	cut, kind := valueKeyTraits(key)
	nameable := !cut && !d.removed && kind != fieldtable.KindVoid && !isContainerKind(kind)
	if nameable && !slices.ContainsFunc(g.found, func(other []byte) bool { return bytes.Equal(other, key) }) {
		g.found = append(g.found, key)
	}
	return len(g.found) < maxGroupsOfMessage
}

// keys returns those of the current message, which has failed. They are valid until the next call. The messages
// without a value have the empty key.
func (g *grouper) keys(s *Scratch) [][]byte {
	g.found = g.found[:0]
	g.buffer = g.buffer[:0]
	g.present = false
	if g.by == nil && s.failed.reader.Truncated() {
		return nil
	}
	if g.by == nil {
		g.buffer = s.appendCause(g.buffer)
		g.found = append(g.found, g.buffer)
	} else if _, unreadable := g.by.read(s.message); !g.present && !unreadable {
		g.found = append(g.found, nil)
	}
	return g.found
}

// appendCause appends the key of the cause of the current message, which has failed. Summaries store this key.
func (s *Scratch) appendCause(dst []byte) []byte {
	c := s.cause()
	for _, field := range [...][]byte{c.ID, s.failed.failure.Queue, c.Type, c.Masked, c.Site, c.Task} {
		dst = appendBytes(dst, field)
	}
	return dst
}

// causeOf decodes a key.
func causeOf(key string, by *Operand) Cause {
	const failedAnd = "$failure.reason IS NOT NULL AND "
	switch {
	case by == nil:
		f := keyFields(key)
		return Cause{ID: f.text(), Queue: f.text(), Type: f.text(), Template: f.text(), Site: f.text(), Task: f.text()}
	case key == "":
		return Cause{Condition: failedAnd + by.text + " IS NULL"}
	}
	v := facetValueOf(key)
	return Cause{Condition: failedAnd + v.exactFilter(by.text), Value: v.Text, ValueType: v.Type(), HasValue: true}
}

// exactFilter is Filter without the equal values of other types: 3 also matches the int64 3 and the text "3".
func (v FacetValue) exactFilter(operand string) string {
	is := v.Filter(operand)
	if v.Kind == fieldtable.KindInvalid || v.Kind == fieldtable.KindLongStr {
		return is
	}
	return is + " AND type(" + operand + ") = " + v.Type()
}

// CeleryTaskInBody is a filter for the tasks in version 1 of Celery's protocol, which have no header of their own.
const CeleryTaskInBody = "$body.task IS NOT NULL AND $body.id IS NOT NULL AND ($body.args IS NOT NULL OR $body.kwargs IS NOT NULL)"
