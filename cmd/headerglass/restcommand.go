package main

import (
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/web/action"
)

// offerRest returns the lines that offer the command for the messages that a trial has left, or nil if there are none.
func (l commandLine) offerRest(report action.Report, env environment) []string {
	rest := report.Rest
	if rest == nil || rest.Count == 0 {
		return nil
	}

	lines := []string{"This command sends them, and also matches that arrive meanwhile, such as messages of the trial that fail again."}
	if rest.Exact {
		lines[0] = "This command sends them. Its limit leaves out later arrivals, such as messages of the trial that fail again."
	}
	return append(lines, l.withoutTrial(rest.Limit).offerToRun(env)...)
}

// offerToRun returns the command without its secrets, after the lines that say what it needs.
func (l commandLine) offerToRun(env environment) (lines []string) {
	command := l.offered(nil, -1)
	if strings.Contains(command, ":"+passwordPlaceholder+"@") {
		lines = append(lines, "Put your password in place of "+passwordPlaceholder+".")
	}
	if slices.Contains(strings.Fields(command), secretPlaceholder) {
		lines = append(lines, "Put the flag's value in place of "+secretPlaceholder+".")
	}
	if names := l.variablesUsed(env); len(names) > 0 {
		lines = append(lines, "Run it with the same "+strings.Join(names, ", ")+" in the environment.")
	}
	return append(lines, "  "+command)
}

// withoutTrial also replaces the limit; 0 removes it.
func (l commandLine) withoutTrial(limit int) commandLine {
	var items []argument
	if limit > 0 { // it comes first, so that a line that was copied in part does not lose it
		items = append(items, flagArgument("limit", strconv.Itoa(limit)))
	}

	for i, item := range l.items {
		switch {
		case slices.Contains([]string{"trial", "trial-wait", "limit", "--"}, item.flag):
		case i == l.queueIndex(): // as a bare word, it could be taken for a flag or for the end of a password
			items = append(items, flagArgument("queue", item.value))
		default:
			items = append(items, item)
		}
	}

	l.items = items
	return l
}

// variablesUsed names the variables that have set flags. They may have been set for this one process.
func (l commandLine) variablesUsed(env environment) (names []string) {
	for _, f := range l.command.Flags {
		if name, value := env.ofFlag(f); value != "" && !l.has(f.Name) {
			names = append(names, name)
		}
	}
	return names
}
