package query

import "testing"

func TestHighlighter_FoldsCaseAsTheSearchDoes(t *testing.T) {
	const text = "μια οδος"
	if from, to := compile(t, searchFor("ΟΔΟΣ")).Highlighter().InBody([]byte(text)); text[from:to] != "οδος" {
		t.Errorf("got %q, want οδος", text[from:to])
	}
}
