package explain

import (
	"cmp"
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

// originals recognizes the messages that became dead letters: a stream or a copy has them too, looking healthy.
// It has one bit for many fingerprints, so a few healthy messages are taken for originals, which does a sample no harm.
type originals [originalWords]atomic.Uint32

const originalWords = 1 << 18 // 1 MiB, in which 100,000 dead letters hide 1 % of the healthy messages

// findOriginals makes a pass for them, unless the census has found them.
func (c *census) findOriginals(ctx context.Context, in *Input) error {
	if c.originals != nil {
		return nil
	}

	c.originals = new(originals)
	return in.Unfiltered(func(p query.Parts) error { return p.Inspect(ctx, nil, nil, hasFailed, forAllWorkers(c.originals.add)) })
}

func (o *originals) bitOf(i *query.Inspection) (word *atomic.Uint32, bit uint32) {
	sum := i.Fingerprint(func(path []byte) bool { return isStamp(path) || contrast.CountsRetries(string(path)) })
	return &o[sum/32%originalWords], 1 << (sum % 32)
}

func (o *originals) add(i *query.Inspection) {
	word, bit := o.bitOf(i)
	word.Or(bit)
}

func (o *originals) has(i *query.Inspection) bool {
	word, bit := o.bitOf(i)
	return word.Load()&bit != 0
}

// wentTo reports whether a healthy message went to the queue of a group. copies is that of its Baseline.
func (c *census) wentTo(in *Input, group int, copies string, i *query.Inspection) bool {
	origin := &in.Origins[group]
	approach := c.approachOf[group]
	exchange, key := i.Route()

	switch {
	case !approach.mayInclude(in.Places[i.Source]):
		return false
	case copies == "":
		return approach.Has(string(exchange), string(key))
	case slices.Contains(origin.Compared, copies):
		return len(origin.Compared) == 1 || c.firstCopyOf(group, copies, i) == copies
	case slices.Contains(origin.Possible, copies): // the user has chosen another, although the route is the same
		return false
	case copies == in.Groups[group].Queue && len(origin.Compared) == 0:
		return true
	}
	return approach.HasKey(string(exchange), string(key))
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

// ClosestHealthy returns the message with the least distance among the newest of the first group's baseline, and the
// index of its source in in.Healthy. That is -1 if there is none. If ctx ends first, its error comes with the best so
// far. distance is called concurrently.
func ClosestHealthy(ctx context.Context, in Input, distance func(*query.Inspection) int) (source int, seq uint64, err error) {
	const mostCompared = 4000 // of each source

	seen, err := takeCensus(ctx, &in)
	if err == nil {
		err = seen.findOriginals(ctx, &in)
	}

	var compared []sampledRow
	for n := 0; n < len(in.Healthy) && err == nil; n++ {
		b := &in.Healthy[n]
		sample := newStratum(mostCompared, mostCompared, 0) // its rows have no fields, so each costs 1

		// A scan begins with the newest messages. With their age as the priority, the older ones are soon not read at all.
		age := func(seq uint64) float64 { return float64(b.Snapshot.Last()-seq) / float64(b.Snapshot.Last()) }
		wanted := func(s *query.Synopsis) bool { return !s.Failed && sample.takes(age(s.Seq)) }
		err = query.Parts{b.Part}.Inspect(ctx, nil, nil, wanted, forAllWorkers(func(i *query.Inspection) {
			if seen.wentTo(&in, 0, b.Copies, i) && !seen.originals.has(i) {
				sample.add(sampledRow{Row: contrast.Row{Seq: i.Seq}, priority: age(i.Seq), source: n, distance: distance(i)})
			}
		}))
		compared = append(compared, sample.rows...)
	}
	if len(compared) == 0 {
		return -1, 0, err
	}

	best := slices.MinFunc(compared, func(a, b sampledRow) int {
		return cmp.Or(cmp.Compare(a.distance, b.distance), cmp.Compare(b.Seq, a.Seq), cmp.Compare(a.source, b.source))
	})
	return best.source, best.Seq, err
}
