package archive

import (
	"io"
	"math"
	"slices"
)

const (
	restShare = 4 // rests take at most one part in so many of a pool
	// restPiece is the most that is allocated ahead of the bytes, and the most that a slow reader keeps alive.
	restPiece = 64 << 10
	// restOverhead is charged for the entries of each rest, and for the allocator's rounding.
	restOverhead = 1 << 10
)

// rest is the part of a body that follows its record's prefix. Pool.mu guards it.
type rest struct {
	of         *Archive
	seq        uint64 // 0 while it arrives
	from, size int64  // the length of the prefix, and of the body
	missing    int64  // bytes that have not arrived
	pieces     [][]byte
	dropped    bool
}

func (r *rest) cost() int64 { return r.size - r.from + restOverhead }

// restQueue holds rests, oldest first.
type restQueue struct {
	list  []*rest
	bytes int64
}

func (q *restQueue) push(r *rest) {
	q.list = append(q.list, r)
	q.bytes += r.cost()
}

func (q *restQueue) remove(r *rest) {
	if i := slices.Index(q.list, r); i >= 0 {
		q.list = slices.Delete(q.list, i, i+1)
		q.bytes -= r.cost()
	}
}

func (q *restQueue) drop(r *rest) {
	q.remove(r)
	r.pieces = nil
	r.dropped = true
	if r.seq != 0 {
		delete(r.of.rests, r.seq)
		r.of.restBytes.Add(-r.cost())
	}
}

func (q *restQueue) trim(limit int64) {
	for q.bytes > max(limit, 0) {
		q.drop(q.list[0])
	}
}

// fitRests drops rests until they fit into what the segments leave. The caller holds mu.
func (p *Pool) fitRests(spare int64) {
	p.arrivingRests.trim(spare)
	p.rests.trim(spare - p.arrivingRests.bytes)
}

// dropRestsOf frees the rests of an archive that leaves. The caller holds mu.
func (p *Pool) dropRestsOf(a *Archive) {
	for _, q := range []*restQueue{&p.rests, &p.arrivingRests} {
		for _, r := range slices.Clone(q.list) {
			if r.of == a {
				q.drop(r)
			}
		}
	}
}

// beginRest reserves spare memory for what the record has no room for.
//
// The share of rests is enforced only at Commit. A second pass over a queue begins every message again, and aborts it as
// a duplicate. If that displaced stored rests, one large duplicate could drop them all.
func (w *Writer) beginRest(bodySize uint64) {
	size := int64(min(bodySize, math.MaxInt64))
	if size > int64(w.a.WholeBodyLimit()) {
		return
	}

	p := w.a.pool
	p.mu.Lock()
	defer p.mu.Unlock()

	from := int64(w.bodyRoom)
	r := &rest{of: w.a, from: from, size: size, missing: size - from}
	spare := p.segmentBytes() - p.others(nil)
	if p.arrivingRests.bytes+r.cost() > min(spare, p.maxBytes/restShare) {
		return
	}

	w.rest = r
	p.arrivingRests.push(r)
	p.fitRests(spare)
}

func (w *Writer) addToRest(chunk []byte) {
	w.a.pool.mu.Lock()
	defer w.a.pool.mu.Unlock()

	r := w.rest
	for len(chunk) > 0 && r.missing > 0 && !r.dropped {
		if (r.size-r.from-r.missing)%restPiece == 0 {
			r.pieces = append(r.pieces, make([]byte, 0, min(r.missing, restPiece)))
		}

		last := &r.pieces[len(r.pieces)-1]
		n := min(len(chunk), cap(*last)-len(*last))
		*last = append(*last, chunk[:n]...)
		chunk = chunk[n:]
		r.missing -= int64(n)
	}
}

// endRest keeps a complete rest for the message seq. With 0, it only gives the memory back.
func (w *Writer) endRest(seq uint64) {
	p := w.a.pool
	p.mu.Lock()
	defer p.mu.Unlock()

	r := w.rest
	w.rest = nil
	p.arrivingRests.remove(r)
	if seq == 0 || r.missing > 0 || r.dropped {
		return
	}

	r.seq = seq
	w.a.rests[seq] = r
	w.a.restBytes.Add(r.cost())
	p.rests.push(r)
	p.rests.trim(p.maxBytes / restShare)
}

// WholeBodyLimit is the size of the largest body whose rest can be kept: Config.WholeBodyLimit, or less in a small pool.
func (a *Archive) WholeBodyLimit() int {
	return int(min(int64(a.cfg.WholeBodyLimit), a.pool.maxBytes/restShare+int64(a.cfg.BodyLimit)))
}

// Lacks reports whether [Archive.Rest] cannot complete the body of message seq, which has size bytes.
func (a *Archive) Lacks(seq, size uint64) bool {
	a.pool.mu.Lock()
	defer a.pool.mu.Unlock()

	r := a.rests[seq]
	return r == nil || r.size < int64(min(size, math.MaxInt64))
}

// Rest writes the body of message seq from the end of its prefix, whose length is from. It fails with [ErrEvicted] if the
// rest is not kept, or is dropped before all of it is written.
func (a *Archive) Rest(seq uint64, from int64, w io.Writer) error {
	for i := 0; ; i++ {
		piece, last := a.restPiece(seq, from, i)
		if piece == nil {
			return ErrEvicted
		}
		if _, err := w.Write(piece); err != nil || last {
			return err
		}
	}
}

func (a *Archive) restPiece(seq uint64, from int64, i int) (piece []byte, last bool) {
	a.pool.mu.Lock()
	defer a.pool.mu.Unlock()

	r := a.rests[seq]
	if r == nil || r.from != from {
		return nil, false
	}
	return r.pieces[i], i == len(r.pieces)-1
}
