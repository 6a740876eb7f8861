package main

import "testing"

func TestOnlyTheNamedCommandIsBuilt(t *testing.T) {
	t.Parallel()
	commands := func(env environment, args ...string) int {
		parser, err := newParser(&cli{}, env, withoutOtherCommands(args, env))
		noError(t, err)
		return len(parser.Model.Children)
	}

	all := commands(nil)
	for _, c := range []struct {
		first string
		env   environment
		want  int
	}{
		{"query", environment{"HOME=/"}, 1},
		{"query", environment{"headerglass_redact=token"}, all},
		{"query", environment{"COMP_LINE=headerglass re"}, all},
		{"quary", nil, all},
		{"help", nil, all},
		{"--help", nil, all},
	} {
		if got := commands(c.env, c.first); got != c.want {
			t.Errorf("%s with %q: got %d commands, want %d", c.first, c.env, got, c.want)
		}
	}
}
