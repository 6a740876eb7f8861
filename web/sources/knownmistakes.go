package sources

import "github.com/headerglass/headerglass/fieldtable/query"

// SetWritten gives the filter as it was typed. Only that text shows whether an AND within an OR has parentheses.
func (h *Hinter) SetWritten(filter string) { h.evidence.Written = filter }

// Corrections returns the filters that [query.Filter.WithoutKnownMistakes] offers. Call it after PlanHints.
func (h *Hinter) Corrections(rightName string) (filters []*query.Filter) {
	if h.filter == nil {
		return nil
	}

	for _, text := range h.filter.WithoutKnownMistakes(h.collected(true), rightName) {
		if filter, err := query.Compile(text); err == nil {
			filters = append(filters, filter)
		}
	}
	return filters
}
