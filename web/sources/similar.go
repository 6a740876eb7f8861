package sources

import (
	"context"
	"errors"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/explain"
)

// ErrNoHealthy says that there is no message to compare a failed one with.
var ErrNoHealthy = errors.New("no healthy message of that queue is stored")

// MostSimilarHealthy returns the message of the group's baseline that differs from its example in the fewest fields
// and values. Of a large baseline it compares the newest. If limit is over first, it is the best so far.
func (v View) MostSimilarHealthy(ctx context.Context, q Query, g *FailureGroup, limit time.Duration) (archive.Message, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return archive.Message{}, err
	}
	defer end()

	failed, err := v.featuresAt(ctx, q, g.Example)
	if err != nil {
		return archive.Message{}, err
	}

	return v.closestHealthy(ctx, q, g, func(i *query.Inspection) int { return failed.distance(featuresOf(i)) })
}

// closestHealthy calls distance concurrently.
func (v View) closestHealthy(ctx context.Context, q Query, g *FailureGroup, distance func(*query.Inspection) int) (archive.Message, error) {
	all := v.healthyOutside()
	all.members = append(all.members, v.members...)
	all.snaps = append(all.snaps, v.snaps...)

	in := explainInput(q, v.withOrigins(*g), func(visit func(View) error) error { return visit(v) })
	in.Healthy = all.baselines(q)
	in.Places = v.set.placesOfArchives()
	if q.selectsAll() {
		in.Unfiltered = nil
	}

	source, seq, err := explain.ClosestHealthy(ctx, in, distance)
	switch {
	case source >= 0:
		return all.snaps[source].Get(seq)
	case err != nil:
		return archive.Message{}, err
	}
	return archive.Message{}, ErrNoHealthy
}

// features has each field of a message twice: by its path alone, and with its value.
type features map[string]bool

func featuresOf(i *query.Inspection) features {
	const most, longestValue = 1000, 100

	all := features{}
	i.Fields(func(f query.InspectedField) bool {
		all[string(f.Path)] = true
		all[string(f.Path)+"\x00"+string(f.Text[:min(len(f.Text), longestValue)])] = true
		return len(all) < most
	})
	return all
}

func (f features) distance(other features) int {
	shared := 0
	for feature := range other {
		if f[feature] {
			shared++
		}
	}
	return len(f) + len(other) - 2*shared
}

func (v View) featuresAt(ctx context.Context, q Query, key Key) (found features, err error) {
	of, err := v.Alone(key.Source)
	if err != nil {
		return nil, err
	}

	only := of.parts(nil, q.whole())
	only[0].Request.After = key.Seq - 1
	only[0].Request.Before = key.Seq + 1
	err = only.Inspect(ctx, nil, nil, nil, func() func(*query.Inspection) {
		return func(i *query.Inspection) { found = featuresOf(i) }
	})
	return found, err
}
