package sources

import (
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

const (
	// hintsSettleAt is the number of stored messages from which a second of arrivals hardly changes a hint.
	hintsSettleAt   = 1000
	mostCachedHints = 64
)

// hintCache spares a client that polls the cost of its hints, which can be several times that of its query. They are
// kept for as long as the header names that they are made from.
type hintCache struct {
	mu    sync.Mutex
	since time.Time
	hints map[hintKey]Hints
}

type hintKey struct {
	written, filter string
	from, to        int64
	dialect         *fieldtable.Dialect
	found           Outcome
	paths, counted  string
	unattended      bool
}

// cachedHints returns hints that the caller must not change.
func (v View) cachedHints(q *Query, found Outcome, compute func() Hints) Hints {
	if q.Filter == nil || v.Kept() < hintsSettleAt {
		return compute()
	}

	c := &v.names.hints
	key := hintKey{
		written: q.written, filter: q.Filter.String(), from: q.From.Unix(), to: q.To.Unix(), dialect: q.Dialect, found: found,
		unattended: q.Unattended,
	}
	for _, path := range q.named {
		key.paths += path.String() + ","
	}
	if q.counted != nil {
		key.counted = q.counted.String()
	}

	c.mu.Lock()
	if now := v.names.now(); c.hints == nil || now.Sub(c.since) >= namesFor || len(c.hints) >= mostCachedHints {
		c.since, c.hints = now, map[hintKey]Hints{}
	}
	hints, cached := c.hints[key]
	c.mu.Unlock()
	if cached {
		return hints
	}

	hints = compute()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hints[key] = hints
	return hints
}
