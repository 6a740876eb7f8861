// Package supervisor starts and stops sources: queues, streams, exchange copies, the relay, files
// and stored histories. It owns what they share or need beside their archive: the memory pool, the
// histories, the Parquet writers, the names, and each source's dialect.
//
// A command describes each source as a [Spec] and calls [Supervisor.Start]. Sources that start
// before [Supervisor.Run] are opened at once but read nothing yet, so a mistake anywhere in the
// configuration ends the command before a message is taken from a broker.
package supervisor

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/sources"
)

// Config is what all sources of a Supervisor have in common.
type Config struct {
	// Memory limits the bytes of messages in memory: of all sources together, or of each if
	// Unshared is set.
	Memory   int64
	Unshared bool
	// BodyLimit, Redact and Contract are as in archive.Config and archive.Origin.
	BodyLimit int
	Redact    *archive.Redaction
	Contract  archive.Contract
	// WholeBodyLimit is as in archive.Config, for brokers and files without a history.
	WholeBodyLimit int
	// Dialect is that of every source. If it is nil, each follows its broker's product.
	Dialect *fieldtable.Dialect
	// Lake is the directory that every message is also written to as Parquet; empty for none.
	Lake string
	// LakeMode is the mode of those files; 0 for 0600.
	LakeMode fs.FileMode
	// Journal is where earlier actions show that a dead letter is a copy, or that no worker has taken it; empty for none.
	Journal string
	// Version is told to brokers.
	Version string
	Logger  *slog.Logger // nil: nothing is logged
	// Progress, if set, is called before a file is read, and its result afterwards.
	Progress func(*capture.File) (done func())
	Hints    Hints
	// OfferRelay, if set, returns the command that starts a relay to a broker, or nil.
	OfferRelay func(broker.Endpoint) *source.RelayOffer
}

// Hints name the program's flags in errors and notes.
type Hints struct {
	Memory string // the flag with its value, such as "--memory 1MiB"
	Lake   string // the flag
	Delay  string // a sentence on how to read a delay queue that a pattern skipped
}

// SpecError reports a Spec or Config that cannot work, as opposed to a failure while reading.
type SpecError struct{ Err error }

func (e *SpecError) Error() string { return e.Err.Error() }
func (e *SpecError) Unwrap() error { return e.Err }

func specErrorf(format string, args ...any) error { return &SpecError{fmt.Errorf(format, args...)} }

// Supervisor runs sources. It is safe for concurrent use.
type Supervisor struct {
	cfg       Config
	pool      *archive.Pool // nil if Config.Unshared
	registry  registry
	budgets   sync.Map // a *history.Budget for each history directory
	borrowed  sync.Map // has the name of each source whose queue an action holds
	finder    finder
	twins     twinCheck
	baselines baselines
	hosts     broker.Hosts // in every broker.Config that is used here
	changes   broker.ChangeWatch
	readAll   atomic.Pointer[picker]   // set once Read all was pressed
	unread    atomic.Pointer[[]string] // notes about the queues that Read all has left out
	// readAllIncomplete is set if the latest round of Read all has left a queue out, or met an error of the API.
	readAllIncomplete atomic.Bool

	// starting is held during Start, which may load a history for seconds. It is taken before mu.
	starting sync.Mutex
	listed   *history.Origin // the broker and virtual host whose queues the page lists

	mu      sync.Mutex
	members []*member
	running *run // nil before Run
	closed  bool
}

// run is what sources need once they read.
type run struct {
	ctx  context.Context
	fail context.CancelFunc // ends Run
	set  *sources.Set
}

// New returns a Supervisor without sources.
func New(cfg Config) *Supervisor {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	s := &Supervisor{cfg: cfg}
	s.finder.supervisor = s
	s.finder.wake = make(chan struct{}, 1)
	if !cfg.Unshared {
		s.pool = archive.NewPool(cfg.Memory)
	}
	return s
}

// StartAll starts several sources, after checking that their names differ and that they fit into
// memory.
func (s *Supervisor) StartAll(specs []Spec) error {
	named := slices.DeleteFunc(slices.Clone(specs), func(spec Spec) bool { return spec.Search != nil })
	if err := errors.Join(distinct(named), s.fits(len(named))); err != nil {
		return err
	}
	for _, spec := range specs {
		if spec.Demo && s.listed != nil {
			s.listed.Nodes = []string{demoNode}
		}
		if _, err := s.Start(spec); err != nil {
			return err
		}
	}
	return nil
}

// Start opens a source and returns its name, which has a suffix if another source has the one that
// was asked for. The source reads while Run runs. A Search has no name, and must be started before
// Run.
func (s *Supervisor) Start(spec Spec) (name string, err error) {
	s.starting.Lock()
	defer s.starting.Unlock()
	spec = s.withHosts(spec)
	spec.Demo = spec.Demo || s.listsDemo()
	if spec.Search != nil {
		s.finder.searches = append(s.finder.searches, &runningSearch{Search: spec.Search})
		return "", nil
	}
	m, err := s.open(spec)
	if err != nil {
		return "", err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.closed:
		err = errors.New("the explorer is shutting down")
	case s.running != nil:
		if err = s.running.set.Add(m.Source); err == nil {
			m.launch(s.running)
		}
	}
	if err != nil {
		m.release()
		return "", err
	}
	s.members = append(s.members, m)
	return m.Name, nil
}

// withHosts lets a source or a search share the management API and connections with the others of its virtual host.
// Actions and baselines inherit that from their source.
func (s *Supervisor) withHosts(spec Spec) Spec {
	if spec.Broker != nil {
		spec.Broker = new(*spec.Broker)
		spec.Broker.Hosts = &s.hosts
		spec.Broker.JournalDir = s.cfg.Journal
	}
	if spec.Search != nil && spec.Search.base != nil {
		spec.Search.base.Hosts = &s.hosts
	}
	return spec
}

// Stop ends a source and removes it. When it returns, the source has requeued what it held and
// closed its files. It does nothing if there is no such source.
func (s *Supervisor) Stop(name string) {
	s.mu.Lock()
	i := slices.IndexFunc(s.members, func(m *member) bool { return m.Name == name })
	if i < 0 {
		s.mu.Unlock()
		return
	}
	m, running := s.members[i], s.running
	s.members = slices.Delete(s.members, i, i+1)
	s.mu.Unlock()
	_ = m.halt() // a failure was logged when it happened
	if running != nil {
		running.set.Remove(name)
	}
	m.release()
}

// Sources returns the sources that were started, in that order.
func (s *Supervisor) Sources() (list []sources.Source) {
	for _, m := range s.all() {
		list = append(list, m.Source)
	}
	return list
}

// member returns nil if there is no source of this name.
func (s *Supervisor) member(name string) *member {
	all := s.all()
	if i := slices.IndexFunc(all, func(m *member) bool { return m.Name == name }); i >= 0 {
		return all[i]
	}
	return nil
}

func (s *Supervisor) all() []*member {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.members)
}

// Run reads all sources until ctx is done or one fails that the command cannot do without. set
// must hold the Sources so far; later ones are added to it. When Run returns, nothing is held at
// any broker, and the sources can still be queried until Close.
func (s *Supervisor) Run(ctx context.Context, set *sources.Set) (err error) {
	ctx, fail := context.WithCancel(ctx)
	defer fail()
	s.mu.Lock()
	s.running = &run{ctx, fail, set}
	for _, m := range s.members {
		m.launch(s.running)
	}
	s.mu.Unlock()
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { s.watchChanges(ctx) })
	s.finder.run(ctx)
	for _, m := range s.all() {
		err = errors.Join(err, m.halt())
	}
	s.baselines.copying.Wait()
	return err
}

// Close stops all sources.
func (s *Supervisor) Close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	for _, m := range s.all() {
		s.Stop(m.Name)
	}
}

// leastShare is the memory that a source needs at least.
const leastShare = 1 << 20

// fits returns an error unless there is memory for this many more sources.
func (s *Supervisor) fits(more int) error {
	if s.pool == nil {
		return nil
	}
	if n := s.pool.Len() + more; s.cfg.Memory < int64(n)*leastShare {
		return specErrorf("%s is too little for %d sources: each needs at least 1MiB", s.cfg.Hints.Memory, n)
	}
	return nil
}
