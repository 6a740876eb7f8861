package main

import "testing"

func TestHelpWrapsAtWords(t *testing.T) {
	t.Parallel()
	const code = "```\na long command line\n# a comment\n```\n"
	const page = "# Title\n\none two three\nfour\n\n- five six seven\n- eight\n\n" + code
	const want = "# Title\n\none two\nthree four\n\n- five six\n  seven\n- eight\n\n" + code

	if got := wrapPage(page, 10); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
