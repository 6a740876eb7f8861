package query

import (
	"hash/maphash"

	"github.com/headerglass/headerglass/fieldtable"
)

// emptyArray is how a row shows an array without elements.
const emptyArray = "[]"

// countElements counts each distinct element of an array once, so that a count is the number of messages that the
// element's filter selects. It reports false if the array has only elements that no filter names, such as tables.
func (c *facetCounter) countElements(s *Scratch, array *datum, times uint64) (counted bool) {
	if c.seen == nil {
		c.seen = map[uint64]bool{}
		c.seed = maphash.MakeSeed()
	}
	clear(c.seen)

	s.eachElement(array, false, func(element *datum) bool {
		if element.nested() || element.class == classVoid {
			return true
		}

		c.key = c.appendValueKey(c.key[:0], s, element)
		c.markKey(element, true)
		if hash := maphash.Bytes(c.seed, c.key); !c.seen[hash] {
			c.seen[hash] = true
			c.addKey(times)
		}
		return true
	})

	if array.value != nil && len(array.value.Raw()) == 0 {
		c.key = appendKeyTraits(append(c.key[:0], emptyArray...), 0, fieldtable.KindArray, array.value.Tag(), 0)
		c.addKey(times)
		return true
	}
	return len(c.seen) > 0
}

func (v FacetValue) isEmptyArray() bool {
	return v.Kind == fieldtable.KindArray && v.Text == emptyArray
}

// The flags in the first of a key's four last bytes.
const (
	keyCut = 1 << iota
	keyInArray
	keyRedacted
)

// markKey adjusts the key of d for [Parts.Options]. All redacted values share one key, and so do the objects of a body.
func (c *facetCounter) markKey(d *datum, inArray bool) {
	const traitBytes = 4

	switch {
	case !c.forOptions:
	case inArray:
		c.key[len(c.key)-traitBytes] |= keyInArray
	case d.nested() && d.value == nil && string(d.bytes) != emptyArray:
		c.key = appendKeyTraits(append(c.key[:0], d.jsonKind().String()...), 0, d.jsonKind(), 0, 0)
	case d.removed && !d.nested() && d.class != classVoid:
		c.key = appendKeyTraits(c.key[:0], keyRedacted, fieldtable.KindInvalid, 0, 0)
	}
}
