package sources

import "context"

const (
	sampledValues = 100
	// sampledNewest is how many messages of each source are searched for values. The query itself may have been
	// answered by an index, and its hint must not cost a scan of the whole history.
	sampledNewest = 20_000
)

// sampleValues adds the stored messages whose values can explain the result of a comparison.
func (h *Hinter) sampleValues(ctx context.Context, v View) {
	r := h.query.request()
	r.IncludeDamaged = false
	r.Ascending = false
	r.Limit = sampledValues
	r.Budget = v.Budget()
	r.Under = nil
	r.Over = nil
	for _, end := range v.End() {
		r.Over = append(r.Over, end-min(end, sampledNewest))
	}

	for _, probe := range h.evidence.Values.Probes(h.evidence.Matched, h.names.all) {
		found, _ := v.look(ctx, probe, r) // hints can do without
		for _, m := range found.Messages {
			dialect := h.query.Dialect
			if dialect == nil {
				dialect = v.DialectOf(m)
			}
			h.evidence.Values.Add(m, dialect)
		}
	}
}
