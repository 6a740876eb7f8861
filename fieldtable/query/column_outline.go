package query

import (
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// A column holds no object, since a filter needs its text. But the way to $body.data.tenant leads through an open
// $body.data, whose count would then parse every body for each page. The sidebar counts all objects as one value, so it
// has a second column, the outline, in which each is {}.

// newOutlineReader returns the reader of a body field's outline.
func newOutlineReader(p *Part, columns archive.Columns, c *condition) *columnReader {
	r := p.Request.columnReader(p.Snapshot, columns, c)
	r.name.Name = "outline, " + r.name.Name
	r.outlines = true
	return r
}

// outlineOf returns the JSON that stands for d in an outline, or "" if that has d as any column does.
func (s *Scratch) outlineOf(d *datum) string {
	switch {
	case d.class == classVoid:
		return "null"
	case !d.nested():
		return ""
	case !d.isArray():
		return "{}"
	case string(d.bytes) == emptyArray:
		return emptyArray
	}

	outline := "[{}]"
	s.eachElement(d, false, func(element *datum) bool {
		if !element.nested() && element.class != classVoid { // such an element is a value of its own
			outline = ""
		}
		return outline != ""
	})
	return outline
}

func (d *datum) setOutline(json []byte) { d.setJSON(body.Value{Kind: json[0], Text: json}) }

// columnOf returns the column that has most of a segment's values, and its reader. The column may be nil.
func (c *valueCollector) columnOf(g archive.Segment) (*archive.Column, *columnReader) {
	if c.column == nil {
		return nil, nil
	}

	column := c.column.of(g)
	if c.outline != nil && column != nil && !column.Keyed() && column.Counts()[archive.Unread] > 0 {
		if outline := c.outline.of(g); outline != nil {
			return outline, c.outline
		}
	}
	return column, c.column
}
