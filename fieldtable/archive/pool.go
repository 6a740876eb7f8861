package archive

import (
	"cmp"
	"slices"
	"sync"
)

// Pool is memory that several archives share. Each has an equal part that no other can take from
// it. What one leaves unused the others may have, and give back as soon as it is needed: when a new
// segment would pass the bound, the archive that holds the most lets go of its oldest.
type Pool struct {
	maxBytes int64
	columns  *columnPool
	fetched  fetched

	// mu is held while segments are made or let go of. It is taken before the mu of an archive.
	mu       sync.Mutex
	archives []*Archive
	// shelving is left to whoever fills a shelf, for what is on its way there.
	shelving int64
	// The rests of bodies take what the segments leave.
	rests, arrivingRests restQueue
}

// NewPool returns memory for archives that together take at most so many bytes, of which there are
// at least 64 KiB.
func NewPool(maxBytes int64) *Pool {
	maxBytes = max(maxBytes, minMaxBytes)
	return &Pool{maxBytes: maxBytes, columns: newColumnPool(maxBytes / columnShare)}
}

// Len is how many archives there are.
func (p *Pool) Len() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.archives)
}

// add takes an archive in.
func (p *Pool) add(a *Archive) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.archives = append(p.archives, a)
	if a.cfg.Shelf != nil {
		p.fetched.bound(p.maxBytes / fetchShare)
		p.shelving = min(p.maxBytes/shelveShare, maxShelving)
	}
}

// part is the share of each archive now. The caller holds mu.
func (p *Pool) part() int64 { return p.maxBytes / int64(len(p.archives)) }

// segmentBytes is what the segments of all may take, of which shapes have a part. The caller holds
// mu.
func (p *Pool) segmentBytes() int64 {
	return p.maxBytes - p.columns.max - p.fetched.limit() - p.shelving
}

// others is what the archives but one take. The caller holds mu.
func (p *Pool) others(but *Archive) (n int64) {
	for _, a := range p.archives {
		if a != but {
			n += a.claim(p.part())
		}
	}
	return n
}

// claim is what an archive takes of its pool: its segments, and its shapes with the room that they
// have to grow in.
func (a *Archive) claim(part int64) int64 {
	st := a.state.Load()
	return st.bytes - st.shapeBytes + max(st.shapeBytes, part/shapeShare)
}

// take has archives that hold more than one that holds own let go of at least so many bytes. It
// returns how many it was: less where none of them holds more. The caller holds mu, and the mu of
// that one.
func (p *Pool) take(from *Archive, own, bytes int64) (taken int64) {
	others := slices.DeleteFunc(slices.Clone(p.archives), func(a *Archive) bool { return a == from })
	for taken < bytes && len(others) > 0 {
		most := slices.MaxFunc(others, func(a, b *Archive) int {
			return cmp.Compare(a.claim(p.part()), b.claim(p.part()))
		})
		if most.claim(p.part()) <= own {
			break
		}
		gave := most.giveUp()
		if gave == 0 {
			others = slices.DeleteFunc(others, func(a *Archive) bool { return a == most })
		}
		taken += gave
	}
	return taken
}

// giveUp lets go of the memory of the oldest segment that has some, but never of the last one, and
// returns how much that was. What a shelf does not have yet stays, too.
func (a *Archive) giveUp() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	st := a.state.Load()
	i := slices.IndexFunc(st.segments, func(s *segment) bool { return s.away == nil })
	s := st.segments[i] // the last one has memory
	if i == len(st.segments)-1 || a.cfg.Shelf != nil && !s.shelved.Load() {
		return 0
	}
	list := slices.Clone(st.segments)
	if left := a.evict(s); left != nil {
		list[i] = left
	} else {
		list = slices.Delete(list, i, i+1)
	}
	a.publish(list, st.shapes, st.shapeBytes)
	return st.bytes - a.state.Load().bytes
}

// Leave takes the archive out of its pool, whose memory the others then have. Nothing may be
// written to it any more.
func (a *Archive) Leave() {
	a.pool.mu.Lock()
	defer a.pool.mu.Unlock()
	a.pool.archives = slices.DeleteFunc(a.pool.archives, func(one *Archive) bool { return one == a })
	a.pool.dropRestsOf(a)
	a.columns.leave()
}
