package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/user"
	"regexp"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
)

// actionFlags are those of every command that changes a queue. A variable that was set for another purpose must not
// confirm an action or change its extent, so most of them have none.
type actionFlags struct {
	journalFlag
	Limit  *int    `placeholder:"N" help:"Act on the first N messages only." env:"-"`
	Rate   float64 `placeholder:"N" help:"Maximum messages per second; 0 for no limit." env:"-"`
	DryRun bool    `help:"Print the plan, and change nothing."`
	Yes    bool    `help:"Do not ask for confirmation. Required without a terminal." env:"-"`
	Vhost  string  `group:"Broker:" placeholder:"NAME" help:"Virtual host; overrides the one in the URL." env:"-"`
	accessToBroker

	everyQueue    bool        // --dead-letters
	severalQueues bool        // --queue is repeated
	named         []string    // the queues of --queue
	line          commandLine // of a redrive
}

// takeFlags select messages of a queue.
type takeFlags struct {
	Queue []string `placeholder:"NAME" help:"Queue to take the messages from. Only redrive accepts more than one queue." sep:"none"`
	selectionFlags
	All      bool   `group:"Selection:" help:"Act on every message." env:"-"`
	Channels uint16 `placeholder:"N" help:"Maximum number of AMQP channels for the action (8). An action needs at least 4. More channels can make an action on a long quorum queue faster, mainly before RabbitMQ 4.3." env:"-"`
	actionFlags
}

type redriveCmd struct {
	takeFlags
	deadLettersFlag
	To        string        `placeholder:"QUEUE" help:"Send all messages to this queue, instead of the queues where they failed." env:"-"`
	Set       []string      `placeholder:"NAME=VALUE" help:"Set a header. An existing header keeps its type, unless you name a type, as in retries:int32=0. Repeatable." sep:"none" env:"-"`
	Unset     []string      `placeholder:"NAME" help:"Remove a header, or a property such as $$user_id. Repeatable." sep:"none" env:"-"`
	SkipSent  bool          `help:"Skip a message if you have already redriven, moved or deleted it from another dead-letter queue. This avoids duplicates if each failed message is routed to two dead-letter queues." env:"-"`
	Trial     int           `placeholder:"N" help:"Send N of the messages first, as a trial. Send the rest only if those N are consumed and none fails again." env:"-"`
	TrialWait time.Duration `default:"${trial_wait}" placeholder:"DURATION" help:"How long --trial waits to see whether the messages that it sent fail again (${default})." env:"-"`
}

type moveCmd struct {
	takeFlags
	To string `required:"" placeholder:"QUEUE" help:"Queue to move the messages to." env:"-"`
}

type deleteCmd struct{ takeFlags }

type restoreCmd struct {
	ID         string `arg:"" name:"id" help:"Id of the action to undo, as headerglass journal lists it, or 'last' for the latest redrive, move or delete. An id that starts with plan- restores all queues of a redrive of several queues."`
	SameBroker bool   `help:"Confirm that you are restoring to the broker on which the action ran. You may need this flag if you now connect to another host name or cluster node than the action did." env:"-"`
	actionFlags
}

// Run sends messages back to where they failed.
func (c *redriveCmd) Run(ctx context.Context, kctx *kong.Context, std stdio, line commandLine) error {
	c.line = line
	c.forgetInheritedLoss(kctx)
	if c.DeadLetters {
		if typed(kctx, "queue", "to") {
			return usageError{"--dead-letters sends the messages of every dead-letter queue to their origins, so it excludes --queue and --to"}
		}
		c.Queue = nil
		c.everyQueue = true
	}
	edits, err := action.ParseEdits(c.Set, c.Unset)
	if err != nil {
		return usageError{"--set and --unset: " + err.Error()}
	}
	r := action.Request{Verb: action.Redrive, To: c.To, Edits: edits, Trial: c.Trial, TrialWait: c.TrialWait}
	r.SkipSent = c.SkipSent
	return c.take(ctx, std, r)
}

// Run moves messages to another queue.
func (c *moveCmd) Run(ctx context.Context, kctx *kong.Context, std stdio) error {
	c.forgetInheritedLoss(kctx)
	return c.take(ctx, std, action.Request{Verb: action.Move, To: c.To})
}

// Run removes messages, and keeps them in the journal.
func (c *deleteCmd) Run(ctx context.Context, std stdio) error {
	return c.take(ctx, std, action.Request{Verb: action.Delete})
}

// Run puts the originals of an action back.
func (c *restoreCmd) Run(ctx context.Context, kctx *kong.Context, std stdio) error {
	c.forgetInheritedLoss(kctx)
	r := action.Request{Verb: action.Restore, ID: c.ID, SameBroker: c.SameBroker}
	return c.act(ctx, std, r, func(cfg broker.Config, r action.Request) (action.Report, error) {
		var parts []action.Part
		for _, entry := range action.Together(r.Journal, c.ID) {
			parts = append(parts, action.Part{Name: entry.Queue, ID: entry.ID, Open: opener(cfg, "")})
		}
		if len(parts) > 0 {
			return action.RunAll(ctx, r, parts)
		}
		return runOn(ctx, cfg, "", r)
	})
}

func (f *takeFlags) take(ctx context.Context, std stdio, r action.Request) error {
	q, err := compileFlags(std, f.text(rangeFlags{}))
	f.Queue = distinctNames(f.Queue)
	f.severalQueues = len(f.Queue) > 1
	f.named = f.Queue
	switch {
	case len(f.Queue) == 0 && !f.everyQueue && f.urlForm:
		f.vhost = f.Vhost
		return f.askForQueue(ctx, std.err, r.Verb == action.Redrive)
	case len(f.Queue) == 0 && !f.everyQueue:
		return usageError{"name the queue with --queue NAME"}
	case f.severalQueues && r.Verb != action.Redrive:
		return usageError{fmt.Sprintf("%s takes one --queue, not %d: run it once for each", r.Verb, len(f.Queue))}
	case err != nil:
		return err
	case f.All && f.Q != "", !f.All && q.Filter.MatchesAll(): // an empty -q is often an unset shell variable
		return usageError{"choose the messages with either -q FILTER or --all"}
	case q.Filter.NeedsContract():
		return usageError{"-q: violates() needs a contract, which this command does not take"}
	case q.ReadingProperty() != "":
		return usageError{"-q: " + q.ReadingProperty() + " describes one reading of the queue and not a message, " +
			"so it would select other messages now; use headers, $message_id or $failure.time"}
	case !f.All:
		r.Filter = q.Filter
		r.FilterText = f.Q
	}
	r.Dialect = q.Dialect
	return f.act(ctx, std, r, func(cfg broker.Config, r action.Request) (action.Report, error) {
		cfg.Channels = int(f.Channels)
		if len(f.Queue) == 1 {
			return runOn(ctx, cfg, f.Queue[0], r)
		}
		if f.everyQueue {
			return redriveDeadLetters(ctx, std, cfg, r)
		}

		var parts []action.Part
		for _, queue := range f.Queue {
			parts = append(parts, action.Part{Name: queue, Open: opener(cfg, queue)})
		}
		return action.RunAll(ctx, r, parts)
	})
}

// forgetInheritedLoss ignores the loss in HEADERGLASS_ACCEPT, which is that of a drain.
func (f *actionFlags) forgetInheritedLoss(kctx *kong.Context) {
	if !typed(kctx, "accept") {
		f.Accept = source.RiskLoss.RemovedFrom(f.Accept)
	}
}

func opener(cfg broker.Config, queue string) func(context.Context) (action.Broker, string, error) {
	return func(context.Context) (action.Broker, string, error) {
		router, err := broker.NewRouter(cfg)
		return router, queue, err
	}
}

func runOn(ctx context.Context, cfg broker.Config, queue string, r action.Request) (report action.Report, err error) {
	if r.Broker, r.Queue, err = opener(cfg, queue)(ctx); err != nil {
		return report, err
	}
	report, err = action.Run(ctx, r)
	if report.ID == "" { // a queue that goes missing later was deleted, not mistyped
		cfg.Queue = queue
		err = broker.WithSuggestion(ctx, cfg, err)
	}
	return report, err
}

// act completes a request with the flags and the terminal, and has run carry it out.
func (f *actionFlags) act(
	ctx context.Context, std stdio, r action.Request, run func(broker.Config, action.Request) (action.Report, error),
) (err error) {
	if err := checkRisks(f.Accept); err != nil {
		return err
	}
	if r.Journal, err = f.journalDir(std.env); err != nil {
		return err
	}
	outliveClosedPipe()
	f.vhost = f.Vhost
	cfg, err := f.firstConfig(ctx, std.err)
	if err != nil && f.everyQueue {
		return cannotFindDeadLetters(err)
	}
	if err != nil && !f.severalQueues { // a plan over several queues reports each that it cannot read
		return err
	}
	consent := &readConsent{std: std, named: f.named}
	cfg.Prompt = consent.prompt()
	cfg.JournalDir = r.Journal
	cfg.StateDir = sharedStateDir(std.env)
	cfg.Name = "headerglass " + string(r.Verb)
	if _, _, err := cfg.Location(); err != nil {
		return asUsage(err)
	}
	if isBrokerTarget(ctx, cfg, r.To) {
		return errBrokerTarget
	}
	r.User = localUser()
	if f.Limit != nil {
		if err := r.SetLimit(*f.Limit); err != nil {
			return usageError{err.Error()}
		}
	}
	r.Rate = f.Rate
	r.DryRun = f.DryRun
	r.Unattended = f.Yes
	r.Redact = planRedaction(std)
	var bar *progress
	r.Confirm = func(ctx context.Context, p *action.Plan) error {
		printPlanRows(std, &r, p)
		printLines(std.out, p.Lines)
		if p.Count == 0 || f.DryRun {
			return nil
		}
		if !f.Yes || p.Question != "" || p.DoubtsFilter() {
			if err := confirmPlan(ctx, std, p); err != nil {
				return err
			}
		}
		bar = newProgress(unscrubbed(std.err), p.Count, string(r.Verb))
		return nil
	}
	r.Progress = func(done int) {
		for bar.n < done {
			bar.add()
		}
	}
	report, err := run(cfg, r)
	if bar != nil {
		bar.end()
	}
	if r.To != "" && report.Failed > 0 && report.ID == "" {
		if name := broker.NearestQueue(ctx, cfg, r.To); name != "" {
			report.Lines = append(report.Lines, fmt.Sprintf("There is no queue %q; did you mean %q?", r.To, name))
		}
	}
	if err == nil && consent.declined.Load() { // a plan over several queues has left one out
		err = exitCode(exitFailed)
	}
	err = conclude(std, r.Verb, report, err)
	printLines(std.out, f.line.offerRest(report, std.env))
	return err
}

// errBrokerTarget does not repeat the address, which may have a password.
var errBrokerTarget = errors.New("--to takes a queue of the same virtual host, and not a broker's address. " +
	"To copy messages elsewhere, save them with headerglass export, and send that file with headerglass publish")

// isBrokerTarget reports whether the value of --to is a broker's address. A queue may be named like one, so the broker
// decides. A URL with a password is not sent to it, since it logs the name of a missing queue.
func isBrokerTarget(ctx context.Context, cfg broker.Config, to string) bool {
	if regexp.MustCompile(`(?s)://[^/]*:.*@`).MatchString(to) {
		return true
	}

	address, _ := parseBrokerAddress(to)
	if !isBrokerAddress(to) && !isWebURL(to) && !address.hasPassword {
		return false
	}

	lister, err := broker.NewLister(cfg)
	return err == nil && lister.Lacks(ctx, to)
}

// conclude prints the report, and returns what decides the exit code.
func conclude(std stdio, verb action.Verb, report action.Report, err error) error {
	printLines(std.out, report.Lines)
	if report.ID != "" && verb != action.Restore {
		printLines(std.out, []string{fmt.Sprintf("Journal id: %s (headerglass restore puts the originals back)", report.ID)})
	}
	wrong, isUsage := errors.AsType[action.UsageError](err)
	switch {
	case isUsage:
		return usageError{wrong.Error()}
	case err != nil:
		return asUsage(err)
	case report.Failed > 0:
		return exitCode(exitFailed)
	case report.Partial:
		return exitCode(exitIncomplete)
	}
	noteReadyOnly(std.err, report.ReadyOnly)
	return nil
}

// printLines escapes what publishers may have put into the lines.
func printLines(w io.Writer, lines []string) {
	for _, line := range lines {
		_, _ = fmt.Fprintln(w, strings.ReplaceAll(seen(errors.New(line)), "\n", `\n`))
	}
}

func confirmPlan(ctx context.Context, std stdio, p *action.Plan) error {
	in, ok := std.in.(*os.File)
	if !ok || !term.IsTerminal(int(in.Fd())) { // #nosec G115 -- a file descriptor is small
		if p.DoubtsFilter() {
			return errors.New("there is no terminal to confirm on; correct the filter, or add --accept filter and --yes if it is right")
		}
		if p.Question != "" {
			return usageError{"there is no terminal to confirm on; if it is the same broker, add --same-broker and --yes"}
		}
		return usageError{"there is no terminal to confirm on; add --yes"}
	}
	_, _ = fmt.Fprintf(std.out, "%s%s %s? [y/N] ", strings.ToUpper(string(p.Verb[:1])), p.Verb[1:], plural.Of(p.Count, "message"))
	if typedYes(ctx, in) {
		return nil
	}
	return cmp.Or(ctx.Err(), error(exitCode(exitFailed)))
}

// localUser is who runs this process.
func localUser() string {
	host, _ := os.Hostname()
	if u, err := user.Current(); err == nil {
		return u.Username + "@" + host
	}
	return fmt.Sprintf("uid %d@%s", os.Getuid(), host)
}
