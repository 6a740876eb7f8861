package query

import (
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
}

// valueBrowser is one worker's share of browsedValues.
type valueBrowser struct {
	of      *browsedValues
	finder  *finder // nil without a search
	numbers extent

	// inMessage has the hashes of the keys of one message, for an operand with [*].
	inMessage map[uint64]bool
	seed      maphash.Seed
	// lastFields are the entries of the previous value's fields. The next one mostly has the same, which saves the look-ups.
	lastFields []*heavy.Entry[struct{}]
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
	if v.hasEach {
		b.inMessage = map[uint64]bool{}
		b.seed = maphash.MakeSeed()
	}
	return b
}

func (v *browsedValues) add(b *valueBrowser) {
	if v != nil {
		v.numbers.merge(&b.numbers)
	}
}

// browse is called for each value of the operand, before its keys are counted.
func (c *facetCounter) browse(s *Scratch, d *datum, times uint64) {
	if isFirstOfMessage := *c.n == 1; isFirstOfMessage && c.browser.inMessage != nil {
		clear(c.browser.inMessage)
	}
	if d.value != nil && d.nested() {
		c.browser.field = 0
		c.browser.redacted = nil
		if d.removed {
			c.browser.redacted = &s.message
		}
		c.countFields(*d.value, 0, times)
	}
}

// countFields counts the names in a table, or in the tables of an array.
func (c *facetCounter) countFields(v fieldtable.Value, depth byte, times uint64) {
	if array, ok := v.Array(); ok {
		for scan := array.Scan(); scan.Next(); {
			if element := scan.Value(); isContainer(&element) {
				c.countFields(element, depth+1, times) // anything deeper than fieldtable.MaxDepth is read as damage
			}
		}
		return
	}

	table, _ := v.Table()
	for scan := table.Scan(); scan.Next(); {
		if c.browser.admitsField(&scan) {
			c.key = append(append(c.key[:0], scan.Name()...), keyField, 0, scan.Value().Tag(), depth)
			c.addField(times)
		}
	}
}

// admitsField leaves out what a search misses, and the asterisks that a redacted table has for names.
func (b *valueBrowser) admitsField(scan *fieldtable.Scanner) bool {
	if b.redacted != nil && isNameRedacted(b.redacted, new(scan.Field())) {
		return false
	}
	return b.finder == nil || b.finder.in(scan.Name())
}

// rememberedFields bounds lastFields.
const rememberedFields = 64

func (c *facetCounter) addField(times uint64) {
	b := c.browser
	i := b.field
	b.field++
	c.values += times

	if i < len(b.lastFields) && b.lastFields[i] != nil && b.lastFields[i].Key == string(c.key) {
		b.lastFields[i].Count += times
		return
	}

	entry := c.table.Add(c.key, times)
	if i < rememberedFields {
		b.lastFields = append(b.lastFields[:i], entry)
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
	return b.inMessage == nil || b.isNewInMessage(key)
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

// isNewInMessage makes a count the number of messages, also where one has a value in several elements.
func (b *valueBrowser) isNewInMessage(key []byte) bool {
	hash := maphash.Bytes(b.seed, key)
	if b.inMessage[hash] {
		return false
	}
	b.inMessage[hash] = true
	return true
}
