package query

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Query is the earlier name of [Filter].
//
// Deprecated: Use [Filter].
type Query = Filter

// Get returns the operand's value in message m, with the cell's Set and Damaged.
//
// Deprecated: Use [Operand.Cell].
func (o *Operand) Get(m archive.Message, d *fieldtable.Dialect, s *Scratch) (c Cell, ok, damaged bool) {
	c = o.Cell(m, d, s)
	return c, c.Set, c.Damaged
}

// ErrBusy is returned by [Limiter.Acquire] when no slot became free in time.
//
// Deprecated: Use the Limiter of package web/budget.
var ErrBusy = errors.New("too many queries are running; try again in a moment")

// Limiter limits how many queries run at once.
//
// Deprecated: Use the Limiter of package web/budget.
type Limiter struct {
	slots chan struct{}
	wait  time.Duration
}

// NewLimiter allows n queries at once, at least one. Others wait for at most wait.
//
// Deprecated: Use NewLimiter of package web/budget.
func NewLimiter(n int, wait time.Duration) *Limiter {
	return &Limiter{slots: make(chan struct{}, max(n, 1)), wait: wait}
}

// Acquire waits for a slot. release frees it and may be called more than once. The error is
// ErrBusy or that of ctx.
func (l *Limiter) Acquire(ctx context.Context) (release func(), err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	release = sync.OnceFunc(func() { <-l.slots })
	select {
	case l.slots <- struct{}{}: // a free slot wins over a wait of 0
		return release, nil
	default:
	}
	select {
	case l.slots <- struct{}{}:
		return release, nil
	case <-time.After(l.wait):
		return nil, ErrBusy
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
