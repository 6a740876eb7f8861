package archive

import (
	"slices"
	"sync"
)

// fetched bounds the memory of segments that were fetched. The least recently fetched go first; who
// looks at one then keeps it for as long as that takes.
type fetched struct {
	mu    sync.Mutex
	max   int64
	bytes int64
	list  []fetchedSegment // the oldest first
}

type fetchedSegment struct {
	*segment
	bytes int64
	part  *segment // nil: the whole
}

func (f *fetched) add(s *segment, bytes int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.push(fetchedSegment{segment: s, bytes: bytes})
}

func (f *fetched) addPart(s, part *segment) {
	f.mu.Lock()
	defer f.mu.Unlock()
	s.away.parts.Store(new(append(s.away.copyParts(), part)))
	f.push(fetchedSegment{s, int64(cap(part.buf)), part})
}

func (f *fetched) push(added fetchedSegment) {
	f.list = append(f.list, added)
	f.bytes += added.bytes
	for f.bytes > f.max && len(f.list) > 1 {
		if old := f.list[0]; old.part == nil {
			old.away.here.Store(nil)
		} else {
			old.away.parts.Store(new(slices.DeleteFunc(old.away.copyParts(), func(p *segment) bool { return p == old.part })))
		}
		f.bytes -= f.list[0].bytes
		f.list = slices.Delete(f.list, 0, 1)
	}
}

func (a *away) copyParts() []*segment {
	if parts := a.parts.Load(); parts != nil {
		return slices.Clone(*parts)
	}
	return nil
}

// size is what the segments of one archive take.
func (f *fetched) size(of *Origin) (n int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, s := range f.list {
		if s.origin == of {
			n += s.bytes
		}
	}
	return n
}

func (f *fetched) bound(bytes int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.max = bytes
}

func (f *fetched) limit() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.max
}
