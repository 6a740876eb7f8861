package query

import (
	"github.com/headerglass/headerglass/fieldtable/query/internal/wordset"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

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
