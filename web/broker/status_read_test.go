package broker

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

func TestChangeSinceTheLastRead(t *testing.T) {
	t.Parallel()
	count := func(ready uint64, published, consumed int64) reading.QueueCheck {
		return reading.QueueCheck{Counted: true, Ready: ready, Counters: &reading.QueueCounters{Published: published, Consumed: consumed}}
	}
	same := count(10, 10, 0)
	replaced := source.Change{Replaced: true}

	for name, c := range map[string]struct {
		checks []reading.QueueCheck // 5 seconds apart, of a queue that had 10 messages
		want   source.Change
	}{
		"nothing":                      {[]reading.QueueCheck{same, same, same, same}, source.Change{}},
		"arrivals":                     {[]reading.QueueCheck{same, count(14, 14, 0)}, source.Change{Added: 4}},
		"a purge":                      {[]reading.QueueCheck{count(0, 10, 0)}, source.Change{Removed: 10}},
		"a purge, and as many again":   {[]reading.QueueCheck{count(0, 10, 0), same}, replaced},
		"published and consumed":       {[]reading.QueueCheck{same, count(10, 13, 3)}, replaced},
		"dead-lettered and consumed":   {[]reading.QueueCheck{same, same, same, count(10, 10, 3)}, replaced},
		"statistics from before":       {[]reading.QueueCheck{count(10, 0, 0), same, same, same}, source.Change{}},
		"another reader came and went": {[]reading.QueueCheck{{Counted: true, Consumers: 1}, same}, source.Change{}},
		"full, and then the API fails": {[]reading.QueueCheck{{Counted: true, Ready: 10, AtLimit: true}, {Counted: true, Ready: 10}}, source.Change{AtLimit: true}},
		"the broker is down":           {[]reading.QueueCheck{same, {}}, source.Change{Unknown: true}},
		"the broker has restarted":     {[]reading.QueueCheck{same, same, same, {}, count(10, 0, 0)}, source.Change{}},
	} {
		now := time.Unix(1_800_000_000, 0)
		read := reading.LastRead{At: now, Depth: 10}
		for _, found := range c.checks {
			now = now.Add(5 * time.Second)
			read.Compare(found, now)
		}
		if read.Change != c.want {
			t.Errorf("%s: got %+v, want %+v", name, read.Change, c.want)
		}
	}
}

func TestInterruptedReadsForgetNothing(t *testing.T) {
	t.Parallel()
	s := newSeen(10)
	s.meet(1, reading.ByPass, false)
	s.partial.Store(true)
	for range 5 {
		s.end()
		s.begin()
	}
	if !s.meet(1, reading.ByPass, false) {
		t.Error("the message would be stored twice")
	}
}

func TestArrivalsThatWereReadAreNotNew(t *testing.T) {
	t.Parallel()
	status := tracker{s: source.Status{Mode: source.Peek, Depth: 8}}
	status.requeueing(12)
	status.lost(time.Now())

	status.read.Compare(reading.QueueCheck{Counted: true, Ready: 12}, time.Now())
	if status.read.Change.Any() {
		t.Errorf("got %+v, want no change", status.read.Change)
	}
}
