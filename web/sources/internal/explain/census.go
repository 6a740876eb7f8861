package explain

import (
	"context"
	"math"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

// census is the result of the first pass.
type census struct {
	mu sync.Mutex
	// moments has a sample for each group. first and last are those of all failures.
	moments     [][]moment
	first, last moment
	// approachOf has that of each group. The groups that name one queue share theirs, which byQueue has too. Those that
	// name none do not: they may have failed in different queues.
	approachOf []*approach
	byQueue    map[string]*approach

	failed, recorded, healthy uint64
	timed                     uint64 // failures that have a time
	rare                      uint64 // failures in no group
	// firstCopies has, for a group that is compared with several queues, the one in which an arrival was met first.
	firstCopies map[copiedArrival]string
	realTime    bool
	values      *valueSample
}

// moment has both clocks, since it is known only at the end which of them means something.
type moment struct {
	second, position int64
	noTime           bool // second is that of reading
}

func momentOf(i *query.Inspection) moment {
	return moment{i.Time.Unix(), int64(i.Seq & math.MaxInt64), i.NoTime}
}

func (c *census) at(m moment) int64 {
	switch {
	case !c.realTime:
		return m.position
	case !m.noTime:
		return m.second
	}

	// Failures without a time count as an even background before they were read. If they did not count at all, their
	// cause would seem to rise with the first ones that arrive later.
	_, part := math.Modf(float64(m.position) * math.Phi)
	return c.first.second + int64(part*float64(max(min(m.second, c.last.second)-c.first.second, 0)))
}

// approach is how some failed messages got to their queue.
type approach struct {
	contrast.Routes
	// places has those of Input.Places that they were read from.
	places []string
}

func (a *approach) add(in *Input, i *query.Inspection) {
	a.Add(string(i.Exchange), string(i.RoutingKey))
	if place := in.Places[i.Source]; !slices.Contains(a.places, place) {
		a.places = append(a.places, place)
	}
}

// mayInclude reports whether the failures can have happened at a place.
func (a *approach) mayInclude(place string) bool {
	return place == "" || slices.Contains(a.places, "") || slices.Contains(a.places, place)
}

// queueOf returns the queue that a failure is compared within. Groups by a value have none.
func (in *Input) queueOf(i *query.Inspection) []byte {
	if in.By != nil {
		return nil
	}
	return i.Queue
}

func takeCensus(ctx context.Context, in *Input) (*census, error) {
	const allMoments, momentsOfGroup = 200_000, 20_000
	each := float64(min(allMoments/len(in.Groups), momentsOfGroup))
	c := &census{moments: make([][]moment, len(in.Groups)), byQueue: map[string]*approach{}}
	c.firstCopies = map[copiedArrival]string{}
	c.values = newValueSample(in)
	for _, g := range in.Groups {
		if c.byQueue[g.Queue] == nil || g.Queue == "" {
			c.byQueue[g.Queue] = new(approach)
		}
		c.approachOf = append(c.approachOf, c.byQueue[g.Queue])
	}
	err := in.inspect(ctx, func() func(*query.Inspection) {
		return func(i *query.Inspection) {
			c.values.add(i)

			c.mu.Lock()
			defer c.mu.Unlock()
			if !i.Failed {
				c.healthy++
				return
			}
			c.add(i)
			c.addApproach(in, i)
			for _, g := range i.Groups {
				if priority(i)*float64(in.Counts[g]) < each {
					c.moments[g] = append(c.moments[g], momentOf(i))
				}
			}
		}
	})
	const longestScan = 10 * 60 // seconds that a command reads a queue for
	c.realTime = 2*c.recorded > c.failed || (!in.Scanned && c.last.second-c.first.second > longestScan)
	return c, err
}

func (c *census) add(i *query.Inspection) {
	m := momentOf(i)
	if c.failed == 0 {
		c.first.position, c.last.position = m.position, m.position
	}
	c.first.position = min(c.first.position, m.position)
	c.last.position = max(c.last.position, m.position)
	c.failed++

	if !m.noTime {
		if c.timed == 0 {
			c.first.second, c.last.second = m.second, m.second
		}
		c.first.second = min(c.first.second, m.second)
		c.last.second = max(c.last.second, m.second)
		c.timed++
	}
	if i.Recorded {
		c.recorded++
	}
	if len(i.Groups) == 0 {
		c.rare++
	}
}

func (c *census) addApproach(in *Input, i *query.Inspection) {
	queue := in.queueOf(i)
	if len(queue) == 0 {
		for _, g := range i.Groups {
			c.approachOf[g].add(in, i)
		}
	} else if shared := c.byQueue[string(queue)]; shared != nil {
		shared.add(in, i)
	}
}

func (c *census) observed() contrast.Span {
	return contrast.Span{From: c.at(c.first), To: c.at(c.last) + 1}
}

// addLeft tells each group when it failed before, as far as that is known from the messages that have left.
func (c *census) addLeft(ctx context.Context, in *Input, times []contrast.Times) error {
	note := func(group int, at int64) { times[group].Left = []int64{slices.Min(append(times[group].Left, at))} }

	if c.realTime {
		for group, at := range in.Taken {
			note(group, at.Unix())
		}
	}
	return in.Left.Inspect(ctx, in.By, in.Groups, func() func(*query.Inspection) {
		return func(i *query.Inspection) {
			c.mu.Lock()
			defer c.mu.Unlock()
			for _, group := range i.Groups {
				note(group, c.at(momentOf(i)))
			}
		}
	})
}

func (c *census) times(in *Input) []contrast.Times {
	all := make([]contrast.Times, len(in.Groups))
	for g, moments := range c.moments {
		all[g] = contrast.Times{Queue: in.Groups[g].Queue, Points: make([]contrast.Point, len(moments))}
		for i, m := range moments {
			all[g].Points[i] = contrast.Point{At: c.at(m), Weight: float64(in.Counts[g]) / float64(len(moments))}
		}
	}
	c.moments = nil
	return all
}
