package api

import (
	"context"
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/searchbox"
	"github.com/headerglass/headerglass/web/sources"
)

type names struct {
	Keys     []headerName `json:"keys"`
	Coverage coverage     `json:"coverage"`
}

type headerName struct {
	Key    *string   `json:"key" doc:"null if it is not UTF-8; key_hex has it then"`
	KeyHex string    `json:"key_hex,omitempty"`
	Count  uint64    `json:"count" doc:"messages that carry it"`
	Tags   tagCounts `json:"tags"`
}

// tagCounts is a JSON object of counts by type tag. It is encoded ahead, because marshalling a map
// for each of thousands of names would allocate several times for each.
type tagCounts []byte

func (t *tagCounts) MarshalJSON() ([]byte, error) { return *t, nil }

func (tagCounts) schema() object { return object{"type": "object", "additionalProperties": count()} }

func appendTagCounts(b []byte, counts map[byte]uint64) []byte {
	tags := make([]byte, 0, 256)
	for tag := range counts {
		tags = append(tags, tag)
	}
	slices.Sort(tags)
	b = append(b, '{')
	for i, tag := range tags {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendUint(append(typedjson.AppendTag(b, tag), ':'), counts[tag], 10)
	}
	return append(b, '}')
}

// Keys serves the header names with the number of messages that carry each.
func (a *API) Keys(w http.ResponseWriter, r *http.Request) error {
	v, err := a.Parser.View(r)
	if err != nil {
		return err
	}
	counts, err := v.CountNames(r.Context())
	if err != nil {
		return err
	}
	keys := make([]headerName, len(counts))
	tags := make([]byte, 0, 16*len(counts))
	for i, k := range counts {
		start := len(tags)
		tags = appendTagCounts(tags, k.Tags)
		keys[i] = headerName{Key: &counts[i].Key, Count: k.Count, Tags: tags[start:]}
		if !utf8.ValidString(k.Key) {
			keys[i].Key, keys[i].KeyHex = nil, hex.EncodeToString([]byte(k.Key))
		}
	}
	return Write(w, &names{keys, newCoverage(v.CoverageOf(sources.Query{}))})
}

type completions struct {
	Start int          `json:"start" doc:"the byte where what is completed begins"`
	Items []completion `json:"items"`
}

type completion struct {
	Insert  string `json:"insert"`
	Name    octets `json:"name"`
	Meaning string `json:"meaning"`
	Count   uint64 `json:"count"`
}

const maxCompletions = 12

// Completions offers header names, nested fields and values really seen, and properties, for the word that
// ends at byte "at" of the filter "q", by default its end. They stand in the place
// of the bytes from "start" to there.
func (a *API) Completions(w http.ResponseWriter, r *http.Request) error {
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return params.Invalid("query", "The parameters of this URL are not URL-encoded correctly.")
	}
	q := values.Get("q")
	at := len(q)
	if text := values.Get("at"); text != "" {
		if at, err = strconv.Atoi(text); err != nil || at < 0 || at > len(q) {
			return params.Invalid("at", "The parameter at is not an offset within the filter.")
		}
	}
	v, err := a.Parser.View(r)
	if err != nil {
		return err
	}
	var items []query.Completion
	var start int
	if typed, ok := query.ValueBefore(q, at); ok {
		start = typed.Start
		if items, err = v.CompleteValue(r.Context(), typed, maxCompletions); err != nil {
			return err
		}
	} else {
		items, start = completeName(r.Context(), v, q, at, values.Get("contains") == "1")
	}
	return Write(w, &completions{start, convert(items, func(c query.Completion) completion {
		return completion{c.Insert, octets(c.Name), c.Meaning, c.Count}
	})})
}

func completeName(ctx context.Context, v sources.View, typed string, at int, anyPart bool) (items []query.Completion, start int) {
	box := searchbox.Box{View: v}
	if anyPart {
		items, start = box.Complete(typed, at, maxCompletions)
	} else {
		items, start = v.Complete(typed, at, maxCompletions)
	}
	return box.WithFields(ctx, items, typed[:at], start, maxCompletions, anyPart)
}
