package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/sources"
)

// brokerSource names what query and export read from a broker. Nothing is removed.
type brokerSource struct {
	Queue           []string `group:"Broker:" placeholder:"NAME" help:"Queue to read, or a pattern with * and ?. A pattern needs the management API. After reading, headerglass requeues the messages in their original order. Repeatable." sep:"none"`
	deadLettersFlag `group:"Broker:"`
	Stream          string   `group:"Broker:" placeholder:"NAME" help:"Stream to read, from --offset to its end."`
	Offset          string   `group:"Broker:" placeholder:"WHERE" help:"Where to start in a stream: first (the default), last, next, an offset, an RFC 3339 time, or an age such as 15m."`
	Exchange        string   `group:"Broker:" placeholder:"NAME" help:"Exchange to copy messages from, until an interrupt."`
	Binding         []string `group:"Broker:" placeholder:"KEY" help:"Binding key for --exchange (by default #, which matches everything on a topic exchange). Repeatable." sep:"none"`
	Traffic         bool     `group:"Broker:" env:"-" help:"Copy all traffic of the virtual host, until an interrupt: every publication while tracing is on, and otherwise what named exchanges route to lasting queues. This needs the management API."`
	Window          window   `group:"Broker:" placeholder:"N" help:"Maximum number of messages to read from a queue: 1 to 65535, or all (the default). If the queue has another consumer, --window all reads at most 1000 messages. To exceed 1000, give a number."`
	accessToBroker
	journalFlag `group:"Broker:"`

	followMode source.Mode   // Peek or Copy; empty: whichever leaves the queue's consumers alone
	needs      func() int    // see answer.Reading; nil: every message
	counted    func(uint64)  // see answer.Reading
	dropped    *atomic.Int64 // nil until a broker is read

	sourceNames []string // of the queues that read has found
}

// accessToBroker is how a command that ends by itself reaches a broker, and which risks it may take.
type accessToBroker struct {
	connectionFlags       `group:"Broker:"`
	Management            secret        `group:"Broker:" placeholder:"URL" help:"URL of the RabbitMQ management API, such as http://host:15672, or @FILE, auto or off. The queue list, queue patterns, --mode copy and some safety checks need the API. See headerglass help sources."`
	AcceptRedeliveryCount bool          `group:"Broker:" help:"Allow reading a quorum queue even if each read counts toward its delivery limit. If headerglass cannot get that limit from the management API, give --accept unknown-limit too."`
	Accept                []source.Risk `group:"Broker:" placeholder:"RISK" help:"Continue in spite of a risk that the preflight check or an action's plan names, such as auto-delete or inherited-origin. Repeatable. See headerglass help reading-queues."`

	urlForm bool
}

// config is firstConfig for a later connection, which reports its own failure.
func (f *accessToBroker) config(ctx context.Context, stderr io.Writer) broker.Config {
	cfg, _ := f.firstConfig(ctx, stderr)
	return cfg
}

// firstConfig returns an error beside the configuration if the search for the management API could not connect.
func (f *accessToBroker) firstConfig(ctx context.Context, stderr io.Writer) (broker.Config, error) {
	log := slog.New(warnings{stderr})
	named := cmp.Or(f.Management.value, managementAuto)
	management, err := resolveManagement(ctx, named, &f.connectionFlags, log)
	guessed := named == managementAuto && management != ""

	cfg := broker.Config{
		Mode: source.Peek, Scan: broker.ScanWhole, AcceptRedeliveryCount: f.AcceptRedeliveryCount, Accept: f.Accept,
		ManagementURL: management, SeekManagement: guessed,
		Remedies: brokerRemedies(), Logger: log, Version: buildVersion(debug.ReadBuildInfo()),
	}
	f.connect(&cfg, f.Management)
	return cfg, err
}

// named returns how many sources the flags name.
func (f *brokerSource) named() int {
	n := min(len(f.Queue), 1) + min(len(f.Stream), 1) + min(len(f.Exchange), 1)
	if f.DeadLetters {
		n++
	}
	if f.Traffic {
		n++
	}
	return n
}

// endless reports whether the source is a copy, which has no end.
func (f *brokerSource) endless() bool { return f.Exchange != "" || f.Traffic }

// incompleteCopy is incomplete for an exchange or all traffic, whose ordinary end is an interrupt.
func incompleteCopy(ctx context.Context, stderr io.Writer, covered sources.Coverage) error {
	return incomplete(context.WithoutCancel(ctx), stderr, covered, brokerAdvice(covered))
}

// several reports whether the flags can name more than one queue.
func (f *brokerSource) several() bool {
	return f.DeadLetters || len(f.Queue) > 1 || slices.ContainsFunc(f.Queue, isPattern)
}

// typed reports whether one of the flags is on the command line, and not just in the environment.
func typed(kctx *kong.Context, names ...string) bool {
	return slices.ContainsFunc(kctx.Path, func(p *kong.Path) bool {
		return p.Flag != nil && !p.Resolved && slices.Contains(names, p.Flag.Name)
	})
}

// yield forgets the names that come from the environment if the command line names another source.
func (f *brokerSource) yield(kctx *kong.Context, otherSource bool) {
	f.Queue = slices.DeleteFunc(f.Queue, func(name string) bool { return name == "" })
	if !otherSource && !typed(kctx, "queue", "stream", "exchange", "traffic", "dead-letters") {
		return
	}
	if !typed(kctx, "queue") {
		f.Queue = nil
	}
	for flag, name := range map[string]*string{"stream": &f.Stream, "exchange": &f.Exchange} {
		if !typed(kctx, flag) {
			*name = ""
		}
	}
}

// read passes the messages to visit in batches.
func (f *brokerSource) read(
	ctx context.Context, std stdio, contract archive.Contract, follow bool, visit func(context.Context, sources.View) error,
) (sources.Coverage, error) {
	if err := checkRisks(f.Accept); err != nil {
		return sources.Coverage{}, err
	}
	cfg, err := f.firstConfig(ctx, std.err)
	if err != nil && f.DeadLetters {
		return sources.Coverage{}, cannotFindDeadLetters(err)
	}
	if err != nil {
		return sources.Coverage{}, err
	}
	if f.followMode == source.Copy && cfg.ManagementURL == "" {
		return sources.Coverage{}, errCopyNeedsManagement
	}
	if f.Traffic && cfg.ManagementURL == "" {
		return sources.Coverage{}, errTrafficNeedsManagement
	}
	cfg.AwaitIdle = f.DeadLetters
	f.watchDeliveryLimits(&cfg, std.env)
	if f.Window.messages > 0 {
		cfg.Window, cfg.Scan = f.Window.messages, broker.ScanNever
	}
	journal, _ := f.journalDir(std.env) // without one, only the queues show twins
	consent := &readConsent{std: std, named: literalNames(f.Queue)}
	cfg.JournalDir = journal
	cfg.Prompt = consent.prompt()
	meter := readMeter{w: unscrubbed(std.err), terminal: isTerminal(std.err), quiet: follow, said: time.Now()}
	defer meter.clear()
	reading := answer.Reading{Config: cfg, Contract: contract, Follow: follow, Visit: visit, Needs: f.needs, Counted: f.counted}
	reading.Progress = func(s source.Status) {
		onlyCounts := f.counted != nil && s.Mode == source.Peek
		if !onlyCounts && !consent.asking.Load() {
			meter.show(s)
		}
	}
	reading.Redact = planRedaction(std)
	found, err := findQueues(ctx, std.err, cfg, f.Queue, f.DeadLetters)
	queues := found.list
	f.sourceNames = found.sourceNames()
	reading.Rules = found.rules
	reading.Twins = found.newTwins(cfg, journal)
	reading.Skipped = func(notes []string) {
		meter.clear()
		printNotes(std.err, notes)
	}
	notRead := func(queue string, err error) {
		reading.Skipped([]string{fmt.Sprintf("queue %q was not read: %v", queue, err)})
	}

	switch one := &reading.Config; {
	case err != nil:
		return sources.Coverage{}, asUsage(err)
	case f.Traffic:
		one.Mode = source.Copy
		one.AllTraffic = true
	case f.Exchange != "":
		one.Mode = source.Copy
		one.Exchange = f.Exchange
		one.Bindings = f.Binding
	case f.Stream != "":
		one.Mode = source.Stream
		one.Queue = f.Stream
		one.Offset = cmp.Or(f.Offset, "first")
	case len(queues) == 1 && f.Offset != "":
		one.Mode = source.Stream
		one.Queue = queues[0].Name
		one.Offset = f.Offset
	case len(queues) == 1 && !f.DeadLetters && queues[0].Type != "stream":
		one.Queue = queues[0].Name
		one.Mode = cmp.Or(f.followMode, source.Peek)
		one.Adaptive = follow && f.followMode == ""
	case follow || f.Offset != "":
		return sources.Coverage{}, usageError{"--follow and --offset take one queue or stream"}
	default:
		enough := false // the twins may be among what is then not read
		reading.Visit = func(ctx context.Context, v sources.View) error {
			err := visit(ctx, v)
			enough = err != nil
			return err
		}
		running, stop := context.WithCancelCause(ctx)
		defer stop(nil)
		covered, err := reading.RunAll(running, queues, func(queue string, err error) {
			if consent.declined.Load() {
				stop(err)
			} else {
				notRead(queue, err)
			}
		})
		if consent.declined.Load() {
			return covered, context.Cause(running)
		}
		var unmatched []string
		if !enough && ctx.Err() == nil {
			unmatched = reading.Twins.Unmatched()
			reading.Skipped(unmatched)
		}
		if found.incomplete || len(unmatched) > 0 {
			covered.Add(sources.Coverage{Why: sources.ShortWindow, Unlisted: true})
		}
		return covered, asUsage(err)
	}
	covered, err := reading.Run(ctx)
	if queue := reading.Config.Queue; broker.LacksConsent(err) && !consent.isNamed(queue) {
		notRead(queue, err)
		return sources.Coverage{Why: sources.ShortWindow, Refused: true}, nil
	}
	return covered, asUsage(err)
}

// readMeter says how far a queue is read: in place on a terminal, and a line every few seconds elsewhere.
type readMeter struct {
	w                      io.Writer
	terminal, quiet, shown bool
	said                   time.Time
}

func (m *readMeter) show(s source.Status) {
	text := fmt.Sprint(s.Stored, " messages read")
	if s.Unread > 0 {
		text = fmt.Sprintf("%d of %d messages read", s.Stored, s.Depth)
	}
	m.say(text)
}

func (m *readMeter) say(text string) {
	switch {
	case m.quiet:
	case m.terminal:
		_, _ = fmt.Fprintf(m.w, "\r%-40s\r", text)
		m.shown = true
	case time.Since(m.said) >= sayEvery:
		_, _ = fmt.Fprintln(m.w, text)
		m.said = time.Now()
	}
}

func (m *readMeter) clear() {
	if m.shown {
		_, _ = fmt.Fprintf(m.w, "\r%40s\r", "")
	}
}
