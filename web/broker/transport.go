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

// connect opens a connection to the current node, whose deliveries go to s, or takes over the shared one.
func (c *Consumer) connect(ctx context.Context, s *sink) (connection, *Error) {
	var opened connection
	if shared := c.cfg.Shared; shared != nil {
		if idle := shared.reuse(c.dialer.String(), s); idle != nil {
			return *idle, nil
		}
		opened.address, opened.sinks = c.dialer.String(), &sinkSwitch{sink: s}
	}
	if c.follower != nil { // each pass has a sink of its own
		opened.sinks = &sinkSwitch{sink: s}
	}
	var t *transport
	conn, _, failed := c.dialer.Dial(ctx, func(raw *dial.Socket) io.ReadWriteCloser {
		tap := wire.TapConfig{Sink: s, Now: c.now, Stall: raw.LimitWrites(), Gets: c.holder != nil}
		var socket net.Conn = &gathering{Socket: raw, sink: s}
		if c.cfg.Shared != nil || c.cfg.ungathered { // a backlog arrives in bulk anyway
			socket = raw
		}
		if opened.sinks != nil {
			tap.Sink = opened.sinks
		}
		t = &transport{Tap: wire.NewTap(socket, tap), raw: raw}
		return t
	})
	if failed != nil {
		if t != nil {
			t.shut()
		}
		return connection{}, errorOf(failed)
	}
	opened.conn, opened.transport, opened.blocked = conn, t, conn.NotifyBlocked(make(chan amqp.Blocking, 8))
	return opened, nil
}
