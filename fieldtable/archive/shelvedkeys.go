package archive

import (
	"encoding/binary"
	"slices"
)

// KeyParts is how many parts the keys of a column are split into. A key is in one of them, so that
// a shelf that keeps the same part of many segments together finds with one look which of them may
// have it.
const KeyParts = 1 << keyPartBits

const keyPartBits = 6

// SplitKeys returns the parts of the keys of a column, given its outline and how many messages it
// has; nil where only the column tells: it has a dictionary, or messages whose value could not be
// told.
func SplitKeys(outline []byte, messages int) [][]byte {
	c := parseOutline(outline, messages)
	if c == nil || !c.Keyed() || c.counts[Hidden] > 0 || c.counts[Unread] > 0 {
		return nil
	}
	parts := make([][]byte, KeyParts)
	for i := range parts {
		first, behind := c.keys.linesOf(uint64(i))
		parts[i] = binary.AppendUvarint(nil, uint64(len(c.keys)))
		for _, line := range c.keys[first:behind] {
			for _, word := range line {
				parts[i] = binary.LittleEndian.AppendUint64(parts[i], word)
			}
		}
	}
	return parts
}

// linesOf returns which lines the hashes of a part are in. Neighbouring parts may share one.
func (f filter) linesOf(part uint64) (first, behind uint64) {
	const each = 1 << (32 - keyPartBits) // values of the upper half of a hash
	n := uint64(len(f))
	return part * each * n >> 32, ((part+1)*each-1)*n>>32 + 1
}

// lacks reports whether a part of the keys of a column tells that no message has a key.
func lacks(part []byte, hash uint64) bool {
	n, size := binary.Uvarint(part)
	if size <= 0 || n == 0 || n > 1<<32 {
		return false
	}
	lines := part[size:]
	first := hash >> (64 - keyPartBits) << (32 - keyPartBits) * n >> 32
	at := (hash>>32*n>>32 - first) * filterWords * 8
	if at+filterWords*8 > uint64(len(lines)) {
		return false
	}
	f := filter{{}}
	for i := range f[0] {
		f[0][i] = binary.LittleEndian.Uint64(lines[at+8*uint64(i):])
	}
	return !f.has(hash)
}

// Lack reports whether the shelf of a segment knows, without a look at the column, that no message
// has one of some keys, and that the value of each could be told.
func (c Columns) Lack(g Segment, name ColumnName, keys [][]byte) bool {
	if g.seg.away == nil || g.seg.mayHaveTraceValues(name) || c.cache.get(g, name, c.question) != nil {
		return false
	}
	return !slices.ContainsFunc(keys, func(key []byte) bool {
		h := hashOf(key)
		return !lacks(g.seg.away.shelf.FetchKeys(g.First(), name.shelved(), int(h>>(64-keyPartBits))), h)
	})
}
