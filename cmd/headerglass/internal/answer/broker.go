package answer

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/sources"
)

// Reading reads a queue, a stream or an exchange of a broker, and keeps only one batch of messages.
type Reading struct {
	Config   broker.Config
	Contract archive.Contract // may be nil
	// Follow goes on with arrivals until the context ends.
	Follow bool
	// Visit gets each batch, with whole bodies. Its error ends the reading.
	Visit func(context.Context, sources.View) error
	// Progress is called several times a second.
	Progress func(source.Status)
}

// NewSet returns sources for one user, whose scans have no time limit.
func NewSet(list []sources.Source, wholeBodies uint64) (*sources.Set, error) {
	return sources.New(sources.Config{
		Sources: list, Queries: budget.NewLimiter(1, time.Minute), Budget: math.MaxInt64, Now: time.Now, WholeBodies: wholeBodies,
	})
}

// Run returns when everything that was held is requeued. If ctx ends early, the coverage says so and the
// error is nil.
func (r Reading) Run(ctx context.Context) (sources.Coverage, error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	b := &batcher{stop: stop, origin: archive.Origin{Source: sources.Name(cmp.Or(r.Config.Queue, r.Config.Exchange)), Queue: r.Config.Queue}}
	b.origin.Contract = r.Contract
	// What has arrived is answered after an interrupt too.
	b.visit = func(v sources.View) error { return r.Visit(context.WithoutCancel(ctx), v) }
	cfg := r.Config
	cfg.Archive, cfg.Writer, cfg.ExitOnError, cfg.Snapshot = archive.New(archive.Config{}), b, true, !r.Follow
	consumer, err := broker.New(cfg)
	if err != nil {
		return sources.Coverage{}, err
	}
	ended := make(chan error, 1)
	go func() { ended <- consumer.Run(running) }()
	finished, err := r.await(consumer, b, ended)
	if err = cmp.Or(b.flush(), err); errors.Is(err, ErrEnough) {
		return sources.Coverage{}, nil
	}
	return coverageOf(consumer.Status(), finished), err
}

// await stops the consumer once it has read everything, and returns when it has ended.
func (r Reading) await(consumer *broker.Consumer, b *batcher, ended <-chan error) (finished bool, err error) {
	const ticksPerUpdate = 20
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	var stored uint64
	storedAt := time.Now()
	for n := 1; ; n++ {
		select {
		case err := <-ended:
			return finished, err
		case <-tick.C:
		}
		s := consumer.Status()
		if s.Stored != stored || !s.State.Ready() {
			stored, storedAt = s.Stored, time.Now()
		}
		if s.Released || !r.Follow && atEnd(s, time.Since(storedAt)) {
			finished = true
			b.stop()
		}
		if n%ticksPerUpdate == 0 {
			if r.Progress(s); r.Follow {
				b.flushIfIdle()
			}
		}
	}
}

// atEnd reports whether a source that holds no messages has delivered all that it has.
func atEnd(s source.Status, quiet time.Duration) bool {
	if s.Mode == source.Stream {
		return s.State.Ready() && !s.Behind
	}
	// A browser is not told of the end of its queue, and the count includes messages that have expired.
	return s.Browsing && !s.ObservedAt.IsZero() && (s.Stored >= s.Ready || quiet > 5*time.Second)
}

func coverageOf(s source.Status, finished bool) sources.Coverage {
	c := sources.Coverage{Searched: s.Stored, Total: s.Stored + s.Unread, TotalKnown: s.Mode == source.Peek}
	switch {
	case s.Mode == source.Peek && !s.Browsing && s.Consumers > 0: // they hold messages too
		c.Why, c.TotalKnown = sources.ShortWindow, s.Unread > 0
	case !finished, s.Unread > 0, s.Browsing && s.Stored < s.Ready:
		c.Why, c.TotalKnown = sources.ShortWindow, c.TotalKnown && s.Unread > 0
	case s.Undeliverable > 0:
		c.Why, c.TotalKnown = sources.ShortGap, false
	case s.DelayedRetry:
		c.Why = sources.ShortDelayed
	}
	c.TotalKnown = c.TotalKnown && !s.DelayedRetry
	return c
}

// batcher is a broker.Writer that fills one small archive after another.
type batcher struct {
	origin archive.Origin
	visit  func(sources.View) error
	stop   func()

	// mu is held from Begin to Commit or Abort, so that flush sees whole messages only.
	mu      sync.Mutex
	archive *archive.Archive // nil between batches
	writer  *archive.Writer
	bytes   int
	first   uint64 // the batch's first sequence number
	last    uint64
	err     error
}

const (
	batchBytes    = 2 << 20
	batchMessages = 4096 // fewer than the values that one scan tells apart
	largestBody   = 1 << 30
)

func (b *batcher) Begin(d *wire.Delivery, received time.Time) {
	b.mu.Lock()
	if b.archive == nil {
		b.archive = archive.New(archive.Config{MaxBytes: 64 << 30, SegmentBytes: 256 << 10, BodyLimit: largestBody, Origin: b.origin})
		b.writer, b.bytes, b.first = b.archive.Writer(), 0, b.last+1
		b.writer.StartAt(b.first)
	}
	b.bytes += len(d.Header)
	b.writer.Begin(d, received)
}

func (b *batcher) Body(chunk []byte) {
	b.bytes += len(chunk)
	b.writer.Body(chunk)
}

func (b *batcher) Abort() {
	defer b.mu.Unlock()
	b.writer.Abort()
}

func (b *batcher) Commit() uint64 {
	defer b.mu.Unlock()
	if b.last = b.writer.Commit(); b.bytes >= batchBytes || b.last+1-b.first >= batchMessages {
		b.flushLocked()
	}
	return b.last
}

// flush visits the current batch, and returns the first error of any visit.
func (b *batcher) flush() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.flushLocked()
	return b.err
}

// flushIfIdle is flush unless a delivery is in progress, which may take long.
func (b *batcher) flushIfIdle() {
	if b.mu.TryLock() {
		defer b.mu.Unlock()
		b.flushLocked()
	}
}

func (b *batcher) flushLocked() {
	batch := b.archive
	if b.archive, b.writer = nil, nil; batch == nil || b.err != nil {
		return
	}
	var set *sources.Set
	if set, b.err = NewSet([]sources.Source{{Name: b.origin.Source, Archive: batch}}, 0); b.err == nil {
		b.err = b.visit(set.View())
	}
	if b.err != nil {
		b.stop()
	}
}
