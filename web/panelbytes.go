package web

import (
	"encoding/hex"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/printable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// printableTexts maps the hex digits of a facet's printable byte arrays to the text that a row shows. A facet itself
// keeps the digits, because the API and query --top report them.
func printableTexts(f *query.Facet) map[string]string {
	texts := map[string]string{}
	if f == nil {
		return texts
	}

	for _, v := range f.Values {
		if v.Kind != fieldtable.KindBytes {
			continue
		}

		raw, _ := hex.DecodeString(v.Text) // the digits are our own
		table := encode.Table(func(e *encode.Encoder) { e.Bytes("value", raw) })
		value, _ := fieldtable.View(table, fieldtable.Lenient()).Lookup("value")
		if text, ok := printable.Bytes(value); ok {
			texts[v.Text] = string(text)
		}
	}
	return texts
}

// facetAsShown returns a copy, because summaries are cached.
func facetAsShown(f query.Facet) query.Facet {
	texts := printableTexts(&f)
	f.Values = slices.Clone(f.Values)
	for i, v := range f.Values {
		if text, ok := texts[v.Text]; ok && v.Kind == fieldtable.KindBytes {
			f.Values[i].Text = text
		}
	}
	return f
}

// histogramAsShown names the series as facetAsShown names the values, so that they keep their colours.
func histogramAsShown(h query.Histogram, f *query.Facet) query.Histogram {
	texts := printableTexts(f)
	h.Series = slices.Clone(h.Series)
	for i, s := range h.Series {
		if text, ok := texts[s.Text]; ok {
			h.Series[i].Text = text
		}
	}
	return h
}
