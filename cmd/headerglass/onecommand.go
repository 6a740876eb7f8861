package main

import (
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// withoutOtherCommands leaves the commands that args do not name out of the parser, because building all their flags
// takes longer than a short command's work. The command help, completion and the check of variables need them all.
func withoutOtherCommands(args []string, env environment) kong.Option {
	keepAll := kong.IgnoreFields()
	if len(args) == 0 || args[0] == "help" {
		return keepAll
	}
	for name := range env.all() {
		if name == "COMP_LINE" || strings.HasPrefix(strings.ToUpper(name), envPrefix+"_") {
			return keepAll
		}
	}

	var commands []string
	for field := range reflect.TypeFor[cli]().Fields() {
		if _, isCommand := field.Tag.Lookup("cmd"); isCommand {
			commands = append(commands, field.Name)
		}
	}

	named := slices.IndexFunc(commands, func(name string) bool { return strings.ToLower(name) == args[0] })
	if named < 0 {
		return keepAll
	}
	return kong.IgnoreFields(`^cli\.(` + strings.Join(slices.Delete(commands, named, named+1), "|") + `)$`)
}
