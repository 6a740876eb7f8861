package broker

import (
	"context"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// loginGate gives the sources of a host one backoff after the broker has refused their login. With one each, ten
// sources would fill the broker's log ten times as fast, and a new password would wait for the longest pause.
type loginGate struct {
	credentials *dial.Dialer // only reads them

	mu      sync.Mutex
	backoff *backoff // nil unless the latest login was refused
	retryAt time.Time
}

// record is given the result of each dial.
func (g *loginGate) record(failed *dial.Failure) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch now := time.Now(); {
	case failed == nil:
		g.backoff = nil
	case failed.Kind == KindLogin && g.backoff == nil:
		g.backoff = newBackoff()
		g.retryAt = g.backoff.next(now, now, true)
	}
}

// admit reports whether a source whose login was refused may try again. One may after each pause, and one as soon as
// the credentials change. All may once a login has succeeded.
func (g *loginGate) admit(ctx context.Context) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.backoff == nil {
		return true
	}

	now := time.Now()
	if changed := g.credentials.LoginChanged(ctx); !changed && now.Before(g.retryAt) {
		return false
	}
	g.retryAt = g.backoff.next(now, now, true)
	return true
}

// awaitLogin returns when it is the source's turn to log in again, or ctx is done.
func (g *loginGate) awaitLogin(ctx context.Context) {
	for pause(ctx, minWait) {
		if g.admit(ctx) {
			return
		}
	}
}

func (g *loginGate) nextTry() time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.retryAt
}
