package query

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// mostSummarized is how many kinds a summary has. Of a segment with more, the messages are read.
const mostSummarized = 1024

// summarizer counts the messages of a segment by kind, by cause and over time, for its index.
type summarizer struct {
	segment      archive.Segment
	counter      *kindCounter
	kinds        map[kindKey]*kindSummary
	causes       Causes
	causeTimes   map[*CauseGroup]*instants
	times        instants
	sizes, stamp []extreme
	hugeSize     bool
}

type kindSummary struct {
	Kind
	received instants
}

func newSummarizer(r *PageRequest, s archive.Snapshot, g archive.Segment) *summarizer {
	return &summarizer{
		segment: g, counter: newKindCounter(r, s, archive.Columns{}), kinds: map[kindKey]*kindSummary{},
		causes: Causes{Groups: map[Cause]*CauseGroup{}}, causeTimes: map[*CauseGroup]*instants{},
	}
}

// add adds the next message, which s has begun.
func (z *summarizer) add(s *Scratch, m archive.Message, shelvedShape uint16) {
	at, index := s.eventTime(), int32(len(z.sizes)) // #nosec G115 -- an index
	z.times.add(at)
	z.stamp = append(z.stamp, extreme{at.UnixNano(), index})
	z.sizes = append(z.sizes, extreme{int64(m.BodySize() & math.MaxInt64), index})
	z.hugeSize = z.hugeSize || m.BodySize() > math.MaxInt64
	if g := z.causes.note(s, Axis{}); g != nil {
		if z.causeTimes[g] == nil {
			z.causeTimes[g] = new(instants)
		}
		z.causeTimes[g].add(at)
	}
	if len(z.kinds) > mostSummarized {
		return
	}
	key := z.counter.keyOf(m)
	key.shape = shelvedShape
	k := z.kinds[key]
	if k == nil {
		k = new(kindSummary)
		z.kinds[key] = k
	}
	second := m.Received().Truncate(time.Second)
	z.counter.add(&k.Kind, m.Seq(), second, m.Marks().Damaged)
	k.received.add(second)
}

// finish writes the sections. Entries are sorted, so that neighbouring segments compress well together.
func (z *summarizer) finish(section func(name string, data []byte)) {
	section(sectionTime, z.times.append(nil))
	if section(sectionExtremes+"$time", appendExtremes(nil, z.stamp)); !z.hugeSize {
		section(sectionExtremes+"$size", appendExtremes(nil, z.sizes))
	}
	if len(z.kinds) <= mostSummarized {
		entries := map[string][]byte{}
		for key, k := range z.kinds {
			var name []byte
			for _, v := range key.values {
				name = appendBytes(appendCount(name, bit(v.Set)+bit(v.Cut)), v.Text)
			}
			entry := binary.AppendUvarint(binary.AppendUvarint(nil, k.Damaged), k.Newest-z.segment.First())
			entries[string(binary.AppendUvarint(appendBytes(nil, name), uint64(key.shape)))] = k.received.append(entry)
		}
		section(sectionKinds, appendEntries(entries))
	}
	if z.causes.Other == 0 {
		entries := map[string][]byte{}
		for c, g := range z.causes.Groups {
			name := appendBytes(appendBytes(appendBytes(appendBytes(nil, c.Reason), c.Queue), c.Type), c.Template)
			entry := appendCount(z.causeTimes[g].append(binary.AppendUvarint(nil, g.Example-z.segment.First())), len(g.Publishers))
			for _, publisher := range slices.Sorted(maps.Keys(g.Publishers)) {
				entry = binary.AppendUvarint(appendBytes(entry, publisher), g.Publishers[publisher])
			}
			entries[string(appendBytes(nil, name))] = entry
		}
		section(sectionCauses, appendEntries(entries))
	}
}

func bit(b bool) int {
	if b {
		return 1
	}
	return 0
}

// appendEntries writes the number of entries, all their names with the length before them, and then the rest
// of each. Names repeat from segment to segment, and compress better apart from the counts.
func appendEntries(entries map[string][]byte) []byte {
	var names, rest []byte
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		names, rest = append(names, name...), append(rest, entries[name]...)
	}
	return append(appendBytes(appendCount(nil, len(entries)), names), rest...)
}

// addSummary counts all messages of g by its index, if it can.
func (c *kindCounter) addSummary(g archive.Segment) bool {
	axis := Axis{c.start, c.width, c.bars}
	section := varints(c.index.section(g, sectionKinds))
	if section == nil {
		return false
	}
	n := section.count()
	for names := varints(section.bytes()); n > 0 && len(names) > 0; n-- {
		name, shape := names.bytes(), g.ShapeOfShelved(names.shape())
		damaged, newest, received := section.uint(), g.First()+section.uint(), readInstants(&section)
		c.matched += received.count
		k := c.summarizedKind(shape, name)
		if k == nil {
			c.other += received.count
			continue
		}
		if k.Count, k.Damaged = k.Count+received.count, k.Damaged+damaged; k.First.IsZero() || received.first.Before(k.First) {
			k.First = received.first
		}
		k.seen(received.last, newest)
		addBars(k.Bars, &received, axis)
	}
	return true
}

func (c *kindCounter) summarizedKind(shape uint16, name varints) *Kind {
	c.key = append(binary.BigEndian.AppendUint16(c.key[:0], shape), name...)
	k := c.summarized[string(c.key)]
	if k == nil {
		key := kindKey{shape: shape}
		for i := range key.values {
			flags := name.count()
			key.values[i] = KindValue{Set: flags > 0, Cut: flags > 1, Text: string(name.bytes())}
		}
		if k = c.kind(key); k != nil {
			c.summarized[string(c.key)] = k
		}
	}
	return k
}

// causeSummaries adds segments to Causes by their indexes.
type causeSummaries struct {
	index indexReader
	into  *Causes
	axis  Axis
	known map[string]*CauseGroup // by its name in a summary
}

func (c *causeSummaries) add(g archive.Segment) bool {
	section := varints(c.index.section(g, sectionCauses))
	if section == nil || !c.axis.inSeconds() {
		return false
	}
	c.into.Matched += uint64(g.Len()) // #nosec G115 -- a length
	n := section.count()
	for names := varints(section.bytes()); n > 0 && len(names) > 0; n-- {
		group, example, times := c.group(names.bytes()), g.First()+section.uint(), readInstants(&section)
		if c.into.Failed += times.count; group == nil {
			c.into.Other += times.count
			group = new(CauseGroup)
		}
		if group.isLatest(times.last, example) {
			group.Example = example
		}
		group.addInstants(&times, c.axis)
		for left := section.count(); left > 0 && len(section) > 0; left-- {
			group.addPublisher(section.bytes(), section.uint())
		}
	}
	return true
}

// group returns nil if there are too many.
func (c *causeSummaries) group(name []byte) *CauseGroup {
	g := c.known[string(name)]
	if g == nil {
		fields := varints(name)
		cause := Cause{string(fields.bytes()), string(fields.bytes()), string(fields.bytes()), string(fields.bytes())}
		if g = c.into.Groups[cause]; g == nil && len(c.into.Groups) == maxCauses {
			return nil
		} else if g == nil {
			g = new(CauseGroup)
		}
		c.into.Groups[cause], c.known[string(name)] = g, g
	}
	return g
}
