package broker

import (
	"bufio"
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// publishConnection is a connection with a channel in confirm mode, which serves one Publisher after the other.
type publishConnection struct {
	*publishing
	conn    *amqp.Connection
	ch      *amqp.Channel
	lastTag uint64 // the publishing sequence number

	publisher atomic.Pointer[Publisher] // nil between two of them
	blocked   atomic.Bool               // at any time so far
	watching  sync.WaitGroup
}

func dialPublishing(ctx context.Context, d *dial.Dialer, subject string) (*publishConnection, error) {
	c := &publishConnection{}
	conn, raw, failed := d.DialAny(ctx, func(raw *dial.Socket) io.ReadWriteCloser {
		c.publishing = &publishing{
			Socket: raw, in: bufio.NewReaderSize(raw, 64<<10),
			channel: publishChannel, settled: c.onSettled, returned: c.onReturn,
		}
		return c.publishing
	})
	if failed != nil {
		return nil, errorOf(failed)
	}
	defer time.AfterFunc(d.Timeout(), raw.Abandon).Stop()

	ch, err := conn.Channel()
	if err == nil {
		err = ch.Confirm(false)
	}
	if err != nil {
		defer func() { _ = raw.Close() }()
		return nil, explain(raw, subject, err)
	}

	c.conn = conn
	c.ch = ch
	closed := ch.NotifyClose(make(chan *amqp.Error, 1)) // also when the connection ends
	alarms := conn.NotifyBlocked(make(chan amqp.Blocking, 8))
	c.watching.Go(func() { c.watchClose(closed) })
	c.watching.Go(func() { c.watchAlarms(alarms) })
	return c, nil
}

func (c *publishConnection) watchClose(closed <-chan *amqp.Error) {
	cause := <-closed
	if cause == nil {
		cause = amqp.ErrClosed
	}
	if p := c.publisher.Load(); p != nil {
		p.end(p.explain(c.Socket, cause))
	}
}

func (c *publishConnection) watchAlarms(alarms <-chan amqp.Blocking) {
	for alarm := range alarms {
		c.blocked.Store(true)
		switch p := c.publisher.Load(); {
		case p == nil: // a permission probe would wait for the end of the alarm
			_ = c.Close()
		case p.Blocked != nil:
			p.Blocked(p.dialer.Mask(alarm.Reason))
		}
	}
}

func (c *publishConnection) onSettled(tag uint64, multiple, accepted bool) {
	if p := c.publisher.Load(); p != nil {
		p.onSettled(tag, multiple, accepted)
	}
}

func (c *publishConnection) onReturn(r returned) {
	if p := c.publisher.Load(); p != nil {
		p.onReturn(r)
	}
}

func (c *publishConnection) usable() bool {
	return !c.conn.IsClosed() && !c.ch.IsClosed() && !c.blocked.Load()
}

func (c *publishConnection) close(timeout time.Duration) {
	defer time.AfterFunc(timeout, func() { _ = c.Close() }).Stop()
	_ = c.conn.Close()
	_ = c.Close()
	c.watching.Wait()
}
