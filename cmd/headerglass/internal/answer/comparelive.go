package answer

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// mostCopied is how many queues are copied at once, each on a connection of its own.
	mostCopied = 4
	// mostLookedUp is for how many of the largest groups the broker is asked where they failed.
	mostLookedUp = 32
	// A copy keeps the newest messages that fit.
	baselineBytes     = 16 << 20
	baselineBodyBytes = 1 << 20
)

// LiveComparison explains failures beside a copy of the traffic of the queues in which they happened.
type LiveComparison struct {
	Config broker.Config
	Redact *archive.Redaction // may be nil
	// Progress is called several times a second, by one goroutine at a time.
	Progress func(copied, wanted uint64)
	// Reread reads the dead letters once more. Its error says why not all of them were read.
	Reread func(visit func(context.Context, sources.View) error) error
	// Notes say afterwards what was compared, and why not.
	Notes []string
}

func (l *LiveComparison) explain(ctx context.Context, a *Answer) error {
	if err := l.lookUpOrigins(ctx, a); err != nil {
		return err
	}

	baselines := l.copy(ctx, l.queuesOf(a.groups))
	if len(baselines) == 0 {
		return sources.ExplainBatches(ctx, a.Query, a.groups, a.replay.batches, nil, sources.View{})
	}

	var list []sources.Source
	for i, b := range baselines {
		list = append(list, b.Source(strconv.Itoa(i), func() *fieldtable.Dialect { return a.replay.dialect }))
	}
	healthy, err := sources.NewPrivate(list, 0)
	if err != nil {
		return err
	}

	var reread replay
	defer reread.spool.discard()
	later := a.replay.batches
	if healthy.View().Kept() > 0 && l.readAgain(ctx, &reread) {
		later = reread.batches
	}
	if err := sources.ExplainBatches(ctx, a.Query, a.groups, a.replay.batches, later, healthy.View()); err != nil {
		return err
	}

	for _, b := range baselines {
		if note := outcome(&b, baselines, a.groups); !slices.Contains(l.Notes, note) {
			l.Notes = append(l.Notes, note)
		}
	}
	return nil
}

// outcome words a copy by the largest group that was compared with it. Copies that form one baseline share a note.
func outcome(b *sources.Baseline, all []sources.Baseline, groups []sources.FailureGroup) string {
	g := &groups[slices.IndexFunc(groups, func(g sources.FailureGroup) bool { return slices.Contains(g.Origin.Compared, b.Queue) })]

	var names []string
	for _, other := range all {
		if other.Copied > 0 && slices.Contains(g.Origin.Compared, other.Queue) {
			names = append(names, strconv.Quote(other.Queue))
		}
	}
	if len(names) < 2 || b.Error != "" || b.Copied == 0 || g.Baseline == 0 {
		return b.Outcome(g.Baseline)
	}
	return fmt.Sprintf("Compared with %d healthy messages of %s.", g.Baseline, strings.Join(names, " and "))
}

// readAgain reads the dead letters, which by now include the arrivals that failed. It reports whether it has any.
func (l *LiveComparison) readAgain(ctx context.Context, into *replay) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(source.BaselineGrace):
	}

	err := l.Reread(func(ctx context.Context, v sources.View) error {
		into.keep(ctx, v)
		return into.err
	})
	if err != nil {
		l.Notes = append(l.Notes, fmt.Sprintf("Arrivals that failed during the copy may count as healthy: %v.", err))
	}
	return len(into.origins) > 0 && into.err == nil
}

// lookUpOrigins sets the origin of each group, by its first message.
func (l *LiveComparison) lookUpOrigins(ctx context.Context, a *Answer) error {
	pending := map[query.Cause]*sources.FailureGroup{}
	for i := range a.groups {
		g := &a.groups[i]
		g.Origin = sources.OriginOf(g, nil)
		if i < mostLookedUp && g.ID != "" {
			pending[query.Cause{ID: g.ID, Queue: g.Queue}] = g
		}
	}
	if len(pending) == 0 {
		return nil
	}

	router, err := broker.NewRouter(l.Config)
	if err != nil {
		return err
	}
	defer router.Close()

	return a.replay.batches(func(v sources.View) error {
		if len(pending) == 0 {
			return nil
		}
		return v.EachStored(ctx, sources.Query{Filter: a.Query.Filter}, func(m archive.Message) error {
			f := query.FailureOf(m, a.replay.dialect)
			if f == nil {
				return nil
			}

			cause := query.Cause{ID: f.Cause, Queue: f.Queue}
			if g := pending[cause]; g != nil {
				g.Origin = sources.OriginOf(g, action.FailedIn(ctx, router, m))
				delete(pending, cause)
			}
			return nil
		})
	})
}

// queuesOf returns the queues in which the largest groups failed.
func (l *LiveComparison) queuesOf(groups []sources.FailureGroup) (queues []string) {
	for _, g := range groups {
		for _, queue := range g.Origin.Compared {
			if !slices.Contains(queues, queue) {
				queues = append(queues, queue)
			}
		}
	}
	if len(queues) > mostCopied {
		l.Notes = append(l.Notes, fmt.Sprintf("Only %d queues are copied at once. A filter on $failure.queue chooses others.", mostCopied))
		queues = queues[:mostCopied]
	}

	if len(queues) == 0 && len(groups) > 0 {
		l.Notes = append(l.Notes, sources.ErrNoOrigin.Error())
	}
	return queues
}

func (l *LiveComparison) copy(ctx context.Context, queues []string) []sources.Baseline {
	baselines := make([]sources.Baseline, len(queues))
	var copying sync.WaitGroup
	var mu sync.Mutex
	var copied uint64

	for i, queue := range queues {
		cfg := l.Config
		cfg.Queue = queue
		cfg.Archive = archive.New(archive.Config{
			MaxBytes: baselineBytes, BodyLimit: baselineBodyBytes, Redact: l.Redact, Origin: archive.Origin{Queue: queue},
		})
		copying.Go(func() {
			broker.CopyBaseline(ctx, cfg, func(state source.Baseline) {
				mu.Lock()
				defer mu.Unlock()
				copied += state.Copied - baselines[i].Copied
				baselines[i] = sources.Baseline{Baseline: state, Archive: cfg.Archive}
				l.Progress(copied, uint64(len(queues))*source.BaselineMessages)
			})
		})
	}
	copying.Wait()
	return baselines
}
