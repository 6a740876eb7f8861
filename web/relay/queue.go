package relay

import (
	"sync"
	"sync/atomic"
	"time"
)

// Sizes of buffers. Connections that are idle or slow have a small one.
const (
	smallBuffer = 2 << 10
	largeBuffer = 64 << 10
)

// maxLeases is how many directions may read into large buffers at once.
const maxLeases = 64

// buffer is octets that are being forwarded and read. Reads follow each other in it until it is
// full, so that what waits takes hardly more memory than its octets. It goes back to its pool when
// both are done.
type buffer struct {
	b     []byte
	users atomic.Int32
	pool  *sync.Pool
	// chunks counts its chunks in the queue. One of them keeps all of b in memory.
	chunks atomic.Int32
	// wipe says that it holds octets of a connection's opening.
	wipe bool
}

// release is called once by each user.
func (b *buffer) release() {
	if b.users.Add(-1) > 0 {
		return
	}
	if b.wipe {
		clear(b.b)
		b.wipe = false
	}
	b.pool.Put(b)
}

// chunk is what was read from a connection at once.
type chunk struct {
	half *half
	buf  *buffer // where the octets are; nil: the connection has ended
	b    []byte
	lost int // octets before these that were forwarded and not queued
	at   time.Time
}

// maxChunks bounds the chunks that wait, however small they are.
const maxChunks = 1 << 14

// queue holds what waits to be read.
type queue struct {
	chunks       chan chunk
	most         int64        // limit of waiting
	waiting      atomic.Int64 // size of the buffers that have chunks in the queue
	small, large *sync.Pool
	leases       chan struct{} // a semaphore for large buffers

	overlooked atomic.Uint64 // octets that did not fit
	gaps       atomic.Uint64 // how often some did not
}

func newQueue(most int64) queue {
	pool := func(size int) *sync.Pool {
		p := new(sync.Pool)
		p.New = func() any { return &buffer{b: make([]byte, size), pool: p} }
		return p
	}
	return queue{
		chunks: make(chan chunk, maxChunks), most: most,
		small: pool(smallBuffer), large: pool(largeBuffer), leases: make(chan struct{}, maxLeases),
	}
}

// lease takes a slot of leases, if one is free.
func (q *queue) lease() bool {
	select {
	case q.leases <- struct{}{}:
		return true
	default:
		return false
	}
}

// share is what one direction of a connection may take of the queue.
const share = 4

// buffer returns a buffer with one user.
func (q *queue) buffer(large bool) *buffer {
	pool := q.small
	if large {
		pool = q.large
	}
	b := pool.Get().(*buffer)
	b.users.Store(1)
	return b
}

// offer queues b, which are octets of buf, where there is room.
func (q *queue) offer(h *half, buf *buffer, b []byte, at time.Time) {
	size := int64(len(b))
	if q.reserve(h, buf, size) {
		buf.users.Add(1)
		select {
		case q.chunks <- chunk{h, buf, b, h.lost, at}:
			h.lost = 0
			return
		default:
			buf.users.Add(-1)
			q.free(h, buf, size)
		}
	}
	if h.lost == 0 {
		q.gaps.Add(1)
	}
	h.lost += len(b)
	q.overlooked.Add(uint64(len(b)))
}

func (q *queue) reserve(h *half, buf *buffer, size int64) bool {
	fits := h.waiting.Add(size) <= q.most/share
	// A limit below the size of one buffer must still let something through.
	if buf.chunks.Add(1) == 1 && q.waiting.Add(int64(len(buf.b))) > max(q.most, largeBuffer) {
		fits = false
	}
	if !fits {
		q.free(h, buf, size)
	}
	return fits
}

func (q *queue) free(h *half, buf *buffer, size int64) {
	if buf.chunks.Add(-1) == 0 {
		q.waiting.Add(-int64(len(buf.b)))
	}
	h.waiting.Add(-size)
}

// done is called when a chunk has been read.
func (q *queue) done(c chunk) {
	if c.buf == nil {
		return
	}
	q.free(c.half, c.buf, int64(len(c.b)))
	c.buf.release()
}
