package sources

import (
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// deathValues is how many values are told of each reason.
const deathValues = 4

// DeathsOf is who published the matches of q and why they failed, the most frequent values first.
// It ends when ctx is done or limit is over, with what it has, and waits its turn as Find does.
func (v View) DeathsOf(ctx context.Context, q Query, limit time.Duration) (list []query.Facet, err error) {
	for _, operand := range []string{"$failure.reason", "$failure.type", "$failure.template", "$publisher"} {
		if len(list) == 0 && operand != "$failure.reason" && operand != "$publisher" {
			continue // nothing has failed
		}
		split, err := query.CompileOperand(operand)
		if err != nil {
			return nil, err
		}
		ctx, end, err := v.ask(ctx, limit)
		if err != nil {
			return nil, err
		}
		one, err := v.facet(ctx, q.Filter, q.whole(), split, deathValues)
		end()
		if err != nil && !errors.Is(err, context.DeadlineExceeded) {
			return nil, err
		}
		if one.With > 0 {
			list = append(list, one)
		}
	}
	return list, nil
}
