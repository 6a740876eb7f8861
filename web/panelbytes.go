package web

import (
	"encoding/hex"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/listing"
)

// histogramAsShown names the series of printable byte arrays by their text, as the sidebar does. A histogram itself
// keeps their hex digits. f may be nil.
func histogramAsShown(h query.Histogram, f *listing.Facet) query.Histogram {
	if f == nil || f.Options == nil {
		return h
	}

	h.Series = slices.Clone(h.Series)
	for i, s := range h.Series {
		text, err := hex.DecodeString(s.Text)
		isShown := func(o query.Option) bool { return o.Kind == fieldtable.KindBytes && o.Text == string(text) }
		if err == nil && slices.ContainsFunc(f.Options.Values, isShown) {
			h.Series[i].Text = string(text)
		}
	}
	return h
}
