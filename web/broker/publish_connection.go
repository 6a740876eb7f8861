package broker

import (
	"bufio"
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// publishConnection is a connection with a channel in confirm mode, which serves one Publisher after the other.
type publishConnection struct {
	*publishing
	conn    *amqp.Connection
	ch      *amqp.Channel // nil until openChannel
	lookups *amqp.Channel // nil until checkTarget needs it
	lastTag uint64        // the publishing sequence number
	// largestBody is the largest that the broker has accepted.
	largestBody int
	// exchanges have accepted a message. Targets take turns, and each turn would otherwise try them one by one.
	exchanges map[string]bool

	publisher atomic.Pointer[Publisher] // nil between two of them
	blocked   atomic.Bool               // at any time so far
	closedAt  atomic.Pointer[string]    // the reason of the alarm at which it was closed
	watching  sync.WaitGroup
}

func dialPublishing(ctx context.Context, d *dial.Dialer) (*publishConnection, error) {
	c := &publishConnection{exchanges: map[string]bool{}}
	conn, _, failed := d.DialAny(ctx, func(raw *dial.Socket) io.ReadWriteCloser {
		c.publishing = &publishing{
			Socket: raw, in: bufio.NewReaderSize(raw, 64<<10),
			settled: c.onSettled, returned: c.onReturn,
		}
		return c.publishing
	})
	if failed != nil {
		return nil, errorOf(failed)
	}

	c.conn = conn
	alarms := conn.NotifyBlocked(make(chan amqp.Blocking, 8))
	c.watching.Go(func() { c.watchAlarms(alarms) })
	return c, nil
}

// openChannel opens the channel in confirm mode, unless it is open.
//
// An action does that only when it sends. Its plan makes requests that close their channel, and RabbitMQ counts each
// toward the user's limit until after the next has opened. One more channel would then exceed essentialChannels.
func (c *publishConnection) openChannel(timeout time.Duration) error {
	if c.ch != nil {
		return nil
	}
	defer time.AfterFunc(timeout, c.Abandon).Stop()

	ch, err := channels.Open(c.conn)
	if err == nil {
		err = ch.Confirm(false)
	}
	if err != nil {
		return err
	}

	c.ch = ch
	closed := ch.NotifyClose(make(chan *amqp.Error, 1)) // also when the connection ends
	c.watching.Go(func() { c.watchClose(closed) })
	return nil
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
			c.closedAt.CompareAndSwap(nil, &alarm.Reason)
			_ = c.Close()
		case p.Blocked != nil:
			p.Blocked(p.dialer.Mask(alarm.Reason))
		}
	}
}

// blameAlarm names the alarm that has closed the connection, if any. The broker reports it some time after a probe
// has published, and so possibly while the next publisher takes over.
func (c *publishConnection) blameAlarm(p *Publisher, err error) error {
	if err == nil || c == nil || c.closedAt.Load() == nil {
		return err
	}

	reason := p.dialer.Mask(*c.closedAt.Load())
	p.Blocked(reason)
	return &Error{Kind: KindLost, Msg: "the broker blocks publishing (" + reason + ")", Err: err}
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
	return !c.conn.IsClosed() && (c.ch == nil || !c.ch.IsClosed()) && !c.blocked.Load()
}

func (c *publishConnection) close(timeout time.Duration) {
	defer time.AfterFunc(timeout, func() { _ = c.Close() }).Stop()
	_ = c.conn.Close()
	_ = c.Close()
	c.watching.Wait()
}
