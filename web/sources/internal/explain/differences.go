package explain

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// Side is the messages on one side of a comparison, and their number.
type Side struct {
	query.Parts
	Count uint64
}

// Difference is a condition that the first side meets more often, with its exact count on each side.
type Difference struct {
	Clause
	Filter string
	Counts [2]uint64
}

// Comparison is what a sample shows about two sets of messages, failed or not.
type Comparison struct {
	// Clocks has the headers whose values follow the time, and so differ between any two stretches of it.
	Clocks []string

	sides      [2]Side
	conditions []contrast.Condition
}

// Compare samples two sides. The error is that of ctx.
func Compare(ctx context.Context, sides [2]Side) (*Comparison, error) {
	const (
		mostDifferences = 12
		sideBytes       = 2 << 20
	)

	var rows [2][]contrast.Row
	for n, side := range sides {
		s := newStratum(healthyRows, sideBytes, float64(side.Count))
		isSampled := func(m *query.Synopsis) bool { return s.offer(priority(m.Seq)) }
		err := side.Inspect(ctx, nil, nil, isSampled, func() func(*query.Inspection) {
			reader := newRowReader(longestRow)
			return func(i *query.Inspection) {
				row := sampledRow{priority: priority(i.Seq)}
				row.At = i.Second
				reader.read(i, &row.Row)
				s.add(row)
			}
		})
		if err != nil {
			return nil, err
		}
		rows[n] = s.weighted()
	}

	c := &Comparison{sides: sides}
	c.conditions, c.Clocks = contrast.Differences(rows[0], rows[1], mostDifferences)
	return c, nil
}

// Count returns the differences, but for the paths that the caller has counted already. The error is that of ctx.
func (c *Comparison) Count(ctx context.Context, counted func(path string) bool) ([]Difference, error) {
	var list []Difference
	var filters []*query.Filter
	for _, cond := range c.conditions {
		if f, err := query.Compile(conditionOf(cond)); err == nil && !counted(cond.Path) {
			list = append(list, Difference{Clause: clauseOf(cond), Filter: conditionOf(cond)})
			filters = append(filters, f)
		}
	}

	for n := 0; n < len(c.sides) && list != nil; n++ {
		counts := make([]atomic.Uint64, len(filters))
		count := func(i *query.Inspection) {
			for j, f := range filters {
				if i.Matches(f) {
					counts[j].Add(1)
				}
			}
		}
		if err := c.sides[n].Inspect(ctx, nil, nil, nil, forAllWorkers(count)); err != nil {
			return nil, err
		}

		for j := range list {
			list[j].Counts[n] = counts[j].Load()
		}
	}
	return slices.DeleteFunc(list, func(d Difference) bool { return d.Counts[0] == 0 }), nil
}
