package web

import (
	"bytes"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/preview"
	"github.com/headerglass/headerglass/web/sources"
)

// columns are the extra columns, with the types that their cells have.
func columns(paths []string, rows []listing.Row) []listing.Column {
	cs := make([]listing.Column, 0, len(paths))
	for i, path := range paths {
		c := listing.Column{Path: path}
		for _, r := range rows {
			if cell := r.Cells[i]; (cell.Set || cell.Removed) && cell.IsHeader() &&
				!slices.Contains(c.Tags, cell.Value.Tag()) {
				c.Tags = append(c.Tags, cell.Value.Tag())
			}
		}
		slices.Sort(c.Tags)
		cs = append(cs, c)
	}
	return cs
}

// previewKeys is how many header names a row previews.
const previewKeys = 6

func rows(v sources.View, ms []archive.Message, req params.Request, gaps []source.Gap) []listing.Row {
	rs := make([]listing.Row, 0, len(ms))
	var scratch query.Scratch
	if req.Preview == nil {
		req.Preview = preview.Fields(ms, req.DialectOf)
	}
	for _, m := range ms {
		r := row(v, m, req, &scratch)
		r.Undecided = req.Damaged && req.Query.Filter.Match(m, req.DialectOf(m), &scratch) == query.Damaged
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

// row draws a message from its record, its marks and its shape; only a column
// reads its table, as far as the column's path.
func row(v sources.View, m archive.Message, req params.Request, scratch *query.Scratch) listing.Row {
	shown := m.Unwrapped()
	encoded, ok := shown.HeaderTable()
	marks := shown.Marks()
	k := v.Key(m)
	r := listing.Row{
		Source:      k.Source,
		Seq:         k.Seq,
		Received:    m.Received(),
		Exchange:    shown.Exchange(),
		RoutingKey:  shown.RoutingKey(),
		Method:      m.Method(),
		Redelivered: m.Redelivered(),
		NoHeaders:   !ok,
		HeaderCount: marks.HeaderCount,
		HeaderBytes: len(encoded),
		BodyBytes:   m.BodySize(),
		BodyKept:    len(m.Body()),
		Damaged:     marks.Damaged,
		Duplicates:  marks.Duplicates,
		Redacted:    m.Redacted(),
		Left:        m.Left(),
	}
	if agreed := m.Origin().Contract; agreed != nil {
		r.Violates, _ = agreed.Violates(m, req.DialectOf(m))
	}
	for _, n := range v.Preview(m, previewKeys) {
		if n.Times > 1 {
			n.Name += " ×" + kit.Num(n.Times)
		}
		r.Keys = append(r.Keys, n.Name)
	}
	if req.Query.Clock != nil {
		c := req.Query.Clock.Cell(m, req.DialectOf(m), scratch)
		said := momentOf(req.Query.Clock, &c, m, req.DialectOf(m))
		r.Said = &said
	}
	r.Told = preview.Values(m, req.Preview, req.DialectOf(m), scratch)
	for i, o := range req.Query.Columns {
		c := o.Cell(m, req.DialectOf(m), scratch)
		if c.IsHeader() {
			c.Text = preview.CellText(c.Value)
		} else {
			// what scratch holds is used again
			c.Text = bytes.Clone(c.Text[:min(len(c.Text), preview.MaxCellBytes)])
		}
		r.Cells = append(r.Cells, c)
		if t := momentOf(o, &c, m, req.DialectOf(m)); !t.IsZero() {
			if r.Moments == nil {
				r.Moments = make([]time.Time, len(req.Query.Columns))
			}
			r.Moments[i] = t
		}
	}
	return r
}

// momentOf is the time that a cell says; zero: it is none.
func momentOf(o *query.Operand, c *query.Cell, m archive.Message, d *fieldtable.Dialect) (t time.Time) {
	stamp, ok := c.Value.Timestamp()
	switch {
	case !c.Set || c.Removed:
		return t
	case o.String() == "$received":
		return m.Received()
	case o.String() == "$time" || o.String() == "$sent" || o.String() == "$failure.time":
		t, _ = time.Parse(time.RFC3339Nano, string(c.Text))
		return t
	case o.String() == "$timestamp":
		if p, set := m.Header().Property("timestamp"); set {
			stamp.Value, ok = p.Timestamp()
			stamp.Unit = d.TimestampUnit()
		}
	}
	if ok {
		t, _ = stamp.Time()
	}
	return t
}
