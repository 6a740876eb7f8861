package broker

import (
	"context"
	"io"
	"net"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// transport is the connection that the AMQP library reads: a Tap, behind a gate that ends the
// sink's calls for good.
type transport struct {
	*wire.Tap
	raw        *dial.Socket
	qosWritten qosSignal

	mu     sync.Mutex // held during a Read, and so during every call of the sink
	closed bool
}

func (t *transport) Read(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return 0, net.ErrClosed
	}
	n, err := t.Tap.Read(p)
	t.raw.Note(err) // one of the Tap's own
	return n, err
}

// shut closes the connection. When it returns, the sink is not called any more.
func (t *transport) shut() {
	_ = t.raw.Close()
	t.mu.Lock()
	t.closed = true
	t.mu.Unlock()
}

// connect opens a connection whose deliveries go to s, or takes over the shared one.
func (c *Consumer) connect(ctx context.Context, s *sink) (connection, *Error) {
	if pool := c.pool(); pool != nil {
		lent, e := pool.lend(ctx, c, s)
		return c.orAnyOpen(s, lent, e)
	}
	if c.checkOnly && c.cfg.Adaptive && c.cfg.Hosts != nil && !c.host.channels.Scarce() { // the source itself will share one
		own, e := c.dial(ctx, c.dialer, s, s)
		return c.orAnyOpen(s, own, e)
	}
	if c.cfg.Shared == nil && c.follower == nil {
		return c.dial(ctx, c.dialer, s, s)
	}

	gathered := s
	if shared := c.cfg.Shared; shared != nil {
		if idle := shared.reuse(c.dialer.String(), s); idle != nil {
			return *idle, nil
		}
		gathered = nil // a backlog arrives in bulk anyway
	}
	sinks := &sinkSwitch{sink: s}
	opened, e := c.dial(ctx, c.dialer, sinks, gathered)
	opened.address, opened.sinks = c.dialer.String(), sinks
	return opened, e
}

// orAnyOpen answers a refused dial with a connection that other sources have open. The user may have none to spare.
func (c *Consumer) orAnyOpen(s *sink, dialed connection, e *Error) (connection, *Error) {
	if e != nil && e.refused() {
		for _, other := range []*connectionPool{&c.host.counts, &c.host.copies} {
			if lent, ok := other.lendOpen(c, s); ok {
				return lent, nil
			}
		}
	}
	return dialed, e
}

// dialShared opens a connection that other sources use too. It has a dialer of its own, since failover changes one.
func (c *Consumer) dialShared(ctx context.Context, to wire.Sink, gathered *sink) (connection, *Error) {
	d, err := newDialer(c.cfg.withoutStorage())
	if err != nil {
		return connection{}, configError(err)
	}
	d.Reach = c.dialer.Reach
	return c.dial(ctx, d, to, gathered)
}

// dial opens a connection with a Tap. Unless gathered is nil, its counters decide how deliveries are batched.
func (c *Consumer) dial(ctx context.Context, d *dial.Dialer, to wire.Sink, gathered *sink) (connection, *Error) {
	var t *transport
	conn, _, failed := d.DialAny(ctx, func(raw *dial.Socket) io.ReadWriteCloser {
		tap := wire.TapConfig{Sink: to, Now: c.now, Stall: raw.LimitWrites(), Gets: true}
		var socket net.Conn = raw
		if gathered != nil && c.cfg.Network == nil { // in virtual time, a sleep under a mutex would stop the clock
			socket = &gathering{Socket: raw, sink: gathered}
		}
		t = &transport{Tap: wire.NewTap(socket, tap), raw: raw}
		return t
	})
	c.host.logins.record(failed)
	if failed != nil {
		if t != nil {
			t.shut()
		}
		return connection{}, errorOf(failed)
	}
	return connection{conn: conn, transport: t, blocked: conn.NotifyBlocked(make(chan amqp.Blocking, 8))}, nil
}
