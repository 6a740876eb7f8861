package sources

import (
	"context"

	"github.com/headerglass/headerglass/fieldtable/query"
)

const (
	// sampledFirst is how many messages are read before any is searched for. They settle most right filters.
	sampledFirst  = 16
	sampledValues = 100
	// sampledNewest is how many messages of each source are searched for near values. The query itself may have been
	// answered by an index, and its hint must not cost a scan of the whole history.
	sampledNewest = 20_000
	// A page with rows takes a few milliseconds, to which hints may add a fifth.
	sampledBesideRows       = 4000
	sampledBodiesBesideRows = 400
)

// sampleValues adds the stored messages whose values can reveal a mistake in a condition. It ignores the query's time
// range: a value that occurs outside it is not misspelled.
func (h *Hinter) sampleValues(ctx context.Context, v View) {
	values := h.evidence.Values
	all := scanRequest{PageRequest: query.PageRequest{Dialect: h.query.Dialect, Budget: v.Budget(), Limit: 1}}

	add := func(probe *query.Filter, limit int) {
		newest := all
		newest.Limit = limit
		for _, end := range v.End() {
			newest.Over = append(newest.Over, end-min(end, h.reach(probe)))
		}

		found, _ := v.look(ctx, probe, newest) // hints can do without
		for _, m := range found.Messages {
			dialect := h.query.Dialect
			if dialect == nil {
				dialect = v.DialectOf(m)
			}
			values.Add(m, dialect)
		}
	}

	if !values.Settled(h.evidence.Matched) {
		add(v.set.all, sampledFirst)
	}
	for _, probe := range values.Probes(h.evidence.Matched, h.names.all) {
		add(probe, sampledValues)
	}

	stored := query.Names{Matched: v.Kept(), Damaged: v.AllNames().Damaged}
	values.SearchPaths(h.collected(!h.evidence.Matched), stored, func(probe *query.Filter) (found bool, failing uint64) {
		p, err := v.look(ctx, probe, all)
		searched := min(p.Scanned+p.Skipped+p.Answered, stored.Matched)
		if err == nil && p.Complete {
			searched = stored.Matched
		}
		return len(p.Messages) > 0, searched - min(p.Damaged, searched)
	})

	values.Verify(h.names.all, h.evidence.Streamed, func(probe *query.Filter) (found, complete bool) {
		p, err := v.look(ctx, probe, all)
		return len(p.Messages) > 0, err == nil && p.Complete
	})
}

// reach returns how many of the newest messages of each source a probe searches.
func (h *Hinter) reach(probe *query.Filter) uint64 {
	switch {
	case h.evidence.Streamed || !h.evidence.Matched:
		return sampledNewest
	case probe.NamesBody():
		return sampledBodiesBesideRows
	}
	return sampledBesideRows
}
