package api

import (
	"cmp"
	"net/http"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// wholeScan is the time limit of an answer that has to see every match.
func (a *API) wholeScan() time.Duration {
	return cmp.Or(a.WholeScan, max(a.Parser.Sources.Budget, sortBudget))
}

type matchCount struct {
	Count     uint64   `json:"count"`
	Undecided uint64   `json:"undecided" doc:"further messages that may match: they are damaged, or their body is truncated or unreadable"`
	Coverage  coverage `json:"coverage"`
	hinted
}

// hinted is a part of the responses to a filter.
type hinted struct {
	Hint          string   `json:"hint,omitempty" doc:"what the filter or a path may have meant, a line for each hint"`
	HintKeys      []string `json:"hint_keys,omitempty" doc:"one for each hint, which stays the same while only its counts and examples change"`
	Untimed       uint64   `json:"untimed,omitempty" doc:"with time=event, the messages that from and to leave out, although they may belong in the range"`
	FailedEarlier uint64   `json:"failed_earlier,omitempty" doc:"those of untimed that first failed before from, and again at an unknown time"`
}

func hintFor(r *http.Request, req *params.Request, matched, undecided uint64) hinted {
	found := sources.Outcome{Matched: matched > 0, Decided: undecided == 0}
	untimed := req.View.Untimed(r.Context(), req.Query)
	hints := req.View.Hints(r.Context(), req.Query, found)
	return hinted{hints.String(), hints.Keys(), untimed.Missing(), untimed.FailedEarlier}
}

// Count serves the number of messages that match.
func (a *API) Count(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.Parse(r)
	if err != nil {
		return err
	}
	n, covered, err := req.View.Count(r.Context(), req.Query.CountingLimited(), a.wholeScan())
	if err != nil {
		return err
	}
	return Write(w, &matchCount{n.Matched, n.Damaged, newCoverage(covered), hintFor(r, &req, n.Matched, n.Damaged)})
}

type valueCounts struct {
	Values     []valueCount `json:"values" doc:"the most frequent first"`
	Matched    uint64       `json:"matched"`
	Undecided  uint64       `json:"undecided" doc:"further messages that may match, and the unreadable ones"`
	Unreadable uint64       `json:"unreadable" doc:"matching messages whose value cannot be read"`
	With       uint64       `json:"with" doc:"matching messages that have a value"`
	Other      uint64       `json:"other" doc:"occurrences of values that are not listed"`
	Bounded    bool         `json:"bounded" doc:"there were too many distinct values, so rare ones may be missing; the listed counts are exact"`
	Coverage   coverage     `json:"coverage"`
	hinted
}

type valueCount struct {
	Text  octets  `json:"text"`
	Type  *string `json:"type" doc:"null for a property"`
	Count uint64  `json:"count"`
	Cut   bool    `json:"cut,omitempty" doc:"text is the first 256 bytes of longer values"`
}

const (
	defaultValues = 20
	maxValues     = 10_000
)

// Values serves the most frequent values of a path.
func (a *API) Values(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.Parse(r)
	if err != nil {
		return err
	}
	path := r.URL.Query().Get("of")
	if path == "" {
		return params.Invalid("of", "The parameter of is missing: name a header, such as of=tenant.")
	}
	of, err := query.CompileOperand(path)
	if err != nil {
		return params.Invalid("of", "The parameter of is not a valid path: "+err.Error()+".")
	}
	most := defaultValues
	if n, err := strconv.Atoi(r.URL.Query().Get("limit")); err == nil && n > 0 {
		most = min(n, maxValues)
	}
	f, covered, err := req.View.Values(r.Context(), req.Query.CountingLimited(of), of, most, a.wholeScan())
	if err != nil {
		return err
	}
	values := convert(f.Values, func(v query.FacetValue) valueCount {
		return valueCount{octets(v.Text), nullIfEmpty(v.Type()), v.Count, v.Cut}
	})
	if f.With == 0 {
		req.Query = req.Query.Counting(of)
	}
	return Write(w, &valueCounts{
		values, f.Matched, f.Damaged + f.Unreadable, f.Unreadable, f.With, f.Other, f.Bounded, newCoverage(covered),
		hintFor(r, &req, f.Matched, f.Damaged),
	})
}

type histogram struct {
	Start    instant  `json:"start" doc:"of the first bar; null if there are none"`
	WidthMS  float64  `json:"width_ms" doc:"of each bar"`
	Counts   []uint64 `json:"counts"`
	Coverage coverage `json:"coverage"`
}

// Histogram serves the number of matches over time.
func (a *API) Histogram(w http.ResponseWriter, r *http.Request) error {
	req, err := a.Parser.Parse(r)
	if err != nil {
		return err
	}
	h, covered, err := req.View.Histogram(r.Context(), req.Query, a.wholeScan())
	if err != nil {
		return err
	}
	return Write(w, &histogram{instant(h.Start), milliseconds(h.Width), orEmpty(h.Counts), newCoverage(covered)})
}
