package broker

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"
)

// within runs f and closes the connection if f has not returned after limit; once ctx is done f
// gets CloseTimeout more.
func (s *session) within(ctx context.Context, limit time.Duration, f func() *Error) *Error {
	var late atomic.Bool
	timer := time.AfterFunc(limit, func() {
		late.Store(true)
		_ = s.transport.raw.Close()
	})
	defer timer.Stop()
	defer context.AfterFunc(ctx, func() { timer.Reset(s.c.cfg.CloseTimeout) })()
	e := f()
	if e != nil && late.Load() {
		return &Error{
			Kind: KindLost,
			Err:  e,
			Msg:  fmt.Sprintf("%s is connected but does not answer about %s", s.c.dialer.Address(), s.c.target()),
		}
	}
	return e
}

// deadline bounds how long requeueing and closing may take.
func (s *session) deadline() (stop func() bool) {
	return time.AfterFunc(s.c.cfg.CloseTimeout, func() { _ = s.transport.raw.Close() }).Stop
}
