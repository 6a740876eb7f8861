package history

import (
	"errors"
	"io/fs"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// The sections in which an index has the two parts of a column.
const (
	outlineSection = "outline of "
	codesSection   = "codes of "
)

// sectionsRead are the sections that were read last: the segments of a file are asked one after the other.
type sectionsRead struct {
	mu   sync.Mutex
	list []*sectionRead // the oldest first
}

type sectionRead struct {
	in   *indexFile
	name string
	once sync.Once
	each [][]byte // nil: the file does not have it
	size int64    // guarded by sectionsRead.mu
}

// Beyond these, the oldest sections are dropped. The last few stay whatever they take: each worker needs its own.
const (
	mostSectionsRead  = 64
	mostSectionBytes  = 1 << 20
	leastSectionsRead = 4
)

func (c *sectionsRead) get(in *indexFile, name string) *sectionRead {
	c.mu.Lock()
	defer c.mu.Unlock()
	var size int64
	for _, r := range slices.Backward(c.list) {
		size += r.size
		if r.in == in && r.name == name {
			return r
		}
	}
	for len(c.list) >= mostSectionsRead || (len(c.list) >= leastSectionsRead && size > mostSectionBytes) {
		size -= c.list[0].size
		c.list = slices.Delete(c.list, 0, 1)
	}
	c.list = append(c.list, &sectionRead{in: in, name: name})
	return c.list[len(c.list)-1]
}

// FetchIndex implements [archive.IndexedShelf].
func (s *History) FetchIndex(first uint64, name string) []byte {
	s.replacing.RLock()
	defer s.replacing.RUnlock()
	x, i := s.indexOf(first)
	if x == nil {
		return nil
	}
	r := s.sectionsRead.get(x, name)
	r.once.Do(func() {
		each, size, err := s.readSection(x, name)
		if err != nil {
			s.discardIndex(x, err)
			return
		}
		s.sectionsRead.mu.Lock()
		defer s.sectionsRead.mu.Unlock()
		r.each, r.size = each, size
	})
	if i >= len(r.each) || len(r.each[i]) == 0 {
		return nil
	}
	return r.each[i]
}

// indexOf returns the index of the segment that begins with this message, and the segment's place in it.
func (s *History) indexOf(first uint64) (x *indexFile, place int) {
	l := s.sealedWith(first)
	s.mu.Lock()
	defer s.mu.Unlock()
	if l == nil || l.first != first || l.missing || l.words == nil || l.words.broken {
		return nil, 0
	}
	return l.words, l.place
}

func (s *History) readSection(x *indexFile, name string) (each [][]byte, size int64, err error) {
	r, err := s.openIndex(x)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = r.f.Close() }()
	r.each(func(have []byte, at block) bool {
		if string(have) == name {
			each, err = r.read(at)
			size = at.raw
		}
		return size == 0
	})
	return each, size, err
}

// discardIndex stops using an index file. Its messages are scanned until it has been built again.
func (s *History) discardIndex(x *indexFile, why error) {
	s.mu.Lock()
	known := x.broken
	x.broken = true
	s.mu.Unlock()
	// An upgrade changes the version, and the process that writes merges its files.
	expected := errors.Is(why, errIndexVersion) || (s.readOnly && errors.Is(why, fs.ErrNotExist))
	if !known && !expected {
		s.cfg.Logger.Warn("an index of the history cannot be used; no message is lost", "folder", s.dir, "file", x.name, "error", why)
	}
	signal(s.indexWake)
}

// EachBlock implements [archive.BlockShelf]. Fetch reports the damage that it meets.
func (s *History) EachBlock(first uint64, buffers *archive.BlockBuffers, wanted, visit func(from, n int) bool) bool {
	_, f, x, err := s.openSealed(first)
	if err != nil {
		return false
	}
	defer func() { _ = f.Close() }()
	r := sealedReader{f: f, seed: s.seedOf(first), codec: s.codec, buf: buffers.Compressed}
	defer func() { buffers.Compressed = r.buf }()
	buffers.Slots, err = r.block(buffers.Slots[:0], x.slots)
	for from := 0; len(x.records) > 0 && err == nil; x.records = x.records[1:] {
		one := x.records[0]
		if wanted(from, one.messages) {
			// The decoder is faster with room to spare, and the block's slots are appended to it.
			room := slices.Grow(buffers.Records[:0], int(one.raw+x.slots.raw))
			if buffers.Records, err = r.block(room, one); err == nil && !visit(from, one.messages) {
				break
			}
		}
		from += one.messages
	}
	return err == nil
}

// FetchAround implements [archive.IndexedShelf]. It reads one block of records.
func (s *History) FetchAround(first uint64, i int) (from, n int, records, slots []byte) {
	_, f, x, err := s.openSealed(first)
	if err != nil {
		return 0, 0, nil, nil
	}
	defer func() { _ = f.Close() }()
	for _, one := range x.records {
		if i >= from+one.messages {
			from += one.messages
			continue
		}
		r := sealedReader{f: f, seed: s.seedOf(first), codec: s.codec}
		ownSlots := x.slots.raw / int64(x.record.Messages) * int64(one.messages)
		if slots, err = r.block(make([]byte, 0, x.slots.raw), x.slots); err == nil {
			records, err = r.block(make([]byte, 0, one.raw+ownSlots), one)
		}
		if err == nil {
			return from, one.messages, records, slots
		}
		break
	}
	return 0, 0, nil, nil
}
