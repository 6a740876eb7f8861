package listing

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listwidth"
)

// fewColumns can share a list that is narrower than a laptop's.
const fewColumns = 4

// SetWidths gives each of the list's columns that has no Width one that fits its heading and its cells.
func (p *Page) SetWidths() {
	for i := range p.List.Columns {
		if c := &p.List.Columns[i]; c.Path != bodyPath && c.Width == 0 {
			c.Width = p.List.neededSteps(i)
			c.LaptopWidth = c.Width
		}
	}
}

// ListFrame returns what the list has beside its columns.
func (p *Page) ListFrame() listwidth.Frame {
	frame := listwidth.Frame{Dates: p.Links.State.ClockPath() != "$received", Checkboxes: p.List.Checkboxes}
	if p.List.Sourced {
		var labels []string
		for _, name := range p.SourceNames {
			labels = append(labels, p.Links.Label(name))
		}
		frame.SourceSteps = listwidth.SourceSteps(labels)
	}
	return frame
}

// overflows reports whether the columns are too wide for a laptop.
func (p *Page) overflows() bool {
	room := p.ListFrame().Room(listwidth.Laptop)
	for _, c := range p.List.Columns {
		if c.Path == bodyPath {
			room -= listwidth.MinBody
		} else if !c.NarrowOnly && c.Rank <= int(listwidth.Laptop) {
			room -= listwidth.Laptop.Pixels(c.LaptopWidth)
		}
	}
	return room < 0
}

// tableClass tells the style sheet how the columns share the width.
func (p *Page) tableClass() string {
	classes := []string{"rows"}
	if p.ListFrame().Dates {
		classes = append(classes, "days")
	}
	if p.overflows() {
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

// growthClass lets the i-th column grow until its values are whole, from the width of the list at which nothing else
// needs the room: every column has its width, the body is whole, and so are the columns that need less.
func (p *Page) growthClass(i int) string {
	missing := func(c *Column) int { return max(c.WholeWidth-c.Width, 0) }
	own := &p.List.Columns[i]
	if own.Path == bodyPath || own.NarrowOnly || missing(own) == 0 {
		return ""
	}

	pixels := 0
	for j, c := range p.List.Columns {
		switch {
		case c.NarrowOnly || c.Rank >= maxRank:
		case c.Path == bodyPath:
			pixels += max(listwidth.Wide.Pixels(c.WholeWidth), listwidth.GoodBody)
		case cmp.Or(missing(&c)-missing(own), j-i) < 0:
			pixels += listwidth.Wide.Pixels(c.Width + missing(&c))
		default:
			pixels += listwidth.Wide.Pixels(c.Width)
		}
	}

	from := p.ListFrame().StepsOfList(pixels)
	return fmt.Sprintf(" grows t%d u%d wt%d wu%d", from/10, from%10, own.WholeWidth/10, own.WholeWidth%10)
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
		letters += listwidth.BadgeLetters
	}

	letters = max(letters, kit.Width(c.label()))
	if c.Automatic {
		return listwidth.Steps(letters, listwidth.MaxAutomaticSteps)
	}
	return listwidth.Steps(letters, listwidth.MaxSteps)
}

func (r *Row) cellLetters(i int) int {
	switch {
	case i >= len(r.Cells):
		return 0
	case !r.moment(i).IsZero():
		return listwidth.TimeLetters
	}

	e := r.excerpt(i)
	return kit.Width(e.Before + e.Match + e.After)
}
