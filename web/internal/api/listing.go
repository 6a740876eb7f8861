package api

import (
	"github.com/headerglass/headerglass/fieldtable/query"
)

// listing is a page of messages. Messages streams the first member and marshals the rest.
type listing struct {
	Messages []summary `json:"messages"`
	Ahead    []summary `json:"ahead,omitempty" doc:"matches that an index has found beyond next; later pages list them again"`
	listingEnd
}

// summary stands for what appendSummary writes.
type summary struct{}

func (summary) schema() object { return ref("Summary") }

type listingEnd struct {
	Matched    uint64       `json:"matched"`
	Scanned    uint64       `json:"scanned"`
	Damaged    uint64       `json:"damaged"`
	Undecided  uint64       `json:"undecided,omitempty" doc:"of a sort: damaged plus unreadable"`
	Unreadable uint64       `json:"unreadable,omitempty" doc:"of a sort: matching messages whose key cannot be read; they sort as if they had none"`
	Next       next         `json:"next" doc:"pass it as the same parameter for the next page; null: the end"`
	Coverage   coverage     `json:"coverage"`
	Explain    *explanation `json:"explain,omitempty" doc:"how the listing was reached"`
	hinted
}

type explanation struct {
	Filter        string   `json:"filter"`
	Keys          []octets `json:"keys"`
	Shapes        int      `json:"shapes"`
	ShapesMatched int      `json:"shapes_matched"`
	Scanned       uint64   `json:"scanned"`
	Skipped       uint64   `json:"skipped"`
	Answered      uint64   `json:"answered"`
	Columns       []octets `json:"columns"`
	Damaged       uint64   `json:"damaged"`
	BytesRead     int64    `json:"bytes_read"`
	Decoded       uint64   `json:"decoded"`
	ElapsedMS     float64  `json:"elapsed_ms"`
	Notes         []note   `json:"notes" doc:"what the filter may have meant instead"`
}

type note struct {
	Text     string   `json:"text"`
	Readings []string `json:"readings"`
}

func newExplanation(e query.Explain, notes []query.Note) *explanation {
	name := func(s string) octets { return octets(s) }
	return &explanation{
		Filter: e.Filter, Keys: convert(e.Keys, name), Shapes: e.Shapes, ShapesMatched: e.ShapesMatched,
		Scanned: e.Scanned, Skipped: e.Skipped, Answered: e.Answered, Columns: convert(e.Columns, name),
		Damaged: e.Damaged, BytesRead: e.BytesRead, Decoded: e.Decoded, ElapsedMS: milliseconds(e.Elapsed),
		Notes: convert(notes, func(n query.Note) note { return note{n.Text, orEmpty(n.Readings)} }),
	}
}
