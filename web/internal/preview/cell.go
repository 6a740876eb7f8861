package preview

import (
	"bytes"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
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
}

// Cell reads one value of m, and skips the others.
func (l *Layout) Cell(column *Column, m archive.Message, scratch *query.Scratch) Cell {
	switch column.Path {
	case bodyPath:
		return l.bodyCell(column, m, scratch)
	case anyTypePath:
		return l.anyTypeCell(m, scratch)
	case matchPath:
		return l.matchCell(m, scratch)
	}

	c, from, to := l.highlighter.Cell(column.Operand, m, l.request.DialectOf(m), scratch)
	if c.Removed {
		c.Text = nil
	} else if kind := c.Value.Kind(); kind == fieldtable.KindTable || kind == fieldtable.KindArray {
		c.Text = appendStart(make([]byte, 0, 2*maxExcerptBytes), c.Value)
		from, to = 0, 0
	}

	excerpt := column.excerpt(c.Text, from, to)
	c.Text = bytes.Clone(c.Text[:runeStart(c.Text, maxExcerptBytes)])
	return Cell{c, excerpt}
}

// appendStart appends as much of a value as a row shows, and reads no further.
func appendStart(text []byte, v fieldtable.Value) []byte {
	var scan fieldtable.Scanner
	var brackets string
	if table, ok := v.Table(); ok {
		scan, brackets = table.Scan(), "{}"
	} else if array, ok := v.Array(); ok {
		scan, brackets = array.Scan(), "[]"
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
func (l *Layout) matchCell(m archive.Message, scratch *query.Scratch) Cell {
	path := l.highlighter.Locate(m, l.request.DialectOf(m), scratch)
	operand, err := query.CompileOperand(path)
	if err != nil {
		return Cell{}
	}

	c := l.Cell(&Column{Operand: operand}, m, scratch)
	c.Excerpt.After += " (" + path[:runeStart([]byte(path), maxExcerptBytes)] + ")"
	return Cell{query.Cell{Set: true, Text: []byte(c.Excerpt.String())}, c.Excerpt}
}

// excerpt cuts the shared parts from text, and keeps the match text[from:to] in sight.
func (c *Column) excerpt(text []byte, from, to int) (e Excerpt) {
	start, end := 0, len(text)
	if c.prefix == anyPackage {
		prefix, name, _ := splitType(string(text[:runeStart(text, maxValueBytes)]))
		start, end = len(prefix), len(prefix)+len(name)
	} else if len(text) > len(c.prefix)+len(c.suffix) {
		start = len(text) - len(bytes.TrimPrefix(text, []byte(c.prefix)))
		end = len(bytes.TrimSuffix(text, []byte(c.suffix)))
	}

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
