package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/sources"
)

// selectionFlags select messages in every command that takes a filter.
type selectionFlags struct {
	Q       string `group:"Selection:" short:"q" aliases:"filter" placeholder:"FILTER" help:"Only the messages that match this filter. See headerglass help filters."`
	Dialect string `group:"Selection:" default:"auto" enum:"auto,${dialects}" help:"How to read the type tags of headers. The default, ${default}, chooses qpid-java for Qpid Broker-J, and lenient for everything else. The choices are ${enum}."`
}

// rangeFlags narrow a selection to a time. The actions do not take them, because their --to names a queue.
type rangeFlags struct {
	From moment `group:"Selection:" placeholder:"TIME" help:"Take only messages from this time on, such as '2026-12-25 14:05', or 15m for the last 15 minutes. See headerglass help query."`
	To   moment `group:"Selection:" placeholder:"TIME" help:"Take only messages from before this time. Write the time as for --from." env:"-"`
}

// text returns the selection for compileFlags.
func (f *selectionFlags) text(within rangeFlags) sources.QueryText {
	now := time.Now()
	text := sources.QueryText{Filter: f.Q, Dialect: f.Dialect, From: within.From.resolve(now), To: within.To.resolve(now)}
	if !text.From.IsZero() || !text.To.IsZero() {
		text.Clock = "$time"
	}
	return text
}

// keepSelectionOutOfEnv unbinds the variables of the selection flags in the commands that must not read them. A
// variable left over from a query must not decide which messages are deleted, nor cut an export short.
func keepSelectionOutOfEnv(parser *kong.Kong) {
	for _, command := range parser.Model.Children {
		var names []string
		switch command.Name {
		case "redrive", "move", "delete":
			names = []string{"q", "dialect"}
		case "export":
			names = []string{"from"}
		}
		for _, f := range command.Flags {
			if slices.Contains(names, f.Name) {
				f.Envs, f.Tag.Envs = nil, nil
			}
		}
	}
}

// printHints tells the user what a filter may have meant.
func printHints(stderr io.Writer, hints []string, empty bool) {
	prefix := "headerglass: warning:"
	if empty {
		prefix = "headerglass: nothing matches:"
	}

	for _, hint := range hints {
		_, _ = fmt.Fprintln(stderr, prefix, seen(errors.New(hint)))
	}
}

// moment is a flag value such as 2026-12-25T14:05:00Z, "2026-12-25 14:05" in local time, or an age.
type moment struct {
	at  time.Time
	ago *time.Duration // nil unless it is an age
}

// UnmarshalText reads a time or an age.
func (m *moment) UnmarshalText(text []byte) error {
	var ago age
	if ago.UnmarshalText(text) == nil {
		*m = moment{ago: new(time.Duration(ago))}
		return nil
	}
	if at, ok := spelled.Moment(string(text), time.Local); ok {
		*m = moment{at: at}
		return nil
	}

	why := cmp.Or(spelled.Impossible(string(text)), "use a value such as '2026-12-25 14:05', 15m or 7d")
	return fmt.Errorf("%q is not a valid time: %s", text, why)
}

// resolve counts an age back from now. The result is zero if the flag is not set.
func (m *moment) resolve(now time.Time) time.Time {
	if m.ago != nil {
		return now.Add(-*m.ago)
	}
	return m.at
}

// compileFlags compiles a query, and words its error as that of a flag.
func compileFlags(std stdio, text sources.QueryText) (sources.Query, error) {
	if why := spelled.EmptyRange(text.From, text.To, time.Local); why != "" {
		return sources.Query{}, usageError{"--from and --to: " + why}
	}

	q, err := text.Compile()
	q.Unattended = !isTerminal(std.err)
	invalid, ok := errors.AsType[*sources.QueryError](err)
	switch {
	case !ok:
		return q, err
	case invalid.Field == "filter":
		if hint := q.Hint(); hint != "" {
			return q, usageError{"-q: " + invalid.Err.Error() + "\n" + hint}
		}
		return q, usageError{"-q: " + invalid.Err.Error()}
	case invalid.Field == "columns":
		return q, usageError{fmt.Sprintf("--cols %s: %v", invalid.Text, invalid.Err)}
	case invalid.Field == "sort", invalid.Field == "by":
		return q, usageError{fmt.Sprintf("--%s %s: %v", invalid.Field, invalid.Text, invalid.Err)}
	}
	return q, usageError{invalid.Err.Error()}
}
