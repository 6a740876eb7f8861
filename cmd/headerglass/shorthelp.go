package main

import (
	"fmt"
	"go/doc/comment"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/alecthomas/kong"
)

// shortHelpWidth is the width of the smallest usual terminal.
const shortHelpWidth = 80

const (
	commonFlagsTitle = "Common flags:"
	aboutCommandHelp = "headerglass COMMAND -h shows the common flags, and --help all of them.\n"
)

// wrongUsage prints a usage error, points to the short help of a command, and returns the exit code. The empty name
// stands for the program.
func wrongUsage(stderr io.Writer, err error, command string) int {
	_, _ = fmt.Fprintln(stderr, "headerglass:", seen(err))
	_, _ = fmt.Fprintf(stderr, "For help, run: %s -h\n", strings.TrimSpace("headerglass "+command))
	return exitUsage
}

// helpTopic returns the command whose help fits the line, or "" for the program's. A line without a command is
// serve's if it has a URL or one of serve's flags.
func (l commandLine) helpTopic() string {
	hasFlag := slices.ContainsFunc(l.items, func(a argument) bool { return l.takes(a.flag) })
	startsWithWord := len(l.items) > 0 && l.items[0].flag == "" // such as a mistyped command

	if l.named || l.urlIndex() >= 0 || (hasFlag && !startsWithWord) {
		return l.command.Name
	}
	return ""
}

// commonFlags returns the rows of a command's -h: a flag, a tab, and what it does.
func commonFlags(command string) []string {
	const (
		filter      = "-q, --filter FILTER\tOnly messages that match (headerglass help filters)"
		deadLetters = "--dead-letters\tEvery dead-letter queue, instead of QUEUE"
		stream      = "--stream NAME\tRead a stream, from --offset"
		management  = "--management URL\tThe management API, if it is not found"
		listen      = "--listen HOST:PORT\tAddress of the page"
		history     = "--history DIR\tKeep the messages on disk"
		memory      = "--memory SIZE\tMemory limit for messages"
		redact      = "--redact PATTERNS\tRemove the values of these headers"
		since       = "--from TIME\tOnly messages since a time, or an age such as 15m"
		rate        = "--rate N\tMaximum messages per second"
		dryRun      = "--dry-run\tPrint the plan, and change nothing"
		yes         = "--yes\tDo not ask for confirmation"
	)
	selection := []string{filter, "--all\tEvery message"}
	action := []string{"--limit N\tOnly the first N messages", rate, dryRun, yes, management}

	return map[string][]string{
		"serve": {
			"--amqp URL\tThe broker, or @FILE that holds its URL",
			"--queue NAME\tA queue, or a pattern such as 'orders.*'; repeatable",
			deadLetters, stream,
			"--exchange NAME\tCopy what an exchange routes",
			"--traffic\tShow all traffic of the virtual host",
			"--mode MODE\tpeek, snapshot, copy, or drain, which removes messages",
			"--allow-actions\tAllow redrive, move and delete on the page",
			"--allow-send\tAllow sending a changed copy of a message",
			management, listen, history, redact,
			"--config FILE\tRead settings from a TOML file",
		},
		"demo":   {rate, "--messages N\tStop sending after N messages", "--single\tUse one queue", listen},
		"replay": {"--single\tTreat all files as one file", listen, memory, redact},
		"relay":  {"--amqp URL\tThe broker", "--listen-amqp HOST:PORT\tAddress that clients connect to", listen, history, redact},
		"query": {
			filter, since,
			"--count\tPrint the number of messages",
			"--top PATH\tCount the values of a header, property or body field",
			"--failures\tPrint why messages failed",
			"--follow\tGo on printing messages as they arrive",
			"--cols PATHS\tColumns, comma-separated",
			"--limit N\tPrint at most N messages, values or groups",
			"--format FORMAT\ttable, flat, jsonl or csv",
			deadLetters, stream,
			"--server URL\tAsk a running headerglass",
		},
		"export": {
			"-o, --out FILE\tFile to write, or - for standard output",
			"--format FORMAT\tjsonl, zip, csv, excel.csv, pcapng or parquet",
			"--cols PATHS\tCSV columns, comma-separated",
			"--overwrite\tReplace the file if it exists",
			filter, since, deadLetters, stream,
		},
		"publish": {
			"--to QUEUE\tPut the messages into this queue only",
			"--exchange NAME\tExchange to publish to; '' routes by queue name",
			"--routing-key KEY\tInstead of each message's own",
			"--set NAME=VALUE\tSet a header",
			"--unset NAME\tRemove a header",
			"--fresh\tLeave out the record of a failure",
			"--count N\tOnly the first N messages",
			rate, dryRun, yes,
		},
		"redrive": slices.Concat(selection, []string{
			deadLetters,
			"--to QUEUE\tInstead of the queues where the messages failed",
			"--set NAME=VALUE\tSet a header",
			"--unset NAME\tRemove a header",
			"--trial N\tSend N first, and the rest if none comes back",
		}, action),
		"move":    slices.Concat([]string{"--to QUEUE\tQueue to move the messages to"}, selection, action),
		"delete":  slices.Concat(selection, action),
		"restore": action,
		"journal": {"--journal DIR\tDirectory of the journal"},
		"decode": {
			"--dialect NAME\tHow type tags are read (headerglass help dialects)",
			"--input ENCODING\tauto, hex, base64 or binary",
			"--format FORMAT\ttext or json",
		},
	}[command]
}

// shortHelp prints -h, which fits on one screen.
func shortHelp(_ kong.HelpOptions, ctx *kong.Context) error {
	var text strings.Builder
	command := ctx.Selected()

	if command == nil {
		text.WriteString("Usage: headerglass <command> [flags]" + urlUsage(nil) + "\n" + exampleSection(""))
		writeCommands(&text, ctx.Model.Leaves(true))
		text.WriteString(aboutCommandHelp)
	} else {
		text.WriteString("Usage: headerglass " + command.Summary() + urlUsage(command) + "\n\n")
		printer := comment.Printer{TextWidth: shortHelpWidth}
		text.Write(printer.Text(new(comment.Parser).Parse(command.Help)))

		lines := exampleSection(command.Name)
		text.WriteString(strings.ReplaceAll(lines, exampleURL, "URL"))
		if strings.Contains(lines, exampleURL) {
			text.WriteString("URL is " + exampleURL + ", or amqps:// for TLS.\n")
		}

		writeRows(&text, commonFlagsTitle, commonFlags(command.Name))
		fmt.Fprintf(&text, "\nheaderglass %s --help describes every argument and flag.\n", command.Name)
	}

	_, err := io.WriteString(ctx.Stdout, text.String())
	return err
}

// writeCommands lists the commands by job. The last group has only names, so that the list fits on one screen.
func writeCommands(text *strings.Builder, commands []*kong.Node) {
	var jobs []string
	rows := map[string][]string{}
	names := map[string][]string{}
	for _, command := range commands {
		job := command.Group.Title
		if !slices.Contains(jobs, job) {
			jobs = append(jobs, job)
		}
		rows[job] = append(rows[job], command.Name+"\t"+command.Help)
		names[job] = append(names[job], command.Name)
	}

	last := len(jobs) - 1
	for _, job := range jobs[:last] {
		writeRows(text, job, rows[job])
	}
	fmt.Fprintf(text, "\n%s %s\n", jobs[last], strings.Join(names[jobs[last]], ", "))
}

func writeRows(text *strings.Builder, title string, rows []string) {
	if len(rows) == 0 {
		return
	}

	const gap = 2
	table := tabwriter.NewWriter(text, 0, 0, gap, ' ', 0)
	_, _ = fmt.Fprintf(table, "\n%s\n  %s\n", title, strings.Join(rows, "\n  "))
	_ = table.Flush() // a Builder does not fail
}
