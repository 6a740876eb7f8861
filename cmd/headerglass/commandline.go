package main

import (
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// commandLine is the arguments before they are parsed, told apart into flags and positional arguments.
type commandLine struct {
	command *kong.Node
	named   bool // the command was typed, and is not just the default
	items   []argument
}

// argument is a flag with its value, or a positional argument.
type argument struct {
	flag  string // the long name, or as typed if the command has no such flag; "" for a positional argument
	value string
	words []string // as typed
}

func flagArgument(name, value string) argument {
	if strings.HasPrefix(value, "-") {
		return argument{flag: name, value: value, words: []string{"--" + name + "=" + value}}
	}
	return argument{flag: name, value: value, words: []string{"--" + name, value}}
}

func positionalArgument(value string) argument {
	return argument{value: value, words: []string{value}}
}

// splitCommandLine refuses nothing: that is left to the parser.
func splitCommandLine(app *kong.Application, args []string) commandLine {
	line := commandLine{command: app.DefaultCmd}
	for _, command := range app.Children {
		if len(args) > 0 && command.Name == args[0] {
			line = commandLine{command: command, named: true}
			args = args[1:]
			break
		}
	}

	flagsEnded := false
	for len(args) > 0 {
		item := positionalArgument(args[0])
		if !flagsEnded && len(args[0]) > 1 && args[0][0] == '-' {
			item = line.readFlag(args)
			flagsEnded = args[0] == "--"
		}
		line.items = append(line.items, item)
		args = args[len(item.words):]
	}
	return line
}

// readFlag reads the flag with which args begin.
func (l commandLine) readFlag(args []string) argument {
	spelling, value, joined := strings.Cut(args[0], "=")
	f := findFlag(l.command, spelling)

	switch {
	case f == nil:
		return argument{flag: spelling, value: value, words: args[:1]}
	case joined: // the parser would take the = of -q=x for a part of the value
		return argument{flag: f.Name, value: value, words: []string{"--" + f.Name + "=" + value}}
	case f.IsBool() || len(args) == 1:
		return argument{flag: f.Name, words: args[:1]}
	}
	return argument{flag: f.Name, value: args[1], words: args[:2]}
}

// findFlag returns the command's own flag of a spelling such as --q, -q or --filter, or nil.
func findFlag(command *kong.Node, spelling string) *kong.Flag {
	name, long := strings.CutPrefix(spelling, "--")
	for _, f := range command.Flags {
		if (long && (name == f.Name || slices.Contains(f.Aliases, name))) || spelling == "-"+string(f.Short) {
			return f
		}
	}
	return nil
}

// flagSpelling returns a flag as the manual writes it: -q, but --queue.
func flagSpelling(f *kong.Flag) string {
	if f.Name == string(f.Short) {
		return "-" + f.Name
	}
	return "--" + f.Name
}

// takes reports whether the command has a flag of this name.
func (l commandLine) takes(name string) bool { return findFlag(l.command, "--"+name) != nil }

// has reports whether one of the flags was typed.
func (l commandLine) has(flags ...string) bool {
	return slices.ContainsFunc(l.items, func(a argument) bool { return slices.Contains(flags, a.flag) })
}

// args joins the line again.
func (l commandLine) args() (args []string) {
	if l.named {
		args = append(args, l.command.Name)
	}
	for _, item := range l.items {
		args = append(args, item.words...)
	}
	return args
}
