package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/alecthomas/kong"
	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/capture"
	"github.com/headerglass/headerglass/web/sources"
)

type publishCmd struct {
	Files []string `arg:"" name:"file" help:"Exports, packet captures and other tools' dumps, as for replay. A hyphen (-) means standard input. To publish one message of an unpacked zip export, name its content-header.bin and then its body.bin."`

	connectionFlags `group:"Broker:"`
	Management      secret        `group:"Broker:" placeholder:"URL" help:"URL of the RabbitMQ management API, or @FILE, auto (the default) or off. It shows the length limits that policies set, and the queues behind an exchange."`
	To              *string       `placeholder:"QUEUE" help:"Put the messages into this queue only, with their routing keys. From an export of several queues, only those recorded for this one are taken." env:"-"`
	Exchange        *string       `placeholder:"NAME" help:"Exchange to publish to. An empty name is the default exchange, which routes by queue name."`
	RoutingKey      *string       `placeholder:"KEY"  help:"Routing key for all messages, instead of each message's own."`
	Set             []string      `placeholder:"NAME=VALUE" help:"Set a header. An existing header keeps its type, unless you name a type, as in retries:int32=0. Repeatable." sep:"none" env:"-"`
	Unset           []string      `placeholder:"NAME" help:"Remove a header, or a property such as $$user_id. Repeatable." sep:"none" env:"-"`
	Fresh           bool          `help:"Leave out the record of a failure, such as x-death, and restore the original routing key, as redrive does." env:"-"`
	Rate            float64       `placeholder:"N"    help:"Maximum messages per second; 0 for no limit." default:"0"`
	Count           int           `placeholder:"N"    help:"Publish only the first N messages; 0 for all." default:"0"`
	Skip            int           `placeholder:"N"    help:"Leave out the first N messages, to continue a run that ended early. --count counts from there." default:"0" env:"-"`
	Memory          byteSize      `placeholder:"SIZE" help:"Memory limit for the messages of each input file (${default})." default:"1GiB"`
	Direction       string        `placeholder:"WHICH" help:"Which messages to take from a relay, a capture, the firehose or a tracing log, which can have each message twice: published, delivered or auto (the default). The value auto takes the published messages if the file has any." default:"auto" enum:"auto,published,delivered"`
	Accept          []source.Risk `placeholder:"RISK" help:"Continue in spite of a risk that the plan names: duplicates, bcc, loss or redacted. Values that --redact has removed are sent as zeros and asterisks. Repeatable." env:"-"`
	DryRun          bool          `                   help:"Print the plan, and change nothing."`
	Yes             bool          `                   help:"Do not ask for confirmation. Required without a terminal."`

	edits        action.Edits
	emptySources []string // that the files record without messages
	namesBroker  bool     // --amqp is not its default
}

// AfterApply refuses what cannot be meant.
func (c *publishCmd) AfterApply(kctx *kong.Context) error {
	c.namesBroker = slices.ContainsFunc(kctx.Flags(), func(f *kong.Flag) bool { return f.Name == "amqp" && f.Default != c.Amqp.value })
	if c.To != nil && !typed(kctx, "exchange") { // serve shares the variable
		c.Exchange = new("")
	}
	switch {
	case c.To != nil && typed(kctx, "exchange"):
		return usageError{"give either --to QUEUE or --exchange NAME"}
	case c.To != nil && (*c.To == "" || len(*c.To) > 255):
		return usageError{"--to needs the name of a queue, of up to 255 bytes"}
	case c.Exchange == nil:
		return usageError{
			"publish requires --to QUEUE, --exchange NAME, or --exchange '' for the default exchange, which routes by queue name",
		}
	case c.Rate < 0 || c.Count < 0 || c.Skip < 0:
		return usageError{"--rate, --count and --skip must not be negative"}
	case len(*c.Exchange) > 255 || c.RoutingKey != nil && len(*c.RoutingKey) > 255:
		return usageError{"an exchange name or routing key is limited to 255 bytes"}
	}
	for _, risk := range c.Accept {
		if !slices.Contains(publishRisks(), risk) {
			return usageError{fmt.Sprintf("--accept %q is not a risk of publish; valid: %s, %s, %s, %s",
				risk, source.RiskRedacted, source.RiskDuplicates, source.RiskBCC, source.RiskLoss)}
		}
	}

	var err error
	if c.edits, err = action.ParseEdits(c.Set, c.Unset); err != nil {
		return usageError{"--set and --unset: " + err.Error()}
	}
	return nil
}

func publishRisks() []source.Risk {
	return []source.Risk{source.RiskRedacted, source.RiskDuplicates, source.RiskBCC, source.RiskLoss}
}

// acceptFromEnvironment reads the variable itself: serve shares it, so other risks in it are not an error.
// Its loss is that of a drain, and accepts nothing here.
func (c *publishCmd) acceptFromEnvironment(env environment) {
	for name := range strings.FieldsSeq(strings.ReplaceAll(env.get(envPrefix+"_ACCEPT"), ",", " ")) {
		if risk := source.Risk(name); slices.Contains(publishRisks(), risk) && risk != source.RiskLoss {
			c.Accept = append(c.Accept, risk)
		}
	}
}

func (c *publishCmd) accepts(risk source.Risk) bool { return slices.Contains(c.Accept, risk) }

// parcel is a message to publish, and where it came from.
type parcel struct {
	broker.Publication
	file   string
	source string // as the file records it, or ""
	number int    // in the file, from 1
	method wire.Method
	// exchange is the one that it came through.
	exchange string
	// recording names the input within which a message can occur once in each direction. It is zero for a single message.
	recording recording
	// A message whose body was redacted cannot be sent, so redacted is false for it.
	redacted, bodyRedacted bool
	reconstructed, edited  bool
	// traced says that it was taken out of a wrapper of the firehose or of a tracing log.
	traced       bool
	timestampCut bool // by the firehose
}

func parcelOf(m archive.Message, file string, number int, traces traceReader) parcel {
	p := parcel{file: file, number: number, method: m.Method(), source: m.Origin().RecordedSource(m.Seq())}
	logged := m.Logged() || string(m.ConsumerTag()) == archive.TracingLogTag
	if traces.unwraps(m, p.source) {
		traces.describe(&p, m)
		m = m.Unwrapped()
	}
	if logged && p.method == wire.Publish { // an export names the log as its source
		p.source = ""
	}
	p.traced = m.WasWrapped()
	p.timestampCut = p.traced && m.TimestampCut()

	p.Publication = broker.Publication{RoutingKey: m.RoutingKey(), Header: m.Header().Payload(), Body: m.Body()}
	p.exchange = string(m.Exchange())
	p.bodyRedacted = m.BodyRedacted()
	p.redacted = m.Redacted() && !p.bodyRedacted
	p.reconstructed = wire.IsReconstructed(m.ConsumerTag())
	p.edited = string(m.ConsumerTag()) == capture.EditedTag
	return p
}

func (p parcel) String() string {
	return fmt.Sprintf("%s (routing key %q)", p.place(), p.RoutingKey)
}

func (p parcel) place() string { return fmt.Sprintf("message %d of %s", p.number, p.file) }

// Run publishes the messages of the files, after it has said what and where.
func (c *publishCmd) Run(ctx context.Context, std stdio, line commandLine) error {
	c.acceptFromEnvironment(std.env)
	parcels, notes, err := c.read(ctx, std)
	if err != nil {
		return err
	}
	cfg := broker.Config{Exchange: *c.Exchange, Version: buildVersion(debug.ReadBuildInfo())}
	c.connect(&cfg, secret{})
	publisher, err := broker.NewPublisher(cfg, c.Rate)
	if err != nil {
		return usageError{err.Error()}
	}
	if len(parcels) == 0 {
		fmt.Fprintln(std.out, "Nothing was published: the files contain no messages.")
		return nil
	}
	var target *publishTarget
	if c.To == nil {
		target = c.exchangeTarget(publisher, parcels)
		if err := c.revise(ctx, nil, target); err != nil {
			return err
		}
		target.room = c.exchangeRoom(ctx, target.parcels)
	} else {
		if isBrokerTarget(ctx, cfg, *c.To) {
			return usageError{"--to takes a queue, and not a broker's address: give that with --amqp"}
		}
		if cfg, err = c.routerConfig(ctx, std.err); err != nil {
			return err
		}
		router, err := broker.NewRouter(cfg)
		if err != nil {
			return usageError{err.Error()}
		}
		defer router.Close()
		if target, err = c.queueTarget(ctx, router, publisher, parcels); err != nil {
			cfg.Queue = *c.To
			return broker.WithSuggestion(ctx, cfg, err)
		}
	}
	if len(target.parcels) == 0 {
		printLines(std.out, slices.Concat(target.notes, notes, []string{"Nothing was published: no message is left for " + target.name + "."}))
		return nil
	}
	for _, line := range c.plan(target, notes) {
		fmt.Fprintln(std.out, line)
	}
	if c.DryRun {
		fmt.Fprintln(std.out, "Nothing was published: this was a dry run.")
		return nil
	}
	if !c.accepts(source.RiskRedacted) && slices.ContainsFunc(target.parcels, func(p parcel) bool { return p.redacted }) {
		return usageError{"nothing was published: the messages have redacted values, which consumers would take " +
			"for real ones; use an export made without --redact, or add --accept redacted"}
	}
	if target.mayDouble() && !c.accepts(source.RiskDuplicates) {
		return usageError{fmt.Sprintf("nothing was published: the messages were saved from queue %q, which may still have them; "+
			"to send them all the same, add --accept duplicates", *c.To)}
	}
	if c.Yes && len(target.room.Exceeded) > 0 && !c.accepts(source.RiskLoss) {
		return usageError{"nothing was published: a queue would exceed its length limit; " +
			"send fewer messages with --count, or add --accept loss"}
	}
	if !c.Yes {
		if err := c.confirm(std); err != nil {
			return err
		}
	}

	left, err := publishAll(ctx, std, target)
	printLines(std.out, c.offerRest(line, target, left, std.env))
	if errors.Is(err, action.ErrStopped) {
		_, _ = fmt.Fprintf(std.err, "headerglass: %v\n", err)
		return exitCode(exitIncomplete)
	}
	return err
}

// read reads every file, in their order. The notes are lines for the plan.
func (c *publishCmd) read(ctx context.Context, std stdio) (parcels []parcel, notes []string, err error) {
	stdin, err := openStdin(ctx, c.Files, std.in)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = stdin.Close() }()

	for i := 0; i < len(c.Files); i++ {
		name := c.Files[i]
		if header, ok := readContentHeader(name); ok {
			p := parcel{Publication: broker.Publication{Header: header}, file: name, number: 1}
			if size := wire.ViewContentHeader(header).BodySize(); size > 0 {
				if i++; i == len(c.Files) {
					return nil, nil, usageError{name + " is a content header: pass its body file as the next argument"}
				}
				body, err := c.readBodyFile(c.Files[i], stdin, size)
				if err != nil {
					return nil, nil, usageError{err.Error()}
				}
				p.Body = body
			}
			parcels = append(parcels, p)
			continue
		}
		end := i + 1
		for end < len(c.Files) && !isContentHeader(c.Files[end]) {
			end++
		}
		specs, err := supervisor.Inputs(c.Files[i:end])
		if err != nil {
			return nil, nil, err
		}
		i = end - 1
		for _, spec := range specs {
			if len(spec.Files) == 0 {
				return nil, nil, usageError{spec.Stored + " is a history: choose its messages with export, and publish that file"}
			}
			more, fileNotes, err := c.readFiles(ctx, std, supervisor.Spec{Files: spec.Files, Stdin: stdin, MayBeEmpty: len(c.Files) > 1})
			if err != nil {
				return nil, nil, err
			}
			parcels = append(parcels, more...)
			notes = append(notes, fileNotes...)
		}
	}
	parcels, leftOut, err := oneDirection(parcels, c.Direction)
	if err != nil {
		return nil, nil, err
	}
	notes = append(notes, leftOut...)
	for i := range parcels {
		if c.RoutingKey != nil {
			parcels[i].RoutingKey = []byte(*c.RoutingKey)
		}
	}
	return parcels, notes, nil
}

// readBodyFile reads the body of a content header, which says that it has size bytes.
func (c *publishCmd) readBodyFile(name string, stdin io.Reader, size uint64) ([]byte, error) {
	if name != "-" {
		return os.ReadFile(name) // #nosec G304 -- the user named this file
	}

	limit := max(int64(min(size, capture.MaxBody)), int64(c.Memory))
	body, err := io.ReadAll(io.LimitReader(stdin, limit+1))
	if int64(len(body)) > limit {
		return nil, fmt.Errorf("stdin has a larger body than fits into --memory %s", c.Memory)
	}
	return body, err
}

func isContentHeader(name string) bool {
	_, ok := readContentHeader(name)
	return ok
}

// readContentHeader reads a file that is the payload of one content header of class basic, as the
// explorer's content-header.bin is.
func readContentHeader(name string) (payload []byte, ok bool) {
	if info, err := os.Stat(name); err != nil || name == "-" || !info.Mode().IsRegular() { // a pipe can be read only once
		return nil, false
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, false
	}
	defer f.Close()
	payload, err = io.ReadAll(io.LimitReader(f, wire.DefaultMaxHeaderBytes+1))
	if err != nil || len(payload) > wire.DefaultMaxHeaderBytes || len(payload) < wire.ContentHeaderFixed {
		return nil, false
	}
	// Class 60 and weight 0. No other kind of file that is read begins so.
	return payload, bytes.HasPrefix(payload, []byte{0, wire.ClassBasic, 0, 0})
}

// readFiles reads the files of one source. A file that is damaged is not published in part.
func (c *publishCmd) readFiles(ctx context.Context, std stdio, spec supervisor.Spec) ([]parcel, []string, error) {
	cfg := supervisorConfig(c.Memory, std, slog.New(warnings{std.err}))
	cfg.Unshared, cfg.BodyLimit = true, capture.MaxBody
	sup := supervisor.New(cfg)
	defer sup.Close()
	started, err := sup.Start(spec)
	if err != nil {
		return nil, nil, err
	}
	loaded, err := sup.Load(ctx, started)
	if err != nil || len(loaded) == 0 {
		return nil, nil, err
	}
	file := loaded[0]
	name := file.Name
	for _, next := range loaded[1:] {
		file.Report.Add(next.Report)
	}
	if file.Archive.Stats().Stored == 0 {
		return nil, nil, usageError{fmt.Sprintf("%s contains no messages", name)}
	}
	var parcels []parcel
	var notes []string
	var logged bool
	recorded := file.Archive.Origin().RecordedSources()
	traces := newTraceReader(recorded, c.To)
	whole := recordingOf(name, file.Format == capture.Parquet, recorded)
	for m := range file.Archive.Snapshot().Forward(0) {
		if sources.IsCut(m) && m.BodySize() > uint64(max(c.Memory, 1)) {
			notes = append(notes, fmt.Sprintf("a body of %s does not fit into --memory %s", plural.Of(m.BodySize(), "byte"), c.Memory))
		}
		p := parcelOf(m, name, len(parcels)+1, traces)
		p.recording = whole
		parcels = append(parcels, p)
		logged = logged || m.Logged()
	}
	c.emptySources = append(c.emptySources, file.Archive.Origin().EmptySources()...)
	notes = slices.Concat(notes, file.Report.Notes(), file.Report.Changes())
	if logged {
		notes = append(notes, "a tracing log does not say whether max_payload_bytes has cut its bodies")
	}
	for i, note := range notes {
		notes[i] = name + ": " + note + "."
	}
	return parcels, notes, nil
}

// confirm asks whether to publish. If standard input had the messages, the answer comes from the terminal that shows the plan.
func (c *publishCmd) confirm(std stdio) error {
	if !slices.Contains(c.Files, "-") || !isTerminal(std.out) {
		return ask(std)
	}

	device := "/dev/tty"
	if platform(runtime.GOOS) == windows {
		device = "CONIN$"
	}
	if terminal, err := os.Open(device); err == nil { // otherwise, ask says that there is none
		defer func() { _ = terminal.Close() }()
		std.in = terminal
	}
	return ask(std)
}

// ask asks on the terminal.
func ask(std stdio) error {
	in, ok := std.in.(*os.File)
	if !ok || !term.IsTerminal(int(in.Fd())) {
		return usageError{"nothing was published: there is no terminal to confirm on; add --yes"}
	}
	fmt.Fprint(std.out, "Publish? [y/N] ")
	line, err := bufio.NewReader(in).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	switch strings.ToLower(strings.TrimSpace(line)) {
	case "y", "yes":
		return nil
	}
	fmt.Fprintln(std.out, "Nothing was published.")
	return exitCode(exitFailed)
}

// publishAll publishes and says what became of each message that is not confirmed. Where the broker
// ends the connection at one, those behind it go over another.
func publishAll(ctx context.Context, std stdio, target *publishTarget) (left leftOver, err error) {
	parcels := target.parcels
	done := newProgress(unscrubbed(std.err), len(parcels), "publishing")
	var unconfirmed []routereport.Outcome
	fates := map[routereport.Fate]int{}
	for from, next := 0, 0; from < len(parcels); from = next {
		next = len(parcels)
		var told []routereport.Outcome
		attempt := slices.Repeat([]routereport.Fate{routereport.Unsent}, len(parcels)-from)
		err = target.send(ctx, from, done, func(o routereport.Outcome) {
			attempt[o.Index] = o.Fate
			o.Index += from
			switch o.Fate {
			case routereport.Confirmed:
				fates[o.Fate]++
				done.add()
			case routereport.Unsent:
			default:
				told = append(told, o)
			}
		})
		left = leftOverOf(attempt, from, target.fitting)
		if i := slices.IndexFunc(told, func(o routereport.Outcome) bool { return o.Fatal }); i >= 0 {
			next, err = told[i].Index+1, nil // the error is printed with the message
			left = leftOver{from: len(parcels)}
		}
		for _, o := range told {
			if o.Index < next {
				unconfirmed = append(unconfirmed, o)
				fates[o.Fate]++
				done.add()
			}
		}
	}
	done.end()
	slices.SortFunc(unconfirmed, func(a, b routereport.Outcome) int { return a.Index - b.Index })
	for _, o := range unconfirmed {
		fmt.Fprintf(std.out, "%s: %s: %s\n", o.Fate, parcels[o.Index], o.Reason)
	}
	if unsent := len(parcels) - len(unconfirmed) - fates[routereport.Confirmed]; unsent > 0 {
		fmt.Fprintf(std.out, "not sent: %s\n", plural.Of(unsent, "message"))
	}
	if n := fates[routereport.Unverified]; n > 0 && len(parcels) > 1 {
		fmt.Fprintf(std.out, "%s unverified\n", plural.Of(n, "message"))
	}
	if len(parcels) > 1 || fates[routereport.Confirmed] > 0 { // otherwise its outcome has been said
		fmt.Fprintf(std.out, "%s confirmed\n", plural.Of(fates[routereport.Confirmed], "message"))
	}
	if err != nil {
		return left, err
	}
	// The broker has an unverified message, so a script that tried again would double it.
	if fates[routereport.Confirmed]+fates[routereport.Unverified] < len(parcels) {
		return left, exitCode(exitFailed)
	}
	return left, nil
}

// publications yields the messages until ended is set.
func publications(parcels []parcel, ended *atomic.Bool) iter.Seq[broker.Publication] {
	return func(yield func(broker.Publication) bool) {
		for _, p := range parcels {
			if ended.Load() || !yield(p.Publication) {
				return
			}
		}
	}
}

// progress is a bar on a terminal, and a line every few seconds elsewhere.
type progress struct {
	w     io.Writer
	bar   *progressbar.ProgressBar // nil: there is no terminal
	n, of int
	said  time.Time
}

const sayEvery = 5 * time.Second

func newProgress(w io.Writer, of int, doing string) *progress {
	p := &progress{w: w, of: of, said: time.Now()}
	if f, ok := w.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		p.bar = progressbar.NewOptions(of,
			progressbar.OptionSetWriter(w), progressbar.OptionSetDescription(doing),
			progressbar.OptionShowCount(), progressbar.OptionShowIts(), progressbar.OptionSetItsString("messages"),
			progressbar.OptionClearOnFinish(), progressbar.OptionThrottle(100*time.Millisecond),
		)
	}
	return p
}

func (p *progress) add() {
	p.n++
	if p.bar != nil {
		_ = p.bar.Add(1)
		return
	}
	if now := time.Now(); now.Sub(p.said) >= sayEvery {
		p.said = now
		fmt.Fprintf(p.w, "%d of %s\n", p.n, plural.Of(p.of, "message"))
	}
}

func (p *progress) say(line string) {
	if p.bar != nil {
		_ = p.bar.Clear()
	}
	fmt.Fprintln(p.w, line)
}

func (p *progress) end() {
	if p.bar != nil {
		_ = p.bar.Finish()
	}
}
