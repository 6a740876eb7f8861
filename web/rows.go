package web

import (
	"cmp"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
	"github.com/headerglass/headerglass/web/sources"
)

func rows(v sources.View, ms []archive.Message, req params.Request, layout *preview.Layout, gaps []source.Gap) []listing.Row {
	labels := visibleLabels(v.Labels())
	rs := make([]listing.Row, 0, len(ms))
	var scratch query.Scratch
	for _, m := range ms {
		r := row(v, m, req, &scratch)
		fillCells(&r, layout, m, req.DialectOf(m), &scratch)
		r.Undecided = req.Damaged && req.Query.Filter.Match(m, req.DialectOf(m), &scratch) == query.Damaged
		r.SourceLabel = labels[r.Source]
		rs = append(rs, r)
	}
	if req.Sort.Path == "" && len(gaps) > 0 {
		fillGaps(v, rs, gaps)
	}
	return rs
}

// fillGaps puts each gap under the first message after it, as far as a row is the next one or the
// message that arrived before the last row is still there to tell.
func fillGaps(v sources.View, rs []listing.Row, gaps []source.Gap) {
	for i := range rs {
		var below time.Time
		if i+1 < len(rs) {
			below = rs[i+1].Received
		} else if m, err := v.Get(sources.Key{Source: rs[i].Source, Seq: rs[i].Seq - 1}); err == nil {
			below = m.Received()
		}
		for _, g := range slices.Backward(gaps) {
			if !g.To.After(rs[i].Received) && !g.From.Before(below) {
				rs[i].Gaps = append(rs[i].Gaps, g)
			}
		}
	}
}

// row describes a message without its cells.
func row(v sources.View, m archive.Message, req params.Request, scratch *query.Scratch) listing.Row {
	shown := m.Unwrapped()
	encoded, _ := shown.HeaderTable()
	marks := shown.Marks()
	k := v.Ref(m)
	r := listing.Row{
		Source:      k.Source,
		Seq:         k.Seq,
		Fingerprint: k.Fingerprint,
		Received:    m.Received(),
		Exchange:    shown.Exchange(),
		RoutingKey:  shown.RoutingKey(),
		Method:      m.Method(),
		Redelivered: m.Redelivered(),
		HeaderBytes: len(encoded),
		Damaged:     marks.Damaged,
		Duplicates:  marks.Duplicates,
		Redacted:    m.Redacted(),
		Left:        m.Left(),
	}
	if agreed := m.Origin().Contract; agreed != nil {
		r.Violates, _ = agreed.Violates(m, req.DialectOf(m))
	}
	r.Said = clockTime(m, &req, scratch)
	r.SaysRead = req.Clock == address.ClockEvent && !scratch.RecordsTime(m, req.DialectOf(m))
	r.SaysFirst = req.ShowsFailureTime() && scratch.TimeIsFirst(m, req.DialectOf(m))
	return r
}

// clockTime is the time of m by the page's clock, for its row and its head. It is nil if that is the time of reading.
func clockTime(m archive.Message, req *params.Request, scratch *query.Scratch) *time.Time {
	if req.Query.Clock == nil {
		return nil
	}

	c := req.Query.Clock.Cell(m, req.DialectOf(m), scratch)
	return new(preview.MomentOf(req.Query.Clock, &c, m, req.DialectOf(m)))
}

func fillCells(r *listing.Row, layout *preview.Layout, m archive.Message, d *fieldtable.Dialect, scratch *query.Scratch) {
	r.Cells = make([]query.Cell, len(layout.Columns))
	r.Excerpts = make([]listing.Excerpt, len(layout.Columns))
	r.KeepsEnd = make([]bool, len(layout.Columns))
	r.Moments = make([]time.Time, len(layout.Columns))

	for i := range layout.Columns {
		column := &layout.Columns[i]
		c := layout.RowCell(column, m, scratch)
		r.Cells[i] = c.Cell
		r.Excerpts[i] = listing.Excerpt(c.Excerpt)
		r.KeepsEnd[i] = column.KeepsEnd(c.Excerpt)
		r.BodyLead = max(r.BodyLead, column.Lead(c.Excerpt))
		r.Reached = cmp.Or(c.Reached, r.Reached)
		if c.More != "" {
			r.More = append(r.More, make([]string, i-len(r.More))...)
			r.More = append(r.More, c.More)
		}
		if column.Operand != nil {
			r.Moments[i] = preview.MomentOf(column.Operand, &c.Cell, m, d)
		}
	}
}
