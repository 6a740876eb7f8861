package main

import (
	"strings"
	"testing"
)

func TestPlainPage(t *testing.T) {
	t.Parallel()
	const width = 24

	for name, c := range map[string]struct{ page, want string }{
		"links":   {"## A [b](c.md)\n\nSee [the\n`x` page](x.md#y), **now**.\n", "## A b\n\nSee the `x` page,\n**now**.\n"},
		"escapes": {"a\\_b `c\\_[d](e)`\n", "a_b `c\\_[d](e)`\n"},
		"code":    {"```\nx[0](a) is a line that is too long\n```\n", "    x[0](a) is a line that is too long\n"},
		"lists":   {"1. one two three four five six\n2. [b](c)\n\n- d\n", "1. one two three four\n   five six\n2. b\n\n- d\n"},

		"a narrow table": {"| Key | Use |\n|---|---|\n| `a\\|b` | [c](d.md) |\n", "Key    Use\n`a|b`  c\n"},
		"a wide table": {
			"| Key | Use |\n|---|---|\n| a | one two three four five |\n| | six |\n| b | |\n",
			"Key: a\nUse: one two three four\n  five\n\nKey: a\nUse: six\n\nKey: b\n",
		},
	} {
		if got := plainPage(c.page, width); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestHelpStaysMarkdownInAPipe(t *testing.T) {
	t.Parallel()

	_, out, _ := runCLI(t, "", "help", "commands")
	for _, want := range []string{"](query.md", "\n|---|", "\n```\n"} {
		if !strings.Contains(out, want) {
			t.Errorf("got no %q in %s", want, out)
		}
	}
}
