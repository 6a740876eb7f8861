package wordset

import "bytes"

// Needle is a condition on the keys of a zone. Its zero value holds for every zone.
type Needle struct {
	keys []Key      // must all be there
	any  [][]Needle // of each list, one must hold
}

// mostKeys of a needle are looked up: each costs a read, and further ones rule out little.
const mostKeys = 6

// Find returns the needle for a text. starts and ends say that no letter or digit comes before it and after it.
func Find(text []byte, starts, ends bool) (n Needle) {
	var unaligned []byte
	var plain []Key // of words without a digit: they rule out less, so they are looked up last
	for start, end := nextWord(text, 0); start < end; start, end = nextWord(text, end) {
		word, keys := text[start:end], &plain
		if bytes.ContainsAny(word, "0123456789") {
			keys = &n.keys
		}
		switch left, right := starts || start > 0, ends || end < len(text); {
		case left && right:
			*keys = appendKeys(*keys, text, start, end)
		case left:
			*keys = appendChunks(*keys, word)
		case right && len(word) >= chunk:
			*keys = append(*keys, keyOf(word[len(word)-chunk:]))
		}
		if !starts && start == 0 {
			unaligned = word
		}
	}
	if len(n.keys) > mostKeys { // an id is more often at one end than in the middle
		n.keys = append(n.keys[:mostKeys/2], n.keys[len(n.keys)-mostKeys/2:]...)
	}
	if n = n.And(Needle{keys: plain}); len(n.keys) > 1 || len(unaligned) < 2*chunk-1 {
		return n
	}
	// The start of the word is unknown, so its keys may begin at any of 8 offsets.
	offsets := make([]Needle, chunk)
	for i := range offsets {
		offsets[i].keys = appendChunks(nil, unaligned[i:min(len(unaligned), i+3*chunk)])
	}
	return n.And(AnyOf(offsets...))
}

// Has returns the needle for one key.
func Has(k Key) Needle { return Needle{keys: []Key{k}} }

// AnyOf holds where one of the needles does.
func AnyOf(needles ...Needle) Needle {
	for _, n := range needles {
		if n.IsZero() {
			return Needle{}
		}
	}
	return Needle{any: [][]Needle{needles}}
}

// And holds where both needles do. It reuses the memory of n.
func (n Needle) And(other Needle) Needle {
	n.keys = append(n.keys, other.keys[:min(len(other.keys), max(mostKeys-len(n.keys), 0))]...)
	n.any = append(n.any, other.any[:min(len(other.any), max(mostKeys-len(n.any), 0))]...)
	return n
}

// IsZero reports whether n rules nothing out.
func (n Needle) IsZero() bool { return len(n.keys) == 0 && len(n.any) == 0 }

// Zones has a bit for each zone in which n may hold. part returns a list of the segment, or nil; a missing
// list rules nothing out.
func (n Needle) Zones(part func(int) []byte) uint16 {
	zones := uint16(everyZone)
	for i := 0; i < len(n.keys) && zones != 0; i++ {
		zones &= lookUp(part(n.keys[i].Part()), n.keys[i])
	}
	for i := 0; i < len(n.any) && zones != 0; i++ {
		var some uint16
		for _, one := range n.any[i] {
			some |= one.Zones(part)
		}
		zones &= some
	}
	return zones
}
