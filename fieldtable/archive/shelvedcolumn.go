package archive

import (
	"encoding/binary"
	"math"
)

// ColumnRecord is a column as a shelf keeps it, in two parts: many questions need no codes.
type ColumnRecord struct {
	Name    string // tells it from the others of its segment
	Outline []byte // all but the codes
	// Codes has one octet for each message where that tells them apart, else two, little-endian.
	Codes []byte
}

// Record is what was collected since Begin, for a shelf.
func (b *ColumnBuilder) Record(name ColumnName) ColumnRecord {
	c := b.column()
	r := ColumnRecord{Name: name.shelved(), Outline: c.appendOutline(nil)}
	if !c.Keyed() && len(c.counts) <= 1<<8 {
		r.Codes = make([]byte, c.messages)
		for i, code := range c.Codes() {
			r.Codes[i] = byte(code)
		}
		return r
	}
	r.Codes = make([]byte, 0, 2*c.messages)
	for _, code := range c.Codes() {
		r.Codes = binary.LittleEndian.AppendUint16(r.Codes, code)
	}
	return r
}

// shelved is the name that a shelf keeps the column under.
func (n ColumnName) shelved() string {
	if n.Dialect == nil {
		return n.Name
	}
	return n.Dialect.Name() + " " + n.Name
}

// shelvedColumn is where the codes of a column are.
type shelvedColumn struct {
	cache *columnCache
	shelf Shelf
	first uint64 // number of the segment's first message
	name  ColumnName
}

// onShelf returns the column of a segment; nil: the shelf does not have it. A shelf with an index is also asked for the
// segments that are still in memory.
func (c *columnCache) onShelf(g Segment, name ColumnName) *Column {
	at := &shelvedColumn{cache: c, first: g.First(), name: name}
	switch {
	case g.seg.mayHaveTraceValues(name):
		return nil
	case g.seg.away != nil:
		at.shelf = g.seg.away.shelf
	case g.sealed && c.indexes != nil && name.Dialect != nil: // other columns need no header table
		at.shelf = c.indexes
	default:
		return nil
	}
	outline := at.shelf.FetchColumn(at.first, name.shelved(), false)
	if outline == nil {
		return nil
	}
	column := parseOutline(outline, g.Len())
	if column != nil {
		column.shelved = at
	}
	return column
}

// fetch gets the codes of c, and keeps them where there is room.
func (s *shelvedColumn) fetch(c *Column) []uint16 {
	raw := s.shelf.FetchColumn(s.first, s.name.shelved(), true)
	codes := make([]uint16, c.messages)
	sound, highest := true, NoValue
	switch len(raw) {
	case len(codes):
		for i, code := range raw {
			codes[i], highest = uint16(code), max(highest, uint16(code))
		}
	case 2 * len(codes):
		for i := range codes {
			codes[i] = binary.LittleEndian.Uint16(raw[2*i:])
			highest = max(highest, codes[i])
		}
	default:
		sound = false
	}
	if !sound || !c.Keyed() && int(highest) >= len(c.counts) {
		for i := range codes {
			codes[i] = Unread
		}
	}
	s.cache.keep(s, c, codes)
	return codes
}

// keep takes the codes of a column in, if it is still kept and there is room for them.
func (c *columnCache) keep(s *shelvedColumn, of *Column, codes []uint16) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, size := c.names[s.name], 2*int64(len(codes))
	if n == nil || n.segments[s.first] != of || of.codes.Load() != nil || !c.makeRoom(s.name, size, n.used) {
		return
	}
	of.codes.Store(&codes)
	n.bytes += size
	c.bytes += size
}

// appendOutline writes a column without its codes, in variable-length numbers: the counts, their
// number before them; then how many lines its filter has, and these, as little-endian words; or 0,
// how many values there are, the length of each, and all of them.
func (c *Column) appendOutline(b []byte) []byte {
	put := func(n int) { b = binary.AppendUvarint(b, uint64(n)) }
	put(len(c.counts))
	for _, n := range c.counts {
		put(int(n))
	}
	put(len(c.keys))
	for _, line := range c.keys {
		for _, word := range line {
			b = binary.LittleEndian.AppendUint64(b, word)
		}
	}
	if c.Keyed() {
		return b
	}
	put(len(c.ends))
	start := uint32(0)
	for _, end := range c.ends {
		put(int(end - start))
		start = end
	}
	return append(b, c.values...)
}

// parseOutline reads what appendOutline has written of so many messages; nil: it did not write
// this.
func parseOutline(b []byte, messages int) *Column {
	bad := false
	next := func() int {
		n, size := binary.Uvarint(b)
		if size <= 0 || n > math.MaxInt32 {
			b, bad = nil, true
			return 0
		}
		b = b[size:]
		return int(n)
	}
	c := &Column{messages: messages}
	for range min(next(), len(b)) {
		c.counts = append(c.counts, uint32(next()))
	}
	const lineBytes = 8 * filterWords
	if lines := next(); lines > 0 {
		if bad || len(c.counts) != int(FirstValue) || len(b) != lines*lineBytes {
			return nil
		}
		c.keys = make(filter, lines)
		for i := range c.keys {
			for j := range c.keys[i] {
				c.keys[i][j] = binary.LittleEndian.Uint64(b)
				b = b[8:]
			}
		}
		return c
	}
	end := uint32(0)
	for range min(next(), len(b)) {
		end += uint32(next())
		c.ends = append(c.ends, end)
	}
	if bad || len(c.counts) != len(c.ends)+int(FirstValue) || int(end) != len(b) {
		return nil
	}
	c.values = b
	return c
}
