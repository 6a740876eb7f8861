package routing

import (
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"
)

const (
	// timelineSize bounds the summed Size of the models that a Timeline keeps. The last two are always kept.
	timelineSize = 20_000
	// maxGoneQueues bounds the deleted queues that it remembers.
	maxGoneQueues = 10_000
	// listingLifetime is how long the last listing speaks for later messages. A large virtual host is listed once a minute.
	listingLifetime = 2 * time.Minute
)

// Timeline remembers the listings of one virtual host. The broker keeps no history of bindings, so by today's model
// alone, an old message would seem to have reached a queue that was bound after it. The zero value knows nothing. It
// is safe for concurrent use.
type Timeline struct {
	mu      sync.RWMutex
	periods []period // oldest first
	queues  map[string]lifetime
}

// period is a run of listings with the same exchanges and bindings.
type period struct {
	model       *Model
	first, last time.Time
}

// lifetime is when a queue was listed.
type lifetime struct {
	first, last time.Time
	isCopy      bool
}

// Record adds a complete model, listed at a time that is after that of the last call.
func (t *Timeline) Record(m *Model, at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.recordQueues(m, at)

	if n := len(t.periods); n > 0 && t.periods[n-1].model.routesLike(m) {
		t.periods[n-1].model = m
		t.periods[n-1].last = at
		return
	}
	t.periods = append(t.periods, period{model: m, first: at, last: at})

	size := 0
	for _, p := range t.periods {
		size += p.model.Size()
	}
	for len(t.periods) > 2 && size > timelineSize {
		size -= t.periods[0].model.Size()
		t.periods = slices.Delete(t.periods, 0, 1)
	}
}

// RecordCopy names the queue of a copy, which the firehose reports before any listing has it.
func (t *Timeline) RecordCopy(queue string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.queues == nil {
		t.queues = map[string]lifetime{}
	}

	life := t.queues[queue]
	life.isCopy = true
	t.queues[queue] = life
}

func (m *Model) routesLike(other *Model) bool {
	return reflect.DeepEqual(m.facts.Exchanges, other.facts.Exchanges) && reflect.DeepEqual(m.facts.Bindings, other.facts.Bindings)
}

func (t *Timeline) lastListing() time.Time {
	if len(t.periods) == 0 {
		return time.Time{}
	}
	return t.periods[len(t.periods)-1].last
}

func (t *Timeline) recordQueues(m *Model, at time.Time) {
	if t.queues == nil {
		t.queues = map[string]lifetime{}
	}

	for _, q := range m.facts.Queues {
		life := t.queues[q.Name]
		if life.first.IsZero() || life.last.Before(t.lastListing()) { // of a queue that comes back, the earlier life is forgotten
			life.first = at
		}
		life.last = at
		life.isCopy = life.isCopy || q.Copy
		t.queues[q.Name] = life
	}

	if len(t.queues)-len(m.facts.Queues) > maxGoneQueues {
		maps.DeleteFunc(t.queues, func(_ string, life lifetime) bool { return life.last.Before(at) && !life.isCopy })
	}
}

// modelsAt returns the model that held at a time, or both if it changed between the two listings around that time.
func (t *Timeline) modelsAt(at time.Time) []*Model {
	i, _ := slices.BinarySearchFunc(t.periods, at, func(p period, at time.Time) int { return p.last.Compare(at) })
	switch {
	case i == len(t.periods):
		if i > 0 && at.Sub(t.lastListing()) < listingLifetime {
			return []*Model{t.periods[i-1].model}
		}
	case !at.Before(t.periods[i].first):
		return []*Model{t.periods[i].model}
	case i > 0:
		return []*Model{t.periods[i-1].model, t.periods[i].model}
	}
	return nil
}

// wasListed reports whether the listings around a time had a queue. Their silence proves nothing: a reply queue can
// live between two of them.
func (t *Timeline) wasListed(queue string, at time.Time) bool {
	life := t.queues[queue]
	stillListed := life.last.Equal(t.lastListing()) && at.Sub(life.last) < listingLifetime
	return !at.Before(life.first) && (!at.After(life.last) || stillListed)
}
