// Package actions renders the pages on which messages are redriven, moved, deleted and restored.
package actions

import (
	"strings"

	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/views/snippet"
)

// Choice is the page on which messages and an action are chosen.
type Choice struct {
	shell.Frame
	// Queue is empty unless the list is of one source that peeks.
	Queue string
	// Filter is that of the list, with its time range. Matches counts its messages, and Rows are the newest.
	Filter  string
	Matches uint64
	Rows    []Row
	// Refusal says why this page cannot act; it then shows the commands only.
	Refusal string
	Command Selection
	// Elsewhere are the sources that can be acted on, if the list is not of one of them.
	Elsewhere []string
}

// Selection is how a command in a terminal selects the same messages as the page.
type Selection struct {
	// Filter is empty for all messages, and Dialect for the broker's own.
	Filter, Dialect string
	// Obstacle names what a command cannot take over. No command is offered then.
	Obstacle string
}

// Row is a message that can be ticked.
type Row struct {
	Seq       uint64
	ID, Cause string
}

// Job is the page of a planned, running or ended action.
type Job struct {
	shell.Frame
	ID, Verb, Stage string
	Plan, Report    []string
	Count, Done     int
	// Trial is how many of Count go first.
	Trial int
	Error string
	// Restorable is the id in the journal, if the action has taken messages.
	Restorable string
}

// command returns the command line for the filter's matches.
func (c *Choice) command(verb, more string) string {
	which := "--all"
	if c.Command.Filter != "" {
		which = "--q " + snippet.ShellWord(c.Command.Filter)
	}
	if c.Command.Dialect != "" {
		which += " --dialect " + c.Command.Dialect
	}
	return "headerglass " + verb + ` --amqp "$AMQP_URL" --queue ` + snippet.ShellWord(c.Queue) + " " + which + more
}

func capital(verb string) string { return strings.ToUpper(verb[:1]) + verb[1:] }
