package export

import (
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
