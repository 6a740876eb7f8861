package answer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// RunAll is Run for one queue after the other, each requeued before the next is read. A queue that cannot be read is
// passed to failed and makes the coverage incomplete, and the others go on.
func (r Reading) RunAll(ctx context.Context, queues []source.Queue, failed func(queue string, err error)) (sources.Coverage, error) {
	shared := broker.NewSharedConnection()
	defer shared.Close()
	all, names := sources.Coverage{TotalKnown: true}, SourceNames(queues)
	var visitErr error
	one := r
	one.Visit = func(ctx context.Context, v sources.View) error {
		visitErr = r.Visit(ctx, v)
		return visitErr
	}
	for i, q := range queues {
		one.Config, one.source = r.Config.ReadingWhole(q, shared), names[i]
		covered, err := one.Run(ctx)
		switch {
		case errors.Is(visitErr, ErrEnough): // earlier queues may still have been left out
			return all, nil
		case visitErr != nil, concernsEveryQueue(err):
			return all, err
		case err != nil:
			failed(q.Name, err)
			covered.Why, covered.Refused = sources.ShortWindow, true
		}
		all.Add(covered)
		if ctx.Err() != nil {
			all.Why, all.TotalKnown = sources.ShortWindow, false
			break
		}
	}
	return all, nil
}

// SourceNames returns a distinct name for each queue, which its messages have as their source.
func SourceNames(queues []source.Queue) (names []string) {
	taken := map[string]bool{}
	for _, q := range queues {
		name := sources.Name(q.Name)
		for n := 2; taken[name]; n++ {
			name = fmt.Sprintf("%s-%d", sources.Name(q.Name), n)
		}
		taken[name] = true
		names = append(names, name)
	}
	return names
}

func concernsEveryQueue(err error) bool {
	e, ok := errors.AsType[*broker.Error](err)
	return ok && slices.Contains([]source.ErrorKind{
		broker.KindConfig, broker.KindLogin, broker.KindVHost, broker.KindUnreachable, broker.KindDNS, broker.KindTLS, broker.KindTLSName,
	}, e.Kind)
}
