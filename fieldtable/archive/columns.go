package archive

import (
	"math"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
)

// ColumnName is what a column is kept under: whatever is built under one name is the same. Dialect
// is the one that the messages were read under.
type ColumnName struct {
	Name    string
	Dialect *fieldtable.Dialect
}

// Columns gives one question the columns of a snapshot. It is safe for concurrent use.
type Columns struct {
	cache    *columnCache
	question uint64
}

// Columns begins a question.
func (s Snapshot) Columns() Columns { return Columns{s.columns, s.columns.ask()} }

// Of returns the column of a segment, which read builds where it is not kept and the shelf of the
// segment does not have it. It is nil where there is no room for the column: then the messages
// have to be read. The column of the newest segment serves only until that grows. read is called at
// most once and must add every message of the segment.
func (c Columns) Of(g Segment, name ColumnName, b *ColumnBuilder, read func(*ColumnBuilder)) *Column {
	if kept := c.cache.get(g, name, c.question); kept != nil {
		return kept
	}
	column := c.cache.onShelf(g, name)
	if column == nil {
		if !c.cache.hasRoom(g, name, c.question) {
			return nil
		}
		column = b.build(g, read)
	}
	c.cache.add(g, name, column, c.question)
	return column
}

// WantedColumn is a column for [Columns.BuildTogether].
type WantedColumn struct {
	Name    ColumnName
	Builder *ColumnBuilder
}

// BuildTogether builds and keeps several columns of a segment if it lacks two or more that there is room for. read must
// add every message of the segment to each builder.
func (c Columns) BuildTogether(g Segment, wanted []WantedColumn, read func()) {
	lacking := 0
	for _, w := range wanted {
		if !c.Cached(g, w.Name) && c.cache.hasRoom(g, w.Name, c.question) {
			lacking++
		}
	}
	if lacking < 2 {
		return
	}

	for _, w := range wanted {
		w.Builder.Begin(g.Len())
	}
	read()
	for _, w := range wanted {
		c.cache.add(g, w.Name, w.Builder.column(), c.question)
	}
}

// columnPool is the memory that the columns of several archives share.
type columnPool struct {
	max int64

	mu        sync.Mutex
	questions uint64
	bytes     int64 // of all, their names included
	caches    []*columnCache
}

// columnCache keeps the columns of an archive's segments in use, those of each name together: a
// question goes through all segments, so that its columns are wanted all or none. Where there is no
// room, the names that no question has used for the longest go first, but never those of the same
// question or a later one: what does not fit then is not kept, and read again.
type columnCache struct {
	*columnPool
	indexes IndexedShelf // nil: the archive has no such shelf

	// guarded by the pool's mu
	first uint64 // number of the oldest message kept: columns before are let go of
	names map[ColumnName]*namedColumns
}

// namedColumns is guarded by the pool's mu.
type namedColumns struct {
	used     uint64 // the last question
	bytes    int64
	segments map[uint64]*Column // by the number of the segment's first message
}

const (
	// maxColumnNames bounds how many names are remembered, however little they take.
	maxColumnNames = 256
	nameBytes      = 512 // what a name takes beside its octets and columns
)

func newColumnPool(limit int64) *columnPool { return &columnPool{max: limit} }

// cache returns one for another archive.
func (p *columnPool) cache() *columnCache {
	c := &columnCache{columnPool: p, names: make(map[ColumnName]*namedColumns)}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.caches = append(p.caches, c)
	return c
}

// leave lets go of all columns of an archive, and keeps none from then on.
func (c *columnCache) leave() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.names {
		c.bytes -= n.bytes
	}
	c.first = math.MaxUint64
	clear(c.names)
	c.caches = slices.DeleteFunc(c.caches, func(one *columnCache) bool { return one == c })
}

// ask returns the number of a new question.
func (c *columnCache) ask() uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.questions++
	return c.questions
}

// get returns a column; nil: it is not kept.
func (c *columnCache) get(g Segment, name ColumnName, question uint64) *Column {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.names[name]
	if n == nil {
		return nil
	}
	n.used = max(n.used, question)
	if kept := n.segments[g.First()]; kept != nil && (kept.messages == 0 || kept.messages == g.Len()) { // 0: see FromIndex
		return kept
	}
	return nil
}

// hasRoom reports whether a column could be kept that is not.
func (c *columnCache) hasRoom(g Segment, name ColumnName, question uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	least := columnBytes + 2*int64(g.Len())
	if c.names[name] == nil {
		least += nameBytes + int64(len(name.Name))
	}
	return g.First() >= c.first && c.makeRoom(name, least, question)
}

// add keeps a column if there is room for it and its segment is still in use.
func (c *columnCache) add(g Segment, name ColumnName, built *Column, question uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.names[name]
	size := built.bytes()
	if n == nil {
		size += nameBytes + int64(len(name.Name))
	} else if kept := n.segments[g.First()]; kept != nil {
		if kept.messages >= built.messages {
			return // another question was faster
		}
		c.forget(n, g.First()) // the segment has grown
	}
	if g.First() < c.first || !c.makeRoom(name, size, question) {
		return
	}
	if n == nil {
		n = &namedColumns{segments: make(map[uint64]*Column)}
		c.names[name] = n
	}
	n.used = max(n.used, question)
	n.segments[g.First()] = built
	n.bytes += size
	c.bytes += size
}

// makeRoom drops names until size more bytes fit, and one more name if this one is new.
func (c *columnCache) makeRoom(name ColumnName, size int64, question uint64) bool {
	for {
		among := c.caches
		switch {
		case c.bytes+size > c.max:
		case c.names[name] == nil && len(c.names) >= maxColumnNames:
			among = []*columnCache{c}
		default:
			return true
		}
		var from *columnCache
		var oldest ColumnName
		var of *namedColumns
		for _, one := range among {
			for other, n := range one.names {
				if (one != c || other != name) && n.used < question && (of == nil || n.used < of.used) {
					from, oldest, of = one, other, n
				}
			}
		}
		if of == nil {
			return false
		}
		c.bytes -= of.bytes
		delete(from.names, oldest)
	}
}

// drop lets go of the columns of an evicted segment.
func (c *columnCache) drop(s *segment, n uint32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.first = s.base + uint64(n)
	for _, named := range c.names {
		c.forget(named, s.base)
	}
}

// forget is called with mu held.
func (c *columnCache) forget(named *namedColumns, first uint64) {
	if gone := named.segments[first]; gone != nil {
		delete(named.segments, first)
		named.bytes -= gone.bytes()
		c.bytes -= gone.bytes()
	}
}

func (c *columnCache) size() (n int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, named := range c.names {
		n += named.bytes
	}
	return n
}
