package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// minSharedFlags is how many flags the same commands must share to get a table of their own.
const minSharedFlags = 4

// seeManual matches the sentence with which a help text links to a page.
var seeManual = regexp.MustCompile(`See headerglass help ([a-z-]+)\.`)

// listedFlag is a row of commands.md. Flags with the same name and the same help are one flag.
type listedFlag struct {
	name, help string
	usage      string
	commands   []string
	noVariable []string // the commands that never read it from the environment
}

func (f *listedFlag) row() string {
	usage := code(f.usage)
	help := seeManual.ReplaceAllString(cell(f.help), "See [$1]($1.md).")

	switch {
	case len(f.noVariable) == len(f.commands):
		usage += "†"
	case len(f.noVariable) > 0:
		help += " An environment variable cannot set this flag for " + commandList(f.noVariable) + "."
	}

	return fmt.Sprintf("| %s | %s |", usage, help)
}

// commandList returns a phrase such as "`headerglass move` or `delete`".
func commandList(commands []string) string {
	list := "`headerglass " + strings.Join(commands, "`, `") + "`"
	if comma := strings.LastIndex(list, ","); comma >= 0 {
		return list[:comma] + " or" + list[comma+1:]
	}

	return list
}

func listedFlags(t *testing.T, commands []*kong.Node) (flags []*listedFlag) {
	for _, command := range commands {
		for _, f := range command.Flags {
			if f.Hidden {
				continue
			}
			if f.Help == "" {
				t.Errorf("%s --%s has no help", command.Name, f.Name)
			}

			i := slices.IndexFunc(flags, func(l *listedFlag) bool { return l.name == f.Name && l.help == f.Help })
			if i < 0 {
				i = len(flags)
				flags = append(flags, &listedFlag{name: f.Name, help: f.Help, usage: flagWithPlaceholder(f)})
			}

			flags[i].commands = append(flags[i].commands, command.Name)
			if slices.Contains(flagsWithoutVariable(command), flagSpelling(f)) {
				flags[i].noVariable = append(flags[i].noVariable, command.Name)
			}
		}
	}

	return flags
}

func flagWithPlaceholder(f *kong.Flag) string {
	if f.IsBool() {
		return flagSpelling(f)
	}

	return withShortForm(f) + " " + cmp.Or(f.PlaceHolder, "VALUE")
}

// withShortForm returns a spelling such as "-o, --out".
func withShortForm(f *kong.Flag) string {
	if f.Short == 0 || f.Name == string(f.Short) {
		return flagSpelling(f)
	}

	return "-" + string(f.Short) + ", " + flagSpelling(f)
}

// flagRows returns the rows of the flags that exactly these commands have.
func flagRows(flags []*listedFlag, commands ...string) (rows []string) {
	for _, f := range flags {
		if slices.Equal(f.commands, commands) {
			rows = append(rows, f.row())
		}
	}

	return rows
}

func flagTable(rows []string) string {
	if len(rows) == 0 {
		return ""
	}

	return "| Flag | Meaning |\n|---|---|\n" + strings.Join(rows, "\n") + "\n\n"
}

// commandTables lists each command with the flags that only it has, and then the shared flags.
func commandTables(t *testing.T) string {
	parser, err := newParser(&cli{}, nil)
	noError(t, err)
	flags := listedFlags(t, parser.Model.Children)

	var b strings.Builder
	for _, command := range parser.Model.Children {
		fmt.Fprintf(&b, "## headerglass %s\n\n%s\n\n```\n", command.Name, cell(command.Help))
		for _, example := range examples(command.Name) {
			fmt.Fprintln(&b, "headerglass", example)
		}
		b.WriteString("```\n\n")

		for _, argument := range command.Positional {
			fmt.Fprintf(&b, "%s: %s\n\n", code(strings.ToUpper(argument.Name)), cell(argument.Help))
		}
		b.WriteString(flagTable(flagRows(flags, command.Name)))
	}

	return b.String() + sharedFlagTables(flags)
}

func sharedFlagTables(flags []*listedFlag) string {
	var tables, others strings.Builder
	listed := map[string]bool{}

	for _, f := range flags {
		commands := strings.Join(f.commands, ", ")
		if len(f.commands) == 1 || listed[commands] {
			continue
		}

		rows := flagRows(flags, f.commands...)
		if len(rows) < minSharedFlags {
			fmt.Fprintf(&others, "%s %s |\n", f.row(), commands)
			continue
		}

		listed[commands] = true
		fmt.Fprintf(&tables, "### For %s\n\n%s", commands, flagTable(rows))
	}

	return "## Shared flags\n\n" + tables.String() +
		"### Other shared flags\n\n| Flag | Meaning | Commands |\n|---|---|---|\n" + others.String()
}
