package sending

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// submitted is what a browser sends of a text area.
func submitted(text string) string { return strings.ReplaceAll(withLF(text), "\n", "\r\n") }

func TestWithEndsOf(t *testing.T) {
	for name, texts := range map[string][2]string{
		"LF":                   {"a\nb\nc\n", "a\nB\nc\n"},
		"CRLF":                 {"a\r\nb\r\nc", "a\r\nB\r\nc"},
		"mixed":                {"\na\r\nb\nc\rd\r\n", "\na\r\nB\nc\rd\r\n"},
		"first and last":       {"a\r\nb\nc\rd\n", "A\r\nb\nc\rD\n"},
		"a new line":           {"a\nb\r\nc\n", "a\nb\r\nnew\r\nc\n"},
		"a line less":          {"a\nb\r\nc\n", "a\nc\n"},
		"one more, one less":   {"a\nb\r\nc\nd\r\ne\n", "a\nnew\nb\r\nc\ne\n"},
		"before equal lines":   {"x\nx\r\ny\n", "new\nx\nx\r\ny\n"},
		"equal to a neighbour": {"a\r\nb\nc\r\n", "b\r\nb\nc\r\n"},
		"no line end yet":      {"a", "a\nb"},
		"emptied":              {"a\r\nb\n", ""},
	} {
		if got := withEndsOf(texts[0], submitted(texts[1])); got != texts[1] {
			t.Errorf("%s: got %q, want %q", name, got, texts[1])
		}
	}
}

func TestWithEndsOfKeepsTheEndsAroundEditedWords(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2)) // #nosec G404 -- test data
	for range 2000 {
		lines := make([]string, 1+random.IntN(30))
		for i := range lines {
			lines[i] = strconv.Itoa(random.IntN(4)) + []string{"\n", "\r\n", "\r"}[random.IntN(3)]
		}
		edited := slices.Clone(lines)
		for range 1 + random.IntN(4) {
			i := random.IntN(len(edited))
			edited[i] = "word" + edited[i]
		}

		original := strings.Join(lines, "")
		want := strings.Join(edited, "")
		if got := withEndsOf(original, submitted(want)); got != want {
			t.Fatalf("from %q: got %q, want %q", original, got, want)
		}
	}
}
