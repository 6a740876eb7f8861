package sources

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// Query selects messages and says how to list them. It knows nothing of HTTP or flags: the page,
// the JSON API and the command line each compile one from a [QueryText] and set its cursor and
// limits. The zero value lists the newest messages.
type Query struct {
	// Filter selects the messages; nil selects all. With a Clock it includes the time range.
	Filter *query.Filter
	// From (inclusive) and To (exclusive) limit the time on Clock. A zero time is no limit.
	From, To time.Time
	// Clock is the time that the range and the histogram refer to. Nil: the time of receipt.
	Clock *query.Operand
	// OmitNoTime keeps the messages that have no time out of histograms, rises, and first and last times, as pages do.
	OmitNoTime bool
	// Dialect reads the field tables. Nil: each source's own.
	Dialect *fieldtable.Dialect
	// IncludeDamaged also lists messages that are too damaged for the filter to decide.
	IncludeDamaged bool

	// Columns are the values to show of each message, and Paths their names as they were written.
	Columns []*query.Operand
	Paths   []string
	// Order sorts all matches. Nil: they are listed in the order of receipt.
	Order query.Order

	// By groups failures by the values of this operand. Nil: by cause.
	By *query.Operand

	// Under and Over limit the messages to those below and above a position. Nil is no limit.
	Under, Over Position
	// Ascending takes the page next to Over instead of the newest. Order overrides it.
	Ascending bool
	// Resume continues a sorted list after the page that returned it, see [Page].
	Resume *SortCursor

	// Limit is the most messages on a page. 0: 100.
	Limit int
	// Budget is how long to search for one page. 0: [Config.Budget].
	Budget time.Duration

	// Unattended says that a script reads the answer. A property or field that no message has then gets a hint only
	// if another one was probably meant.
	Unattended bool

	written string // the filter as the user wrote it
	// unranged is the filter without a range on Clock, and ranged that range. Both are empty if there is none.
	unranged, ranged string
	// sinceStart is that range without its end.
	sinceStart string
	// named are the paths that the user wrote outside the filter, and counted the one whose values are the answer.
	named   []*query.Operand
	counted *query.Operand
	limits  *query.Limits // see CountingLimited
}

// Counting returns q for an answer that lists the values of a path, so that its hints cover that path too.
func (q *Query) Counting(of *query.Operand) Query {
	counting := *q
	counting.counted = of
	return counting
}

// request returns q in the form that a scan takes beside q.Filter.
func (q *Query) request() scanRequest {
	r := scanRequest{Clock: q.Clock, Under: q.Under, Over: q.Over, PageRequest: query.PageRequest{
		Ascending: q.Ascending, Dialect: q.Dialect, Limit: q.Limit, Budget: q.Budget, IncludeDamaged: q.IncludeDamaged,
	}}
	r.OmitNoTime = q.OmitNoTime
	if q.Clock == nil { // otherwise the filter has the range
		r.From, r.To = q.From, q.To
	}
	return r
}

// Run returns one page of the matches of q: sorted if q has an Order, else newest first. It waits
// for a free query slot; the error is budget.ErrBusy or that of ctx.
func (v View) Run(ctx context.Context, q Query) (Page, error) {
	if len(q.Order) == 0 {
		if q.Under == nil && q.Budget == 0 && len(v.WholeWords(ctx, q, nil)) > 0 {
			q.Budget = hurriedBudget // what the index has found need not wait for the scan
		}
		return v.find(ctx, q.Filter, q.request())
	}
	return v.sorted(ctx, q.Filter, q.request(), q.Order, q.Resume)
}

// QueryText is a [Query] as a user wrote it. Empty fields select the defaults.
type QueryText struct {
	Filter   string
	From, To time.Time
	Clock    string   // a header path or $property
	Dialect  string   // a name, or "auto" for each source's own
	Columns  []string // header paths and $properties
	Sort     []string // likewise, each optionally followed by :asc or :desc
	By       string   // a header path or $property
	// Cause narrows the filter to the messages of a cause that are in their queue, or with WithLeft to all of them.
	Cause    string
	WithLeft bool
}

// QueryError says which field of a [QueryText] is invalid.
type QueryError struct {
	Field string // "filter", "clock", "dialect", "columns", "sort" or "by"
	Text  string // the invalid value
	Err   error  // a *query.Error if the value has a syntax error
}

func (e *QueryError) Error() string { return e.Field + ": " + e.Err.Error() }

func (e *QueryError) Unwrap() error { return e.Err }

// maxSortTerms limits the memory of a sort: each term keeps up to 1 KiB for each row.
const maxSortTerms = 4

// Compile returns the query or a *QueryError. If only the filter is invalid, the rest of the query
// is returned with the error, so that a page can show the error among its columns.
func (t QueryText) Compile() (q Query, err error) {
	q = Query{From: t.From, To: t.To, Paths: t.Columns, written: t.Filter}
	if t.Dialect != "" && t.Dialect != "auto" {
		if q.Dialect, err = fieldtable.DialectByName(t.Dialect); err != nil {
			return Query{}, &QueryError{"dialect", t.Dialect, err}
		}
	}
	for _, path := range t.Columns {
		o, err := query.CompileOperand(path)
		if err != nil {
			return Query{}, &QueryError{"columns", path, err}
		}
		q.Columns = append(q.Columns, o)
		q.named = append(q.named, o)
	}
	if t.By != "" {
		if q.By, err = query.CompileOperand(t.By); err != nil {
			return Query{}, &QueryError{"by", t.By, err}
		}
		q.named = append(q.named, q.By)
	}
	if len(t.Sort) > maxSortTerms {
		return Query{}, &QueryError{"sort", strings.Join(t.Sort, ","), errors.New("a sort has at most 4 keys")}
	}
	for _, text := range t.Sort {
		path, descending := strings.CutSuffix(text, ":desc")
		if !descending {
			path = strings.TrimSuffix(path, ":asc")
		}
		o, err := query.CompileOperand(path)
		if err != nil {
			return Query{}, &QueryError{"sort", path, err}
		}
		q.Order = append(q.Order, query.SortTerm{By: o, Descending: descending})
		q.named = append(q.named, o)
	}
	if q.Filter, err = query.Compile(t.Filter); err != nil {
		return q, &QueryError{"filter", t.Filter, err}
	}
	if t.Cause != "" {
		t.Filter = query.Conjoin(OfCause(t.Cause), t.Filter)
		if !t.WithLeft {
			t.Filter = query.Conjoin(t.Filter, InQueue)
		}
		if q.Filter, err = query.Compile(t.Filter); err != nil {
			return q, &QueryError{"filter", t.Filter, err}
		}
	}
	if t.Clock != "" {
		if q.Clock, err = query.CompileOperand(t.Clock); err == nil {
			q.Filter, err = query.Compile(t.filterWithRange())
		}
		if err != nil {
			return Query{}, &QueryError{"clock", t.Clock, err}
		}
		if !t.From.IsZero() || !t.To.IsZero() {
			q.named = append(q.named, q.Clock)
		}
		q.unranged, q.ranged = t.Filter, QueryText{From: t.From, To: t.To, Clock: t.Clock}.filterWithRange()
		q.sinceStart = QueryText{From: t.From, Clock: t.Clock}.filterWithRange()
	}
	return q, nil
}

// filterWithRange adds the time range to the filter. The archive is ordered by the time of receipt
// only, so a range on another clock is an ordinary condition.
func (t QueryText) filterWithRange() string {
	filter := t.Filter
	if !t.From.IsZero() {
		filter = query.Conjoin(filter, t.Clock+" >= '"+t.From.Format(time.RFC3339Nano)+"'")
	}
	if !t.To.IsZero() {
		filter = query.Conjoin(filter, t.Clock+" < '"+t.To.Format(time.RFC3339Nano)+"'")
	}
	return filter
}
