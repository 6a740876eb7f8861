package web

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// parsePage parses a request for a page. A backlog arrives all at once, so its pages show when
// its messages failed, unless the URL chooses a clock or a time of receipt.
func (s *Server) parsePage(r *http.Request) (params.Request, error) {
	req, err := s.parseWithDefaults(r)
	expired := errors.Is(err, params.ErrCursorExpired)
	resorted := errors.Is(err, params.ErrOtherList) || req.HasUnusedToken() // as by two quick clicks
	if !expired && !resorted {
		return req, err
	}

	first := r.Clone(r.Context())
	first.URL.RawQuery = withoutCursors(r.URL.Query()).Encode()
	req, err = s.parseWithDefaults(first)
	req.Rewound = expired
	return req, err
}

func (s *Server) parseWithDefaults(r *http.Request) (params.Request, error) {
	r, req, err := s.parseTyped(r)
	values := r.URL.Query()
	_, isAge := spelled.Duration(cmp.Or(values.Get("last"), values.Get("from")))
	if err != nil || req.Clock != "" || (!req.From.IsZero() && !isAge) || !req.To.IsZero() || req.Steps {
		return req, err
	}
	if r.Header.Get(clockHeader) == address.ClockReceived {
		return req, nil // the list beside it was rendered before the backlog had arrived
	}
	backlog := req.View.Backlog()
	if !backlog.Failed && !backlog.Old && req.Cause == "" {
		return req, nil
	}
	values.Set("time", address.ClockEvent)
	if len(req.Columns) == 0 && req.Cause != "" {
		values.Set("cols", strings.Join(backlog.Columns, ","))
	}
	withDefaults := r.Clone(r.Context())
	withDefaults.URL.RawQuery = values.Encode()
	return s.params.ParseAnyFilter(withDefaults)
}

// firstPage returns where a browser that asks for the bare list is better off, or "".
func (s *Server) firstPage(r *http.Request, req *params.Request) string {
	links := address.Links{Base: s.base, Source: req.Source, Scope: req.Scope}
	switch {
	case r.URL.RawQuery != "" || !strings.Contains(r.Header.Get("Accept"), "text/html"):
	case s.cfg.Pick != nil && len(s.sources.Names()) == 0 && s.cfg.Overview != nil:
		return links.DeadLetters(false)
	case s.cfg.Pick != nil && len(s.sources.Names()) == 0:
		return links.Queues()
	case s.cfg.FirstMessages != "" && req.Source == "":
		return links.OfSource(s.cfg.FirstMessages)
	case s.cfg.OfDeadLetters && req.Source == "", readsFailures(req.View):
		return links.Failures()
	}
	return ""
}

// readsFailures is false for a file or a stream, which opens on its list.
func readsFailures(v sources.View) bool {
	backlog := v.Backlog()
	return backlog.Failed && !backlog.Replayed
}

// pageAfterOpening returns the URL that shows a source that has just been opened. Normally its messages choose the
// first page. But they come late over a slow link, and a queue without statistics is first watched for a worker
// that polls. A queue that was listed as a dead-letter queue then opens on Failures.
func (s *Server) pageAfterOpening(ctx context.Context, name string, holdsDeadLetters bool) string {
	s.awaitFirstMessages(ctx, name)

	links := address.Links{Base: s.base, Source: name}
	view, err := s.sources.View().Alone(name)
	if err != nil || !holdsDeadLetters || view.Kept() > 0 {
		return links.Latest()
	}

	status := view.Status()
	if status.Loading() || (status.Following != nil && status.Following.Waiting) {
		return links.Failures()
	}
	return links.Latest()
}

// awaitFirstMessages gives a source that has just started a moment to show what its first page is.
func (s *Server) awaitFirstMessages(ctx context.Context, name string) {
	const enough = 100
	awaitBriefly(ctx, func() bool {
		v, err := s.sources.View().Alone(name)
		return err != nil || v.Kept() >= enough || !v.Status().Loading()
	})
}

// awaitRelease gives the sources a moment to requeue. A page that does not update itself would offer the release again.
func awaitRelease(ctx context.Context, set *sources.Set, name string) {
	awaitBriefly(ctx, func() bool {
		v := set.View()
		if alone, err := v.Alone(name); err == nil {
			v = alone
		}
		return v.Status().Held == 0
	})
}

func awaitBriefly(ctx context.Context, done func() bool) {
	ctx, cancel := context.WithTimeout(ctx, 1500*time.Millisecond)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !done() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}
