package preview

import (
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/printable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listwidth"
)

const valueSeparator = ", "

// listsValues reports whether a column's cells have every value under a [*]. Those of files and terminals have one.
func (l *Layout) listsValues(c *Column) bool {
	return l.request.Page != nil && !c.uncut && c.Path != "" && c.Operand.Several()
}

// letters is what a column shows on a laptop's screen.
func (c *Column) letters() int {
	letters := c.LaptopWidth * listwidth.StepLetters
	if len(c.Tags) > 1 {
		letters -= listwidth.BadgeLetters
	}
	return letters
}

// addOthers puts the other values beside the one that a cell has: the first, or the first that has matched the filter.
func (l *Layout) addOthers(cell *Cell, column *Column, m archive.Message, scratch *query.Scratch, letters int) {
	var texts []string
	count, size := 0, 0
	whole := column.Operand.Cells(m, l.request.DialectOf(m), scratch, func(c query.Cell) {
		count++
		if size < maxExcerptBytes {
			texts = append(texts, valueText(&c))
			size += len(texts[len(texts)-1]) + len(valueSeparator)
		}
	})

	shown := 1
	own := slices.Index(texts, string(cell.Text))
	if own >= 0 && !cell.Removed && !showsTime(column, cell) {
		from, to := fitting(texts, own, count, letters)
		cell.Excerpt.Before = strings.Join(append(slices.Clone(texts[from:own]), cell.Excerpt.Before), valueSeparator)
		cell.Excerpt.After = strings.Join(append([]string{cell.Excerpt.After}, texts[own+1:to]...), valueSeparator)

		all := []byte(strings.Join(texts, valueSeparator))
		cell.Text = all[:runeStart(all, maxExcerptBytes)]
		shown = to - from
	}

	cell.More = moreLabel(count - shown)
	if !whole {
		cell.More += ellipsis
	}
}

// fitting returns the longest run of texts that fits beside the label of the rest. It has texts[own], and begins with
// the first one if it can.
func fitting(texts []string, own, count, letters int) (from, to int) {
	fits := func(from, to int) bool {
		label := moreLabel(count - (to - from))
		return kit.Width(strings.TrimSpace(strings.Join(texts[from:to], valueSeparator)+" "+label)) <= letters
	}

	to = len(texts)
	for to > own+1 && !fits(0, to) {
		to--
	}
	for from < own && !fits(from, to) {
		from++
	}
	return from, to
}

func moreLabel(n int) string {
	if n <= 0 {
		return ""
	}
	return "+" + strconv.Itoa(n)
}

func valueText(c *query.Cell) string {
	text := c.Text
	if c.Removed {
		return "removed"
	} else if isNested(c.Value) {
		text = appendStart(nil, c.Value)
	} else if shown, ok := printable.Bytes(c.Value); ok {
		text = shown
	}
	return string(text[:runeStart(text, maxExcerptBytes)])
}
