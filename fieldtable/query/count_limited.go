package query

import (
	"encoding/binary"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Limits asks a scan for [Explain.Limited].
type Limits struct {
	// Values are those that decide the answer beside the filter.
	Values []*Operand
}

// limitCounter is one worker's share of [Explain.Limited]. The zero value counts nothing.
type limitCounter struct {
	filter  *Filter    // nil unless it may read a body
	asText  bool       // see Filter.readsBodyAsText
	values  []*Operand // those that may read a body
	request *PageRequest
	// index is the zero value unless only a failure that a body records can meet a limit.
	index   indexReader
	scratch Scratch
	n       uint64

	// cache has the filter's share of each segment of a history, so that asking again reads no message.
	cache matchCache
	told  bool // it has answered for the current segment
}

func (r *PageRequest) limitCounter(x *Matcher, columns archive.Columns) (c limitCounter) {
	if r.Limits == nil {
		return c
	}

	q := x.filter
	c.request = r
	if q.MayReadBody() {
		c.filter = q
		c.asText = q.readsBodyAsText()
		if c.cache = r.matchCache(x, columns); c.cache.enabled() {
			c.cache.name.Name = "limited " + c.cache.name.Name
		}
	}
	c.values = slices.DeleteFunc(slices.Clone(r.Limits.Values), func(o *Operand) bool { return o == nil || !o.MayReadBody() })

	namesBody := func(o *Operand) bool { return o.condition.namesBody() }
	if !mayReadBody(q.root, (*condition).namesBody) && !slices.ContainsFunc(c.values, namesBody) {
		c.index = r.index(columns)
	}
	return c
}

// mayMeet is false for a segment that has a summary of causes, since one with a truncated failure has none.
func (c *limitCounter) mayMeet(g archive.Segment) bool {
	return c.index.section(g, sectionCauses) == nil
}

// begin adds the filter's share of t, if an earlier question has left it.
func (c *limitCounter) begin(t *stretch) {
	c.told = false
	if !c.cache.enabled() || !t.whole() {
		return
	}
	if kept := varints(c.cache.get(t.segment)); kept != nil {
		c.n += kept.uint()
		c.told = true
	}
}

// remember keeps the filter's share of a whole segment.
func (c *limitCounter) remember(g archive.Segment, n uint64) {
	if c.cache.enabled() && c.readsUndecided(g) {
		c.cache.columns.FromIndex(g, c.cache.name, func() []byte { return binary.AppendUvarint(nil, n) })
	}
}

// readsUndecided reports whether the messages of g that columns leave undecided have to be read, to tell why.
func (c *limitCounter) readsUndecided(g archive.Segment) bool {
	return c.filter != nil && !c.told && c.mayMeet(g)
}

// addUndecided takes the message that the filter has just read into s.
func (c *limitCounter) addUndecided(s *Scratch) {
	if c.filter != nil && !c.told && s.metBodyLimit(func() bool { return c.asText }) {
		c.n++
	}
}

// addMatch looks at the values of m.
func (c *limitCounter) addMatch(m archive.Message) {
	d := c.request.Dialect
	if d == nil {
		d = c.request.ArchiveDialect
	}
	if slices.ContainsFunc(c.values, func(o *Operand) bool { return o.StopsAtLimit(m, d, &c.scratch) }) {
		c.n++
	}
}

// valueReader is a collector that reads the values of [Limits] itself.
type valueReader interface{ unreadableValues() uint64 }

// watch calls collect, which shows messages to a collector. It reports whether a value of these may have met a limit.
func (c *limitCounter) watch(of collector, collect func()) bool {
	reader, reads := of.(valueReader)
	if len(c.values) == 0 || !reads {
		collect()
		return len(c.values) > 0
	}

	before := reader.unreadableValues()
	collect()
	return reader.unreadableValues() > before
}

// showMessage hands a match to the collector.
func (w *scanWorker) showMessage(m archive.Message) {
	if w.limits.watch(w.collector, func() { w.collector.message(m) }) {
		w.limits.addMatch(m)
	}
}

// showSegment hands the matches of a segment to the collector.
func (w *scanWorker) showSegment(g archive.Segment, matches []int32) {
	if w.limits.watch(w.collector, func() { w.collector.segment(g, matches) }) && w.limits.mayMeet(g) {
		for m := range messagesAt(g, matches) {
			w.limits.addMatch(m)
		}
	}
}

// decide is [Matcher.at], and notes whether a limit has left the message undecided.
func (w *scanWorker) decide(t *stretch, i int) (_ truths, read bool) {
	before := w.scanned
	truth, read := w.at(w.snapshot, t, i, w.request)
	if w.scanned > before && truth.verdict() == Damaged {
		w.limits.addUndecided(&w.scratch)
	}
	return truth, read
}

// reopenUndecided has the candidates read that columns leave undecided.
func (w *scanWorker) reopenUndecided(all []truths, candidates []int32) {
	for _, i := range candidates {
		if all[i] != isYes {
			all[i] |= isOpen
			w.answers.union |= isOpen
		}
	}
}
