package broker

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

func TestChangeSinceTheLastRead(t *testing.T) {
	t.Parallel()
	count := func(ready uint64, published, consumed int64) queueCheck {
		return queueCheck{counted: true, ready: ready, counters: &queueCounters{published, consumed}}
	}
	same := count(10, 10, 0)
	replaced := source.Change{Replaced: true}

	for name, c := range map[string]struct {
		checks []queueCheck // 5 seconds apart, of a queue that had 10 messages
		want   source.Change
	}{
		"nothing":                      {[]queueCheck{same, same, same, same}, source.Change{}},
		"arrivals":                     {[]queueCheck{same, count(14, 14, 0)}, source.Change{Added: 4}},
		"a purge":                      {[]queueCheck{count(0, 10, 0)}, source.Change{Removed: 10}},
		"a purge, and as many again":   {[]queueCheck{count(0, 10, 0), same}, replaced},
		"published and consumed":       {[]queueCheck{same, count(10, 13, 3)}, replaced},
		"dead-lettered and consumed":   {[]queueCheck{same, same, same, count(10, 10, 3)}, replaced},
		"statistics from before":       {[]queueCheck{count(10, 0, 0), same, same, same}, source.Change{}},
		"another reader came and went": {[]queueCheck{{counted: true, consumers: 1}, same}, source.Change{}},
		"full, and then the API fails": {[]queueCheck{{counted: true, ready: 10, atLimit: true}, {counted: true, ready: 10}}, source.Change{AtLimit: true}},
		"the broker is down":           {[]queueCheck{same, {}}, source.Change{Unknown: true}},
		"the broker has restarted":     {[]queueCheck{same, same, same, {}, count(10, 0, 0)}, source.Change{}},
	} {
		now := time.Unix(1_800_000_000, 0)
		read := lastRead{at: now, depth: 10}
		for _, found := range c.checks {
			now = now.Add(5 * time.Second)
			read.compare(found, now)
		}
		if read.change != c.want {
			t.Errorf("%s: got %+v, want %+v", name, read.change, c.want)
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

	status.read.compare(queueCheck{counted: true, ready: 12}, time.Now())
	if status.read.change.Any() {
		t.Errorf("got %+v, want no change", status.read.change)
	}
}
