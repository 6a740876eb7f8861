package preview

import (
	"bytes"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/printable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/routereport"
)

const (
	// maxExcerptBytes is how much of a value a row shows.
	maxExcerptBytes = 160
	// matchContext is how many bytes precede a match that would otherwise be out of sight.
	matchContext = 8

	ellipsis = "…"
)

// Excerpt is the part of a value that a row shows, split at what matched the filter.
type Excerpt struct{ Before, Match, After string }

func (e Excerpt) String() string { return e.Before + e.Match + e.After }

// Cell is a message's value in a column. Its Text is the beginning of the value, and stays valid.
type Cell struct {
	query.Cell
	Excerpt Excerpt
	// More counts the values under a [*] that the excerpt leaves out, as in "+2".
	More string
	// Reached is set in the column of that name.
	Reached *routereport.Reached
}

// Cell reads one value of m, and skips the others.
func (l *Layout) Cell(column *Column, m archive.Message, scratch *query.Scratch) Cell {
	return l.cell(column, m, scratch, maxExcerptBytes)
}

// RowCell is Cell for a column that has its width. Of several values, it has those that fit.
func (l *Layout) RowCell(column *Column, m archive.Message, scratch *query.Scratch) Cell {
	return l.cell(column, m, scratch, column.letters())
}

func (l *Layout) cell(column *Column, m archive.Message, scratch *query.Scratch, letters int) Cell {
	switch column.Path {
	case bodyPath:
		return l.bodyCell(column, m, scratch)
	case anyTypePath:
		return l.anyTypeCell(column, m, scratch)
	case matchPath:
		return l.matchCell(column, m, scratch)
	case checksumPath:
		return checksumCell(m)
	case reachedPath:
		return l.reachedCell(m)
	}

	c, from, to := l.highlighter.Cell(column.Operand, m, l.request.DialectOf(m), scratch)
	if c.Removed {
		c.Text = nil
	} else if isNested(c.Value) {
		c.Text = appendStart(make([]byte, 0, 2*maxExcerptBytes), c.Value)
		from, to = 0, 0
	} else if text, ok := printable.Bytes(c.Value); ok {
		if from == to {
			from, to = l.highlighter.InBody(text) // which finds the text of a search in any other text too
		} else if len(c.Text) == hex.EncodedLen(len(text)) {
			from, to = from/2, (to+1)/2
		}
		c.Text = text
	}

	listsValues := l.listsValues(column)
	if listsValues {
		column = &Column{Path: column.Path, Operand: column.Operand} // nothing is cut as shared: that is known only of first values
	}

	excerpt := column.excerpt(c.Text, from, to)
	c.Text = bytes.Clone(c.Text[:runeStart(c.Text, maxExcerptBytes)])
	cell := Cell{Cell: c, Excerpt: excerpt}
	if listsValues && c.Set {
		l.addOthers(&cell, column, m, scratch, letters)
	}
	return cell
}

// Whole is a cell with nothing cut from its Text, for a file. Text is valid until scratch is used again.
func (l *Layout) Whole(column *Column, m archive.Message, scratch *query.Scratch) query.Cell {
	uncut := Column{Path: column.Path, Operand: column.Operand, uncut: true}
	if column.Path == bodyPath {
		// A file keeps the envelope and the line breaks of a text, and the bytes of what a row cannot show.
		stored := column.Operand.Cell(m, l.request.DialectOf(m), scratch)
		if startsWithText(stored.Text) {
			return stored
		}

		stored.Text = bytes.Clone(stored.Text)
		if decoded := []byte(l.Cell(&uncut, m, scratch).Excerpt.String()); startsWithText(decoded) {
			stored.Text = decoded
		}
		return stored
	}

	c := l.Cell(&uncut, m, scratch)
	c.Text = []byte(c.Excerpt.String())
	return c.Cell
}

// KeepsEnd reports whether a cell that is too narrow should lose the start of an excerpt instead of its end.
func (c *Column) KeepsEnd(e Excerpt) bool {
	isList := c.Operand != nil && c.Operand.Several() && strings.Contains(e.After, valueSeparator)
	return c.keepsEnd && !isList && e.Match == "" && canLoseStart([]byte(strings.Trim(e.String(), ellipsis)))
}

// appendStart appends as much of a value as a row shows, and reads no further.
func appendStart(text []byte, v fieldtable.Value) []byte {
	var scan fieldtable.Scanner
	var brackets string
	if table, ok := v.Table(); ok {
		scan, brackets = table.Scan(), "{}"
	} else if array, ok := v.Array(); ok {
		scan, brackets = array.Scan(), "[]"
	} else if shown, ok := printable.Bytes(v); ok {
		return append(text, shown...)
	} else {
		return v.AppendText(text)
	}

	text = append(text, brackets[0])
	for separator := ""; len(text) <= maxExcerptBytes && scan.Next(); separator = ", " {
		text = append(text, separator...)
		if name := scan.Name(); len(name) > 0 {
			text = append(append(text, name...), ": "...)
		}
		text = appendStart(text, scan.Value())
	}
	if scan.Err() != nil {
		return append(text, ellipsis...)
	}
	return append(text, brackets[1])
}

// matchCell shows the searched text, followed by the name of the field that has it.
func (l *Layout) matchCell(column *Column, m archive.Message, scratch *query.Scratch) Cell {
	path := l.highlighter.Locate(m, l.request.DialectOf(m), scratch)
	operand, err := query.CompileOperand(path)
	if err != nil {
		return Cell{}
	}

	c := l.Cell(&Column{Operand: operand, uncut: column.uncut}, m, scratch)
	c.Excerpt.After += " (" + path[:runeStart([]byte(path), maxExcerptBytes)] + ")"
	return Cell{Cell: query.Cell{Set: true, Text: []byte(c.Excerpt.String())}, Excerpt: c.Excerpt}
}

// excerpt cuts the shared parts from text, and keeps the match text[from:to] in sight.
func (c *Column) excerpt(text []byte, from, to int) (e Excerpt) {
	if c.uncut {
		return Excerpt{After: string(text)}
	}

	start, end := c.unshared(text)
	if from < to {
		isLate := from-start > 2*matchContext && to-start > shortValue
		if to <= start || isLate {
			start = runeStart(text, max(from-matchContext, 0))
		}
		if from >= end {
			end = len(text)
		}
	}

	end = runeStart(text[:end], start+maxExcerptBytes)
	from = min(max(from, start), end)
	to = min(max(to, from), end)
	e = Excerpt{string(text[start:from]), string(text[from:to]), string(text[to:end])}

	if start > 0 {
		e.Before = ellipsis + e.Before
	}
	if end < len(text) {
		e.After += ellipsis
	}
	return e
}

// runeStart returns the last offset up to at where text can be cut.
func runeStart(text []byte, at int) int {
	if at >= len(text) {
		return len(text)
	}

	for i := at; i >= 0 && i > at-utf8.UTFMax; i-- {
		if utf8.RuneStart(text[i]) {
			return i
		}
	}
	return at
}
