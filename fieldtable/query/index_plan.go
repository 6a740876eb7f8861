package query

import (
	"encoding/binary"
	"fmt"
	"math/bits"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query/internal/wordset"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// withIndex puts the index before the plan of n, if it can tell anything.
func (p *planner) withIndex(n node, without plan) plan {
	index := p.request.index(p.columns)
	if _, ok := n.(*everywhere); ok && p.request.WholeWords && !index.columns.Indexed() {
		p.indexed = true
		return planConstant(isNo)
	} else if !index.columns.Indexed() {
		return without
	}
	w := &planWords{planner: p, index: index, without: without, words: sectionWords, odd: sectionDamage}
	switch n := n.(type) {
	case *everywhere:
		w.needle = wordset.Find([]byte(n.text), p.request.WholeWords, p.request.WholeWords)
		if p.request.WholeWords {
			w.without = planConstant(isNo)
		} else if n.phrase != nil {
			w.needle = n.phrase.needle()
		}
	case *condition:
		if ends := index.extremes(n); ends != nil && isOrdering(n.test) {
			p.indexed = true
			return &planExtremes{ends: ends, test: n.test, without: p.withSeconds(n, without)}
		}
		w.needle, w.condition = n.needle(), n
		if n.body != nil {
			w.words, w.odd = sectionBodyWords, sectionOddBodies
		} else if n.prop != nil {
			w.flag = int(wire.FlagOf(n.prop.name))
		}
		w.column, _ = without.(*planColumn)
	}
	// The index does not tell no from unknown, which matters under NOT.
	if w.needle.IsZero() || p.negated {
		return without
	}
	p.indexed, w.found = true, archive.ColumnName{Name: fmt.Sprint(w.words, w.needle), Dialect: index.dialect}
	return w
}

// beneathIndex returns the plan that has answered for the last segment, if that was not the index.
func beneathIndex(p plan) plan {
	if w, ok := p.(*planWords); ok && !w.used {
		return w.without
	}
	return p
}

// planWords leaves open only the zones that have the words of a condition.
type planWords struct {
	planner    *planner
	index      indexReader
	condition  *condition // nil: anywhere()
	flag       int        // of the property that it asks for
	needle     wordset.Needle
	words, odd string             // names of sections
	found      archive.ColumnName // under which the needle's zones are kept
	without    plan
	column     *planColumn // without, if it is one

	// Of the last segment. If used is false, without has answered for it.
	used      bool
	frequent  bool // a column has answered for it, although the index was there
	fewShapes bool // most of its messages lack the header
	zones     uint16
	others    []oddTruth
	union     truths
	undecided uint64
}

// oddTruth is a message that may match although the index does not have its words.
type oddTruth struct {
	index int
	truth truths
}

func (p *planWords) look(t *stretch) truths {
	if p.used = p.lookUp(t.segment); !p.used {
		return p.without.look(t)
	}
	p.fewShapes = p.zones != 0 && p.column != nil && p.column.shape.rare(t)
	return p.union
}

// lookUp reports whether the index answers better than a column.
func (p *planWords) lookUp(g archive.Segment) bool {
	// What was frequent in one segment is so in the next, and its words need not be looked up.
	if p.column != nil && (p.frequent || p.index.columns.Cached(g, p.column.reader.name)) && p.columnDecides(g) {
		return false
	}
	p.frequent = false
	odd := varints(p.index.section(g, p.odd))
	if odd == nil {
		return false
	}
	p.zones = p.zonesOf(g)
	p.others = p.others[:0]
	p.union = isNo
	p.undecided = 0
	if p.zones != 0 {
		p.union = openTruth
	}
	for i := odd.count(); len(odd) > 0; i++ {
		i += odd.count()
		flags := odd.count()
		if truth := p.ofOdd(flags, g, odd.shape()); truth != isNo && i < g.Len() {
			p.others = append(p.others, oddTruth{i, truth})
			p.union |= truth
			p.undecided++
		}
	}
	if p.column == nil || p.union&isOpen == 0 {
		return true
	}
	// A frequent value is better served by a column, even by one that has to be built.
	few := bits.OnesCount16(p.zones) <= wordset.Zones/2
	if p.columnDecides(g) {
		p.frequent = !few
		return false
	}
	return few || p.column.reader.stored(g) != nil
}

// zonesOf keeps the result and not the lists: a page asks one filter several times, and the next id is in other lists.
func (p *planWords) zonesOf(g archive.Segment) uint16 {
	return binary.LittleEndian.Uint16(p.index.columns.FromIndex(g, p.found, func() []byte {
		return binary.LittleEndian.AppendUint16(nil, p.needle.Zones(func(part int) []byte {
			return p.index.columns.ReadIndex(g, archive.ColumnName{Name: p.words + strconv.Itoa(part), Dialect: p.index.dialect})
		}))
	}))
}

func (p *planWords) columnDecides(g archive.Segment) bool {
	c := p.column.reader.stored(g)
	return c != nil && (!c.Keyed() || len(p.column.keys) > 0)
}

// ofOdd is the condition for an odd message that does not have its words.
func (p *planWords) ofOdd(flags int, g archive.Segment, shelvedShape uint16) truths {
	c := p.condition
	switch {
	case c == nil && flags&oddUnpacked != 0:
		return openTruth
	case c == nil && flags&oddAnywhere != 0:
		return noOrYes
	case c == nil:
		return isNo
	case c.body != nil && flags&oddNotJSON != 0 && len(c.body.steps) == 0:
		return isNo
	case c.body != nil && flags&oddNotJSON != 0:
		return anyTruth
	case c.body != nil:
		return openTruth
	case c.prop != nil && flags&(oddProperty*p.flag) != 0:
		return anyTruth
	case c.prop != nil:
		return isNo
	case flags&oddTable != 0:
		return anyTruth
	}
	shape := p.planner.snapshot.Shape(g.ShapeOfShelved(shelvedShape))
	if shape == nil {
		return openTruth
	}
	switch tag, found := shape.Tag(c.path.name); {
	case !found && shape.Damaged:
		return anyTruth
	case found && isContainerKind(p.index.dialect.Kind(tag)): // the damage may be in an element
		return openTruth
	case found && len(c.path.steps) == 0, !found && c.also == nil:
		return isNo
	}
	return openTruth
}

func (p *planWords) fill(out []truths) {
	if !p.used {
		p.without.fill(out)
		return
	}
	if p.fewShapes { // a zone without the header is not read
		p.column.shape.fill(out)
	} else {
		fillWith(out, openTruth)
	}
	start := func(zone int) int { return (zone*len(out) + wordset.Zones - 1) / wordset.Zones }
	for zone := range wordset.Zones {
		if p.zones&(1<<zone) == 0 {
			fillWith(out[start(zone):start(zone+1)], isNo)
		}
	}
	for _, other := range p.others {
		if p.zones&(1<<(other.index*wordset.Zones/len(out))) == 0 {
			out[other.index] = other.truth
		}
	}
}

// mostListed is how many values of an IN are looked up in the index.
const mostListed = 16

// needle returns what the index must have in a zone where c can be yes. It is zero if that is nothing.
func (c *condition) needle() wordset.Needle {
	for of := c; of != nil; of = of.also {
		if of.negate || (of.prop != nil && of.body == nil && !of.prop.hasWords()) || (of != c && of.body != nil) {
			return wordset.Needle{}
		}
	}
	switch test := c.test.(type) {
	case *comparison:
		if test.op == "=" {
			return c.needleOf(&test.to)
		}
	case *inList:
		if !test.not && len(test.values) <= mostListed {
			each := make([]wordset.Needle, len(test.values))
			for i := range each {
				each[i] = c.needleOf(&test.values[i])
			}
			return wordset.AnyOf(each...)
		}
	case *regularExpression:
		if c.body != nil && len(c.body.steps) == 0 {
			return test.needle()
		}
	case *bodyPhrase:
		return test.needle()
	case *likePattern:
		var all wordset.Needle
		for i := 0; i < len(test.pieces) && !test.not; i++ {
			all = all.And(wordset.Find(test.pieces[i].text, i == 0, i == len(test.pieces)-1))
		}
		return all
	}
	return wordset.Needle{}
}

func (p *property) hasWords() bool {
	return p.name == "exchange" || p.name == "routing_key" || (p.kind == propertyText && wire.FlagOf(p.name) != 0)
}

// needleOf is for a value that equals l.
func (c *condition) needleOf(l *literal) wordset.Needle {
	text := wordset.Find(l.text, true, true)
	switch {
	case l.isTime, l.unknownZone, l.spellsNested() && c.prop == nil:
		return wordset.Needle{}
	case l.kind == literalNumber && (c.body != nil || l.asWord || !isPlainInteger(l.text)):
		return wordset.Needle{}
	case l.kind != literalNumber:
		return text
	}
	either := []wordset.Needle{text}
	for of := c; of != nil; of = of.also {
		name := of.path.name
		if of.prop != nil {
			name = "$"
		}
		either = append(either, wordset.Has(irregular([]byte(name))))
	}
	return wordset.AnyOf(either...)
}

// WholeWordsFirst reports whether the filter looks anywhere for a text that the index can find as whole words,
// but cannot rule out as a part of longer ones. See PageRequest.WholeWords.
func (q *Filter) WholeWordsFirst() bool {
	text, ok := q.Searched()
	return ok && wordset.Find([]byte(text), false, false).IsZero() && !wordset.Find([]byte(text), true, true).IsZero()
}
