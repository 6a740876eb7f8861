package supervisor

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/lake"
	"github.com/headerglass/headerglass/web/relay"
	"github.com/headerglass/headerglass/web/sources"
)

// member is one source. It goes through open, launch, halt and release, in that order, and may
// skip launch.
type member struct {
	sources.Source
	spec Spec
	log  *slog.Logger
	// read fills the archive until ctx is done. Returning earlier is a failure.
	read    func(ctx context.Context) error
	history *history.History // nil: none
	lake    *lake.Keeper     // nil: none
	files   *fileReader      // nil unless spec has Files
	closers []func()         // release calls them in reverse

	consumer *broker.Consumer // nil unless spec has a Broker

	skipper skipper

	shownUntil func() time.Time // as in sources.View; set by launch

	expired atomic.Bool        // Spec.For has passed
	gaveUp  atomic.Bool        // it had stopped for good by then, because reading on would do harm
	resume  chan chan struct{} // takes a channel to close once the source has resumed
	cancel  context.CancelFunc
	done    sync.WaitGroup
	err     error // valid after done
}

// open prepares a source, and reads nothing from a broker or a file yet.
func (s *Supervisor) open(spec Spec) (_ *member, err error) {
	if err := s.fits(1); err != nil {
		return nil, err
	}
	r, err := s.registry.register(spec, s.cfg.Logger)
	if err != nil {
		return nil, err
	}
	m := &member{spec: spec, log: s.cfg.Logger, closers: []func(){func() { s.registry.unregister(r.name) }}}
	defer func() {
		if err != nil {
			m.release()
		}
	}()
	m.Name = r.name
	if !spec.Alone {
		m.log = m.log.With("source", r.name)
	}
	if err := s.openHistory(m, r); err != nil {
		return nil, err
	}
	s.openArchive(m)
	switch {
	case spec.Broker != nil:
		m.Unlisted = s.listed != nil && !s.listed.Same(history.Origin{Nodes: r.origin.Nodes, VHost: r.origin.VHost})
		m.Place = placeOf(spec.Broker)
		m.Ephemeral = spec.Demo
		err = s.openBroker(m)
	case spec.Relay != nil:
		err = m.openRelay()
	case spec.Stored != "":
		err = m.openStored()
	default:
		err = s.openFiles(m)
	}
	if err != nil {
		return nil, &SpecError{err}
	}
	m.Dialect, m.Appeared = s.dialectOf(m), spec.Appeared
	m.Status = m.decorated(m.Status)
	m.skipper.of = m
	m.skipper.use(spec.rule)
	m.Skipper = &m.skipper
	return m, s.openLake(m)
}

func (s *Supervisor) openArchive(m *member) {
	cfg := archive.Config{
		Pool: s.pool, BodyLimit: s.cfg.BodyLimit, Dialect: s.cfg.Dialect, Redact: s.cfg.Redact,
		Origin: archive.Origin{Source: m.Name, Contract: s.cfg.Contract},
	}
	if s.pool == nil {
		cfg.MaxBytes = s.cfg.Memory
	}
	if b := m.spec.Broker; b != nil {
		cfg.Origin.Queue = b.Queue
		m.OfQueue = b.Queue != ""
	}
	if m.history != nil {
		// The indexes on disk must mean the same in every process, whatever its dialect.
		cfg.Shelf = m.history
		cfg.Dialect = nil
		m.Bodies = m.history
	} else if m.spec.Broker != nil || len(m.spec.Files) > 0 {
		cfg.WholeBodyLimit = s.cfg.WholeBodyLimit
	}
	m.Archive = archive.New(cfg)
	if cfg.WholeBodyLimit > 0 {
		m.Bodies = m.Archive
	}
	// This is released last, because a history writes to its archive until it is closed.
	m.closers = slices.Insert(m.closers, 0, m.Archive.Leave)
}

func (s *Supervisor) openBroker(m *member) error {
	cfg := *m.spec.Broker
	cfg.Archive = m.Archive
	cfg.History = m.history
	cfg.Logger = m.log
	cfg.Version = s.cfg.Version
	consumer, err := broker.New(cfg)
	if err != nil {
		return err
	}
	m.read = consumer.Run
	m.Status = s.withRelayOffer(consumer)
	m.LookOn = func() error {
		if m.spec.rereads {
			s.finder.searchNow()
		}
		return m.lookOn()
	}
	m.Peek = consumer.Peek
	m.Widen = m.widen
	m.Routing = consumer.Routing
	m.Timeline = consumer.Timeline()
	if !m.Unlisted || cfg.VHost != "" { // a message names the queue to copy, so the page must be free to open any there
		m.Baselines = memberBaselines{s, m}
		m.FailedIn = m.lookUpOrigin
	}
	m.consumer = consumer
	m.resume = make(chan chan struct{})
	return nil
}

// withRelayOffer returns the consumer's status, in which a relay stands beside each offer of tracing for a worker.
func (s *Supervisor) withRelayOffer(consumer *broker.Consumer) func() source.Status {
	return func() source.Status {
		status := consumer.Status()
		if f := status.Following; f != nil && f.Tracing != nil && s.cfg.OfferRelay != nil {
			f.Relay = s.cfg.OfferRelay(consumer.Endpoint())
		}
		return status
	}
}

func (m *member) openRelay() error {
	cfg := *m.spec.Relay
	cfg.Archive = m.Archive
	cfg.History = m.history
	cfg.Logger = m.log
	r, err := relay.New(cfg)
	if err != nil {
		return err
	}
	m.read = func(ctx context.Context) error { return r.Serve(ctx, m.spec.Listener) }
	m.Status, m.Passage = r.Status, r.Passage
	return nil
}

// dialectOf returns the function that tells a source's dialect. Without a configured one it may
// change once, when the broker has named its product.
func (s *Supervisor) dialectOf(m *member) func() *fieldtable.Dialect {
	var known atomic.Pointer[fieldtable.Dialect]
	known.Store(s.cfg.Dialect)
	status := m.Status
	return func() *fieldtable.Dialect {
		if d := known.Load(); d != nil {
			return d
		}
		product := status().Product
		if product != "" {
			known.Store(sources.DialectAt(product))
		} else if m.history != nil {
			product = m.history.Product()
		}
		return sources.DialectAt(product)
	}
}

// decorated applies Spec.For and Spec.Status to a status.
func (m *member) decorated(status func() source.Status) func() source.Status {
	return func() source.Status {
		s := status()
		if b := m.spec.Broker; b != nil {
			s.VHostChosen = b.VHost != ""
		}
		if m.expired.Load() && s.State == source.Stopped {
			s.Resumable = m.consumer != nil && !m.gaveUp.Load()
			if s.Error == "" {
				s.State = source.Ended
			}
		}
		deleted := s.Kind == broker.KindNotFound || s.Kind == broker.KindCancelled
		if s.ReadAt.IsZero() && (s.Resumable || (s.State == source.Reconnecting && !deleted)) { // no depth to compare
			s.ReadAt = s.Since
			s.Change.Unknown = true
		}
		if m.spec.Status != nil {
			s = m.spec.Status(s)
		}
		return s
	}
}

// launch starts reading. The caller holds the Supervisor's mu.
func (m *member) launch(r *run) {
	ctx, cancel := context.WithCancel(r.ctx)
	m.cancel = cancel
	m.shownUntil = func() time.Time {
		view, _ := r.set.Of(m.Name) // one that has been removed was never shown
		return view.ShownUntil()
	}
	m.done.Go(func() {
		defer cancel()
		defer m.writeLake()()
		defer m.recordProduct()()
		m.err = m.readUntilDone(ctx)
		switch b := m.spec.Broker; {
		case m.err == nil:
		case m.spec.Alone || (b != nil && b.ExitOnError):
			r.fail()
		case ctx.Err() == nil: // the other sources go on, and this one shows its state
			m.log.Error("a source has stopped", "error", m.err)
			m.err = nil
		}
	})
}

// halt ends reading, waits until everything is requeued and written, and returns the failure.
func (m *member) halt() error {
	if m.cancel != nil {
		m.cancel()
	}
	m.done.Wait()
	return m.err
}

// release frees the memory, the files and the name.
func (m *member) release() {
	for _, release := range slices.Backward(m.closers) {
		release()
	}
}
