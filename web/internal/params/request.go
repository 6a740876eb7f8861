// Package params turns the path and the parameters of an HTTP request into a sources.Query, for
// pages and for the JSON API alike.
package params

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	defaultLimit = 50
	maxLimit     = 1000
	maxColumns   = 16
)

var (
	// ErrNoPage is returned for a path that names nothing.
	ErrNoPage = errors.New("web: no such page")
	// ErrForgotten is returned if a link names a long filter that is no longer cached.
	ErrForgotten = errors.New("web: the filter of a link is no longer kept")
	// ErrCursorExpired is returned for the cursor of a sorted list that is no longer cached, and for one whose anchor is gone.
	ErrCursorExpired = errors.New("web: the cursor has expired")
)

// Error is a request parameter that cannot be understood.
type Error struct {
	Name string // of the parameter
	Msg  string // one plain sentence for the reader
	// WholeDays is set for an empty time range. It is a relative URL that asks for the days of its ends instead.
	WholeDays string
	// BesideField is set for an end of a time range. It is Msg for a form, which shows what is meant.
	BesideField string
}

func (e *Error) Error() string { return "web: parameter " + e.Name + ": " + e.Msg }

// Invalid returns an *Error.
func Invalid(name, sentence string) error { return &Error{Name: name, Msg: sentence} }

// Parser reads requests. It is safe for concurrent use.
type Parser struct {
	// Sources are those of a URL that names none.
	Sources *sources.Set
	// WithOpened is set if Sources has only the primary source. It has that and the others; see [address.Scope].
	WithOpened *sources.Set
	// Dialect is used unless a request names one. Nil: each source's own.
	Dialect *fieldtable.Dialect
	Now     func() time.Time
	// LayoutSecret keys the digests in a Request's columns.
	LayoutSecret string

	// filters holds the filters that are too long for every link of a page, by the key that links
	// carry instead.
	filters cache[string]
	cursors cache[sortedCursor]
	layouts cache[[]string]
}

// Request is what the parameters of a page or of the API ask for.
type Request struct {
	address.State
	// Query is the compiled form of State. Its Filter is nil only if FilterErr is set.
	Query sources.Query
	// HidesLeft says that a page has narrowed Query to the messages that are still in their queue.
	HidesLeft bool
	// SortedPage is the cursor of a sorted list's page. It is "" for the first page.
	SortedPage address.Cursor
	// Rewound says that a page's cursor had expired, so that the request is for the first page.
	Rewound bool
	// AlsoText says that the filter was just typed, and that its own text may occur in a message.
	AlsoText bool
	// FilterErr says why the filter does not compile.
	FilterErr error
	// View has all sources, or only the one named Source.
	View   sources.View
	Source string
	// Together is set if View merges several sources, whose cursors are texts and not numbers.
	Together bool
	Scope    address.Scope
	// Telling has the encoded columns of the page that the rows are for, and Previous those of the page
	// that the link was on. Without either, the columns are chosen from the rows.
	Telling, Previous []string
	LayoutSecret      string
}

// Parse reads the parameters of r.
func (p *Parser) Parse(r *http.Request) (Request, error) {
	req, err := p.ParseAnyFilter(r)
	return req, cmp.Or(err, req.FilterErr)
}

// ParseAnyFilter is Parse, except that an invalid filter only sets FilterErr, so that a page can
// show the error in place.
func (p *Parser) ParseAnyFilter(r *http.Request) (req Request, err error) {
	q, err := p.state(r)
	if err != nil {
		return Request{}, err
	}
	if req, err = p.Select(r, q); err != nil {
		return Request{}, err
	}
	resume, err := p.resume(&req)
	if err != nil {
		return Request{}, err
	}
	under, err := req.position(r.Context(), "before", &req.Before)
	if err != nil {
		return Request{}, err
	}
	over, err := req.position(r.Context(), "after", &req.After)
	if err != nil {
		return Request{}, err
	}
	if req.Oldest {
		over = make(sources.Position, len(req.View.End()))
	}
	if err := req.compile(); err != nil {
		return Request{}, err
	}
	req.Telling = r.URL.Query()["telling"]
	req.Previous, _ = p.layouts.get(q.Layout)
	req.LayoutSecret = p.LayoutSecret
	req.Query.Under = under
	req.Query.Over = over
	req.Query.Resume = resume
	req.Query.Unattended = r.URL.Query().Get("unattended") == "1"
	req.Query.Ascending = req.Before == "" && over != nil
	req.Query.Limit, req.Query.IncludeDamaged = min(cmp.Or(q.Limit, defaultLimit), maxLimit), q.Damaged
	if req.Query.Dialect == nil {
		req.Query.Dialect = p.DefaultDialect(req.View)
	}
	return req, nil
}

// state reads the query string, and resolves ages and the keys of long filters.
func (p *Parser) state(r *http.Request) (address.State, error) {
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return address.State{}, Invalid("query", "The parameters of this URL are not URL-encoded correctly.")
	}
	q, bad := address.Parse(values)
	if len(bad) > 0 {
		what := "is not valid."
		value, most := strings.Join(values[bad[0]], ""), address.Most(bad[0])
		switch {
		case !utf8.ValidString(value):
			what = `is not UTF-8; other bytes are written \xNN in double quotes.`
		case most > 0 && len(value) > most:
			// Every link of the page would carry it.
			what = "has more than " + strconv.Itoa(most) + " bytes; the name of one header has at most 255."
		case slices.Contains([]string{"from", "to", "last", "since"}, bad[0]):
			return address.State{}, noTime(bad[0], value)
		}
		return address.State{}, Invalid(bad[0], "The parameter "+bad[0]+" "+what)
	}
	if q.Ago > 0 {
		q.From, q.Ago = p.Now().Add(-q.Ago).Truncate(time.Second), 0
	}
	if err := emptyRange(q, values, LocalZone(r)); err != nil {
		return address.State{}, err
	}
	if q.Key != "" && q.Q == "" {
		var ok bool
		if q.Q, ok = q.FilterOfKey(p.filters.get); !ok {
			return q, ErrForgotten
		}
	}
	if q.And != "" {
		q.Q = query.Conjoin(q.Q, q.And)
	}
	if q.Q, err = afterClicks(q.Q, values); err != nil {
		return address.State{}, err
	}
	q.Key, q.And = "", ""
	if address.IsLong(q.Q) && len(q.Q) <= query.MaxSource {
		p.filters.put(address.FilterKey(q.Q), q.Q, len(q.Q), budget.Addr(r.Context()))
	}
	if q.Steps {
		q.Before = ""
		q.Sort = address.Sort{}
	}
	return q.Keyed(), nil
}

// emptyRange refuses a range that ends before it starts. It quotes the times in the zone in which they were typed.
func emptyRange(q address.State, values url.Values, local *time.Location) error {
	q.Local = local
	why := spelled.EmptyRange(q.From, q.To, q.Location())
	if why == "" {
		return nil
	}

	start, end := spelled.WholeDays(q.To, q.From, q.Location())
	for name, date := range map[string]string{"from": start, "to": end} {
		if local != nil { // a URL's date is never in the browser's zone
			midnight, _ := spelled.Time(date, q.Location())
			date = midnight.UTC().Format(time.RFC3339)
		}
		values.Set(name, date)
	}
	return &Error{Name: "to", Msg: sentence(why), BesideField: sentence(why), WholeDays: "?" + values.Encode()}
}

// noTime is the error for a parameter that is no time.
func noTime(name, value string) error {
	const needsDate = "A time of day needs its date, as in 2026-03-31 14:30."

	invalid := "The parameter " + name + " is not valid"
	if why := spelled.Impossible(value); why != "" {
		return &Error{Name: name, Msg: invalid + ": " + why + ".", BesideField: sentence(why)}
	}
	return &Error{Name: name, Msg: invalid + ". " + needsDate, BesideField: "This is not a valid time. " + needsDate}
}

func sentence(words string) string { return strings.ToUpper(words[:1]) + words[1:] + "." }

// compile sets Query and FilterErr from State.
func (r *Request) compile() (err error) {
	if len(r.Columns) > maxColumns {
		return Invalid("cols", "A list has at most "+strconv.Itoa(maxColumns)+" columns.")
	}
	text := sources.QueryText{
		Filter: r.Q, From: r.From, To: r.To, Dialect: r.Dialect, Columns: r.Columns, Sort: r.Sort.Terms(), By: r.By,
	}
	text.Cause, text.WithLeft = r.Cause, r.Left
	if r.Clock != "" && r.Clock != address.ClockReceived {
		text.Clock = r.ClockPath()
	}
	r.Query, err = text.Compile()
	if invalid, ok := errors.AsType[*sources.QueryError](err); ok {
		if invalid.Field != "filter" {
			return explain(invalid)
		}
		r.FilterErr = invalid.Err
	}
	if r.FilterErr == nil && r.Query.Filter.NeedsContract() && r.View.Kept() > 0 && !r.View.Agreed() {
		at := max(strings.Index(strings.ToLower(r.Q), "violates"), 0)
		r.Query.Filter, r.FilterErr = nil, &query.Error{Offset: at, Msg: "This needs a contract: start headerglass with --contract FILE"}
	}
	if r.FilterErr == nil && r.Source == "" {
		r.Query.Filter, r.FilterErr = r.View.CountingOnce(r.Query.Filter)
	}
	for i, column := range r.Query.Columns {
		if slices.ContainsFunc(r.Query.Columns[:i], func(o *query.Operand) bool { return o.String() == column.String() }) {
			return Invalid("cols", "A column is named twice.")
		}
	}
	return nil
}

// Under returns the query of the request with another filter in the search box.
func (r *Request) Under(filter string) (sources.Query, error) {
	other := *r
	other.Q = filter
	other.Columns = nil
	err := other.compile()

	q := r.Query
	q.Filter = other.Query.Filter
	return q, cmp.Or(err, other.FilterErr)
}

// SetColumns replaces the columns of the request.
func (r *Request) SetColumns(paths []string) error {
	q, err := sources.QueryText{Columns: paths}.Compile()
	r.Columns = paths
	r.Query.Columns = q.Columns
	r.Query.Paths = paths
	return err
}

// explain words an invalid part of a query as the error of its parameter.
func explain(e *sources.QueryError) error {
	name, what := "sort", "The column "
	switch e.Field {
	case "dialect":
		return unknownDialect(e.Err)
	case "clock":
		return e.Err
	case "columns":
		name = "cols"
	case "by":
		name, what = "by", "The path "
	}
	if syntax, ok := errors.AsType[*query.Error](e.Err); ok {
		return Invalid(name, what+e.Text+" is not valid: "+syntax.Msg+" at character "+
			strconv.Itoa(utf8.RuneCountInString(e.Text[:syntax.Offset])+1)+".")
	}
	return Invalid(name, "The parameter "+name+" is not valid: "+e.Err.Error()+".")
}

func unknownDialect(err error) error {
	return Invalid("dialect", "There is no dialect of this name: "+err.Error()+".")
}

// DialectByName returns the dialect that a parameter names.
func DialectByName(name string) (*fieldtable.Dialect, error) {
	d, err := fieldtable.DialectByName(name)
	if err != nil {
		return nil, unknownDialect(err)
	}
	return d, nil
}

// DefaultDialect returns the dialect for a request that names none, or nil if the sources of v
// differ and each is read with its own.
func (p *Parser) DefaultDialect(v sources.View) *fieldtable.Dialect {
	if p.Dialect != nil {
		return p.Dialect
	}
	return v.Dialect()
}

// DialectOf returns the dialect that reads m.
func (r *Request) DialectOf(m archive.Message) *fieldtable.Dialect {
	if r.Query.Dialect != nil {
		return r.Query.Dialect
	}
	return r.View.DialectOf(m)
}
