package sources

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable"
)

const (
	// hintsSettleAt is the number of stored messages from which a second of arrivals hardly changes a hint.
	hintsSettleAt   = 1000
	mostCachedHints = 64
)

// timedHints spare a client that polls the cost of its hints, which can be several times that of its query. They are
// kept for as long as the header names that they are made from.
type timedHints struct {
	Hints
	at time.Time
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

	now := v.names.now()
	if cached, ok := v.names.hints.Get(key); ok && now.Sub(cached.at) < namesFor {
		return cached.Hints
	}

	hints := compute()
	v.names.hints.Add(key, timedHints{hints, now})
	return hints
}
