package query

import (
	"bytes"
	"hash/maphash"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/heavy"
)

// browsedValues is what [Parts.Browse] adds to a count of values: a search, the fields of tables, and the extent of numbers.
// Its methods do nothing on nil.
type browsedValues struct {
	search string
	// chosen has the texts of the values that the filter names. They are counted even if the search misses them.
	chosen  map[string]bool
	hasEach bool

	numbers extent
	// hasJSON is set if a value is a JSON object or array, or a text that may hold one.
	hasJSON bool
}

// valueBrowser is one worker's share of browsedValues.
type valueBrowser struct {
	of      *browsedValues
	finder  *finder // nil without a search
	numbers extent
	hasJSON bool

	// inMessage makes a count under [*] the number of messages, also where one has a value in several elements.
	inMessage keySet
	// lastFields are the previous value's fields. The next one mostly has the same, which saves the look-ups.
	lastFields []countedField
	field      int    // the index in lastFields
	text       []byte // scratch
	// redacted is the message, if a part of the current value was removed from it.
	redacted *archive.Message
}

func (v *browsedValues) newBrowser() *valueBrowser {
	if v == nil {
		return nil
	}

	b := &valueBrowser{of: v}
	if v.search != "" {
		b.finder = new(newFoldingFinder(v.search))
	}
	return b
}

func (v *browsedValues) add(b *valueBrowser) {
	if v != nil {
		v.numbers.merge(&b.numbers)
		v.hasJSON = v.hasJSON || b.hasJSON
	}
}

// browse is called for each value of the operand, before its keys are counted. It reports whether the value is an array
// that has nothing but tables, and so no element to count.
func (c *facetCounter) browse(s *Scratch, d *datum, times uint64) (onlyTables bool) {
	if isFirstOfMessage := *c.n == 1; isFirstOfMessage {
		c.browser.inMessage.reset()
	}
	if d.value == nil {
		c.browser.hasJSON = c.browser.hasJSON || beginsLikeJSON(d.bytes)
		return false
	}
	if !d.nested() {
		return false
	}

	c.browser.field = 0
	c.browser.redacted = nil
	if d.removed {
		c.browser.redacted = &s.message
	}
	return c.countFields(d.value, 0, times)
}

// countFields counts the names in a table, or in the tables of an array. Anything deeper than fieldtable.MaxDepth is read
// as damage, which ends the recursion. It runs for every match, and a fieldWalker would take twice as long.
func (c *facetCounter) countFields(v *fieldtable.Value, depth byte, times uint64) (onlyTables bool) {
	if array, ok := v.Array(); ok {
		onlyTables = len(v.Raw()) > 0
		for scan := array.Scan(); scan.Next(); {
			element := scan.Value()
			onlyTables = isContainer(&element) && c.countFields(&element, depth+1, times) && onlyTables
		}
		return onlyTables
	}

	// A field's tag follows its name. Reading it from there is much cheaper than making its Value.
	table, _ := v.Table()
	scan := table.Scan()
	raw, first := v.Raw(), scan.Offset()
	for at := first; scan.Next(); at = scan.Offset() {
		if c.browser.admitsField(&scan) {
			name := scan.Name()
			c.addField(name, fieldTraits(raw[at-first+1+len(name)], depth), times)
		}
	}
	return true
}

// admitsField leaves out what a search misses, and the asterisks that a redacted table has for names.
func (b *valueBrowser) admitsField(scan *fieldtable.Scanner) bool {
	if b.redacted == nil && b.finder == nil {
		return true
	}
	if b.redacted != nil && isNameRedacted(b.redacted, new(scan.Field())) {
		return false
	}
	return b.finds(scan.Name())
}

func (b *valueBrowser) finds(name []byte) bool { return b.finder == nil || b.finder.in(name) }

// fieldTraits follow a field's name in its key. depth is how many arrays lie around its table.
func fieldTraits(tag, depth byte) [traitBytes]byte { return [traitBytes]byte{keyField, 0, tag, depth} }

// rememberedFields bounds lastFields.
const rememberedFields = 64

// countedField is a field with its entry, which is nil if the table does not keep it.
type countedField struct {
	name   string
	traits [traitBytes]byte
	entry  *heavy.Entry[struct{}]
}

func (c *facetCounter) addField(name []byte, traits [traitBytes]byte, times uint64) {
	b := c.browser
	i := b.field
	b.field++
	c.values += times

	if i < len(b.lastFields) {
		if last := &b.lastFields[i]; last.entry != nil && last.traits == traits && last.name == string(name) {
			last.entry.Count += times
			return
		}
	}

	c.key = append(append(c.key[:0], name...), traits[:]...)
	counted := countedField{traits: traits, entry: c.table.Add(c.key, times)}
	if counted.entry != nil {
		counted.name = counted.entry.Key[:len(name)]
	}
	if i < rememberedFields {
		b.lastFields = append(b.lastFields[:i], counted)
	}
}

// admits reports whether the key of d is counted, and marks it if only its choice keeps it there.
func (b *valueBrowser) admits(d *datum, key []byte) bool {
	text := key[:len(key)-traitBytes]
	flags := &key[len(key)-traitBytes]

	switch {
	case d.class == classVoid || *flags&keyRedacted != 0:
	case b.finder == nil:
		b.numbers.add(d, text)
	default:
		whole := b.searchedText(d, text)
		if b.finder.in(whole) {
			break
		}
		if !b.of.chosen[string(whole)] {
			return false
		}
		*flags |= keyMissed
	}
	return !b.of.hasEach || b.inMessage.add(key)
}

// searchedText returns all of a value as the sidebar shows it. keyText may be only its start.
func (b *valueBrowser) searchedText(d *datum, keyText []byte) []byte {
	if text, isText := d.asText(); isText {
		return text
	}
	if len(keyText) < maxFacetText || d.nested() {
		return keyText
	}

	b.text = d.appendDisplayed(b.text[:0])
	return b.text
}

// keySet has the keys of one message or array. Most have only one, which needs no hash.
type keySet struct {
	first    []byte
	hasFirst bool
	others   map[uint64]bool
	seed     maphash.Seed
}

func (s *keySet) reset() {
	const mostCleared = 1024 // a large map is slow to clear

	s.hasFirst = false
	if len(s.others) > mostCleared {
		s.others = nil
	}
	clear(s.others)
}

// add reports whether the key is new.
func (s *keySet) add(key []byte) bool {
	if !s.hasFirst {
		s.first = append(s.first[:0], key...)
		s.hasFirst = true
		return true
	}
	if s.others == nil {
		s.others = map[uint64]bool{}
		s.seed = maphash.MakeSeed()
	}

	hash := maphash.Bytes(s.seed, key)
	isNew := !s.others[hash] && !bytes.Equal(key, s.first)
	s.others[hash] = true
	return isNew
}
