package query

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// Facet is how the values of an operand are spread over the messages that match.
type Facet struct {
	Operand string
	// Values are the most frequent ones, by falling count.
	Values []FacetValue
	// Matched counts the messages, With those that have a value. One message may have several
	// values: the distinct elements of an array, or those under [*].
	Matched, With uint64
	// Other counts values that are not among Values.
	Other uint64
	// Tags counts the values by their type on the wire: several are a drift. Those of
	// properties are not in it.
	Tags map[byte]uint64
	// Bounded: there were too many distinct values, so a rare one may be missing from Values. The counts
	// of the listed values are exact all the same.
	Bounded  bool
	Complete bool
	Explain
}

// FacetValue is one value, as displayed, of one type.
type FacetValue struct {
	Text string
	// Cut: Text is only the beginning of longer values.
	Cut bool
	// Kind is KindInvalid and Tag 0 for properties. A field of the body has a Kind and no Tag.
	Kind  fieldtable.Kind
	Tag   byte
	Count uint64
	unit  fieldtable.Unit // of timestamps
	// inArray and redacted are set only for [Parts.Options].
	inArray, redacted bool
	// isField is set if Text is the name of a field of the operand's tables, and Tag its type. missed is set for a value that
	// a search has not found. Both are set only for [Parts.Browse].
	isField, missed bool
	depth           int // of a field: how many arrays lie around its table
}

// Type returns the name of the value's type, or "" for a property.
func (v FacetValue) Type() string {
	if v.Kind == fieldtable.KindInvalid {
		return ""
	}
	return v.Kind.String()
}

// Filter writes the condition that the facet's operand has this value, "" where the
// value is too long to be written out.
func (v FacetValue) Filter(operand string) string {
	switch {
	case v.Cut:
		return ""
	case v.isEmptyArray():
		return operand + " = " + string(appendWord(nil, emptyArray))
	case v.Tag != 0 || v.Kind != fieldtable.KindInvalid:
		return equal(operand, v.Kind, v.unit, v.Text)
	}
	if p, ok := propertyByName(strings.TrimPrefix(operand, "$")); ok {
		return p.equal(v.Text, v.unit)
	}
	return ""
}

const (
	// maxDistinct is how many values are counted separately, unless more are asked for.
	maxDistinct = 10_000
	// maxFacetText bounds what is kept of a value, in bytes.
	maxFacetText = 256
)

// AllOrNone is a limit for [Parts.Facet]: list every value, or none if the facet is Bounded. That never takes
// a second pass.
const AllOrNone = -1

// Facet counts the values of an operand, and returns the most frequent ones, at most limit.
func (p Parts) Facet(ctx context.Context, o *Operand, limit int) (Facet, error) {
	return p.facet(ctx, o, limit, false, nil)
}

func (p Parts) facet(ctx context.Context, o *Operand, limit int, forOptions bool, browsed *browsedValues) (Facet, error) {
	f := Facet{Operand: o.text, Tags: map[byte]uint64{}}
	var values, unreadable uint64
	found, err := tally[struct{}, *facetCounter]{
		table: heavy.New[struct{}](max(maxDistinct, limit), nil),
		once:  limit == AllOrNone,
		newCollector: func(part int, table *heavy.Table[struct{}], columns archive.Columns) *facetCounter {
			c := &facetCounter{table: table, forOptions: forOptions, browser: browsed.newBrowser()}
			c.valueCollector = newValueCollector(&p[part], o, columns, c.count)
			if browsed != nil && c.column != nil && o.IsBodyField() {
				c.outline = newOutlineReader(&p[part], columns, &o.condition)
			}
			return c
		},
		done: func(c *facetCounter) {
			f.Matched, f.With = f.Matched+c.matched, f.With+c.with
			values, unreadable = values+c.values, unreadable+c.unreadable
			browsed.add(c.browser)
			for tag, n := range c.tags {
				if n > 0 {
					f.Tags[byte(tag)] += n
				}
			}
		},
	}.run(ctx, p)
	f.Bounded, f.Complete, f.Explain = found.bounded, err == nil, found.explain
	f.Unreadable = unreadable
	if limit == AllOrNone {
		limit = len(found.entries)
	}
	f.Values = slices.Grow(f.Values, len(found.entries))
	for _, e := range found.entries {
		v := facetValueOf(e.Key)
		v.Count = e.Count
		f.Values = append(f.Values, v)
	}
	slices.SortStableFunc(f.Values, func(a, b FacetValue) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(a.Text, b.Text), cmp.Compare(a.Tag, b.Tag), cmp.Compare(b.Kind, a.Kind))
	})
	f.Values = f.Values[:min(limit, len(f.Values))]
	f.Other = unlisted(values, found.entries[:len(f.Values)])
	return f, err
}

// facetCounter is one worker's share.
type facetCounter struct {
	*valueCollector
	table  *heavy.Table[struct{}]
	key    []byte // scratch
	tags   [256]uint64
	values uint64
	// seen has the keys of one array.
	seen keySet
	// forOptions keeps apart what a click cannot select alike; see markKey.
	forOptions bool
	// browser is set for [Parts.Browse].
	browser *valueBrowser
}

func (c *facetCounter) count(s *Scratch, d *datum, times uint64) {
	if d.value != nil {
		c.tags[d.value.Tag()] += times
	}
	onlyTables := c.browser != nil && c.browse(s, d, times)
	if !onlyTables && d.isArray() && c.countElements(s, d, times) {
		return
	}
	c.key = c.appendValueKey(c.key[:0], s, d)
	c.markKey(d, false)
	c.addKey(d, times)
}

// addKey counts the key of d.
func (c *facetCounter) addKey(d *datum, times uint64) {
	if c.browser != nil && !c.browser.admits(d, c.key) {
		return
	}
	c.table.Add(c.key, times)
	c.values += times
}

// appendValueKey appends the key of a value: its text and four bytes for cut, kind, tag and unit.
func (o *operandReader) appendValueKey(dst []byte, s *Scratch, d *datum) []byte {
	var cut, tag byte
	var kind fieldtable.Kind
	var unit fieldtable.Unit
	text := s.displayed(d)
	if len(text) > maxFacetText {
		text, cut = text[:maxFacetText], keyCut
	}
	if d.value != nil {
		kind, tag = d.value.Kind(), d.value.Tag()
	} else if b := o.condition.body; b != nil && len(b.steps) > 0 {
		kind = d.jsonKind()
	}
	if d.class == classTime { // every other value is the same in sources of different dialects
		unit = o.dialect.TimestampUnit()
	}
	return appendKeyTraits(append(dst, text...), cut, kind, tag, unit)
}

func appendKeyTraits(text []byte, cut byte, kind fieldtable.Kind, tag byte, unit fieldtable.Unit) []byte {
	return append(text, cut, byte(kind), tag, byte(unit))
}

func valueKeyTraits(key []byte) (cut bool, kind fieldtable.Kind) {
	return key[len(key)-4] == 1, fieldtable.Kind(key[len(key)-3])
}

// facetValueOf decodes the key that appendValueKey has written.
func facetValueOf(key string) FacetValue {
	text, rest := key[:len(key)-4], key[len(key)-4:]
	if rest[0]&keyField != 0 {
		return FacetValue{Text: text, Tag: rest[2], isField: true, depth: int(rest[3])}
	}
	return FacetValue{
		Text: text, Cut: rest[0]&keyCut != 0, Kind: fieldtable.Kind(rest[1]), Tag: rest[2], unit: fieldtable.Unit(rest[3]),
		inArray: rest[0]&keyInArray != 0, redacted: rest[0]&keyRedacted != 0, missed: rest[0]&keyMissed != 0,
	}
}
