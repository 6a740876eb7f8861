package explain

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"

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

	failed     uint64
	timed      uint64 // failures that have a time
	rare       uint64 // failures in no group
	hasHealthy atomic.Bool
	// These estimate how many failures record their time, and how many do not.
	recorded, unrecorded float64
	// originals is nil until they are found.
	originals *originals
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

func momentOf(i *query.Synopsis) moment {
	return moment{i.Second, int64(i.Seq & math.MaxInt64), i.NoTime}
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
	exchange, key := i.Route()
	a.Add(string(exchange), string(key))
	if place := in.Places[i.Source]; !slices.Contains(a.places, place) {
		a.places = append(a.places, place)
	}
}

// mayInclude reports whether the failures can have happened at a place.
func (a *approach) mayInclude(place string) bool {
	return place == "" || slices.Contains(a.places, "") || slices.Contains(a.places, place)
}

// queueOf returns the queue that a failure is compared within. Groups by a value have none.
func (in *Input) queueOf(i *query.Synopsis) []byte {
	if in.By != nil {
		return nil
	}
	return i.Queue
}

func takeCensus(ctx context.Context, in *Input) (*census, error) {
	c := &census{moments: make([][]moment, len(in.Groups)), byQueue: map[string]*approach{}}
	c.firstCopies = map[copiedArrival]string{}
	c.values = newValueSample(in)
	for _, g := range in.Groups {
		if c.byQueue[g.Queue] == nil || g.Queue == "" {
			c.byQueue[g.Queue] = new(approach)
		}
		c.approachOf = append(c.approachOf, c.byQueue[g.Queue])
	}
	if in.Unfiltered == nil {
		c.originals = new(originals)
	}

	wanted := func(s *query.Synopsis) bool {
		if !s.Failed {
			c.hasHealthy.CompareAndSwap(false, true)
			return false
		}
		c.add(in, s)
		return c.originals != nil || c.standsFor(in, s) > 0
	}
	err := in.inspect(ctx, wanted, forAllWorkers(func(i *query.Inspection) { c.read(in, i) }))

	const longestScan = 10 * 60 // seconds that a command reads a queue for
	c.realTime = c.recorded > c.unrecorded || (!in.Scanned && c.last.second-c.first.second > longestScan)
	return c, err
}

// add counts a failure. It may be called concurrently.
func (c *census) add(in *Input, s *query.Synopsis) {
	const allMoments, momentsOfGroup = 200_000, 20_000

	c.mu.Lock()
	defer c.mu.Unlock()

	m := momentOf(s)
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

	if len(s.Groups) == 0 {
		c.rare++
	}
	for _, g := range s.Groups {
		if priority(s.Seq)*float64(in.Counts[g]) < float64(min(allMoments/len(in.Groups), momentsOfGroup)) {
			c.moments[g] = append(c.moments[g], m)
		}
	}
}

// standsFor returns for how many failures the census reads one, or 0. It reads a sample of each group, and all failures
// in no group that share a queue with one.
func (c *census) standsFor(in *Input, s *query.Synopsis) float64 {
	if c.isRareBesideGroup(in, s) {
		return 1
	}
	return c.values.standsFor(s)
}

func (c *census) isRareBesideGroup(in *Input, s *query.Synopsis) bool {
	return s.Failed && len(s.Groups) == 0 && c.byQueue[string(in.queueOf(s))] != nil
}

// read notes what only the bytes of a failure tell. It may be called concurrently.
func (c *census) read(in *Input, i *query.Inspection) {
	if c.originals != nil {
		c.originals.add(i)
	}

	messages := c.standsFor(in, &i.Synopsis)
	if messages == 0 {
		return
	}
	c.values.add(i)
	isRecorded := i.TimeOf() != 0

	c.mu.Lock()
	defer c.mu.Unlock()
	c.addApproach(in, i)
	if isRecorded {
		c.recorded += messages
	} else {
		c.unrecorded += messages
	}
}

func (c *census) addApproach(in *Input, i *query.Inspection) {
	queue := in.queueOf(&i.Synopsis)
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
	noteUnread := func(s *query.Synopsis) bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, group := range s.Groups {
			note(group, c.at(momentOf(s)))
		}
		return false
	}
	return in.Left.Inspect(ctx, in.By, in.Groups, noteUnread, forAllWorkers(nil))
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
