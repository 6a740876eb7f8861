package query

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// extremesKept is how many of a segment's largest and smallest values the index has. It is more than a page
// of the API, so that a sort needs no other message.
const extremesKept = 64

// extreme is the value of $size or $time of one message.
type extreme struct {
	value int64
	index int32
}

// appendExtremes writes the largest values and then the smallest ones, each in the order of a sort.
func appendExtremes(dst []byte, all []extreme) []byte {
	for _, sign := range []int{-1, 1} {
		slices.SortFunc(all, func(a, b extreme) int {
			return cmp.Or(sign*cmp.Compare(a.value, b.value), cmp.Compare(b.index, a.index))
		})
		var list []byte
		last := int64(0)
		for _, e := range all[:min(len(all), extremesKept)] {
			list, last = appendCount(binary.AppendVarint(list, e.value-last), int(e.index)), e.value
		}
		dst = appendBytes(dst, list)
	}
	return dst
}

// extremesReader reads those of one operand.
type extremesReader struct {
	index   indexReader
	section string
	isTime  bool
	list    [2][]extreme
	datum   datum
}

// extremes returns nil for an operand that has none.
func (x indexReader) extremes(c *condition) *extremesReader {
	if !x.columns.Indexed() || c.prop == nil || (c.prop.name != "size" && c.prop.name != "time") {
		return nil
	}
	return &extremesReader{index: x, section: sectionExtremes + c.operand(), isTime: c.prop.name == "time"}
}

// of returns the largest or the smallest values of g, at most so many; none if it has no index.
func (r *extremesReader) of(g archive.Segment, largest bool, most int) []extreme {
	section := varints(r.index.section(g, r.section))
	list, into := varints(section.bytes()), &r.list[0]
	if !largest {
		list, into = section.bytes(), &r.list[1]
	}
	*into = (*into)[:0]
	for value := int64(0); len(list) > 0 && len(*into) < most; {
		value += list.int()
		*into = append(*into, extreme{value, int32(min(list.count(), g.Len()-1))}) // #nosec G115 -- an index
	}
	return *into
}

// load returns e as its property has it, valid until the next call.
func (r *extremesReader) load(e extreme) *datum {
	r.datum = (datum{class: classInt, int: e.value})
	if r.isTime {
		r.datum.setInstant(e.value)
	}
	return &r.datum
}

func isOrdering(p predicate) bool {
	c, ok := p.(*comparison)
	return ok && c.op != "=" && c.op != "<>"
}

// planExtremes answers <, <=, > and >= for a segment whose messages all lie on one side, but for its extremes.
type planExtremes struct {
	ends    *extremesReader
	test    predicate
	without plan

	rest   truths // of the messages that are not listed; 0: without has answered
	listed [2][]extreme
}

func (p *planExtremes) of(e extreme) truths { return p.test.holds(nil, p.ends.load(e)) }

func (p *planExtremes) look(t *stretch) truths {
	for _, most := range []int{1, extremesKept} {
		high, low := p.ends.of(t.segment, true, most), p.ends.of(t.segment, false, most)
		if len(high) == 0 || len(low) == 0 {
			break
		}
		if p.rest, p.listed = p.of(high[len(high)-1]), [2][]extreme{high, low}; p.rest == p.of(low[len(low)-1]) {
			return p.rest | p.of(high[0]) | p.of(low[0])
		}
	}
	p.rest = 0
	return p.without.look(t)
}

func (p *planExtremes) fill(out []truths) {
	if p.rest == 0 {
		p.without.fill(out)
		return
	}
	fillWith(out, p.rest)
	for _, list := range p.listed {
		for _, e := range list {
			out[e.index] = p.of(e)
		}
	}
}

// byExtremes takes the matches of a segment from the first of its values, and reads the others only if they
// can be on the page. It reports whether the segment has an index.
func (c *topCollector) byExtremes(g archive.Segment, matches []int32) bool {
	if c.ends == nil {
		return false
	}
	listed := c.ends.of(g, c.descending, extremesKept)
	if len(listed) == 0 {
		return false
	}
	var taken, unread []int32
	done := false
	for _, e := range listed {
		seq := g.First() + uint64(e.index) // #nosec G115 -- an index
		key := newSortKey(c.ends.load(e), c.digits[:0])
		if done = c.isBehind(seq, &key); done {
			break
		}
		if _, matched := slices.BinarySearch(matches, e.index); !matched {
			continue
		}
		taken = append(taken, e.index)
		if len(c.others) > 0 {
			c.message(g.At(int(e.index)))
		} else {
			c.matched++
			c.add(seq, &key)
		}
		if c.last == nil && len(c.rows) >= c.limit {
			c.cut()
		}
	}
	if !done {
		c.cut()
		last := listed[len(listed)-1]
		done = c.isBehind(g.First()+uint64(last.index), new(newSortKey(c.ends.load(last), c.digits[:0]))) // #nosec G115 -- an index
	}
	if done {
		c.matched += uint64(len(matches) - len(taken)) // #nosec G115 -- taken are among the matches
		return true
	}
	for _, i := range matches {
		if !slices.Contains(taken, i) {
			unread = append(unread, i)
		}
	}
	showEach(c, g, unread)
	return true
}
