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

// afterStall gives the connection up once neither a part of a message nor a reply to a bind or unbind has arrived for limit.
func (s *session) afterStall(limit time.Duration) (stop func() bool) {
	received := &s.sink.received
	if s.lease != nil {
		received = &s.lease.of.totals.received
	}

	progress := func() uint64 { return received.Load() + s.bindReplies.Load() }
	return s.giveUp(func(expire func()) func() bool { return afterStall(limit, progress, expire) })
}

// giveUp starts a timer whose expiry ends the session's call. Only closing the connection can do that, so on a shared
// one the call may go on: see resolveOverdue. A pass does not wait, because it holds an application's messages.
func (s *session) giveUp(start func(expire func()) (stop func() bool)) (stop func() bool) {
	if s.lease == nil || s.plan != nil {
		return start(s.transport.raw.Abandon)
	}

	call := &leasedCall{lease: s.lease}
	stopTimer := start(call.expire)
	return func() bool {
		defer call.end()
		return stopTimer()
	}
}

// within runs f, and gives the connection up if f stalls for limit. Arriving messages count as progress, because a reply
// waits behind the deliveries that were sent before it. Once ctx is done, the limit of deadline applies too.
func (s *session) within(ctx context.Context, limit time.Duration, f func() *Error) *Error {
	stop := s.afterStall(limit)
	closing := make(chan func() bool, 1)
	unwatch := context.AfterFunc(ctx, func() { closing <- s.deadline() })

	e := f()

	inTime := stop()
	if !unwatch() {
		stopClosing := <-closing
		inTime = stopClosing() && inTime
	}
	if e != nil && !inTime {
		s.c.unpooled.Store(true) // a queue that hangs would make the others move again and again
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
// since a closed connection can count as a failed delivery. The other modes may have any number of bytes in flight,
// so only unbinding extends their time.
func (s *session) deadline() (stop func() bool) {
	if s.c.cfg.Mode == source.Peek && !s.browses() {
		return s.afterStall(s.c.cfg.CloseTimeout)
	}
	return s.giveUp(func(expire func()) func() bool { return afterStall(s.c.cfg.CloseTimeout, s.bindReplies.Load, expire) })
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
