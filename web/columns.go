package web

import (
	"context"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/listwidth"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
	"github.com/headerglass/headerglass/web/sources"
)

// reserveSample is how many of the newest messages a column reserves room for, whatever the filter.
const reserveSample = 400

// layoutOf returns the columns that req names, or else chooses them for messages.
func layoutOf(ctx context.Context, req *params.Request, frame listwidth.Frame, messages []archive.Message) *preview.Layout {
	list := preview.Request{
		Filter: req.Query.Filter, Chosen: req.Query.Columns, DialectOf: req.DialectOf, Secret: req.LayoutSecret,
		Page: pageOfColumns(ctx, req, frame),
	}
	if req.View.IsAllTraffic() {
		list.Traffic = &preview.Traffic{Reached: req.View.Reached}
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

func pageOfColumns(ctx context.Context, req *params.Request, frame listwidth.Frame) *preview.Page {
	var scratch query.Scratch
	timeOf := func(m archive.Message) int64 {
		if at := clockTime(m, req, &scratch); at != nil {
			return at.Unix()
		}
		return m.Received().UnixMilli()
	}

	others := func() []archive.Message {
		newest, _ := req.View.Run(ctx, sources.Query{Limit: reserveSample}) // without them, a column grows later
		return newest.Messages
	}
	return &preview.Page{Frame: frame, HeadingSteps: headingSteps, TimeOf: timeOf, Others: others, OffersValues: req.Facet != ""}
}

// headingSteps asks the view, which has its own words for some paths.
func headingSteps(path string) int {
	p := listing.Page{List: listing.List{Columns: []listing.Column{{Path: path}}}}
	p.SetWidths()
	return p.List.Columns[0].Width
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
			Path: c.Path, Rank: int(c.Size), Tags: c.Tags, NarrowOnly: c.NarrowOnly, Width: c.Width, LaptopWidth: c.LaptopWidth,
			WholeWidth: c.WholeWidth,
		}
		if chosen := layout.ChosenIndex(c.Path); chosen >= 0 {
			described[i].Path = req.Columns[chosen]
		} else {
			described[i].Automatic = true
			described[i].Required = c.Required || c.Filtered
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
	req.Telling = layout.Encode()
	p.Bar.Telling = req.Telling
	if len(p.List.Rows) > 0 || len(req.Columns) > 0 || req.Previous != nil { // an automatic choice for no rows is not worth keeping
		p.Links.Layout = s.params.CacheLayout(ctx, req.Telling)
	}
}
