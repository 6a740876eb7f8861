package listing

import (
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
)

type pagerLabels struct{ first, previous, next string }

func pagerLabelsOf(links address.Links) pagerLabels {
	if links.State.Sort.Path != "" {
		return pagerLabels{first: "First", previous: "Previous", next: "Next"}
	}
	return pagerLabels{first: "Newest", previous: "Newer", next: "Older"}
}

// sortedRowsLabel says which part of a sorted list the rows are.
func (p Page) sortedRowsLabel() string {
	count := kit.Plural(len(p.List.Rows), "message")
	if p.Links.State.Before == "" {
		return "the first " + count + " in this order"
	}
	return "the next " + count + " in this order"
}
