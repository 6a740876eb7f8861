package listing

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// The content security policy forbids inline styles, so class w6 stands for six steps of width.
const (
	stepLetters = 4
	minSteps    = 2
	maxSteps    = 14
	// maxAutomaticSteps keeps one long value from displacing the other columns.
	maxAutomaticSteps = 9
	// badgeLetters is the width of a type's badge.
	badgeLetters = 3
	// fewColumns can share a list that is narrower than a laptop's.
	fewColumns = 4
)

// In pixels, as in rows.css. The laptop's list is that of a window of 1280, without its scrollbar.
const (
	laptopList    = 1008
	stepWidth     = 29
	cellPadding   = 18
	clockWidth    = 118
	dateWidth     = 44
	marksWidth    = 62
	checkboxWidth = 32
	minBodyWidth  = 96
)

// SetWidths gives each of the list's columns that has no Width one that fits its heading and its cells.
func (p *Page) SetWidths() {
	for i := range p.List.Columns {
		if c := &p.List.Columns[i]; c.Path != bodyPath && c.Width == 0 {
			c.Width = p.List.neededSteps(i)
			c.LaptopWidth = c.Width
		}
	}
}

// forBody returns pixels, or 0 if the list does not show the body.
func (p *Page) forBody(pixels int) int {
	if slices.ContainsFunc(p.List.Columns, func(c Column) bool { return c.Path == bodyPath }) {
		return pixels
	}
	return 0
}

// spareWidth is what a laptop has left for the body.
func (p *Page) spareWidth() int {
	width := laptopList - clockWidth - marksWidth
	if p.showsDates() {
		width -= dateWidth
	}
	if p.List.Checkboxes {
		width -= checkboxWidth
	}
	if p.List.Sourced {
		width -= p.sourceSteps()*stepWidth + cellPadding
	}

	for _, c := range p.List.Columns {
		if c.Path != bodyPath && !c.NarrowOnly && c.Rank <= laptopRank {
			width -= c.LaptopWidth*stepWidth + cellPadding
		}
	}
	return width
}

// tableClass tells the style sheet how the columns share the width.
func (p *Page) tableClass() string {
	classes := []string{"rows"}
	if p.showsDates() {
		classes = append(classes, "days")
	}
	if p.spareWidth() < p.forBody(minBodyWidth) {
		classes = append(classes, "overflows")
	}

	alwaysThere := slices.DeleteFunc(slices.Clone(p.List.Columns), func(c Column) bool { return c.Rank > alwaysShown })
	if p.List.hasChosenColumns() {
		classes = append(classes, "own")
		if len(alwaysThere) > fewColumns {
			classes = append(classes, "wide")
		}
	}
	return strings.Join(classes, " ")
}

func (p *Page) showsDates() bool { return p.Links.State.ClockPath() != "$received" }

// sourceSteps fits the name of every source, because the next row may come from any of them.
func (p *Page) sourceSteps() int {
	letters := 0
	for _, name := range p.SourceNames {
		letters = max(letters, utf8.RuneCountInString(name))
	}
	return stepsFor(letters, maxAutomaticSteps)
}

func (l *List) headClass(i int) string {
	c := &l.Columns[i]
	if c.Path == bodyPath {
		return c.class()
	}

	if c.Width == 0 {
		return c.class() + " " + widthClass(l.neededSteps(i))
	}
	if c.LaptopWidth < c.Width {
		return c.class() + " " + widthClass(c.Width) + " cap" + strconv.Itoa(c.LaptopWidth)
	}
	return c.class() + " " + widthClass(c.Width)
}

func widthClass(steps int) string { return "w" + strconv.Itoa(steps) }

// neededSteps fits the heading and the cells of the i-th column.
func (l *List) neededSteps(i int) int {
	c := &l.Columns[i]
	letters := 0
	for j := range l.Rows {
		letters = max(letters, l.Rows[j].cellLetters(i))
	}
	if len(c.Tags) > 1 {
		letters += badgeLetters
	}

	letters = max(letters, utf8.RuneCountInString(c.label()))
	if c.Automatic {
		return stepsFor(letters, maxAutomaticSteps)
	}
	return stepsFor(letters, maxSteps)
}

func stepsFor(letters, limit int) int {
	return min(max((letters+stepLetters-1)/stepLetters, minSteps), limit)
}

func (r *Row) cellLetters(i int) int {
	switch {
	case i >= len(r.Cells):
		return 0
	case !r.moment(i).IsZero():
		return len(time.DateTime)
	}

	e := r.excerpt(i)
	return utf8.RuneCountInString(e.Before) + utf8.RuneCountInString(e.Match) + utf8.RuneCountInString(e.After)
}
