package web

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
)

// layoutOf returns the columns that req names, or else chooses them for messages.
func layoutOf(req *params.Request, messages []archive.Message) *preview.Layout {
	list := preview.Request{
		Filter: req.Query.Filter, Chosen: req.Query.Columns, DialectOf: req.DialectOf, Secret: req.LayoutSecret, OnPage: true,
	}
	if req.Sort.Path != req.ClockPath() {
		list.SortedBy = req.Sort.Path
	}

	switch {
	case req.Telling != nil:
		return preview.Decode(list, req.Telling)
	case req.Previous != nil:
		return preview.Keep(list, req.Previous, messages)
	}
	return preview.Choose(list, messages)
}

// isProvisional reports whether arrivals may still change the columns that were chosen for so many messages.
func isProvisional(req *params.Request, messages int) bool {
	isChoosing := len(req.Columns) == 0 && req.Telling == nil && req.Previous == nil
	return isChoosing && messages < min(req.Query.Limit, preview.SampleSize)
}

// columns describes a layout to the view. The user's columns keep their spelling.
func columns(layout *preview.Layout, req *params.Request) []listing.Column {
	described := make([]listing.Column, len(layout.Columns))
	for i, c := range layout.Columns {
		described[i] = listing.Column{
			Path: c.Path, Rank: c.Rank, Tags: c.Tags, NarrowOnly: c.NarrowOnly, Width: c.Width, LaptopWidth: c.LaptopWidth,
		}
		if chosen := layout.ChosenIndex(c.Path); chosen >= 0 {
			described[i].Path = req.Columns[chosen]
		} else {
			described[i].Automatic = true
			described[i].Required = c.Required
		}
	}
	return described
}

// columnsOfRows adds the types in rows to the layout, and describes it. A column keeps the types of the previous
// page, because a sorted page may have only one of them.
func columnsOfRows(layout *preview.Layout, req *params.Request, rows []listing.Row) []listing.Column {
	for i := range layout.Columns {
		column := &layout.Columns[i]
		for j := range rows {
			cell := &rows[j].Cells[i]
			if (cell.Set || cell.Removed) && cell.IsHeader() && !slices.Contains(column.Tags, cell.Value.Tag()) {
				column.Tags = append(column.Tags, cell.Value.Tag())
			}
		}
		slices.Sort(column.Tags)
	}
	return columns(layout, req)
}

// showColumns fills in the columns of a page that has its rows, and hands them on to its links and its live feed.
func (s *Server) showColumns(ctx context.Context, p *listing.Page, req *params.Request, layout *preview.Layout) {
	p.List.Columns = columns(layout, req)
	p.SetWidths()
	for i, c := range p.List.Columns {
		layout.Columns[i].Width = c.Width
		layout.Columns[i].LaptopWidth = c.LaptopWidth
	}

	req.Telling = layout.Encode()
	p.Bar.Telling = req.Telling
	if len(p.List.Rows) > 0 || len(req.Columns) > 0 { // an automatic choice for no rows is not worth keeping
		p.Links.Layout = s.params.CacheLayout(ctx, req.Telling)
	}
}
