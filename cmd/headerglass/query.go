package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/answer"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/contract"
	"github.com/headerglass/headerglass/web/sources"
)

type queryCmd struct {
	Sources []string `arg:"" optional:"" name:"source" help:"Exports, packet captures, Parquet files and history directories. A hyphen (-) means standard input."`

	selectionFlags
	rangeFlags
	Cols  []string `group:"Selection:" placeholder:"PATHS" help:"Headers, properties and body fields to print as columns, such as tenant,$$message_id,$$body.order."`
	Sort  []string `group:"Selection:" placeholder:"PATHS" help:"Headers, properties and body fields to sort by, such as tenant,retries:desc. The suffix :desc sorts in descending order. By default the oldest message comes first." env:"-"`
	Limit int      `group:"Selection:" placeholder:"N" help:"Print at most N messages. With --top or --failures, print at most N values or causes."`

	Count    bool   `group:"Answer:" xor:"answer" help:"Print the number of matching messages. Without a filter or a time range, a named queue is counted without being read."`
	Top      string `group:"Answer:" xor:"answer" placeholder:"PATH" help:"Print the values of this header, property or body field with their counts, the most frequent first."`
	Failures bool   `group:"Answer:" xor:"answer" help:"Print the causes of failed messages with their counts."`
	By       string `group:"Answer:" placeholder:"PATH" help:"With --failures, group by the values of this header, property or body field." env:"-"`
	Follow   bool   `group:"Answer:" xor:"answer" help:"Go on printing messages as they arrive, until an interrupt."`
	Format   string `group:"Answer:" placeholder:"FORMAT" help:"Output format: table, flat (plain JSON, for jq), jsonl (lossless JSON) or csv. The default is table on a terminal, and flat otherwise."`

	CompareLive bool `group:"Answer:" help:"With --failures, compare the failed messages with new messages that arrive in the queues where they failed. From each of those queues, headerglass copies up to 500 new messages, for at most 30 seconds." env:"-"`

	Server string `group:"Explorer:" placeholder:"URL" help:"Get the messages from the running headerglass whose page is at this URL. To query only one of its queues or other sources, add /s/NAME to the URL."`
	Token  secret `group:"Explorer:" placeholder:"TOKEN" help:"Token for logging in at --server, or @FILE. The token must be in that server's --token-file."`

	brokerSource
	Mode source.Mode `group:"Broker:" placeholder:"MODE" help:"How --follow reads a queue: peek keeps the waiting messages unacked, and copy prints only new messages. Without this flag, it reads the waiting messages, requeues them, and goes on to print new ones. See headerglass help reading-queues."`

	inputFlags `group:"Files:"`
}

// check says what is wrong with the flags together.
func (c *queryCmd) check(kctx *kong.Context) error {
	c.yield(kctx, len(c.Sources) > 0 || typed(kctx, "server"))
	if !typed(kctx, "server") && (len(c.Sources) > 0 || typed(kctx, "queue", "stream", "exchange", "traffic", "dead-letters")) {
		c.Server = ""
	}
	named := c.named() + min(len(c.Sources), 1) + min(len(c.Server), 1)
	lists := !c.Count && c.Top == "" && !c.Failures
	switch {
	case !strings.Contains(",,table,flat,jsonl,csv,", ","+c.Format+","):
		return usageError{fmt.Sprintf("--format %q is not a format: use table, flat, jsonl or csv", c.Format)}
	case named != 1:
		return usageError{"name one source: URL QUEUE, or --queue, --dead-letters, --stream, --exchange or --traffic with --amqp, or --server URL, or files"}
	case c.By != "" && !c.Failures:
		return usageError{"--by groups failed messages, so it needs --failures; --top PATH counts the values of all messages"}
	case c.CompareLive && (!c.Failures || c.By != "" || c.named() == 0):
		return usageError{"--compare-live copies traffic from a broker to explain causes, so it needs --failures and --amqp, and excludes --by"}
	case c.Limit < 0:
		return usageError{"--limit must not be negative"}
	case c.Follow && len(c.Sources) > 0:
		return usageError{"--follow needs a broker or --server: files get no new messages"}
	case c.Traffic && (!lists || len(c.Sort) > 0):
		return usageError{"--traffic has no end, so its messages can only be listed as they arrive; use --limit N or interrupt it"}
	case c.Exchange != "" && (!lists || len(c.Sort) > 0):
		return usageError{"--exchange has no end, so its messages can only be listed as they arrive; use --limit N or interrupt it"}
	case c.Follow && len(c.Sort) > 0:
		return usageError{"--follow prints messages as they arrive, so it excludes --sort"}
	}
	c.Follow = c.Follow || c.endless()
	return c.checkMode(kctx)
}

// checkMode applies --mode. HEADERGLASS_MODE is often set for an explorer, so it is ignored where it does not fit.
func (c *queryCmd) checkMode(kctx *kong.Context) error {
	known := c.Mode == source.Peek || c.Mode == source.Copy
	followsQueue := c.Follow && len(c.Queue) > 0 && c.Offset == ""

	switch {
	case known && followsQueue:
		c.followMode = c.Mode
		return nil
	case !typed(kctx, "mode"):
		return nil
	case !known:
		return usageError{fmt.Sprintf("--mode %q is not a mode of query, which removes nothing: use peek or copy", c.Mode)}
	}

	return usageError{"--mode says how a queue is followed, so it needs --follow and --queue, and excludes --offset"}
}

// question compiles the flags, and returns them as the parameters of the API too.
func (c *queryCmd) question(std stdio) (q answer.Question, parameters url.Values, err error) {
	text := c.text(c.rangeFlags)
	text.Filter = sources.FilterOrSearch(c.Q)
	text.Columns = c.Cols
	text.Sort = c.Sort
	text.By = c.By
	parameters = url.Values{"q": {text.Filter}, "sort": {strings.Join(c.Sort, ",")}}
	if c.By != "" {
		parameters.Set("by", c.By)
	}
	if text.Dialect != autoDialect {
		parameters.Set("dialect", text.Dialect)
	}
	for name, at := range map[string]time.Time{"from": text.From, "to": text.To} {
		if !at.IsZero() {
			parameters["time"], parameters[name] = []string{address.ClockEvent}, []string{at.UTC().Format(time.RFC3339Nano)}
		}
	}
	q = answer.Question{Count: c.Count, Failures: c.Failures, Rows: c.Limit}
	if q.Query, err = compileFlags(std, text); err != nil || c.Top == "" {
		return q, parameters, err
	}
	if q.Top, err = query.CompileOperand(c.Top); err != nil {
		return q, parameters, usageError{fmt.Sprintf("--top %s: %v", c.Top, err)}
	}
	q.Query = q.Counting(q.Top)
	return q, parameters, nil
}

// printer returns the printer for out, which stands for standard output.
func (c *queryCmd) printer(std stdio, out io.Writer) *answer.Printer {
	p := cmp.Or(terminalPrinter(std, out), &answer.Printer{W: out, Format: answer.Flat})
	p.Format = cmp.Or(c.Format, p.Format)
	return p
}

// terminalPrinter returns a printer of tables that fit the terminal, or nil if standard output is none.
func terminalPrinter(std stdio, out io.Writer) *answer.Printer {
	f, ok := std.out.(*os.File)
	if !ok || !isTerminal(f) {
		return nil
	}

	p := &answer.Printer{W: out, Format: answer.Table}
	p.Bold = std.env.get("NO_COLOR") == "" && std.env.get("TERM") != "dumb"
	p.Width, _, _ = term.GetSize(int(f.Fd())) // #nosec G115 -- a file descriptor is small
	return p
}

// Run prints the answer.
func (c *queryCmd) Run(ctx context.Context, kctx *kong.Context, std stdio) error {
	if c.urlForm && c.named() == 0 {
		return c.askForQueue(ctx, std.err, true)
	}
	if err := cmp.Or(c.check(kctx), checkRedactionOfEnv(std)); err != nil {
		return err
	}
	question, parameters, err := c.question(std)
	if err != nil {
		return err
	}
	violations, err := c.violations(std, &question)
	if err != nil {
		return err
	}
	if c.Follow {
		printHints(std.err, sources.Hints(question.Filter.LiveNotes()).Lines(), false)
	}
	outliveClosedPipe()
	if c.Failures && std.env.get("GOGC") == "" { // the samples of the explanations stay in memory, and would count twice
		defer debug.SetGCPercent(debug.SetGCPercent(50))
	}
	var spool answer.Spool
	out := bufio.NewWriterSize(std.out, 64<<10)
	if c.named() > 0 && !c.Follow {
		out.Reset(&spool)
	}
	drain := func() error { return spool.Drain(std.out) }
	if c.Follow && len(c.Queue) > 0 && c.Offset == "" {
		var stop context.CancelFunc
		ctx, stop = context.WithCancel(ctx)
		defer stop()
		outbox := answer.NewOutbox(std.out, stop)
		out.Reset(outbox)
		drain = outbox.Close
	}
	a, p := &answer.Answer{Question: question}, c.printer(std, out)
	defer a.Close()
	p.Violations = violations
	p.Attach(a)
	flush := func() error {
		if !c.Follow {
			return nil
		}
		printHints(std.err, a.NewHints(), false) // following may never end
		return cmp.Or(p.Flush(), out.Flush())
	}
	covered, err := c.ask(ctx, std, a, p, parameters, flush)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		covered.Why, err = sources.ShortOfTime, nil
	}
	if err == nil {
		err = p.Finish(a)
	}
	err = cmp.Or(err, out.Flush(), drain())
	p.Cut.Warn(std.err, c.bodyHint(p.Cut.Largest)) // also after an error or an interrupt, which take back nothing that was printed
	if err != nil {
		return unlessClosedPipe(err)
	}
	if c.endless() && ctx.Err() != nil {
		return incompleteCopy(ctx, std.err, covered)
	}
	if c.Follow && ctx.Err() != nil {
		return nil
	}
	return c.report(ctx, std.err, a, covered)
}

// violations loads the contract if the filter needs one, and returns what names its broken rules, or nil. An explorer
// selects by a contract of its own, and does not send the rules.
func (c *queryCmd) violations(std stdio, q *answer.Question) (*answer.Violations, error) {
	if c.Server == "" || len(c.Contract) > 0 {
		if err := c.useContract(std, q.Filter); err != nil {
			return nil, err
		}
	} else if q.Lists() && q.Filter.NeedsContract() {
		_, _ = fmt.Fprintln(std.err, "headerglass: to see which rule each message breaks, give the explorer's contract in --contract")
	}

	var violations *answer.Violations
	if agreed, ok := c.contract.(*contract.Contract); ok {
		violations = &answer.Violations{Contract: agreed, Notes: std.err}
	}
	return violations, nil
}

// ask reads the source into a.
func (c *queryCmd) ask(
	ctx context.Context, std stdio, a *answer.Answer, p *answer.Printer, parameters url.Values, flush func() error,
) (sources.Coverage, error) {
	switch {
	case c.Server != "":
		u, err := url.Parse(c.Server)
		if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return sources.Coverage{}, usageError{"--server is not a valid URL: use one such as http://127.0.0.1:8080"}
		}
		server := answer.Server{
			URL: u, Token: c.Token.value, Parameters: parameters, Follow: c.Follow, Flush: flush, Sourced: func() { p.Sourced = true },
			BodyPrefixes: !p.NeedsWholeBodies(a),
		}
		return server.AskRedacted(ctx, a, planRedaction(std))
	case c.named() > 0:
		p.Sourced = c.several()
		c.needs = a.Needs
		if !c.DeadLetters { // which leaves out twins, and so must see each message
			c.counted = a.Counter()
		}
		covered, err := c.read(ctx, std, c.contract, c.Follow, func(ctx context.Context, v sources.View) error {
			if c.Follow {
				a.AdvanceClock()
			}
			return cmp.Or(a.AddBatch(ctx, v), flush())
		})
		if err == nil && c.CompareLive {
			err = c.finishBesideLive(ctx, std, a)
		} else if err == nil {
			err = a.FinishBatches(ctx)
		}
		return covered, err
	}
	set, end, err := c.open(ctx, std, c.Sources, &a.Question, p.Format)
	if err != nil {
		return sources.Coverage{}, err
	}
	defer end()
	p.Sourced = set.Several()
	a.Write = answer.Redacting(planRedaction(std), a.Write)
	if err = a.Add(ctx, set.View()); errors.Is(err, answer.ErrEnough) {
		err = nil
	}
	return set.View().CoverageOf(a.Query), err
}

// report says on standard error what the answer lacks.
func (c *queryCmd) report(ctx context.Context, stderr io.Writer, a *answer.Answer, covered sources.Coverage) error {
	hints := a.Hints(covered)
	if c.Follow {
		hints = a.NewHints()
	}
	printHints(stderr, hints, a.Empty())
	if a.Undecided > 0 {
		_, _ = fmt.Fprintf(stderr, "headerglass: %s may match too: the headers are damaged, or the body is truncated, in an unknown encoding or not JSON\n",
			plural.Of(a.Undecided, "other message"))
	}
	if a.Unreadable > 0 {
		_, _ = fmt.Fprintf(stderr, "headerglass: %s undecided: the value to count or sort by cannot be read, because the headers are damaged, "+
			"or the body is truncated, too large, in an unknown encoding or not JSON\n", plural.Of(a.Unreadable, "matching message"))
	}
	if a.Unrecorded > 0 {
		_, _ = fmt.Fprintf(stderr, "headerglass: %s without a recorded failure\n", plural.Of(a.Unrecorded, "message"))
	}
	if a.Ungrouped > 0 {
		_, _ = fmt.Fprintf(stderr, "headerglass: %s in none of these groups: the value is a table or an object, too long, redacted or unreadable\n",
			plural.Of(a.Ungrouped, "message"))
	}
	if a.Unexplained != nil {
		_, _ = fmt.Fprintf(stderr, "headerglass: the groups have no start times and no explanations: %v\n", a.Unexplained)
	}
	advice := brokerAdvice(covered)
	if c.Server != "" {
		advice = explorerAdvice()
		if covered.Unlisted { // the reason is not printed here, as it is after a search of this command
			covered.Unlisted = false
			advice[covered.Why] = "the explorer may not have found every queue; its page says why"
		}
	}
	err := incomplete(ctx, stderr, a.Narrowed(covered), advice)
	if a.Bounded {
		_, _ = fmt.Fprintln(stderr, "headerglass: incomplete: there are too many distinct values, so rare ones are not listed; narrow it with -q")
		return exitCode(exitIncomplete)
	}
	return err
}
