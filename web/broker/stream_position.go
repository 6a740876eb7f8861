package broker

import (
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// streamPosition tracks how far a stream has been read, across connections. It decides for both
// stores which deliveries are new.
type streamPosition struct {
	filter *streamFilter // nil: none
	gaps   offsetGaps

	mu sync.Mutex
	// next is the lowest offset that is neither stored nor skipped. It is valid if resumes is set;
	// until then the configuration says where to start.
	next    int64
	resumes bool
	// floor is the lowest offset that has not arrived on this connection. It is ahead of next while
	// deliveries wait for the disk.
	floor int64
	// fromFirst is set until the first delivery if the whole stream was asked for, and
	// subscribed until the first delivery of a connection.
	fromFirst, subscribed bool
	earlier               []offsetRange // read into the history by earlier runs
}

// place is where in a stream a message is, and whether it is stored.
type place struct {
	offset int64
	left   bool // left out by the filter
	known  bool // stored before
}

func (p place) skipped() bool { return p.left || p.known }

// classify returns the place of a delivery, and false if it is not from a stream.
func (p *streamPosition) classify(d *wire.Delivery) (place, bool) {
	offset, ok := headerInt(d, streamOffsetKey)
	p.mu.Lock()
	defer p.mu.Unlock()
	at := place{offset: offset, known: offset < p.floor}
	for i := 0; i < len(p.earlier) && !at.known; i++ {
		at.known = p.earlier[i].contains(offset) && p.earlier[i].filter().admits(d)
	}
	at.left = !at.known && !p.filter.admits(d)
	p.floor = max(p.floor, offset+1)
	return at, ok
}

// passed records that the message at a place was stored or skipped.
func (p *streamPosition) passed(at place, counts *counters) {
	switch {
	case at.known:
		counts.known.Add(1)
	case at.left:
		counts.leftOut.Add(1)
	default:
		counts.offset.Store(at.offset)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.resumes && at.offset < p.next {
		return // a broker may start at the beginning of the chunk that holds the offset
	}
	if p.resumes {
		counts.gaps.Add(uint64(at.offset - p.next)) // #nosec G115 -- not negative
	}
	// The broker skips whole chunks for a filter, so gaps say nothing there.
	if (p.resumes || p.fromFirst) && p.filter == nil && at.offset > p.next && !p.readEarlier(p.next, at.offset-1) {
		p.gaps.add(p.next, at.offset-1, p.subscribed)
	}
	p.next = at.offset + 1
	p.resumes = true
	p.fromFirst = false
	p.subscribed = false
}

// readEarlier reports whether one earlier run covers the offsets. The caller holds mu.
func (p *streamPosition) readEarlier(from, to int64) bool {
	return slices.ContainsFunc(p.earlier, func(r offsetRange) bool { return r.contains(from) && r.contains(to) })
}

// resumeAt returns the offset to subscribe at, and false if the configuration says it.
func (p *streamPosition) resumeAt() (int64, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.next, p.resumes
}

// moveTo makes offset the next one to read.
func (p *streamPosition) moveTo(offset int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next = offset
	p.floor = offset
	p.resumes = true
}

// restart forgets everything that was read, so that the stream is read from its first message.
func (p *streamPosition) restart() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.next = 0
	p.floor = 0
	p.resumes = true
	p.earlier = nil
	p.gaps.reset()
}

// connect is called before the first subscription of a connection.
func (p *streamPosition) connect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.floor, p.subscribed = p.next, true
}
