package sources

import (
	"cmp"
	"slices"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// mostOrigins is far more than the copies of live traffic that are kept.
const mostOrigins = 256

// originCache has the queues that were looked up for copies of live traffic, so that no page has to ask the broker.
type originCache struct {
	mu     sync.Mutex
	queues map[originKey]string
}

type originKey struct {
	source string
	cause  query.Cause
}

// lookUpOrigin asks in which queue the example of a group has failed.
func (v View) lookUpOrigin(g *FailureGroup) {
	of, err := v.Alone(g.Example.Source)
	if err != nil || of.members[0].FailedIn == nil {
		return
	}
	example, err := v.Get(g.Example)
	if err != nil {
		return
	}
	queue := of.members[0].FailedIn(example)

	c := &v.set.origins
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.queues == nil || len(c.queues) >= mostOrigins {
		c.queues = map[originKey]string{}
	}
	c.queues[originKey{g.Example.Source, g.Cause}] = queue
}

// originOf falls back on the queue that the messages name.
func (v View) originOf(g *FailureGroup) string {
	c := &v.set.origins
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(g.FailedIn, c.queues[originKey{g.Example.Source, g.Cause}], g.Queue)
}

func (v View) withOrigins(groups ...FailureGroup) []FailureGroup {
	groups = slices.Clone(groups)
	for i := range groups {
		groups[i].FailedIn = v.originOf(&groups[i])
	}
	return groups
}
