package web

import (
	"context"
	"slices"

	"github.com/a-h/templ"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/listwidth"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
	"github.com/headerglass/headerglass/web/sources"
)

// planRows renders the first messages of a job's plan with the columns of the list. It returns nil if there are none.
func planRows(ctx context.Context, req *params.Request, j *action.Job) templ.Component {
	if len(j.Rows) == 0 {
		return nil
	}

	// The URL may not name the list's columns. A few rows differ in little, so the newest stored messages help to find them.
	newest, _ := req.View.Run(ctx, sources.Query{Limit: preview.SampleSize})
	sample := slices.Concat(j.Rows, newest.Messages)
	layout := layoutOf(ctx, req, listwidth.Frame{}, sample[:min(len(sample), preview.SampleSize)])
	layout.Columns = slices.DeleteFunc(layout.Columns, func(c preview.Column) bool { return c.NarrowOnly })

	list := listing.List{Columns: columns(layout, req), Sourced: len(j.From) > 1}
	var scratch query.Scratch
	for _, m := range j.Rows {
		r := listing.Row{Source: m.Origin().Queue, Exchange: m.Exchange(), RoutingKey: m.RoutingKey()}
		if at := scratch.EventTime(m, req.DialectOf(m)); !at.Equal(m.Received()) {
			r.Said = &at
		}

		fillCells(&r, layout, m, req.DialectOf(m), &scratch)
		r.KeepsEnd = nil // that needs the list's fixed widths
		list.Rows = append(list.Rows, r)
	}
	return listing.PlanRows(list, j.Total, req.Location())
}
