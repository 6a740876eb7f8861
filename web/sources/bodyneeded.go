package sources

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// SampledBodies is how many bodies are enough for the hints of a query that reads none.
const SampledBodies = 20

// MayReadBody reports whether bodies can change what q selects, its order or its columns.
func (q *Query) MayReadBody() bool {
	values := slices.Clone(q.Columns)
	for _, term := range q.Order {
		values = append(values, term.By)
	}
	for _, value := range []*query.Operand{q.By, q.counted} {
		if value != nil {
			values = append(values, value)
		}
	}

	return (q.Filter != nil && q.Filter.MayReadBody()) || slices.ContainsFunc(values, (*query.Operand).MayReadBody)
}
