package sources

import (
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// deathValues is how many values are told of each reason.
const deathValues = 4

// Deaths are who published the messages of a side and why they failed, the most frequent values first.
// It ends when ctx is done or limit is over, with what it has, and waits its turn as Find does.
func (v View) Deaths(ctx context.Context, of Side, r Request, limit time.Duration) (list []query.Facet, err error) {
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
		one, err := v.facet(ctx, of.Filter, of.request(r), split, deathValues)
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
