package main

import (
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/mitchellh/go-wordwrap"
	"golang.org/x/term"
)

// blockStart matches the lines of Markdown that do not continue a paragraph.
var blockStart = regexp.MustCompile("^\\s*(```|\\||#+ |[-*] |\\d+\\. |$)")

// textWidth returns the number of columns for prose.
func textWidth(out io.Writer) int {
	const usual, widest = 80, 120

	if f, ok := unscrubbed(out).(*os.File); ok {
		if width, _, _ := term.GetSize(int(f.Fd())); width > 0 { // #nosec G115 -- a file descriptor is small
			return min(width, widest)
		}
	}
	return usual
}

// wrapPage fills the paragraphs, list items and table rows of Markdown. Code stays as it is, so that it can be copied.
func wrapPage(page string, width int) string {
	var out strings.Builder
	var block string
	inCode := false

	for line := range strings.Lines(page) {
		if blockStart.MatchString(line) {
			out.WriteString(fillBlock(block, width))
			block = ""
		}

		isFence := strings.HasPrefix(strings.TrimSpace(line), "```")
		if inCode || isFence || line == "\n" {
			out.WriteString(line)
		} else {
			block += line
		}
		inCode = inCode != isFence
	}
	return out.String() + fillBlock(block, width)
}

func fillBlock(block string, width int) string {
	words := strings.Fields(block)
	if len(words) == 0 {
		return block
	}

	first := block[:strings.Index(block, words[0])]
	indent := first
	if blockStart.MatchString(block) {
		indent += strings.Repeat(" ", len(words[0])+1)
	}
	return fillLines(block, first, indent, width)
}

// fillLines breaks text at spaces. The first line starts with first, and the others with indent.
func fillLines(text, first, indent string, width int) string {
	line := []rune(first + strings.Join(strings.Fields(text), " "))
	margin := min(len(indent), len(line))
	room := uint(max(width-margin, 1)) // #nosec G115 -- positive

	filled := wordwrap.WrapString(string(line[margin:]), room)
	return string(line[:margin]) + strings.ReplaceAll(filled, "\n", "\n"+indent) + "\n"
}
