package archive

import (
	"slices"
)

// IndexedShelf is a Shelf that also keeps an index of each segment, and can read a part of one.
type IndexedShelf interface {
	Shelf
	// FetchIndex returns the Data of a segment's IndexSection; nil if there is none or it cannot be read.
	// The result must not be changed.
	FetchIndex(first uint64, name string) []byte
	// FetchAround returns the records of n consecutive messages that include message i of a segment, in memory
	// of their own, and the slots of the whole segment. With n = 0 the segment has to be fetched whole.
	FetchAround(first uint64, i int) (from, n int, records, slots []byte)
}

// IndexSection is a named part of a segment's index. It is derived from the messages, and may be lost.
type IndexSection struct {
	Name string
	Data []byte
}

// Section returns data as the section that Columns.Index finds under this name.
func (n ColumnName) Section(data []byte) IndexSection { return IndexSection{n.shelved(), data} }

// Indexed reports whether segments may have an index.
func (c Columns) Indexed() bool { return c.cache != nil && c.cache.indexes != nil }

// Index returns a section of a segment's index, or nil. It shares the memory of the columns.
func (c Columns) Index(g Segment, name ColumnName) []byte {
	return c.FromIndex(g, name, func() []byte { return slices.Clone(c.ReadIndex(g, name)) })
}

// ReadIndex is Index for a section that is not worth keeping. The result must not be kept either.
func (c Columns) ReadIndex(g Segment, name ColumnName) []byte {
	if !g.sealed || !c.Indexed() {
		return nil
	}
	return c.cache.indexes.FetchIndex(g.First(), name.shelved())
}

// FromIndex returns what derive makes of a segment's index, and keeps it under a name unless it is empty.
func (c Columns) FromIndex(g Segment, name ColumnName, derive func() []byte) []byte {
	if !g.sealed || !c.Indexed() {
		return nil
	}
	if kept := c.cache.get(g, name, c.question); kept != nil {
		return kept.values
	}
	data := derive()
	if len(data) > 0 {
		c.cache.add(g, name, &Column{values: data}, c.question)
	}
	return data
}

// Cached reports whether a column is in memory.
func (c Columns) Cached(g Segment, name ColumnName) bool {
	return c.cache.get(g, name, c.question) != nil
}

// Stored is Of for a column that need not be built; otherwise it returns nil.
func (c Columns) Stored(g Segment, name ColumnName) *Column {
	column := c.cache.get(g, name, c.question)
	if column == nil {
		if column = c.cache.onShelf(g, name); column != nil {
			c.cache.add(g, name, column, c.question)
		}
	}
	return column
}

// ShelvedShape returns the number that the shelf has for a shape of g. Unlike id, it outlives the process.
func (g Segment) ShelvedShape(id uint16) uint16 {
	if g.seg.away != nil && id != Unshaped {
		for shelved, now := range g.seg.away.shapes {
			if now == id {
				return shelved
			}
		}
	}
	return id
}

// ShapeOfShelved is the opposite of ShelvedShape.
func (g Segment) ShapeOfShelved(shelved uint16) uint16 {
	if g.seg.away == nil {
		return shelved
	}
	return g.seg.away.renumber(shelved)
}

// around returns a segment in memory that has message i, and the message's index in it. Of a segment on a
// shelf it fetches only a part.
func (s *segment) around(i uint32) (*segment, uint32) {
	if s.away == nil {
		return s, i
	}
	return s.partAround(i)
}

func (s *segment) partAround(i uint32) (*segment, uint32) {
	part := s.fetchedWith(i)
	if shelf, ok := s.away.shelf.(IndexedShelf); ok && part == nil {
		s.away.mu.Lock()
		if part = s.fetchedWith(i); part == nil {
			if part = s.fetchPart(shelf, i); part != nil {
				s.away.cache.addPart(s, part)
			}
		}
		s.away.mu.Unlock()
	}
	if part == nil {
		part = s.comeHere()
	}
	return part, i - uint32(part.base-s.base) // #nosec G115 -- within the segment
}

// fetchedWith returns what was fetched of s and has message i, or nil.
func (s *segment) fetchedWith(i uint32) *segment {
	if here := s.away.here.Load(); here != nil {
		return here
	}
	if parts := s.away.parts.Load(); parts != nil {
		for _, part := range *parts {
			if s.base+uint64(i)-part.base < uint64(part.n.Load()) {
				return part
			}
		}
	}
	return nil
}

// fetchPart returns nil for a part that cannot be read: fetching the whole reports the damage.
func (s *segment) fetchPart(shelf IndexedShelf, i uint32) *segment {
	from, n, records, slots := shelf.FetchAround(s.base, int(i))
	if from > int(i) || from+n <= int(i) {
		return nil
	}
	return s.part(from, n, records, slots)
}
