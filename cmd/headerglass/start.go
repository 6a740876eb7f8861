package main

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"

	"github.com/alecthomas/kong"
)

// Run shows what is read until a signal arrives.
func (c *serveCmd) Run(ctx context.Context, kctx *kong.Context, std stdio, form urlForm) error {
	defer func() { c.terminal.release() }()
	s, err := c.checkOptions(kctx, std, form)
	if err != nil {
		return err
	}

	if err := s.connect(ctx); err != nil {
		return err
	}

	x, err := s.openSources(ctx)
	if err != nil {
		return err
	}
	if err := s.checkNames(ctx, x); err != nil {
		return err
	}

	if len(x.specs) == 0 && (!s.searched || s.isHeldBack(s.unconnected)) { // nothing would connect until somebody opens a queue
		defer c.checkLogin(ctx, std.err, x)()
	}
	return c.explore(ctx, std, x)
}

// start is an explorer before it serves. checkOptions turns the way in which the broker was named into its settings, and
// no later step asks for that way.
type start struct {
	*serveCmd
	kctx *kong.Context
	std  stdio
	log  *slog.Logger

	// pickImplied says that the queue list is there without --pick.
	pickImplied bool
	// findsStream says that the only name may be that of a stream.
	findsStream bool
	// expectsAPI treats a management API that was not named like one that is being searched for: sources wait for it,
	// and the page lists queues once it is found. Without it, they keep the exit code that scripts know.
	expectsAPI bool
	// stopsAtTypo says that somebody reads why the broker refuses a name or a password.
	stopsAtTypo bool

	searched    bool  // the API of the flags' broker was searched for
	unconnected error // why the latest search has not reached its broker
}

func (c *serveCmd) checkOptions(kctx *kong.Context, std stdio, form urlForm) (*start, error) {
	if err := refuseSpoolVariables(std.env); err != nil {
		return nil, err
	}
	c.warnOfIgnoredSpool(std.err)

	s := &start{serveCmd: c, kctx: kctx, std: std, log: c.logger(std.err)}
	s.pickImplied = bool(form) && c.applyURLForm()
	s.findsStream = bool(form)
	s.expectsAPI = std.env.get("HEADERGLASS_AMQP") != "" && !typed(kctx, "amqp")
	s.stopsAtTypo = isTerminal(std.err) && (bool(form) || c.ExitOnError)
	return s, nil
}

// connect makes the first contact with the broker of the flags, if they need its API. Most failures are only reported,
// since a broker that is being set up may get its users and virtual hosts later.
func (s *start) connect(ctx context.Context) error {
	s.searched = s.complete(ctx, &s.sourceFlags)
	if errors.Is(s.unconnected, errManagementPort) || (s.ExitOnError && s.isHeldBack(s.unconnected)) {
		return s.unconnected
	}
	if s.findsStream && s.unconnected == nil {
		s.findStream(ctx)
	}
	return nil
}

// isHeldBack reports whether err is a typo, which a source or checkLogin tells, so that it is said only once.
func (s *start) isHeldBack(err error) bool { return s.stopsAtTypo && isTypo(err) }

// complete fills in what the flags, or a source of the configuration file, leave open. It reports whether it has
// searched for the management API.
func (s *start) complete(ctx context.Context, f *sourceFlags) (searched bool) {
	f.modeGiven = f.modeGiven || flagGiven(s.kctx, s.std.env, "mode")
	f.holdGiven = f.holdGiven || flagGiven(s.kctx, s.std.env, "hold")
	f.stateDir = sharedStateDir(s.std.env)

	expected := s.expectsAPI || f.Management.value == managementAuto
	if f.needsManagement() {
		f.Management.value = cmp.Or(f.Management.value, managementAuto)
	}
	searched = f.Management.value == managementAuto
	f.seekManagement = searched || f.Management.value == ""

	var err error
	f.Management.value, err = resolveManagement(ctx, f.Management.value, &f.connectionFlags, s.log)
	f.awaitsBroker = expected && !s.ExitOnError && (mayBeStarting(err) || s.isHeldBack(err))
	if err != nil {
		if err = f.checkPort(ctx, err); !s.isHeldBack(err) {
			s.reportUnconnected(s.std.err, err)
		}
	}
	s.unconnected = err
	return searched
}

func (c *sourceFlags) needsManagement() bool {
	return c.DeadLetters || c.Traffic || c.copiesQueues() || slices.ContainsFunc(c.Queue, isPattern)
}

// openSources returns what the explorer reads, and what its page may do.
func (s *start) openSources(ctx context.Context) (x exploration, err error) {
	x = exploration{pick: s.Pick, holdGiven: s.holdGiven, deadLetters: s.DeadLetters}
	if x.specs, err = s.all(s.kctx, s.std.env, func(f *sourceFlags) { s.complete(ctx, f) }); err != nil {
		return x, err
	}
	for _, spec := range x.specs {
		if !isSearch(spec) {
			spec.Broker.ExitOnError = s.ExitOnError
		} else if s.ExitOnError {
			return x, usageError{"--exit-on-error works only with named sources, not with " + spec.Search.What}
		}
	}

	x.enabling = s.serveAdvice()
	if err := s.allow(&x, &s.explorerFlags, s.std.env); err != nil {
		return x, err
	}
	if s.listsQueues() {
		s.addQueueList(&x)
	}
	return x, nil
}

// listsQueues is false for an explorer of --amqp alone, which does not show its users the names of other queues. The
// sources of a configuration file may be at other brokers than that of the flags.
func (s *start) listsQueues() bool {
	expected := s.searched || (s.seekManagement && s.expectsAPI && s.Config == "")
	return s.Management.value != "" || s.Pick || expected
}

func (s *start) addQueueList(x *exploration) {
	x.listed = new(s.config())
	x.everyVHost = s.pickImplied && !x.listed.NamesVHost()
	if s.pickImplied && s.named() {
		x.primary = len(x.specs) == 1 && !isSearch(x.specs[0])

		// A risk that was accepted for the named queue is not accepted for every queue that gets a click.
		x.listed.Accept = nil
		x.listed.AcceptRedeliveryCount = false
	}
}

// checkNames ends a start with --exit-on-error before its URL is printed, if the broker refuses a name or a password.
func (s *start) checkNames(ctx context.Context, x exploration) error {
	if !s.stopsAtTypo || !s.ExitOnError || s.unconnected != nil {
		return nil
	}
	return findTypo(ctx, x)
}
