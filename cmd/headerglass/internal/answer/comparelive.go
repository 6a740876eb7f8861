package answer

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// mostCopied is how many queues are copied at once, each on a connection of its own.
	mostCopied = 4
	// A copy keeps the newest messages that fit.
	baselineBytes     = 16 << 20
	baselineBodyBytes = 1 << 20
)

// LiveComparison explains failures beside a copy of the traffic of the queues in which they happened.
type LiveComparison struct {
	Config broker.Config
	// Progress is called several times a second, by one goroutine at a time.
	Progress func(copied, wanted uint64)
	// Notes say afterwards what was compared, and why not.
	Notes []string
}

func (l *LiveComparison) explain(ctx context.Context, a *Answer) error {
	baselines := l.copy(ctx, l.queuesOf(a.groups))
	if len(baselines) == 0 {
		return sources.ExplainBatches(ctx, a.Query, a.groups, a.replay.batches)
	}

	var list []sources.Source
	for i, b := range baselines {
		list = append(list, b.Source(strconv.Itoa(i), func() *fieldtable.Dialect { return a.replay.dialect }))
	}
	healthy, err := sources.NewPrivate(list, 0)
	if err != nil {
		return err
	}
	if err := sources.ExplainBatchesBeside(ctx, a.Query, a.groups, a.replay.batches, healthy.View()); err != nil {
		return err
	}

	for _, b := range baselines {
		largest := slices.IndexFunc(a.groups, func(g sources.FailureGroup) bool { return g.Queue == b.Queue })
		l.Notes = append(l.Notes, b.Outcome(a.groups[largest].Baseline))
	}
	return nil
}

// queuesOf returns the queues in which the largest groups failed.
func (l *LiveComparison) queuesOf(groups []sources.FailureGroup) (queues []string) {
	for _, g := range groups {
		if g.Queue == "" || slices.Contains(queues, g.Queue) {
			continue
		}
		if len(queues) == mostCopied {
			l.Notes = append(l.Notes, fmt.Sprintf("Only %d queues are copied at once. A filter on $failure.queue chooses others.", mostCopied))
			break
		}
		queues = append(queues, g.Queue)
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
		cfg.Archive = archive.New(archive.Config{MaxBytes: baselineBytes, BodyLimit: baselineBodyBytes, Origin: archive.Origin{Queue: queue}})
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
