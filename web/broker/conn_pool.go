package broker

import (
	"bytes"
	"context"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// channelsPerLease is the most that a session has open: one to count or read, and one that may be refused.
const channelsPerLease = 2

// leaseMark begins the suffix of a consumer tag. It keeps the order of the tags, by which a quorum queue requeues.
const leaseMark = " #"

// subscriptionMark may follow the suffix, with a number that is not stored either.
const subscriptionMark = "."

// connectionPool lends connections to several sessions at a time. Those count or copy, so a lost connection costs
// no message a delivery. Only a user who is refused another connection has passes there too.
type connectionPool struct {
	dialing chan struct{} // has a token while a connection is chosen or opened

	mu       sync.Mutex
	open     []*pooledConnection
	failure  *Error // of the latest dial
	failedAt time.Time
}

// pooledConnection is a wire.Sink that passes each delivery to the lease that its consumer tag names.
type pooledConnection struct {
	connection
	totals sink // has only the counters, of all deliveries

	mu     sync.Mutex
	leases map[string]*lease // by suffix
	lent   int

	retired atomic.Bool // it is lent no more

	byChannel map[uint16]*lease // belongs to the connection's reader
}

// lease is one session's share of a pooledConnection.
type lease struct {
	sinkSwitch
	pool   *connectionPool
	of     *pooledConnection
	suffix string // of its consumer tags on the wire
	// move has the session go on with another connection. It is nil for a copy, whose queue would be lost.
	move func()
	// overdue counts the session's calls whose time is over. It changes under of.mu.
	overdue atomic.Int32
}

// pool returns nil if the Consumer needs a connection of its own.
func (c *Consumer) pool() *connectionPool {
	switch {
	case c.cfg.Hosts == nil, c.unpooled.Load(), c.cfg.Writer != nil, c.checkOnly: // a Writer may block the connection
		return nil
	case c.cfg.Mode == source.Copy:
		return &c.host.copies
	case c.follower != nil && c.follower.style == reading.Follow:
		return &c.host.counts
	}
	return nil
}

func (p *connectionPool) lend(ctx context.Context, c *Consumer, s *sink) (connection, *Error) {
	asked := time.Now()
	select {
	case p.dialing <- struct{}{}:
		defer func() { <-p.dialing }()
	case <-ctx.Done():
		return connection{}, &Error{Kind: KindLost, Msg: "the connection attempt was cancelled"}
	}
	if !c.host.channels.Isolate() {
		if lent, ok := p.lendOpen(c, s); ok {
			return lent, nil
		}
	}
	if p.failedAt.After(asked) { // each waiting source would take the whole timeout again
		return connection{}, new(*p.failure)
	}

	opened := &pooledConnection{leases: map[string]*lease{}, byChannel: map[uint16]*lease{}}
	opened.totals.batch.Store(s.batch.Load())
	var e *Error
	if opened.connection, e = c.dialShared(ctx, opened, &opened.totals); e != nil {
		if ctx.Err() == nil {
			p.failure, p.failedAt = new(*e), time.Now()
		}
		return connection{}, e
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.open = append(p.open, opened)
	return opened.lend(p, c, s), nil
}

func (p *connectionPool) lendOpen(c *Consumer, s *sink) (connection, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, open := range p.open {
		if !open.conn.IsClosed() && !open.retired.Load() && (len(open.leases)+1)*channelsPerLease <= int(open.conn.Config.ChannelMax) {
			return open.lend(p, c, s), true
		}
	}
	return connection{}, false
}

// lend needs the pool's mu.
func (pc *pooledConnection) lend(p *connectionPool, c *Consumer, s *sink) connection {
	pc.mu.Lock()
	defer pc.mu.Unlock()
	pc.lent++
	l := &lease{sinkSwitch: sinkSwitch{sink: s}, pool: p, of: pc, suffix: leaseMark + strconv.Itoa(pc.lent)}
	if c.cfg.Mode != source.Copy {
		l.move = func() { s.stop(&Error{Kind: kindRestart}) }
	}
	pc.leases[l.suffix] = l

	lent := pc.connection
	lent.lease = l
	lent.sinks = &l.sinkSwitch
	return lent
}

func (l *lease) alone() bool {
	l.of.mu.Lock()
	defer l.of.mu.Unlock()
	return len(l.of.leases) == 1
}

// end closes the connection with its last lease. When it returns, the session's sink is not called any more.
func (l *lease) end() {
	l.set(nil)
	l.pool.mu.Lock()
	l.of.mu.Lock()
	delete(l.of.leases, l.suffix)
	last := len(l.of.leases) == 0
	if !last {
		l.of.resolveOverdue()
	}
	l.of.mu.Unlock()
	if last {
		l.pool.open = slices.DeleteFunc(l.pool.open, func(open *pooledConnection) bool { return open == l.of })
	}
	l.pool.mu.Unlock()

	if last {
		l.of.close()
	}
}

// Begin removes the suffix, so that a stored message does not depend on how its connection was shared.
func (pc *pooledConnection) Begin(d *wire.Delivery) {
	pc.totals.received.Add(uint64(len(d.Header)))
	at := max(bytes.LastIndex(d.ConsumerTag, []byte(leaseMark)), 0)
	suffix, _, _ := bytes.Cut(d.ConsumerTag[at:], []byte(subscriptionMark))
	pc.mu.Lock()
	l := pc.leases[string(suffix)]
	pc.mu.Unlock()

	pc.byChannel[d.Channel] = l
	if l != nil {
		whole := d.ConsumerTag
		d.ConsumerTag = whole[:at]
		l.Begin(d)
		d.ConsumerTag = whole
	}
}

func (pc *pooledConnection) Body(channel uint16, chunk []byte) {
	pc.totals.received.Add(uint64(len(chunk)))
	if l := pc.byChannel[channel]; l != nil {
		l.Body(channel, chunk)
	}
}

func (pc *pooledConnection) End(channel uint16) {
	pc.totals.arrived.Add(1)
	if l := pc.byChannel[channel]; l != nil {
		l.End(channel)
	}
}

func (pc *pooledConnection) Abort(channel uint16, goesOn bool) {
	if l := pc.byChannel[channel]; l != nil {
		l.Abort(channel, goesOn)
	}
}

// endLease removes what a connection of the session's own would have taken with it.
func (s *session) endLease(observing *sync.WaitGroup) {
	stop := s.deadline()
	observing.Wait()
	if k := s.copier; k != nil {
		if !k.deleted && s.queue != "" && s.queue != s.c.cfg.Queue {
			_ = k.onSideChannel(k.deleteQueue) // or the connection has ended
		}
		k.closeSide()
	}
	stop()
	s.lease.end()
}

// reconsiderPool is called after each session. A refusal at the user's channel limit ends the whole connection, so a
// source that has met it while opening tries again alone, until its connection is closed for another reason.
func (c *Consumer) reconsiderPool(a attempt, e *Error) {
	switch {
	case e == nil:
	case c.noteChannelRefusal(e) && a.consumed.IsZero():
		c.unpooled.Store(true)
	case e.Kind == KindClosed, e.Kind == KindUnreachable:
		c.unpooled.Store(false)
	}
}

// unpool ends a session that needs a connection of its own.
func (s *session) unpool() *Error {
	s.c.unpooled.Store(true)
	return &Error{Kind: kindRestart}
}

// borrowForPass waits for one of the host's connections for passes. It returns nil if the pass is interrupted first.
func (c *Consumer) borrowForPass(ctx context.Context) *SharedConnection {
	first, second := c.host.passes[0], c.host.passes[1]
	select {
	case first.slot <- struct{}{}: // passes that do not overlap need only one
		return first
	default:
	}

	alternative := second.slot
	if c.host.channels.Scarce() { // one is kept spare
		alternative = nil
	}
	select {
	case first.slot <- struct{}{}:
		return first
	case alternative <- struct{}{}:
		return second
	case <-c.scan.release:
	case <-ctx.Done():
	}
	return nil
}

// leasedCall is a call with a time limit on a shared connection. Its fields are guarded by the connection's mu.
type leasedCall struct {
	lease          *lease
	expired, ended bool
}

func (c *leasedCall) expire() {
	pc := c.lease.of
	pc.mu.Lock()
	defer pc.mu.Unlock()
	if !c.ended {
		c.expired = true
		c.lease.overdue.Add(1)
		pc.resolveOverdue()
	}
}

func (c *leasedCall) end() {
	pc := c.lease.of
	pc.mu.Lock()
	defer pc.mu.Unlock()
	if c.expired && !c.ended {
		c.lease.overdue.Add(-1)
	}
	c.ended = true
}

// resolveOverdue closes the connection once nobody but overdue sessions is left on it. It needs mu.
//
// A call may be late because its own queue hangs, or because a slow link is busy with a neighbour's messages. Closing
// the connection would end the call, but also delete the temporary queues of all copies on it. So beside a copy the call
// waits, and the heartbeats notice a connection that has really stalled. Sessions that only count lose nothing by
// moving, so they make way.
func (pc *pooledConnection) resolveOverdue() {
	var punctual []*lease
	for _, l := range pc.leases {
		if l.overdue.Load() > 0 {
			continue
		}
		if l.move == nil {
			return
		}
		punctual = append(punctual, l)
	}

	switch len(punctual) {
	case len(pc.leases):
	case 0:
		pc.transport.raw.Abandon()
	default:
		pc.retired.Store(true)
		for _, l := range punctual {
			l.move()
		}
	}
}
