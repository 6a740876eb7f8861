// Command headerglass shows the headers of AMQP 0-9-1 messages in a browser, byte for byte as they
// were delivered.
//
//	headerglass URL [QUEUE]   a queue of a broker, or the list of its queues
//	headerglass demo      a built-in broker endpoint with realistic traffic: nothing else is needed
//	headerglass serve     read a queue, an exchange or a stream of a real broker (the default command)
//	headerglass replay    the messages in exports and in captures of AMQP traffic, without a broker
//	headerglass relay     stands between clients and their broker, and shows what passes
//	headerglass query     counts or prints matching messages of a broker, files or an explorer
//	headerglass export    messages of files as another file: Parquet, JSON lines, zip, CSV, pcapng
//	headerglass publish   messages of an export, into a queue or on an exchange
//	headerglass redrive, move, delete    chosen messages of a queue, with the originals in a journal
//	headerglass journal, restore         past actions, and the way back
//	headerglass decode    one field table from a file or standard input, as text or JSON
//	headerglass version   what was built
//	headerglass help      a page of the manual
//	headerglass completion, headerglass man    for a shell's tab key, and the manual page
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
	_ "time/tzdata" // time zones are asked for by name, also where the system has no list of them
	"unicode"
	"unicode/utf8"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/cmd/headerglass/internal/supervisor"
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
	"github.com/headerglass/headerglass/web/history"
	"github.com/headerglass/headerglass/web/live"
)

// Exit codes. Scripts depend on them.
const (
	exitOK     = 0
	exitFailed = 1 // the work failed, or decode found damage
	exitUsage  = 2 // wrong flags, or input that could not be read as asked
	exitOutput = 3 // decode could not write what it has read

	exitIncomplete = 3 // a command that reads messages did not get to all of them
)

// envPrefix begins the environment variables that stand for flags.
const envPrefix = "HEADERGLASS"

// cli is the command line. A flag can also be set as envPrefix, _ and its name in capitals, with _ for -,
// unless it has the tag env:"-".
type cli struct {
	// Images often set HEADERGLASS_VERSION for their own ends, so this flag has no variable.
	ShowVersion kong.VersionFlag `name:"version" env:"-" help:"Print the version."`

	Serve   serveCmd   `cmd:"" group:"Browse messages on a web page:" default:"withargs" help:"Browse queues, exchanges and streams (the default command)."`
	Demo    demoCmd    `cmd:"" group:"Browse messages on a web page:" help:"Browse sample traffic from a built-in broker."`
	Replay  replayCmd  `cmd:"" group:"Browse messages on a web page:" help:"Browse exports, packet captures and histories, without a broker."`
	Relay   relayCmd   `cmd:"" group:"Browse messages on a web page:" help:"Proxy client connections to a broker, and browse their messages."`
	Query   queryCmd   `cmd:"" group:"Read and save messages:" help:"Count or print messages from a broker, files or another headerglass."`
	Export  exportCmd  `cmd:"" group:"Read and save messages:" help:"Write the messages of a queue, files or histories to a file."`
	Publish publishCmd `cmd:"" group:"Send and remove messages:" help:"Publish exported messages to a queue or an exchange."`
	Redrive redriveCmd `cmd:"" group:"Send and remove messages:" help:"Send chosen dead letters back to the queues where they failed."`
	Move    moveCmd    `cmd:"" group:"Send and remove messages:" help:"Move chosen messages to another queue."`
	Delete  deleteCmd  `cmd:"" group:"Send and remove messages:" help:"Remove chosen messages from a queue, and keep them in the journal."`
	Journal journalCmd `cmd:"" group:"Send and remove messages:" help:"List past actions, or describe one."`
	Restore restoreCmd `cmd:"" group:"Send and remove messages:" help:"Put back the messages that a redrive, move or delete has removed."`
	Decode  decodeCmd  `cmd:"" group:"Read and save messages:" help:"Decode one field table, content header or frame."`
	Version versionCmd `cmd:"" group:"Other commands:" help:"Print the version."`
	Help    helpCmd    `cmd:"" group:"Other commands:" help:"Print a page of the manual."`

	Completion completionCmd `cmd:"" group:"Other commands:" help:"Print a shell completion script."`
	Man        manCmd        `cmd:"" group:"Other commands:" help:"Print the man page." hidden:""`
}

// What help and the manual page say first.
const (
	about     = "A web explorer for AMQP 0-9-1 message headers."
	aboutLong = "It reads a queue, an exchange or a stream and shows each message's header table in a browser, " +
		"byte for byte as it was delivered. headerglass URL lists the dead-letter queues of a broker, and headerglass URL QUEUE opens one."
)

// stdio is a command's standard streams and environment, so that a test can supply its own.
type stdio struct {
	in       io.Reader
	out, err io.Writer
	env      environment
}

// usageError is a wrong flag or input that is not what it was said to be: exit code 2.
type usageError struct{ msg string }

func (e usageError) Error() string { return e.msg }

// exitCode is returned by a command that has already said everything it has to say.
type exitCode int

func (c exitCode) Error() string { return fmt.Sprintf("exit code %d", int(c)) }

func main() {
	hideFromProcessList()
	keepAPIConnections()
	ctx, stop := untilSignal()
	code := run(ctx, os.Args[1:], stdio{os.Stdin, os.Stdout, os.Stderr, os.Environ()})
	stop()
	os.Exit(code)
}

// untilSignal returns a context that ends with the signals that ask for an end in good order:
// messages are given back then. A closed terminal is one, unless the process was started to outlive
// it, as nohup does.
func untilSignal() (context.Context, context.CancelFunc) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
	}
	return signal.NotifyContext(context.Background(), signals...)
}

// run is main without the process: it parses args, runs the command and returns the exit code.
func run(ctx context.Context, args []string, std stdio) int {
	args = decodeArgs(args)
	secrets := newScrubber(std.err, args, std.env)
	std.err = secrets
	if err := onlyText(args, std.env); err != nil {
		return wrongUsage(std.err, err, "")
	}
	var c cli
	var line commandLine
	helped := false
	parser, err := newParser(&c, std.env,
		withoutOtherCommands(args, std.env),
		kong.Description(about),
		kong.Writers(std.out, std.err),
		kong.Exit(func(int) { helped = true }),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
		kong.ValueFormatter(func(v *kong.Value) string { return v.Help }),
		kong.Help(func(options kong.HelpOptions, kctx *kong.Context) error {
			if len(args) == 0 || (line.has("-h") && !line.has("--help")) {
				return shortHelp(options, kctx)
			}
			return help(options, kctx)
		}),
	)
	if err != nil {
		return wrongUsage(std.err, err, "")
	}
	if complete(parser, std.env) {
		return exitOK
	}
	warnOfMisspeltEnv(std.err, parser.Model, std.env)
	if len(args) == 0 && !configuredByEnv(std.env) {
		_ = printUsage(parser)
		return exitUsage
	}
	line = splitCommandLine(parser.Model, args)
	if err := line.refuseManagementURL(); err != nil {
		return wrongUsage(std.err, err, line.helpTopic())
	}
	if line.has("-h", "--help") && line.helpTopic() != "" {
		line.named = true // for the help of serve, and not that of the program
	}
	expanded, form := line.expandURL()
	kctx, err := parser.Parse(expanded)
	secrets.learnFlags(parser.Model.Node)
	if helped {
		return exitOK
	}
	if err == nil {
		warnOfRepeatedFlags(std.err, kctx)
		kctx.BindTo(ctx, (*context.Context)(nil))
		err = runCommand(ctx, kctx, std, line, form)
	}
	var code exitCode
	switch {
	case err == nil:
		return exitOK
	case platform(runtime.GOOS) == windows && windows.isClosedPipe(err): // elsewhere SIGPIPE ends the process silently
		return exitOK
	case errors.As(err, &code):
		return int(code)
	}
	if corrected := line.correct(parser.Model, std.env); corrected != nil {
		err = corrected
	}
	_, unparsed := errors.AsType[*kong.ParseError](err)
	_, badSpec := errors.AsType[*supervisor.SpecError](err)
	_, wrong := errors.AsType[usageError](err)
	err = line.offerQueue(withoutSecretTail(err, args), std.env)
	if unparsed { // the parser knows -q by its long name
		err = errors.New(strings.NewReplacer("--q: ", "-q: ", `"--q"`, `"-q"`).Replace(err.Error()))
	}
	if unparsed || badSpec || wrong {
		return wrongUsage(std.err, err, line.helpTopic())
	}
	fmt.Fprintln(std.err, "headerglass:", seen(err))
	return exitFailed
}

// runCommand completes the arguments of the parsed command, and runs it.
func runCommand(ctx context.Context, kctx *kong.Context, std stdio, line commandLine, form urlForm) error {
	if err := platform(runtime.GOOS).expandFiles(line.command); err != nil {
		return err
	}

	command := line.command.Target.Addr().Interface()
	if c, ok := command.(interface{ useURLForm() }); ok && bool(form) {
		c.useURLForm()
	}

	run := func() error { return kctx.Run(std, form, line) }
	if c, ok := command.(brokerClient); ok {
		return c.runConnected(ctx, line, run)
	}
	return run()
}

// brokerClient is a command that has connectionFlags.
type brokerClient interface {
	runConnected(ctx context.Context, line commandLine, run func() error) error
}

// seen is what err says, with what a terminal would obey or not show written as escapes: it may
// quote a file's name, a flag's value or a broker.
func seen(err error) string {
	var b strings.Builder
	for _, r := range err.Error() { // octets that are no text become U+FFFD
		if r == '\n' || unicode.IsPrint(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return b.String()
}

// newParser returns a parser of the commands and flags of c, a pointer to a struct. Flags that are not
// on the command line take their values from env.
func newParser(c any, env environment, options ...kong.Option) (*kong.Kong, error) {
	var dialects []string
	for _, d := range fieldtable.Dialects() {
		dialects = append(dialects, d.Name())
	}
	vars := kong.Vars{
		"version":  versionLine(),
		"dialects": strings.Join(dialects, ","),
		// Defaults stand where they apply; the flags read them there.
		"dialect":              autoDialect,
		"memory":               byteSize(archive.DefaultMaxBytes).String(),
		"body_limit":           byteSize(archive.DefaultBodyLimit).String(),
		"max_live":             strconv.Itoa(live.DefaultConns),
		"max_live_per_address": strconv.Itoa(live.DefaultConnsPerAddr),
		"max_queries":          strconv.Itoa(web.DefaultQueries),
		"query_budget":         query.DefaultBudget.String(),
		"export_limit":         strconv.Itoa(web.DefaultExportLimit),
		"hold":                 strings.TrimSuffix(broker.DefaultHold.String(), "0s"),
		"trial_wait":           action.DefaultTrialWait.String(),
		"prefetch":             strconv.Itoa(broker.DefaultPrefetch),
		"history_size":         byteSize(history.DefaultMaxBytes).String(),
		"history_age":          fmt.Sprint(history.DefaultMaxAge.Hours()/24, "d"),
	}
	parser, err := kong.New(c, append(options, kong.Name("headerglass"), vars,
		kong.DefaultEnvars(envPrefix), kong.Bind(env), kong.WithBeforeResolve(setFlagsFromEnv),
		kong.TypeMapper(reflect.TypeFor[time.Duration](), kong.MapperFunc(decodeDuration)))...)
	if err != nil {
		return nil, err
	}
	ignoreProcessEnv(parser)
	keepSelectionOutOfEnv(parser)
	return parser, nil
}

// onlyText refuses arguments and variables that are not UTF-8: taken as text they would name
// something else, such as another queue. It does not quote them.
func onlyText(args []string, env environment) error {
	for i, arg := range args {
		if !utf8.ValidString(arg) {
			name, _, found := strings.Cut(arg, "=")
			if !found || !utf8.ValidString(name) {
				name = fmt.Sprint("argument ", i+1)
			}
			return fmt.Errorf("%s is not UTF-8", name)
		}
	}
	for name, value := range env.all() {
		if strings.HasPrefix(name, envPrefix+"_") && !utf8.ValidString(value) {
			return fmt.Errorf("%s in the environment is not UTF-8", name)
		}
	}
	return nil
}
