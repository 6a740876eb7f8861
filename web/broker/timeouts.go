package broker

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// afterStall calls expire once progress has returned the same for limit. As with time.AfterFunc, stop reports
// whether it has prevented that.
func afterStall(limit time.Duration, progress func() uint64, expire func()) (stop func() bool) {
	const checks = 10

	var (
		mu     sync.Mutex
		timer  *time.Timer
		ended  bool
		stalls int
	)
	last := progress()
	expired := func() bool {
		mu.Lock()
		defer mu.Unlock()
		if ended {
			return false
		}

		stalls++
		if now := progress(); now != last {
			last = now
			stalls = 0
		}

		ended = stalls == checks
		if !ended {
			timer.Reset(limit / checks)
		}
		return ended
	}

	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(limit/checks, func() {
		if expired() {
			expire()
		}
	})

	return func() bool {
		mu.Lock()
		defer mu.Unlock()
		timer.Stop()
		ended = true
		return stalls < checks
	}
}

// within runs f, and closes the connection if neither f returns nor a part of a message arrives for limit: a reply
// waits behind the deliveries that were sent before it. Once ctx is done, the limit of deadline applies too.
func (s *session) within(ctx context.Context, limit time.Duration, f func() *Error) *Error {
	progress := &s.sink.received
	if s.lease != nil {
		progress = &s.lease.of.totals.received
	}
	stop := afterStall(limit, progress.Load, s.transport.raw.Abandon)
	closing := make(chan func() bool, 1)
	unwatch := context.AfterFunc(ctx, func() { closing <- s.deadline() })

	e := f()

	inTime := stop()
	if !unwatch() {
		stopClosing := <-closing
		inTime = stopClosing() && inTime
	}
	if e != nil && !inTime {
		s.c.unpooled.Store(true) // a queue that hangs would end the connection of the others again and again
		return &Error{
			Kind: KindLost,
			Err:  e,
			Msg:  fmt.Sprintf("%s is connected but does not answer about %s", s.c.dialer.Address(), s.c.target()),
		}
	}
	return e
}

// stepTimeout is the limit for replacing a subscription while messages are being delivered. RabbitMQ can take many
// seconds to encode one deeply nested table, and sends nothing meanwhile. A new connection would meet that message again.
func (s *session) stepTimeout() time.Duration {
	const dialTimeouts = 6
	return dialTimeouts * s.c.dialer.Timeout()
}

// deadline bounds how long requeueing and closing may take. Peek waits for as long as its last step is arriving,
// since a closed connection can count as a failed delivery. The other modes may have any number of bytes in flight.
func (s *session) deadline() (stop func() bool) {
	if s.c.cfg.Mode == source.Peek && !s.browses() {
		return afterStall(s.c.cfg.CloseTimeout, s.sink.received.Load, s.transport.raw.Abandon)
	}
	return time.AfterFunc(s.c.cfg.CloseTimeout, s.transport.raw.Abandon).Stop
}

// pause reports false if ctx is done before the time has passed.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
