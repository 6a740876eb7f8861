package acting

import (
	"context"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/readcost"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// A read keeps the messages from other clients while it lasts, so a queue rests for longer the deeper it is.
const (
	leastRest      = 3 * time.Second
	restPerMessage = 10 * time.Millisecond
)

// MayReread reports whether a result may have a source that is read only on request read again without a click. That is
// so if messages have arrived, and a read is free.
func MayReread(ctx context.Context, v sources.View, now time.Time) bool {
	s := v.Status()
	snapshot := s.Following == nil && s.Released && !s.Resumable && s.Pass.End == source.PassWhole
	arrivals := s.Change.Added > 0 || s.Change.Replaced
	rested := now.Sub(s.ReadAt) >= max(leastRest, restPerMessage*time.Duration(s.Ready)) // #nosec G115 -- a count
	if !snapshot || !arrivals || !rested {
		return false
	}

	return readcost.Describe(&s).Rereading(func() bool { return hasPriorities(ctx, v) }).Free()
}

func hasPriorities(ctx context.Context, v sources.View) bool {
	filter, err := query.Compile("$priority > 0")
	if err != nil {
		return true
	}
	n, _, err := v.Count(ctx, sources.Query{Filter: filter}, time.Second)
	return err != nil || n.Matched > 0
}

// AwaitCount gives the sources of an ended job a moment to finish a read, and to count their queues after the job.
// Otherwise a result would begin with the figures from before it.
func AwaitCount(ctx context.Context, j *action.Job, open func(source string) (sources.View, bool)) error {
	behind := func(name string) bool {
		v, ok := open(name)
		if !ok {
			return false
		}

		s := v.Status()
		uncounted := s.Following != nil && s.ObservedAt.Before(j.Finished) && time.Since(j.Finished) < settleTime
		return uncounted || s.Loading()
	}

	respond.Pause(ctx)
	for start := time.Now(); slices.ContainsFunc(j.Sources, behind) && time.Since(start) < settleTime && ctx.Err() == nil; {
		time.Sleep(20 * time.Millisecond)
	}
	return respond.Resume(ctx)
}
