package answer

import (
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/rivo/uniseg"
)

// table aligns rows for a terminal. The first rows decide the widths, so that the others can be printed
// as they come.
type table struct {
	w     io.Writer
	names []string
	// width is that of the terminal; with 0 nothing is truncated.
	width int
	bold  bool

	waiting [][]cell
	widths  []int
}

const (
	sampleRows = 200
	columnGap  = "  "
	// narrowest is the width below which a column is not shrunk while a wider one can be.
	narrowest = 4
)

func (t *table) add(row []cell) error {
	for i := range row {
		row[i].text = printable(row[i].text)
	}
	if t.waiting = append(t.waiting, row); t.widths == nil && len(t.waiting) < sampleRows {
		return nil
	}
	return t.flush()
}

func (t *table) flush() error {
	if len(t.waiting) == 0 {
		return nil
	}
	var out strings.Builder
	if t.widths == nil {
		head := make([]cell, len(t.names))
		for i, name := range t.names {
			head[i] = cell{text: printable(name), number: t.waiting[0][i].number}
		}
		t.measure(append([][]cell{head}, t.waiting...))
		line := t.line(head)
		if t.bold {
			out.WriteString("\x1b[1m" + line + "\x1b[0m\n")
		} else {
			out.WriteString(line + "\n")
		}
	}
	for _, row := range t.waiting {
		out.WriteString(t.line(row) + "\n")
	}
	t.waiting = t.waiting[:0]
	_, err := io.WriteString(t.w, out.String())
	return err
}

// measure gives each column the width of its content, and takes what does not fit from the widest.
func (t *table) measure(rows [][]cell) {
	t.widths = make([]int, len(t.names))
	for _, row := range rows {
		for i, c := range row {
			t.widths[i] = max(t.widths[i], uniseg.StringWidth(c.text))
		}
	}
	if t.width == 0 {
		return
	}
	total := len(columnGap) * (len(t.widths) - 1)
	for i := range t.widths {
		t.widths[i] = min(t.widths[i], t.width)
		total += t.widths[i]
	}
	for ; total > t.width && slices.Max(t.widths) > narrowest; total-- {
		t.widths[slices.Index(t.widths, slices.Max(t.widths))]--
	}
	t.widths[len(t.widths)-1] += max(t.width-total, 0) // for later rows
}

func (t *table) line(row []cell) string {
	texts := make([]string, len(row))
	for i, c := range row {
		text := c.text
		if t.width > 0 && !c.number { // a part of a number would be another number
			text = truncate(text, t.widths[i])
		}
		padding := strings.Repeat(" ", max(t.widths[i]-uniseg.StringWidth(text), 0))
		texts[i] = text + padding
		if c.number {
			texts[i] = padding + text
		}
	}
	line := strings.TrimRight(strings.Join(texts, columnGap), " ")
	if t.width > 0 {
		return truncate(line, t.width)
	}
	return line
}

func truncate(text string, width int) string {
	used, fits := 0, 0
	for g := uniseg.NewGraphemes(text); g.Next(); {
		if used += g.Width(); used > width {
			return text[:fits] + "…"
		}
		if used < width {
			_, fits = g.Positions()
		}
	}
	return text
}

// printable escapes what a terminal would obey or hide.
func printable(text string) string {
	var b strings.Builder
	for len(text) > 0 {
		r, n := utf8.DecodeRuneInString(text)
		if unicode.IsPrint(r) && (r != utf8.RuneError || n > 1) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteToASCII(text[:n]), `"`))
		}
		text = text[n:]
	}
	return b.String()
}
