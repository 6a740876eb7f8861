package web

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// What a page says about everything that its filter matches: how many there
// are, when they arrived, and the values of the open headers. A page gets as much of
// it as fits into pageTime; /summary counts to the end.
const (
	pageTime    = 100 * time.Millisecond
	summaryTime = 20 * time.Second
	liveTime    = 100 * time.Millisecond
)

// summarise counts until ctx is done or limit is over. A header that no filter could name has no
// values.
func (s *Server) summarise(
	ctx context.Context, v sources.View, req params.Request, limit time.Duration,
) (summary, error) {
	req.View = v
	counted, err := countMatches(ctx, &req, true, limit)
	sum := summary{Summary: counted}
	if err == nil {
		err = sum.listBody(ctx, &req, limit)
	}
	if err == nil {
		err = sum.countFacets(ctx, &req, limit)
	}
	return sum, err
}

// countMatches counts the total, the names and the chart. If splits is set, the name that was opened last splits the bars.
func countMatches(ctx context.Context, req *params.Request, splits bool, limit time.Duration) (sources.Summary, error) {
	var split *query.Operand
	if splits && req.Facet != "" {
		split, _ = query.CompileOperand(req.Facet) // countFacet says what is wrong with it
	}
	return req.View.Summary(ctx, omittingNoTime(req.Query), split, limit)
}

// omittingNoTime is q as pages count it over time. The API counts every message by its $time.
func omittingNoTime(q sources.Query) sources.Query {
	q.OmitNoTime = true
	return q
}

// summaryOfPage is the summary of a page with what was found. Where these are all that match, they
// need not be looked for again.
func (s *Server) summaryOfPage(
	ctx context.Context, v sources.View, req params.Request, found sources.Page,
) (summary, error) {
	whole := !req.Query.Filter.MatchesAll() && !req.Damaged && req.Facet == "" &&
		req.Query.Order == nil && req.Query.Clock == nil && req.Query.Under == nil && req.Query.Over == nil &&
		req.From.IsZero() && req.To.IsZero() && !v.HasNoTime()
	if whole {
		if counted, ok := v.Whole(found); ok {
			sum := summary{Summary: counted}
			err := sum.listBody(ctx, &req, pageTime)
			return sum, err
		}
	}
	return s.summarise(ctx, v, req, pageTime)
}

// chart is the histogram of a summary as a page draws it.
func chart(sum summary, req params.Request) listing.Histogram {
	shown := histogramAsShown(sum.Histogram, sum.facets[req.Facet])
	if req.Facet == "$source" {
		shown.Series = labelledSeries(shown.Series, visibleLabels(req.View.Labels()))
	}

	return listing.Histogram{
		Histogram: shown, Filtered: sum.Filtered, From: req.From, To: req.To,
		Now: req.View.Time(),
	}
}

// maxKeys is how many header names the panel shows.
const maxKeys = 200

// maxOffering is how long a link may be where the panel also offers properties, which no name makes
// way for.
const maxOffering = 2048

// maxNamesBytes is how much of a page the panel of names takes, drawn.
const maxNamesBytes = 90_000

// room is most, less what the links take that stand on every page: the longer they are, the fewer
// there can be.
func room(most int, links address.Links) int {
	return max(most/12, most-24*len(links.Latest()))
}

// maxFacetBytes is how much of a page the values of one name take, drawn, and maxFacetsBytes those of all.
const maxFacetBytes, maxFacetsBytes = 48_000, 160_000

// askedValueBytes is added for each value that the user has asked to see.
const askedValueBytes = 1500

// namesPanel is the most frequent header names of a summary, with the values of those that are
// open. Those that a filter reads are marked.
func namesPanel(
	ctx context.Context, sum summary, req params.Request, links address.Links,
) (listing.KeyList, error) {
	listed := cmp.Or(sum.listed, &sum.Names)
	names := named(listed.Keys, req.Find)
	_, single := req.View.Single()
	l := listing.KeyList{
		Keys:     names[:min(maxKeys, len(names))],
		Traced:   req.View.Now().HasTraces(),
		Active:   make(map[string]bool),
		Messages: listed.Matched,
		Damaged:  sum.Names.Damaged,
		InPart:   !sum.Names.Complete,
		Partial:  sum.Total != nil,
		Find:     req.Find,
		Found:    sum.foundFields(&req),
		Sourced:  !single,
		Values:   (sum.Names.Matched > 0 || sum.Total != nil) && len(links.Latest()) < maxOffering,
		More:     max(0, len(names)-maxKeys),
	}
	l.Properties = sources.PropertiesIn(req.View.Now())
	l.SourceNoun = source.Status{OfQueue: req.View.OnlyQueues()}.Noun()
	if req.Query.Filter != nil {
		for _, k := range req.Query.Filter.Keys() {
			l.Active[k] = true
		}
	}
	if sum.listed != nil {
		l.Matches = &sum.Names
	}
	shares := len(sum.facets)
	if sum.body != nil {
		shares++
	}
	sizeOf := func(name string) int {
		size := min(room(maxFacetBytes, links), room(maxFacetsBytes, links)/max(shares, 1))
		if name == req.Among.Facet {
			size += req.Among.Top * askedValueBytes
		}
		return size
	}
	l.Facets = make(map[string]*listing.Facet, len(sum.facets))
	for name, f := range sum.facets {
		var split listing.Histogram
		if name == req.Facet {
			split = chart(sum, req)
		}
		fits, err := f.Fit(ctx, split, links, sizeOf(name))
		if err != nil {
			return l, err
		}
		l.Facets[name] = fits
	}
	body, err := sum.body.Fit(ctx, listing.Histogram{}, links, sizeOf(address.AmongBodyFields))
	if err != nil {
		return l, err
	}
	l.Body = body
	l.ListsBody = body != nil || listsBody(&req)
	return l.Fit(ctx, l.Facets[req.Facet], chart(sum, req), links, room(maxNamesBytes, links))
}

// named are the names that hold a text, in upper or lower case.
func named(keys []archive.KeyCount, text string) []archive.KeyCount {
	if text == "" {
		return keys
	}
	text = strings.ToLower(text)
	var found []archive.KeyCount
	for _, k := range keys {
		if strings.Contains(strings.ToLower(k.Key), text) {
			found = append(found, k)
		}
	}
	return found
}

// parts are the components of a page that a summary is drawn in.
type parts struct {
	Keys  string `json:"keys"`
	Chart string `json:"chart"`
	Facet string `json:"facet"`
	Total string `json:"total"`
}

func drawParts(
	ctx context.Context, kept uint64, sum summary, req params.Request, links address.Links,
) (parts, error) {
	chart := chart(sum, req)
	var p parts
	var buf bytes.Buffer
	err := listing.Chart(chart, links).Render(ctx, &buf)
	p.Chart = buf.String()
	buf.Reset()
	if sum.Total != nil {
		err = errors.Join(err, listing.TotalOf(*sum.Total, kept, links).Render(ctx, &buf))
		p.Total = buf.String()
	} else {
		p.Total = kit.Plural(kept, "message")
	}
	return p, err
}

// drawNames is the sidebar, and once more the values that were opened last. Only programs read that part.
func drawNames(ctx context.Context, sum summary, req params.Request, links address.Links) (names, values string, err error) {
	keys, err := namesPanel(ctx, sum, req, links)
	if err != nil {
		return "", "", err
	}
	last, split := keys.Facets[req.Facet], chart(sum, req)
	var sidebar, facet bytes.Buffer
	err = listing.KeyPanel(keys, last, split, links).Render(ctx, &sidebar)
	if last != nil {
		err = errors.Join(err, listing.FacetPanel(last, split, links).Render(ctx, &facet))
	}
	return sidebar.String(), facet.String(), err
}

// serveSummary answers a page that was drawn before everything was counted.
func (s *Server) serveSummary(w http.ResponseWriter, r *http.Request) error {
	req, err := s.params.Parse(r)
	if err != nil {
		return err
	}
	hideLeft(&req)
	v := req.View
	sum, err := s.summarise(r.Context(), v, req, summaryTime)
	if err != nil {
		return err
	}
	links := s.links(&req)
	p, err := drawParts(r.Context(), v.Kept(), sum, req, links)
	if err != nil {
		return err
	}
	if p.Keys, p.Facet, err = drawNames(r.Context(), sum, req, links); err != nil {
		return err
	}
	return api.Write(w, p)
}
