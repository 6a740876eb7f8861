package answer

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// Reading reads a queue, a stream or an exchange of a broker, and keeps only one batch of messages.
type Reading struct {
	Config   broker.Config
	Contract archive.Contract   // may be nil
	Redact   *archive.Redaction // may be nil
	// Follow goes on with arrivals until the context ends.
	Follow bool
	// Visit gets each batch, with whole bodies. Its error ends the reading.
	Visit func(context.Context, sources.View) error
	// Needs is [Answer.Needs]. It lets the reading of a queue stop early, and may be nil.
	Needs func() int
	// Counted, if set, gets the number of a queue's ready messages, and the queue is not read. A stream still is.
	Counted func(messages uint64)
	// Progress is called several times a second.
	Progress func(source.Status)
	// Rules has the rule of each queue whose messages do not all count. Skipped gets sentences about those.
	Rules   map[string]*broker.DeadLetterRule
	Skipped func(notes []string)
	// Twins gets the messages of those queues.
	Twins *action.Twins

	source string // the name of the messages' source; empty: that of the queue or exchange
}

// Run returns when everything that was held is requeued. If ctx ends early, the coverage says so and the
// error is nil.
func (r Reading) Run(ctx context.Context) (sources.Coverage, error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	b := &batcher{stop: stop}
	b.batch.Origin = archive.Origin{Source: cmp.Or(r.source, sources.Name(cmp.Or(r.Config.Queue, r.Config.Exchange))), Queue: r.Config.Queue, Contract: r.Contract}
	if r.Config.AllTraffic {
		b.batch.Origin.Source = sources.AllTraffic
	}
	b.batch.Redact = r.Redact
	// What has arrived is answered after an interrupt too.
	b.visit = func(v sources.View) error { return r.Visit(context.WithoutCancel(ctx), v) }
	cfg := r.Config
	cfg.Archive = archive.New(archive.Config{})
	cfg.Writer = b
	if rule := r.Rules[cfg.Queue]; rule != nil {
		skipped := sources.SkipCounts{}
		cfg.Writer = &skippingWriter{next: b, rule: rule, twins: r.Twins, skipped: skipped}
		defer func() { r.Skipped(skipped.Notes(cfg.Queue)) }()
	} else if r.Needs != nil && !r.Follow {
		b.limit = r.Needs()
		cfg.Wanted = b.wanted
	}
	cfg.ExitOnError = true
	cfg.Snapshot = !r.Follow
	cfg.CountOnly = r.Counted != nil && cfg.Mode == source.Peek
	cfg.OnPass = func(source.Pass) { b.finish() }
	consumer, err := broker.New(cfg)
	if err != nil {
		return sources.Coverage{}, err
	}
	b.dialect = func() *fieldtable.Dialect { return sources.DialectAt(consumer.Status().Product) }
	b.peeks = func() bool { return cfg.Mode == source.Peek && !consumer.Status().Browsing }
	b.waited = func() bool { return !r.Follow && consumer.Status().Mode == source.Peek }
	ended := make(chan error, 1)
	go func() { ended <- consumer.Run(running) }()
	err = r.await(consumer, b, ended)
	if err = cmp.Or(b.flush(), err); errors.Is(err, ErrEnough) {
		return sources.Coverage{}, nil
	}
	status := consumer.Status()
	if cfg.CountOnly {
		status.Stored = status.Pass.Read
		r.Counted(status.Stored)
	}
	covered := coverageAtEnd(status)
	endless := cfg.AllTraffic || cfg.Exchange != ""
	if !b.finished.Load() && !endless && covered.Why != sources.ShortWindow {
		covered.Why, covered.TotalKnown = sources.ShortWindow, false
	}
	return covered, err
}

// coverageAtEnd tells apart the two reasons why a reading beside a consumer is incomplete. If the pass got all that
// the queue would deliver, the consumer has the rest, and a larger window would not help. A busy consumer takes some
// of the counted messages first, so such a pass can end in silence. Nor would a window help a pass that stopped
// because another consumer subscribed, such as a second query.
func coverageAtEnd(s source.Status) sources.Coverage {
	covered := sources.CoverageOfReading(s)
	readAllReady := s.Pass.End == source.PassWhole || s.Pass.End == source.PassSilence || (s.Pass.End == source.PassWindow && s.Ready == 0)
	if covered.Why == sources.ShortWindow && (covered.Shared || covered.Standby) && (readAllReady || s.Pass.End == source.PassConsumer) {
		covered.Why = sources.ShortHeld
	}
	return covered
}

// await reports progress until the consumer has ended. It stops a consumer whose end no pass announces.
func (r Reading) await(consumer *broker.Consumer, b *batcher, ended <-chan error) error {
	const updateEvery = 100 * time.Millisecond
	tick := time.NewTicker(updateEvery)
	defer tick.Stop()
	var progress uint64
	progressAt := time.Now()
	for {
		select {
		case err := <-ended:
			return err
		case <-tick.C:
		}

		s := consumer.Status()
		if now := s.Stored + b.chunks.Load(); now != progress || !s.State.Ready() {
			progress = now
			progressAt = time.Now()
		}
		if (r.Follow && s.Released) || (!r.Follow && atEnd(s, time.Since(progressAt))) {
			b.finish()
		}

		r.Progress(s)
		if r.Follow {
			b.flushIfIdle()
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

// batcher is a broker.Writer that visits one batch after another.
type batcher struct {
	dialect  func() *fieldtable.Dialect
	peeks    func() bool // messages are held, and will be requeued
	waited   func() bool // messages were in their queue before the reading began
	visit    func(sources.View) error
	stop     func()
	chunks   atomic.Uint64 // of bodies, which show progress within a large message
	finished atomic.Bool   // the reading was not interrupted

	limit     int // messages that are needed; 0: all
	committed atomic.Int64

	// mu is held from Begin to Commit or Abort, so that flush sees whole messages only.
	mu    sync.Mutex
	batch sources.Batch
	err   error
}

func (b *batcher) finish() {
	b.finished.Store(true)
	b.stop()
}

// wanted tells the broker how many more messages are needed, and how many it has delivered beyond the limit.
func (b *batcher) wanted() (more, passed int) {
	if b.limit == 0 {
		return math.MaxInt, 0
	}

	committed := int(b.committed.Load())
	return max(b.limit-committed, 0), max(committed-b.limit, 0)
}

func (b *batcher) Begin(d *wire.Delivery, received time.Time) {
	b.mu.Lock()
	b.batch.Begin(d, received)
}

func (b *batcher) Body(chunk []byte) {
	b.chunks.Add(1)
	b.batch.Body(chunk)
}

func (b *batcher) Abort() {
	defer b.mu.Unlock()
	b.batch.Abort()
}

func (b *batcher) Commit() uint64 {
	defer b.mu.Unlock()
	seq := b.batch.Commit()
	b.committed.Add(1)
	if b.batch.Full() {
		b.flushLocked()
	}
	return seq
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
	v, ok, err := b.batch.Take(b.dialect())
	if b.err = cmp.Or(b.err, err); ok && b.err == nil {
		if b.waited() {
			markNoTime(v)
		}
		b.err = b.visit(v)
	}

	// A peek that knows the limit ends by itself, where that keeps the queue's order.
	endsByItself := errors.Is(b.err, ErrEnough) && b.limit > 0 && b.peeks()
	if b.err != nil && !endsByItself {
		b.stop()
	}
}

// markNoTime marks the messages of a batch that record no time.
func markNoTime(v sources.View) {
	var scratch query.Scratch
	batch, dialect := v.Archives()[0], v.Dialects()[0]
	stored := batch.Snapshot()
	for seq := stored.First(); seq <= stored.Last(); seq++ {
		scratch.MarkUnlessTimed(batch, seq, dialect)
	}
}
