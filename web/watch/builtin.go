package watch

import (
	"context"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// The names of the built-in watches.
const (
	DeadLetters = "dead-letters" // messages by which dead-letter queues have grown
	NewKinds    = "new-kinds"    // header layouts that no older message has
	NewCauses   = "new-causes"   // messages of a cause that no older message has
)

// builtIn are the watches that nobody asks for. One match in a minute is above their rate.
func builtIn() []Watch {
	return []Watch{
		{Name: DeadLetters, Above: Rate{0, time.Minute}},
		{Name: NewKinds, Above: Rate{0, time.Minute}},
		{Name: NewCauses, Above: Rate{0, time.Minute}},
	}
}

// ask counts for the built-in watches.
func (f *follower) ask(w *Watcher) {
	status := f.status()
	if status.Mode == source.Replay {
		return
	}
	snap := f.memos.Snapshot().Snapshot
	grown, kinds := f.dead.grown(status), f.kinds.count(snap)
	queue := status.Queue
	if status.Following != nil {
		queue = status.Name
	}
	if grown > 0 && (!ofDeadLetters(snap) || passesOn(snap, queue)) {
		grown = 0
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.counts[len(w.cfg.Watches):] {
		switch c.Name {
		case DeadLetters:
			c.add(f.name, grown)
		case NewKinds:
			c.add(f.name, kinds)
		}
	}
}

// ofDeadLetters reports whether most of the newest messages record a failure.
func ofDeadLetters(snap archive.Snapshot) bool {
	failed, sampled := sources.SampleWith(snap, "$failure.convention")
	return failed > sampled/2
}

// passesOn reports whether messages have died in the very queue that they are read from: there they
// wait to be tried again, and it is the last place of none.
func passesOn(snap archive.Snapshot, queue string) bool {
	f, err := query.Compile("x-death[*].queue = " + query.Text(queue))
	if err != nil {
		return false
	}
	found, err := f.Page(context.Background(), snap, query.PageRequest{Limit: 1, Budget: lookingForDeaths})
	return err == nil && len(found.Messages) > 0
}

// lookingForDeaths bounds how long the newest messages are asked where they died.
const lookingForDeaths = 10 * time.Millisecond

// deadLetters tells by how much a queue is deeper than it was at any time in the last ten minutes:
// one that is emptied as fast as it fills does not grow.
type deadLetters struct {
	asked  time.Time // when the broker last said how deep it is
	before uint64    // what it said then
	peaks  [10]struct {
		minute int64
		most   uint64
	}
}

// grown is by how many messages more than it has told already.
func (d *deadLetters) grown(s source.Status) uint64 {
	if s.ObservedAt.IsZero() || !s.ObservedAt.After(d.asked) {
		return 0
	}
	// What is on its way from the broker may have been counted twice, but hardly twice in a row.
	depth, minute := s.Depth, s.ObservedAt.Unix()/60
	if !d.asked.IsZero() {
		depth = min(depth, d.before)
	}
	d.asked, d.before = s.ObservedAt, s.Depth
	known, most := false, uint64(0)
	for _, p := range d.peaks {
		if p.most > 0 && p.minute > minute-int64(len(d.peaks)) {
			known, most = true, max(most, p.most-1)
		}
	}
	p := &d.peaks[minute%int64(len(d.peaks))]
	if p.minute != minute {
		p.minute, p.most = minute, 0
	}
	p.most = max(p.most, depth+1) // 0: nothing is known of that minute
	if !known || depth <= most {
		return 0
	}
	return depth - most
}

// newKinds counts header layouts as they appear.
type newKinds struct {
	last  uint64    // the newest message that was taken into account
	until time.Time // when it was received
}

// count is how many layouts have appeared since the last count. Nothing is said to be new before
// ten minutes of messages are kept.
func (k *newKinds) count(snap archive.Snapshot) uint64 {
	newest, err := snap.Get(snap.Last())
	if err != nil {
		return 0
	}
	after, since := k.last, k.until
	k.last, k.until = snap.Last(), newest.Received()
	oldest, _ := snap.Segment(0).Received()
	if since.IsZero() || since.Sub(oldest) < sources.LayoutsSince {
		return 0
	}
	n, ok := snap.NewShapesAfter(after)
	if !ok {
		return 0
	}
	return uint64(n)
}
