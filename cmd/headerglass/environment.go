package main

import (
	"fmt"
	"io"
	"iter"
	"runtime"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/nearest"
)

// environment is a list of NAME=VALUE entries, as from [os.Environ]. Commands read it instead of the
// process environment, so that tests with different variables can run in parallel. A variable that is
// empty counts as unset, because container files often leave variables empty.
type environment []string

// all yields the names and values of the variables that are set.
func (e environment) all() iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for _, entry := range e {
			name, value, _ := strings.Cut(entry, "=")
			if value != "" && !yield(name, value) {
				return
			}
		}
	}
}

// get returns the value of a variable, or "" if it is not set. Windows ignores the case of names.
func (e environment) get(name string) string {
	for candidate, value := range e.all() {
		if candidate == name || (runtime.GOOS == "windows" && strings.EqualFold(candidate, name)) {
			return value
		}
	}
	return ""
}

// warnOfMisspeltEnv warns of HEADERGLASS_* variables that set no flag but are close to one that
// does. Others are left alone: Kubernetes, for one, adds HEADERGLASS_PORT for a service.
func warnOfMisspeltEnv(w io.Writer, app *kong.Application, env environment) {
	const prefix = envPrefix + "_"
	var known []string
	eachFlag(app.Node, func(f *kong.Flag) {
		for _, name := range f.Envs {
			known = append(known, strings.TrimPrefix(name, prefix))
		}
	})
	for name := range env.all() {
		rest, ours := strings.CutPrefix(strings.ToUpper(name), prefix)
		exact := name == prefix+rest || runtime.GOOS == "windows" // where case does not matter
		if !ours || (exact && slices.Contains(known, rest)) {
			continue
		}
		alike := slices.DeleteFunc(slices.Clone(known), func(k string) bool { return !resembles(rest, k) })
		if len(alike) > 0 {
			_, _ = fmt.Fprintf(w, "headerglass: warning: %q in the environment is ignored; did you mean %s?\n",
				name, prefix+nearest.To(rest, alike))
		}
	}
}

// resembles reports whether name looks like known with a typo, with letters swapped, or with
// something appended (REDACTION, AMQP_URL).
func resembles(name, known string) bool {
	typos := 1
	if len(known) > 5 {
		typos = 2
	}
	sorted := func(s string) string { return string(slices.Sorted(slices.Values([]byte(s)))) }
	return len(known) > 2 &&
		(nearest.Distance(name, known) <= typos || sorted(name) == sorted(known) || strings.HasPrefix(name, known))
}

// eachFlag calls visit for the flags of a command and of all commands below it.
func eachFlag(node *kong.Node, visit func(*kong.Flag)) {
	for _, f := range node.Flags {
		visit(f)
	}
	for _, child := range node.Children {
		eachFlag(child, visit)
	}
}
