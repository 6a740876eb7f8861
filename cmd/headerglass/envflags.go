package main

import (
	"fmt"
	"io"
	"reflect"
	"slices"

	"github.com/alecthomas/kong"
)

// ignoreProcessEnv stops kong from reading the process environment. kong looks up the names in a
// flag's Tag.Envs; their copy in Flag.Envs remains for [environment.ofFlag].
func ignoreProcessEnv(parser *kong.Kong) {
	eachFlag(parser.Model.Node, func(f *kong.Flag) { f.Tag.Envs = nil })
}

// ofFlag returns the variable that sets a flag. The value is "" if there is none.
func (e environment) ofFlag(f *kong.Flag) (name, value string) {
	for _, name := range f.Envs {
		if value := e.get(name); value != "" {
			return name, value
		}
	}
	return "", ""
}

// flagGiven reports whether the command line, the top of the config file or the environment sets a flag.
func flagGiven(kctx *kong.Context, env environment, name string) bool {
	inPath := slices.ContainsFunc(kctx.Path, func(p *kong.Path) bool { return p.Flag != nil && p.Flag.Name == name })

	return inPath || slices.ContainsFunc(kctx.Flags(), func(f *kong.Flag) bool {
		_, value := env.ofFlag(f)
		return f.Name == name && value != ""
	})
}

// setFlagsFromEnv is a kong hook that replaces the defaults of flags with the values of their
// variables, as kong does with the process environment. The config file and the command line are
// applied after it.
//
// A kong.Resolver would not do. Resolvers run after the hook that reads the config file, so
// HEADERGLASS_CONFIG would come too late. They also skip flags that are on the command line, which
// would hide an invalid variable, and their errors do not name the variable.
func setFlagsFromEnv(ctx *kong.Context, trace *kong.Path, env environment) (err error) {
	if trace.App == nil {
		return nil // kong calls the hook for every element of the command line, beginning with the program
	}
	selected := ctx.Flags()
	var config *kong.Flag
	eachFlag(ctx.Model.Node, func(f *kong.Flag) {
		name, value := env.ofFlag(f)
		if value == "" || err != nil {
			return
		}
		f.Target.SetZero()
		parseErr := f.Parse(kong.ScanFromTokens(kong.Token{Type: kong.FlagValueToken, Value: value}), f.Target)
		// Commands share variables, and a value need be valid only for the command that runs.
		if parseErr != nil && slices.Contains(selected, f) {
			err = fmt.Errorf("%w (from envar %s=%q)", parseErr, name, value)
		}
		if _, ok := f.Target.Interface().(configFile); ok {
			config = f
		}
	})
	if err != nil || config == nil || slices.ContainsFunc(ctx.Path, func(p *kong.Path) bool { return p.Flag == config }) {
		return err
	}
	// kong calls a flag's own hook only if it has set the flag itself.
	return configFile("").BeforeResolve(ctx, &kong.Path{Flag: config}, env)
}

// warnOfRepeatedFlags names each flag that takes one value and was given several. The patterns of --redact add up.
func warnOfRepeatedFlags(stderr io.Writer, kctx *kong.Context) {
	given := map[*kong.Flag]int{}
	for _, p := range kctx.Path {
		if f := p.Flag; f != nil && !p.Resolved && !f.IsCumulative() && !f.IsBool() && f.Target.Type() != reflect.TypeFor[redaction]() {
			given[f]++
			if given[f] == 2 {
				_, _ = fmt.Fprintf(stderr, "headerglass: warning: %s is given more than once; the last value is used\n", flagSpelling(f))
			}
		}
	}
}
