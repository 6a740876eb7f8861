package wordset

import "slices"

// maxKeys bounds the memory of a Builder at 12 MiB. 4 MiB of ordinary messages have a tenth as many.
const maxKeys = 1 << 19

// Builder collects the keys of a segment. The zero value is ready.
type Builder struct {
	// table is a hash set with open addressing. An entry is a key with its zones in place of the low 16 bits.
	table []uint64
	n     int
	keys  []Key
}

// Add adds the words of a text.
func (b *Builder) Add(text []byte, zone int) {
	for start, end := nextWord(text, 0); start < end && b.n < maxKeys; start, end = nextWord(text, end) {
		const longest = maxKeys / 16 * chunk
		if end-start > longest { // its keys alone would take much memory
			b.n = maxKeys
			return
		}
		b.keys = appendKeys(b.keys[:0], text, start, end)
		for _, k := range b.keys {
			b.AddKey(k, zone)
		}
	}
}

// AddKey adds one key.
func (b *Builder) AddKey(k Key, zone int) {
	if b.n >= maxKeys {
		return
	}
	if 2*b.n >= len(b.table) {
		old := b.table
		b.table, b.n = make([]uint64, max(4*len(old), 1<<10)), 0
		for _, e := range old {
			if e != 0 {
				b.put(e)
			}
		}
	}
	b.put(uint64(k)&^everyZone | 1<<zone)
}

func (b *Builder) put(entry uint64) {
	mask := uint64(len(b.table) - 1) // #nosec G115 -- the table is not empty
	for at := entry >> Zones & mask; ; at = (at + 1) & mask {
		if e := &b.table[at]; *e == 0 {
			*e = entry
			b.n++
			return
		} else if *e>>Zones == entry>>Zones {
			*e |= entry
			return
		}
	}
}

// Lists returns the list of each part, or nil if there were too many keys. It ends the use of b.
func (b *Builder) Lists() (lists [][]byte) {
	if b.n >= maxKeys {
		return nil
	}
	entries := slices.DeleteFunc(b.table, func(e uint64) bool { return e == 0 })
	slices.Sort(entries)
	for part := range Parts {
		n := 0
		for n < len(entries) && Key(entries[n]).Part() == part {
			n++
		}
		lists, entries = append(lists, encodeList(entries[:n])), entries[n:]
	}
	return lists
}
