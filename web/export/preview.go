package export

import (
	"bytes"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/preview"
)

// Preview chooses up to limit columns for the first messages of a list, as the page does. The filter may be nil.
// It returns their paths, and a function that reads a message's cells and is not safe for concurrent use.
func Preview(
	first []archive.Message, filter *query.Filter, dialectOf func(archive.Message) *fieldtable.Dialect, limit int,
) (paths []string, cells func(archive.Message) []query.Cell) {
	layout := preview.Choose(preview.Request{Filter: filter, DialectOf: dialectOf}, first)
	columns := slices.DeleteFunc(slices.Clone(layout.Columns), func(c preview.Column) bool { return c.Rank >= limit })
	for _, c := range columns {
		paths = append(paths, c.Path)
	}

	var scratch query.Scratch
	return paths, func(m archive.Message) []query.Cell {
		row := make([]query.Cell, len(columns))
		for i := range columns {
			c := layout.Cell(&columns[i], m, &scratch)
			row[i] = c.Cell
			row[i].Text = []byte(c.Excerpt.String())
		}
		return row
	}
}

// shownColumns returns the columns of a page, except those that every CSV file has.
func shownColumns(s Selection) (layout *preview.Layout, paths []string) {
	layout = preview.Decode(preview.Request{Filter: s.Filter, Chosen: s.Columns, DialectOf: s.dialect}, s.Shown)
	layout.Columns = slices.DeleteFunc(layout.Columns, func(c preview.Column) bool {
		return (c.Path == "$routing_key" || c.Path == "$exchange") && layout.ChosenIndex(c.Path) < 0
	})

	for _, c := range layout.Columns {
		if chosen := layout.ChosenIndex(c.Path); chosen >= 0 {
			c.Path = s.Paths[chosen]
		}
		paths = append(paths, c.Path)
	}
	return layout, paths
}

func (c *csvWriter) shownCell(column *preview.Column, m archive.Message) string {
	whole := c.shown.Whole(column, m, &c.scratch)
	if column.Path == "$body" && whole.Set && !whole.Removed && bytes.IndexByte(whole.Text, 0) >= 0 {
		return hexCell(whole.Text)
	}

	if date := c.dateCell(column.Operand, &whole, m); date != "" {
		return date
	}

	return c.cell(whole, func(v fieldtable.Value) string {
		if at, ok := v.Timestamp(); ok {
			if text, ok := at.AppendRFC3339(nil); ok {
				return string(text)
			}
		}

		switch kind := v.Kind(); {
		case kind == fieldtable.KindTable || kind == fieldtable.KindArray:
			return inertCell(string(appendFlatValue(nil, v)))
		case kind == fieldtable.KindBytes && bytes.Equal(whole.Text, v.Raw()):
			return TextCell(whole.Text)
		}
		return valueCell(v)
	})
}
