package main

import (
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/headerglass/headerglass/fieldtable/nearest"
)

// warnOfMisspeltEnv warns of HEADERGLASS_* variables that set no flag but are close to one that
// does. Others are left alone: Kubernetes, for one, adds HEADERGLASS_PORT for a service.
func warnOfMisspeltEnv(w io.Writer, app *kong.Application) {
	const prefix = envPrefix + "_"
	var known []string
	eachFlag(app.Node, func(f *kong.Flag) {
		for _, name := range f.Envs {
			known = append(known, strings.TrimPrefix(name, prefix))
		}
	})
	for _, e := range os.Environ() {
		name, _, _ := strings.Cut(e, "=")
		rest, ours := strings.CutPrefix(strings.ToUpper(name), prefix)
		exact := name == prefix+rest || runtime.GOOS == "windows" // where case does not matter
		if !ours || exact && slices.Contains(known, rest) {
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
