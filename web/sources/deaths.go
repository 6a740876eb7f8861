package sources

import (
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// deathValues is how many values are told of each reason.
const deathValues = 4

func deathOperands() (all []*query.Operand) {
	for _, name := range []string{"$failure.reason", "$failure.type", "$failure.template", "$publisher"} {
		o, _ := query.CompileOperand(name) // it is valid
		all = append(all, o)
	}
	return all
}

// PrepareDeaths reads the failures of the matches of q once, for DeathsOf and for questions about $time. It ends when ctx
// is done or limit is over.
func (v View) PrepareDeaths(ctx context.Context, q Query, limit time.Duration) error {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return err
	}
	defer end()
	v.parts(q.Filter, q.whole()).PrepareFailures(ctx, deathOperands()...)
	return nil
}

// DeathsOf is who published the matches of q and why they failed, the most frequent values first.
// It ends when ctx is done or limit is over, with what it has, and waits its turn as Find does.
func (v View) DeathsOf(ctx context.Context, q Query, limit time.Duration) (list []query.Facet, err error) {
	for _, split := range deathOperands() {
		if name := split.String(); len(list) == 0 && name != "$failure.reason" && name != "$publisher" {
			continue // nothing has failed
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
