package query

import "strings"

// excludedSearch is the evidence about NOT search('ORD-104*'). A search has no wildcards, so that excludes nothing.
type excludedSearch struct {
	written node
	// asTyped is the search itself, and trimmed the one without the wildcards at its ends.
	asTyped, trimmed occurrence
}

// newExcludedSearch returns nil unless n is a search with a wildcard at its start or end.
func newExcludedSearch(n node) *excludedSearch {
	written, ok := n.(*search)
	if !ok {
		return nil
	}

	text := strings.Trim(written.text, "*%")
	if text == written.text || strings.TrimSpace(text) == "" {
		return nil
	}
	return &excludedSearch{
		written: n,
		asTyped: occurrence{filter: string(n.append(nil))},
		trimmed: occurrence{filter: string(appendSearch(nil, text, written.since))},
	}
}

func (s *ValueSample) excludedSearchNotes() (notes []Note) {
	for _, e := range s.searches {
		if e.asTyped.never() && e.trimmed.held {
			notes = append(notes, Note{
				Text:     "A search has no wildcards, so " + e.asTyped.filter + " finds nothing.",
				Readings: s.filter.replaced(map[node]string{e.written: e.trimmed.filter}),
			})
		}
	}
	return notes
}
