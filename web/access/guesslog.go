package access

import (
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
)

const (
	// Each kind of line is logged so often at once, and then once in every interval.
	logBurst    = 60
	logInterval = 10 * time.Second
	// guessingReminder is how often one party's guessing is logged again.
	guessingReminder = time.Minute
)

// guessLog counts failed and throttled logins, and logs them at a bounded rate. Its methods need limiter.mu.
// It logs nothing that was typed, except the name of a real user: any other name may be a password.
type guessLog struct {
	failures, guessing        boundedLog
	failedCount, delayedCount atomic.Uint64
}

type boundedLog struct {
	logger  *slog.Logger
	lines   *rate.Limiter
	omitted int
}

func newGuessLog(logger *slog.Logger) *guessLog {
	return &guessLog{
		failures: boundedLog{logger: logger, lines: rate.NewLimiter(rate.Every(logInterval), logBurst)},
		guessing: boundedLog{logger: logger, lines: rate.NewLimiter(rate.Every(logInterval), logBurst)},
	}
}

func (l *boundedLog) warn(now time.Time, message string, attributes ...any) {
	if !l.lines.AllowN(now, 1) {
		l.omitted++
		return
	}

	if l.omitted > 0 {
		attributes = append(attributes, "omitted", l.omitted)
	}
	l.omitted = 0
	l.logger.Warn(message, attributes...)
}

func (l *guessLog) failed(a *loginAttempt, err error, now time.Time) {
	if !errors.Is(err, ErrLogin) {
		l.failures.warn(now, "a password was not checked: its client left, or too many logins were waiting for the CPU", "remote", a.remote)
		return
	}

	l.failedCount.Add(1)
	l.failures.warn(now, "login refused", "remote", a.remote)
}

func (l *guessLog) throttled(b *budget, a *loginAttempt, now time.Time) {
	l.delayedCount.Add(1)
	if now.Sub(b.logged) < guessingReminder {
		return
	}
	b.logged = now

	attributes := []any{"remote", a.remote}
	if b.ofUser {
		attributes = append(attributes, "user", a.user)
	}
	l.guessing.warn(now, "too many logins have failed, so somebody may be guessing; further attempts are throttled", attributes...)
}

// LoginCounts returns how many different passwords and tokens have failed, and how many attempts had to wait or were
// refused because of earlier failures. A nil Guard has none.
func (g *Guard) LoginCounts() (failed, throttled uint64) {
	if g == nil {
		return 0, 0
	}
	return g.limiter.log.failedCount.Load(), g.limiter.log.delayedCount.Load()
}
