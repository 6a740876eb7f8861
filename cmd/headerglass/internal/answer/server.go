package answer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/sources"
)

// Server is a running explorer.
type Server struct {
	// URL may end in /s/NAME for one source. Token is sent as a Bearer token.
	URL   *url.URL
	Token string
	// Parameters select the messages, as in the URL of a page.
	Parameters url.Values
	// BodyPrefixes asks for no more of a body than the explorer's page shows.
	BodyPrefixes bool
	// Follow goes on with arrivals until the context ends.
	Follow bool
	// Flush is called after each page. Sourced is called before a page with messages of several sources.
	Flush   func() error
	Sourced func()

	metUndecided bool // a page of the list has
}

// remoteCoverage is the API's form of sources.Coverage.
type remoteCoverage struct {
	Searched uint64
	Total    *uint64
	Why      sources.Shortfall

	ReadyOnly bool `json:"ready_only"`
	Unlisted  bool
}

func (c remoteCoverage) local() sources.Coverage {
	return sources.Coverage{
		Searched: c.Searched, Total: *cmp.Or(c.Total, new(uint64)), TotalKnown: c.Total != nil, Why: c.Why,
		ReadyOnly: c.ReadyOnly, Unlisted: c.Unlisted,
	}
}

// Ask has the explorer answer the question of a.
func (s *Server) Ask(ctx context.Context, a *Answer) (sources.Coverage, error) {
	s.Parameters = withHintParameters(s.Parameters, &a.Query)
	if a.Lists() {
		covered, err := s.list(ctx, a)
		if err != nil || covered.Why != "" || a.hasEnough() {
			return covered, err
		}
		return s.withLimited(ctx, a, covered)
	}
	var got struct {
		remoteUntimed
		remoteHints
		Count, Undecided, Other uint64
		Matched, Unreadable     uint64
		Truncated, Unrecorded   uint64
		Ungrouped               uint64
		Bounded, Explained      bool
		Values                  []remoteValue
		Groups                  []remoteGroup
		Coverage                *remoteCoverage
	}
	path, more := "count", url.Values{}
	if a.Top != nil {
		path, more = "values", url.Values{"of": {a.Top.String()}, "limit": {strconv.Itoa(cmp.Or(a.Rows, 10_000))}}
	} else if a.Failures {
		path = "failures"
	}
	resp, err := s.get(ctx, path, more)
	if err != nil {
		return sources.Coverage{}, err
	}
	defer func() { _ = resp.Body.Close() }()
	if err := json.NewDecoder(resp.Body).Decode(&got); err != nil || got.Coverage == nil {
		return sources.Coverage{}, s.notAnExplorer()
	}
	a.Matched = cmp.Or(got.Count, got.Matched)
	a.remoteHints = got.remoteHints
	a.remoteUntimed = got.local()
	a.Undecided = got.Undecided - got.Unreadable
	a.Unreadable = got.Unreadable
	a.Truncated = got.Truncated
	a.Unrecorded = got.Unrecorded
	a.Ungrouped = got.Ungrouped
	a.Bounded = got.Bounded || (got.Other > got.Ungrouped && (a.Failures || a.Rows == 0 || a.Rows > len(got.Values)))
	for _, v := range got.Values {
		err = cmp.Or(err, a.addValue(string(v.Text), v.Type, v.Cut, v.Count))
	}
	for _, g := range got.Groups {
		if byCause := g.Cause != ""; byCause != (a.By == nil) { // it has not answered this question
			return sources.Coverage{}, s.notAnExplorer()
		}
		a.groups = append(a.groups, g.local(a.By != nil))
	}
	if a.Failures && !got.Explained {
		a.Unexplained = errors.New("the explorer ran out of time")
	}
	return got.Coverage.local(), err
}

// withHintParameters adds what the explorer needs only for its hints. The columns are read here, and may be more than the
// explorer accepts, so those that do not fit are left out.
func withHintParameters(parameters url.Values, q *sources.Query) url.Values {
	const mostColumns = 16 // an explorer refuses more

	with := url.Values{}
	maps.Copy(with, parameters)
	if q.Unattended {
		with.Set("unattended", "1")
	}

	room := address.Most("cols")
	for _, column := range q.Columns {
		path := column.String()
		if len(path) <= room && len(with["cols"]) < mostColumns && !slices.Contains(with["cols"], path) {
			with.Add("cols", path)
			room -= len(path)
		}
	}
	return with
}

type remoteValue struct {
	Text  typedjson.Octets
	Type  string
	Cut   bool
	Count uint64
}

// remoteHints is the API's form of sources.Hints.
type remoteHints struct {
	Hint string
	Keys []string `json:"hint_keys"`
}

// remoteUntimed is what an explorer says of the messages that a time range cannot decide.
type remoteUntimed struct {
	Untimed       uint64
	FailedEarlier uint64 `json:"failed_earlier"`
}

func (u remoteUntimed) local() sources.Untimed {
	return sources.Untimed{LeftOut: u.Untimed - min(u.Untimed, u.FailedEarlier), FailedEarlier: u.FailedEarlier}
}

// remotePage is the header Headerglass-Page.
type remotePage struct {
	remoteUntimed
	remoteHints
	Next, End  string
	Evicted    uint64
	Damaged    uint64
	Unreadable uint64
	Coverage   remoteCoverage
	Dialects   map[string]string
}

// pollEvery is how often Follow asks for arrivals.
const pollEvery = 250 * time.Millisecond

func (s *Server) list(ctx context.Context, a *Answer) (covered sources.Coverage, err error) {
	sorted := len(a.Order) > 0
	for cursor := "0"; ; {
		page, err := s.page(ctx, a, cursor)
		a.Unreadable = max(a.Unreadable, page.Unreadable)
		s.metUndecided = s.metUndecided || page.Damaged > 0
		switch {
		case errors.Is(err, ErrEnough) && !sorted:
			return sources.Coverage{}, nil // what was not read comes after these
		case errors.Is(err, ErrEnough):
			return page.Coverage.local(), nil
		case err != nil:
			return covered, err
		}
		// An unsorted page that ran out of time has a cursor to go on with.
		if now := page.Coverage.local(); sorted || now.Why != sources.ShortOfTime {
			covered = now
		}
		if cursor != "0" && page.Evicted > 0 {
			return covered, fmt.Errorf("the explorer evicted %d messages before they were read", page.Evicted)
		}
		if err := s.Flush(); err != nil || (page.Next == "" && !s.Follow) {
			return covered, err
		}
		cursor = cmp.Or(page.Next, page.End)
		if page.Next == "" {
			select {
			case <-ctx.Done():
				return covered, ctx.Err()
			case <-time.After(pollEvery):
			}
		}
	}
}

// page lists the messages after a cursor.
func (s *Server) page(ctx context.Context, a *Answer, cursor string) (page remotePage, err error) {
	const pageRows = 1000
	rows := pageRows
	if a.Rows > 0 {
		rows = min(rows, a.Rows-a.listed)
	}
	more := url.Values{"after": {cursor}, "limit": {strconv.Itoa(rows)}}
	if s.BodyPrefixes {
		more.Set("prefix", "1")
	}
	resp, err := s.get(ctx, "messages.jsonl", more)
	if err != nil {
		return page, err
	}
	defer func() { _ = resp.Body.Close() }()
	if json.Unmarshal([]byte(resp.Header.Get("Headerglass-Page")), &page) != nil {
		return page, s.notAnExplorer()
	}
	if page.Untimed > a.remoteUntimed.Missing() {
		a.remoteUntimed = page.local()
	}
	if a.listed == 0 { // a later page without matches would explain an empty answer
		a.remoteHints = page.remoteHints
	}
	// An empty source has an empty end. A request without a cursor would list the newest message first.
	page.End = cmp.Or(page.End, "0")
	if _, err := strconv.ParseUint(page.End, 10, 64); err != nil { // only one source has numbers as cursors
		s.Sourced()
	}
	for name, dialect := range page.Dialects {
		d, _ := fieldtable.DialectByName(dialect) // a later release may know more of them
		a.setDialect(name, d)
	}
	var batch sources.Batch
	for lines := json.NewDecoder(resp.Body); ; {
		m, err := nextMessage(lines, &batch)
		if errors.Is(err, io.EOF) {
			return page, nil
		} else if err != nil {
			return page, fmt.Errorf("the response of the explorer at %s broke off: %w", s.URL.Redacted(), err)
		}
		a.remoteHints = page.remoteHints
		if err := a.list(m); err != nil {
			return page, err
		}
	}
}

func nextMessage(lines *json.Decoder, batch *sources.Batch) (archive.Message, error) {
	var line struct {
		typedjson.Message
		Seq    uint64 `json:"seq"`
		Source string `json:"source"`
	}
	if err := lines.Decode(&line); err != nil {
		return archive.Message{}, err
	}
	removed, err := line.Removed()
	if err != nil {
		return archive.Message{}, err
	}
	m, err := batch.Put(line.Delivery(), line.Received, line.Body, removed)
	return m.As(line.Seq, &archive.Origin{Source: line.Source}), err
}

func (s *Server) notAnExplorer() error {
	return fmt.Errorf("%s does not answer as headerglass does: check --server, and the explorer's version", s.URL.Redacted())
}

// get returns a response with status 200, or an error that is one sentence.
func (s *Server) get(ctx context.Context, route string, more url.Values) (*http.Response, error) {
	u := s.URL.JoinPath("api", route)
	maps.Copy(more, s.Parameters)
	u.RawQuery = more.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, err
	}
	if s.Token != "" {
		req.Header.Set("Authorization", "Bearer "+s.Token)
	}
	client := http.Client{CheckRedirect: refuseDowngrade}
	resp, err := client.Do(req) // #nosec G704 -- the user named this server
	if failed, ok := errors.AsType[*url.Error](err); ok {
		return nil, fmt.Errorf("cannot reach the explorer at %s: %w", s.URL.Redacted(), failed.Err)
	} else if err != nil || resp.StatusCode == http.StatusOK {
		return resp, err
	}
	defer func() { _ = resp.Body.Close() }()
	var refusal struct{ Error struct{ Message string } }
	_ = json.NewDecoder(io.LimitReader(resp.Body, 64<<10)).Decode(&refusal)
	switch {
	case resp.StatusCode == http.StatusUnauthorized:
		return nil, fmt.Errorf("the explorer at %s needs a valid login: pass --token", s.URL.Redacted())
	case refusal.Error.Message == "":
		return nil, s.notAnExplorer()
	}
	return nil, fmt.Errorf("the explorer at %s answered %d: %s", s.URL.Redacted(), resp.StatusCode, refusal.Error.Message)
}

// refuseDowngrade is needed because net/http repeats the Authorization header for any scheme of the same host.
func refuseDowngrade(next *http.Request, via []*http.Request) error {
	const maxRedirects = 10

	switch {
	case via[0].URL.Scheme == "https" && next.URL.Scheme != "https":
		return errors.New("it redirects from https to http, which would send the login in plain text")
	case len(via) >= maxRedirects:
		return errors.New("it redirects too often")
	}
	return nil
}
