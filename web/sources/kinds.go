package sources

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/budget"
)

// Kinds is the kinds of messages of one side, or of two that are compared, by falling count.
type Kinds struct {
	Kinds []Kind
	// Matched counts the messages of the side, Against those of the one that it is compared with.
	Matched, Against uint64
	// Other counts messages of kinds that were too many to be told apart.
	Other uint64
	// Start and Width are the time that the bars of each kind cover.
	Start time.Time
	Width time.Duration
	// Complete: all messages were looked at.
	Complete bool
}

// Kind is a kind of messages of all sources. Its Count, Bars and the rest are of both sides.
type Kind struct {
	query.Kind
	// Count and Against are the messages of either side.
	Count, Against uint64
	// Example is the newest message.
	Example Key
}

// kindBars is how many bars show when the messages of a kind arrived.
const kindBars = 30

// KindsOf groups the matches of a query by kind, and beside them those of another unless that is nil, until
// ctx is done or limit is over. Times are on the clock of the first. It waits for a query slot.
func (v View) KindsOf(ctx context.Context, of Query, against *Query, limit time.Duration) (Kinds, error) {
	ctx, end, err := v.ask(ctx, limit)
	if err != nil {
		return Kinds{}, err
	}
	defer end()
	received, _ := v.axis(scanRequest{})
	axis := query.Axis{Start: received.Start, Width: received.End().Sub(received.Start) / kindBars, Bars: kindBars}
	if of.Clock != nil {
		axis = axisOver(v.span(ctx, Query{Dialect: of.Dialect, OmitNoTime: of.OmitNoTime}, of.Clock, limit), kindBars)
	}
	k := Kinds{Start: axis.Start, Width: axis.Width}
	var second query.Parts
	if against != nil {
		second = v.parts(against.Filter, against.whole())
	}
	found, err := v.parts(of.Filter, of.whole()).Kinds(ctx, second, of.Clock, axis)
	if !timedOutOrNil(err) {
		return k, err
	}
	k.Matched, k.Against, k.Other, k.Complete = found.Matched-found.Second, found.Second, found.Other, found.Complete
	for _, kind := range found.Kinds {
		example := Key{v.members[kind.Part%len(v.members)].Name, kind.Newest}
		k.Kinds = append(k.Kinds, Kind{kind, kind.Count - kind.Second, kind.Second, example})
	}
	slices.SortStableFunc(k.Kinds, func(a, b Kind) int {
		return cmp.Or(
			cmp.Compare(b.Count, a.Count), cmp.Compare(b.Against, a.Against),
			a.First.Compare(b.First), cmp.Compare(a.Newest, b.Newest),
		)
	})
	return k, nil
}

// ask waits for the turn of a question that ends when limit is over.
func (v View) ask(ctx context.Context, limit time.Duration) (_ context.Context, end func(), err error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	if v.set.Queries == nil { // a set that only a watcher reads
		return ctx, cancel, nil
	}
	release, err := v.set.Queries.Acquire(ctx)
	if err != nil {
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			err = budget.ErrBusy
		}
		return ctx, nil, err
	}
	return ctx, func() { release(); cancel() }, nil
}

// Span is when the oldest and the newest message kept were received. ok is false where there is
// none.
func (v View) Span() (oldest, newest time.Time, ok bool) {
	for _, snap := range v.snaps {
		for i := range snap.Segments() {
			g := snap.Segment(i)
			if g.Len() == 0 {
				continue
			}
			from, to := g.Received()
			if !ok || from.Before(oldest) {
				oldest = from
			}
			if !ok || to.After(newest) {
				newest = to
			}
			ok = true
		}
	}
	return oldest, newest, ok
}
