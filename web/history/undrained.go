package history

import (
	"bytes"
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// drainTag begins the consumer tag of every release's own subscriptions.
const drainTag = "headerglass"

// undrained reports whether a message shows that a source like src stored it, and no drain.
func undrained(m archive.Message, src *Source) bool {
	switch src.Mode {
	case source.Relayed:
		// A drain stores only deliveries to its own consumer.
		return m.Method() != wire.Deliver || !bytes.HasPrefix(m.ConsumerTag(), []byte(drainTag))
	case source.Stream:
		// A stream cannot be drained.
		table, _ := m.HeaderTable()
		v, ok := fieldtable.View(table, fieldtable.Lenient()).Get("x-stream-offset")
		return ok && v.Tag() == 'l'
	}
	// A copied message looks exactly like one drained from a queue with the name of its exchange,
	// which is how MassTransit and NServiceBus name their queues.
	return false
}

// reclassify reads the messages that count as drained only because no manifest describes them. If
// every one is undrained, it records that, and they are dropped and expire like newer ones. It runs
// in the background, since a history can take minutes to read; they stay protected until it ends.
func (s *History) reclassify(ctx context.Context, a *archive.Archive) {
	src := s.cfg.Source
	runs := s.runsOf(1, ^uint64(0))
	end := slices.IndexFunc(runs, func(r run) bool { return !r.Drained })
	if src == nil || end < 1 || slices.ContainsFunc(runs[:end], func(r run) bool {
		return r.Mode == source.Drain || r.Mode == modeSpool
	}) {
		return
	}
	for m := range a.Snapshot().Forward(0) {
		if m.Seq() >= runs[end].First {
			break
		}
		if ctx.Err() != nil || m.Lost() || !undrained(m, src) {
			return
		}
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	s.mu.Lock()
	runs = slices.Clone(s.manifest.Runs)
	for i := range runs[:end] {
		runs[i].Mode = src.Mode
		runs[i].Drained = false
		runs[i].MaxAge = 0
	}
	s.manifest.Runs = runs
	s.mu.Unlock()
	s.unsaved = true
	_ = s.saveManifest() // Append tries again and reports it
	s.cfg.Logger.Info("the messages of the older release were not drained, so the limits apply to them",
		"folder", s.dir)
}
