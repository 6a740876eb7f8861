package explain

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// Baseline is a source whose messages may not have failed.
type Baseline struct {
	query.Part
	// Copies is the queue whose arrivals it copies, or "". Without one, the route of a message tells its queue.
	Copies string
}

// Origin is where a group has failed, as far as the broker's bindings tell.
type Origin struct {
	// Possible has several queues if the route of the messages leads to all of them.
	Possible []string
	// Compared has the queues whose copies are the group's baseline.
	Compared []string
}

func (b *Baseline) inspect(ctx context.Context, newVisitor func() func(*query.Inspection)) error {
	return query.Parts{b.Part}.Inspect(ctx, nil, nil, newVisitor)
}

// originals recognizes the messages that became dead letters: a stream or a copy has them too, looking healthy.
// It has one bit for many fingerprints, so a few healthy messages are taken for originals, which does a sample no harm.
type originals [originalWords]atomic.Uint32

const originalWords = 1 << 18 // 1 MiB, in which 100,000 dead letters hide 1 % of the healthy messages

func findOriginals(ctx context.Context, in *Input) (*originals, error) {
	o := new(originals)
	return o, in.Unfiltered(func(p query.Parts) error {
		return p.Inspect(ctx, nil, nil, func() func(*query.Inspection) { return o.add })
	})
}

func (o *originals) bitOf(i *query.Inspection) (word *atomic.Uint32, bit uint32) {
	sum := i.Fingerprint(func(path []byte) bool { return isStamp(path) || contrast.CountsRetries(string(path)) })
	return &o[sum/32%originalWords], 1 << (sum % 32)
}

func (o *originals) add(i *query.Inspection) {
	if i.Failed {
		word, bit := o.bitOf(i)
		word.Or(bit)
	}
}

func (o *originals) has(i *query.Inspection) bool {
	word, bit := o.bitOf(i)
	return word.Load()&bit != 0
}

// wentTo reports whether a healthy message went to the queue of a group. copies is that of its Baseline.
func (c *census) wentTo(in *Input, group int, copies string, i *query.Inspection) bool {
	origin := &in.Origins[group]
	approach := c.approachOf[group]

	switch {
	case !approach.mayInclude(in.Places[i.Source]):
		return false
	case copies == "":
		return approach.Has(string(i.Exchange), string(i.RoutingKey))
	case slices.Contains(origin.Compared, copies):
		return len(origin.Compared) == 1 || c.firstCopyOf(group, copies, i) == copies
	case slices.Contains(origin.Possible, copies): // the user has chosen another, although the route is the same
		return false
	case copies == in.Groups[group].Queue && len(origin.Compared) == 0:
		return true
	}
	return approach.HasKey(string(i.Exchange), string(i.RoutingKey))
}

type copiedArrival struct {
	group       int
	fingerprint uint32
}

// firstCopyOf keeps an arrival from counting twice, since one route brings it to each of the queues.
func (c *census) firstCopyOf(group int, copies string, i *query.Inspection) string {
	arrival := copiedArrival{group, i.Fingerprint(isStamp)}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.firstCopies[arrival] == "" {
		c.firstCopies[arrival] = copies
	}
	return c.firstCopies[arrival]
}

// EachHealthy shows visit the messages of in.Healthy that are the baseline of the first group, with the index of their
// source. visit is called concurrently.
func EachHealthy(ctx context.Context, in Input, visit func(source int, i *query.Inspection)) error {
	seen, err := takeCensus(ctx, &in)
	if err != nil {
		return err
	}

	failed, err := findOriginals(ctx, &in)
	for source := 0; source < len(in.Healthy) && err == nil; source++ {
		b := &in.Healthy[source]
		err = b.inspect(ctx, func() func(*query.Inspection) {
			return func(i *query.Inspection) {
				if !i.Failed && seen.wentTo(&in, 0, b.Copies, i) && !failed.has(i) {
					visit(source, i)
				}
			}
		})
	}
	return err
}
