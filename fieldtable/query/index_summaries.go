package query

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// mostSummarized is how many kinds a summary has; of causes it has maxCauses. A summary is exact or left
// out: the messages of a segment with more are read instead.
const mostSummarized = 1024

// summarizer counts the messages of a segment by kind, by cause and over time, for its index.
type summarizer struct {
	segment archive.Segment
	names   *kindCounter
	// The keys of both tables are the names of the entries, as appendEntries takes them.
	kinds        *heavy.Table[kindSummary]
	causes       *heavy.Table[causeSummary]
	cause, key   []byte // scratch
	times        instants
	sizes, stamp []extreme
	hugeSize     bool
	truncated    bool // the cause of a message is unknown
}

type kindSummary struct {
	Kind
	received instants
	// timed and times are the same on the clock $time.
	timed Kind
	times instants
}

type causeSummary struct {
	CauseGroup
	times instants
}

func newSummarizer(r *PageRequest, s archive.Snapshot, g archive.Segment) *summarizer {
	return &summarizer{
		segment: g, names: newKindCounter(r, s, archive.Columns{}),
		kinds: heavy.New[kindSummary](mostSummarized, nil), causes: heavy.New[causeSummary](maxCauses, nil),
	}
}

// add adds the next message, which s has begun.
func (z *summarizer) add(s *Scratch, m archive.Message, shelvedShape uint16) {
	at, index := s.eventTime(), int32(len(z.sizes)) // #nosec G115 -- an index
	z.times.add(at)
	z.stamp = append(z.stamp, extreme{at.UnixNano(), index})
	z.sizes = append(z.sizes, extreme{int64(m.BodySize() & math.MaxInt64), index})
	z.hugeSize = z.hugeSize || m.BodySize() > math.MaxInt64
	if !z.causes.Overflowed() {
		z.addCause(s, at)
	}
	if !z.kinds.Overflowed() {
		z.addKind(m, at, shelvedShape)
	}
}

func (z *summarizer) addCause(s *Scratch, at time.Time) {
	_, p := s.failure()
	z.truncated = z.truncated || s.failed.reader.Truncated()
	if p != present {
		return
	}
	z.cause = s.appendCause(z.cause[:0])
	z.key = appendBytes(z.key[:0], z.cause)
	if e := z.causes.Add(z.key, 1); e != nil {
		e.Payload.note(s, at, Axis{})
		e.Payload.addText(s.cause().Masked, s.cause().Text)
		e.Payload.times.add(at)
	}
}

func (z *summarizer) addKind(m archive.Message, at time.Time, shelvedShape uint16) {
	z.names.readName(m)
	z.key = binary.AppendUvarint(appendBytes(z.key[:0], z.names.key), uint64(shelvedShape))
	if e := z.kinds.Add(z.key, 1); e != nil {
		second := m.Received().Truncate(time.Second)
		z.names.add(&e.Payload.Kind, m.Seq(), second, m.Marks().Damaged)
		e.Payload.received.add(second)

		second = time.Unix(0, at.UnixNano()).Truncate(time.Second) // as the operand has it
		z.names.add(&e.Payload.timed, m.Seq(), second, m.Marks().Damaged)
		e.Payload.times.add(second)
	}
}

// finish writes the sections. Entries are sorted, so that neighbouring segments compress well together.
func (z *summarizer) finish(section func(name string, data []byte)) {
	section(sectionTime, z.times.append(nil))
	section(sectionExtremes+"$time", appendExtremes(nil, z.stamp))
	if !z.hugeSize {
		section(sectionExtremes+"$size", appendExtremes(nil, z.sizes))
	}
	if !z.kinds.Overflowed() {
		appendKind := func(dst []byte, k *Kind, times *instants) []byte {
			return times.append(binary.AppendUvarint(binary.AppendUvarint(dst, k.Damaged), k.Newest-z.segment.First()))
		}
		section(sectionKinds, appendEntries(z.kinds, func(dst []byte, k *kindSummary) []byte { return appendKind(dst, &k.Kind, &k.received) }))
		section(sectionTimedKinds, appendEntries(z.kinds, func(dst []byte, k *kindSummary) []byte { return appendKind(dst, &k.timed, &k.times) }))
	}
	if !z.causes.Overflowed() && !z.truncated {
		section(sectionCauses, appendEntries(z.causes, func(dst []byte, g *causeSummary) []byte {
			dst = g.times.append(binary.AppendUvarint(dst, g.Example-z.segment.First()))
			dst = binary.AppendUvarint(binary.AppendUvarint(dst, g.Retried.Count), g.Retried.MostAttempts)
			dst = appendBytes(dst, g.Text)
			dst = appendCount(appendBytes(dst, g.reason), len(g.Publishers))
			for _, publisher := range slices.Sorted(maps.Keys(g.Publishers)) {
				dst = binary.AppendUvarint(appendBytes(dst, publisher), g.Publishers[publisher])
			}
			return dst
		}))
	}
}

// appendEntries writes the number of entries, all their names with the length before them, and then the rest
// of each. Names repeat from segment to segment, and compress better apart from the counts.
func appendEntries[P any](table *heavy.Table[P], appendRest func([]byte, *P) []byte) []byte {
	entries := table.Entries()
	slices.SortFunc(entries, func(a, b *heavy.Entry[P]) int { return strings.Compare(a.Key, b.Key) })
	var names, rest []byte
	for _, e := range entries {
		names, rest = append(names, e.Key...), appendRest(rest, &e.Payload)
	}
	return append(appendBytes(appendCount(nil, len(entries)), names), rest...)
}

// addSummary counts all messages of g by its index, if it can.
func (c *kindCounter) addSummary(g archive.Segment) bool {
	if c.summary == "" {
		return false
	}
	section := varints(c.index.section(g, c.summary))
	if section == nil {
		return false
	}
	n := section.count()
	for names := varints(section.bytes()); n > 0 && len(names) > 0; n-- {
		c.key = append(c.key[:0], names.bytes()...)
		damaged := section.uint()
		newest := g.First() + section.uint()
		received := readInstants(&section)
		c.matched += received.count
		if e := c.count(g.ShapeOfShelved(names.shape()), received.count); e != nil {
			e.Payload.Damaged += damaged
			c.addInstants(&e.Payload, newest, &received)
		}
	}
	return true
}

// addSummary counts all messages of g by its index, if it can.
func (c *causeCounter) addSummary(g archive.Segment) bool {
	section := varints(c.index.section(g, sectionCauses))
	if section == nil || !c.axis.inSeconds() {
		return false
	}
	c.matched += uint64(g.Len()) // #nosec G115 -- a length
	n := section.count()
	for names := varints(section.bytes()); n > 0 && len(names) > 0; n-- {
		example := g.First() + section.uint()
		times := readInstants(&section)
		retried := Retried{Count: section.uint(), MostAttempts: section.uint()}
		text := section.bytes()
		reason := section.bytes()
		c.failed += times.count
		e := c.table.Add(names.bytes(), times.count)
		for left := section.count(); left > 0 && len(section) > 0; left-- {
			publisher, count := section.bytes(), section.uint()
			if e != nil {
				e.Payload.addPublisher(publisher, count)
			}
		}
		if e == nil {
			continue
		}
		if e.Payload.isLatest(times.last, example) {
			e.Payload.Example, e.Payload.Part = example, c.part
		}
		e.Payload.addReason(reason)
		if e.Payload.Count == 0 {
			e.Payload.template = causeOf(e.Key, nil).Template
		}
		e.Payload.addText(nil, text)
		e.Payload.addInstants(&times, c.axis)
		e.Payload.Retried.add(retried)
	}
	return true
}

// instants collects the times of some messages for a summary: the first and the last exactly, and how many
// there are in each second.
type instants struct {
	span    Timeline
	seconds []int64
}

func (t *instants) add(at time.Time) {
	t.span.Add(Timeline{Count: 1, First: at, Last: at})
	t.seconds = append(t.seconds, at.Unix())
}

// append writes the count, the first time, the last one after it, and for each second its gap and its count.
func (t *instants) append(dst []byte) []byte {
	first, last := t.span.First, t.span.Last
	dst = binary.AppendVarint(binary.AppendUvarint(dst, t.span.Count), first.Unix())
	dst = appendCount(binary.AppendVarint(appendCount(dst, first.Nanosecond()), last.Unix()-first.Unix()), last.Nanosecond())
	var runs []byte
	slices.Sort(t.seconds)
	for before, rest := first.Unix(), t.seconds; len(rest) > 0 && first.Unix() != last.Unix(); {
		n, _ := slices.BinarySearch(rest, rest[0]+1)
		n = max(n, 1)
		runs = appendCount(binary.AppendVarint(runs, rest[0]-before), n)
		before = rest[0]
		rest = rest[n:]
	}
	return appendBytes(dst, runs)
}

// storedInstants is what instants has written.
type storedInstants struct {
	count       uint64
	first, last time.Time
	runs        varints // empty if all are in one second
}

func readInstants(v *varints) (t storedInstants) {
	t.count = v.uint()
	second := v.int()
	t.first = time.Unix(second, int64(v.count()))
	t.last = time.Unix(second+v.int(), int64(v.count()))
	t.runs = v.bytes()
	return t
}

// inSeconds reports whether all times of one second are in the same bar.
func (a Axis) inSeconds() bool { return a.Width%time.Second == 0 && a.Start.Nanosecond() == 0 }

// bar returns -1 before the first bar, and Bars after the last.
func (a Axis) bar(at time.Time) int {
	if since := at.Sub(a.Start); since >= 0 {
		return int(min(int64(since/a.Width), int64(a.Bars)))
	}
	return -1
}

// addBars is exact if the times or the axis are in whole seconds.
func addBars[T uint32 | uint64](bars []T, t *storedInstants, axis Axis) {
	if axis.Bars == 0 || axis.Width <= 0 {
		return
	}
	add := func(bar int, n uint64) {
		if bar >= 0 && bar < len(bars) {
			bars[bar] += T(n)
		}
	}
	if bar := axis.bar(t.first); len(t.runs) == 0 || bar == axis.bar(t.last) {
		add(bar, t.count)
		return
	}
	for second, runs := t.first.Unix(), t.runs; len(runs) > 0; {
		second += runs.int()
		add(axis.bar(time.Unix(second, 0)), runs.uint())
	}
}

func (t *Timeline) addInstants(times *storedInstants, axis Axis) {
	if len(t.Bars) == 0 {
		t.Bars = make([]uint64, axis.Bars)
	}
	t.Add(Timeline{Count: times.count, First: times.first, Last: times.last})
	addBars(t.Bars, times, axis)
}

// addSummary counts all messages of a segment by a section of its index, if it can.
func (t *Timeline) addSummary(section varints, axis Axis) bool {
	if section == nil || !axis.inSeconds() {
		return false
	}
	t.addInstants(new(readInstants(&section)), axis)
	return true
}
