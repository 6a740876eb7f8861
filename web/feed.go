package web

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/listwidth"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/acting"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/live"
	"github.com/headerglass/headerglass/web/sources"
)

// errSourcesFound ends a feed that began before its sources were known. The page connects again, and then gets them.
var errSourcesFound = errors.New("web: the search for sources has succeeded")

func (s *Server) searching() bool { return s.cfg.Searching != nil && s.cfg.Searching() }

// serveFeed streams what arrives after the cursor and matches the filter.
// Without a cursor it begins with the next message.
func (s *Server) serveFeed(w http.ResponseWriter, r *http.Request) error {
	if !websocket.IsWebSocketUpgrade(r) || r.Method != http.MethodGet {
		return errNotWebsocket
	}
	if r.Header.Get("Sec-Websocket-Version") != "13" {
		w.Header().Set("Sec-Websocket-Version", "13")
		return errNotWebsocket
	}
	if !s.hosts.OwnOrigin(r) {
		return errOrigin
	}
	searching := s.searching() // before the sources are taken
	req, after, err := s.parseFeed(r)
	if err != nil {
		return err
	}
	if format := r.URL.Query().Get("format"); format == "flat" {
		return s.serveFlatFeed(w, r, req, after)
	} else if format == "version" {
		return s.serveVersionFeed(w, r)
	} else if !feedsList(r) {
		return params.Invalid("format", "The parameter format must be flat, version or count, or be left out.")
	}
	stream, page := s.listStream(r, req, after, searching)
	defer s.parts.close(page)
	return feedError(s.live.Serve(w, r, stream))
}

// feedsList reports whether r is for the feed of a list, with or without rows.
func feedsList(r *http.Request) bool {
	format := r.URL.Query().Get("format")
	return format == "" || format == address.FormatCount
}

// parseFeed returns a request without its cursors, and where its feed begins.
func (s *Server) parseFeed(r *http.Request) (req params.Request, after sources.Position, err error) {
	if req, err = s.params.Parse(r); err != nil {
		return req, nil, err
	}
	// Links in what is streamed lead to the newest page, not to the cursor.
	after = req.Query.Over
	if !r.URL.Query().Has("after") {
		after = req.View.End()
	} else if after == nil {
		after = make(sources.Position, len(req.View.End()))
	}
	if feedsList(r) {
		hideLeft(&req)
	}
	req.DropCursors()
	req.View = req.View.At(nil) // or it would keep what is evicted while the feed lasts
	return req, after, nil
}

// listStream describes the feed of a list. The caller closes the page in s.parts.
func (s *Server) listStream(r *http.Request, req params.Request, after sources.Position, searching bool) (live.Stream, *livePage) {
	view, together, addr := req.View, req.Together, clientOf(r)
	countsOnly := r.URL.Query().Get("format") == address.FormatCount
	page := s.parts.open(s, req, addr, feedState{searching: searching, rights: s.rights(r), mayAct: s.mayAct(r), countsOnly: countsOnly})
	drawn := page.req
	drawn.Telling = req.Telling
	layout := layoutOf(r.Context(), &drawn, listwidth.Frame{}, nil)
	checkboxes := s.mayAct(r)
	in := s.gate.Still(r)
	stream := live.Stream{
		Filter:   page.req.Query.Filter,
		Dialect:  req.Query.Dialect,
		Addr:     addr,
		Archives: view.Archives(),
		After:    after,
		Anew:     r.URL.Query().Has("run") && r.URL.Query().Get("run") != s.runOf(&req),
		Rows: func(ctx context.Context, w io.Writer, snaps []archive.Snapshot, ms []archive.Message) error {
			v := view.At(snaps)
			l := listing.List{Rows: rows(v, ms, drawn, layout, v.Status().Gaps), Sourced: together, Checkboxes: checkboxes}
			acting.FillCheckboxes(v, ms, &l)
			l.Columns = columns(layout, &drawn)
			for i := range l.Rows {
				l.Rows[i].New = len(ms) <= 12 // many at once leave no time to fade in
			}
			return listing.LiveRows(l, page.links).Render(ctx, w)
		},
		Status: func(ctx context.Context) (live.Fragments, error) {
			if !in() {
				return live.Fragments{}, access.ErrLogin // the feed ends with the right to see it
			}
			if searching && !s.searching() {
				return live.Fragments{}, errSourcesFound
			}
			if req.Source != "" && !s.isOpen(&req) {
				return live.Fragments{}, sources.ErrNoSource
			}
			view.MarkWatched()
			return s.liveStatus(ctx, page)
		},
	}
	if req.Query.Dialect == nil {
		stream.Dialects = view.Dialects()
	}
	if together {
		stream.Text = func(at []uint64) string { return view.Text(at) }
	}
	if r.URL.Query().Get("slow") == "1" {
		stream.Interval = live.SlowInterval
	}
	if countsOnly {
		stream.Rows, stream.Interval = nil, live.SlowInterval
		stream.Filter, stream.Undecided = req.Query.FilterWithRange(), req.Damaged
	}
	return stream, page
}

// serveFlatFeed streams whole messages to a program.
func (s *Server) serveFlatFeed(w http.ResponseWriter, r *http.Request, req params.Request, after sources.Position) error {
	if s.cfg.NoExports {
		return errNoExports
	}
	if req.View.Now().Ahead(after) {
		return params.Invalid("after", "The parameter after names a message that has not arrived.")
	}
	_ = s.gate.Record(r, access.Entry{Event: access.EventExport, Outcome: "started", Path: r.URL.Path}) // it may last for days
	addr, in := clientOf(r), s.gate.Still(r)
	feed := api.FlatFeed{API: s.api, Request: req, After: after, Share: s.budget.Open(budget.Feed, addr), Allowed: func() error {
		if !in() {
			return access.ErrLogin
		}
		req.View.MarkWatched()
		return nil
	}}
	defer feed.Share.Release()
	return feedError(s.live.ServeFrames(w, r, addr, feed.Run))
}

func feedError(err error) error {
	if _, ok := errors.AsType[websocket.HandshakeError](err); ok {
		return errHandshake
	}
	return err
}

// liveParts holds what open live feeds show around their rows, so that any number
// of pages with the same address cost what one costs.
type liveParts struct {
	mu    sync.Mutex
	pages map[feedKey]*livePage // guarded by mu
	kept  int                   // guarded by mu; pages that wait for their next poll

	countsSlowly atomic.Bool // see liveCounts.busy
}

// feedKey is what a feed shows: sequence numbers mean nothing without their source.
type feedKey struct {
	source string
	params string // of the address
	zone   string // which a cookie may set
	// members tells the sources from those that the same address had before one was opened or closed.
	members string

	hidesLeft bool
	feedState
}

// feedState is what the status of a feed depends on, beside its URL.
type feedState struct {
	searching bool // when the feed began
	rights    source.Rights
	mayAct    bool
	// countsOnly is set for a list whose rows stand still.
	countsOnly bool
}

// livePage is the newest drawing for one address.
type livePage struct {
	key   feedKey
	req   params.Request
	links address.Links
	share *budget.Share // of what is drawn
	feeds int           // open with this address; guarded by liveParts.mu
	// expiry ends the wait for the next poll, which counts as a feed. It is guarded by liveParts.mu.
	expiry *time.Timer

	mu     sync.Mutex
	drawn  time.Time      // guarded by mu; zero before the first
	keys   time.Time      // guarded by mu; when the panel of names was drawn
	counts liveCounts     // guarded by mu
	status live.Fragments // guarded by mu
	bytes  int64          // guarded by mu; of the status, as the share has them
}

const (
	liveFor = 900 * time.Millisecond // how long a drawing serves: feeds ask once a second
	// hundreds of names: a browser has more to lay out than in the rows
	keysEvery = 3 * time.Second
)

// open is the page of what req asks for, for one more feed.
func (l *liveParts) open(s *Server, req params.Request, addr string, state feedState) *livePage {
	members := req.View.Text(slices.Repeat(sources.Position{1}, len(req.View.Archives())))
	key := feedKey{req.Source, req.State.Encode(), req.Location().String(), members, req.HidesLeft, state}
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.pages[key]
	if p == nil {
		if l.pages == nil {
			l.pages = make(map[feedKey]*livePage)
		}
		for _, other := range l.pages {
			if other.req.Query.Filter.String() == req.Query.Filter.String() {
				req.Query.Filter = other.req.Query.Filter // which the feeds share too
				break
			}
		}
		p = &livePage{
			key:   key,
			req:   req,
			links: s.links(&req),
			share: s.budget.Open(budget.Feed, addr),

			counts: liveCounts{count: countPart, now: s.cfg.Now, busy: &l.countsSlowly, onlyAfterChange: state.countsOnly},
		}
		l.pages[key] = p
	}
	p.feeds++
	return p
}

// close forgets the page with its last feed.
func (l *liveParts) close(p *livePage) {
	l.mu.Lock()
	p.feeds--
	isLast := p.feeds == 0
	if isLast {
		delete(l.pages, p.key)
		p.share.Release()
	}
	l.mu.Unlock()

	if isLast {
		p.counts.stop() // no other feed can reach p any more
	}
}

func (l *liveParts) len() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.pages)
}

// liveStatus draws the parts of the page around the rows, or returns a drawing
// of less than a second ago. Counts under a filter or of a facet's values come as
// often as they can be had cheaply.
func (s *Server) liveStatus(ctx context.Context, page *livePage) (live.Fragments, error) {
	now, req, links := s.cfg.Now(), page.req, page.links
	page.mu.Lock()
	defer page.mu.Unlock()
	if !page.drawn.IsZero() && now.Sub(page.drawn) < liveFor {
		return page.status, nil
	}
	st := page.status
	var buf bytes.Buffer
	v := req.View.Now()
	req.View = v   // that of a live feed has no messages
	hideLeft(&req) // the first messages may have left since the feed began
	frame := shell.Frame{
		Section: shell.SectionMessages, Links: links, Broker: v.Status(), Token: s.token, Now: now,
		NoFailures: s.failed.None(v), OpensExchanges: s.opensExchangesOf(v), Queues: s.cfg.Queues != nil,
		ListIsEmpty: v.Kept() == 0 && !req.Steps, HidesLeft: req.HidesLeft,
	}
	frame.Holds = acting.Holds(s.cfg.Actions, v, s.base)
	rights := shell.WithRights(ctx, page.key.rights)
	if page.key.mayAct {
		rights = shell.WithOperator(rights)
	}
	if err := shell.LiveStatus(frame).Render(rights, &buf); err != nil {
		return st, err
	}
	st.HTML, st.Loading = buf.String(), frame.Broker.InFirstRead()
	buf.Reset()
	if err := listing.Overview(s.overview(), links).Render(ctx, &buf); err != nil {
		return st, err
	}
	st.Sources = buf.String()
	partial := !req.Query.Filter.MatchesAll() || !req.From.IsZero() || req.Facet != "" || req.Find != "" || listsBody(&req)
	if !partial && (page.keys.IsZero() || now.Sub(page.keys) >= keysEvery) {
		if v.Kept() > 0 { // a copy starts empty, and its first names should come with its first rows
			page.keys = now
		}
		keys, _, err := drawNames(ctx, summary{Summary: sources.Summary{Names: v.AllNames()}}, req, links)
		if err != nil {
			return st, err
		}
		st.Keys = keys
	}
	counted, err := page.counts.update(ctx, req, s.parts.len())
	if err != nil {
		return st, err
	}
	counted.hasSidebar = counted.hasSidebar && partial
	if err := drawCounts(ctx, &st, counted, req, links); err != nil {
		return st, err
	}
	st = page.afford(st)
	page.status, page.drawn = st, now
	return st, nil
}

// drawCounts replaces those fragments that have new counts.
func drawCounts(ctx context.Context, st *live.Fragments, counted liveSummary, req params.Request, links address.Links) error {
	if !counted.hasTotal {
		return nil
	}

	p, err := drawParts(ctx, counted.kept, counted.summary, req, links)
	if err != nil {
		return err
	}
	if counted.hasChart {
		st.Chart = p.Chart
	}

	st.Total = p.Total
	if !counted.totalAsOf.IsZero() {
		st.Total += " <span>" + listing.AsOf(counted.totalAsOf, links) + "</span>"
	} else if !counted.matchesAsOf.IsZero() {
		st.Total += " <span>chart and names " + listing.AsOf(counted.matchesAsOf, links) + "</span>"
	}

	if counted.hasSidebar {
		st.Keys, st.Facet, err = drawNames(ctx, counted.summary, req, links)
	}
	return err
}

// afford takes what st is larger than the status before from the budget. Where that has too little,
// the names and counts on the pages stay as they are. The caller has locked p.
func (p *livePage) afford(st live.Fragments) live.Fragments {
	n := int64(len(st.HTML) + len(st.Sources) + len(st.Keys) + len(st.Chart) + len(st.Facet) + len(st.Total))
	if n > p.bytes && !p.share.TryGrow(n-p.bytes) {
		st = live.Fragments{HTML: st.HTML, Loading: st.Loading}
		n = 0
	}
	if n < p.bytes {
		p.share.Shrink(p.bytes - n)
	}
	p.bytes = n
	return st
}
