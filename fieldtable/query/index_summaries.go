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
		z.addKind(m, shelvedShape)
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

func (z *summarizer) addKind(m archive.Message, shelvedShape uint16) {
	z.names.readName(m)
	z.key = binary.AppendUvarint(appendBytes(z.key[:0], z.names.key), uint64(shelvedShape))
	if e := z.kinds.Add(z.key, 1); e != nil {
		second := m.Received().Truncate(time.Second)
		z.names.add(&e.Payload.Kind, m.Seq(), second, m.Marks().Damaged)
		e.Payload.received.add(second)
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
		section(sectionKinds, appendEntries(z.kinds, func(dst []byte, k *kindSummary) []byte {
			return k.received.append(binary.AppendUvarint(binary.AppendUvarint(dst, k.Damaged), k.Newest-z.segment.First()))
		}))
	}
	if !z.causes.Overflowed() && !z.truncated {
		section(sectionCauses, appendEntries(z.causes, func(dst []byte, g *causeSummary) []byte {
			dst = g.times.append(binary.AppendUvarint(dst, g.Example-z.segment.First()))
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
	section := varints(c.index.section(g, sectionKinds))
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
	}
	return true
}
