package web

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/queues"
)

const (
	// Open pages share a listing for listingAge, or for listingRest times as long as the broker took over it.
	listingAge  = 3 * time.Second
	listingRest = 10
)

// brokerListing is one answer of the management API. It is not changed once it is shared.
type brokerListing[T any] struct {
	found          T
	err            error
	taken, expires time.Time
}

type queueListing = brokerListing[source.DeadLetters]

// sharedListing keeps open pages from each asking the broker.
type sharedListing[T any] struct {
	refreshing chan struct{} // has a token while the broker is asked
	latest     atomic.Pointer[brokerListing[T]]
}

// listQueues adds the queues to p. With an error, it adds what is known.
func (s *Server) listQueues(r *http.Request, lister QueueLister, p *queues.Page) (err error) {
	if why := s.whyNoManagement(r.Context()); why != nil {
		p.Unlisted = true
		p.WhyUnlisted = sentence(why)
		p.ListRemedy = s.cfg.Remedies.Queues
		return nil
	}
	if s.cfg.Overview == nil {
		p.Taken = s.cfg.Now()
		p.Queues, err = lister.List(r.Context(), p.Find)
		return err
	}

	list := s.freshListing
	if isRefresh(r) {
		list = s.recentListing
	}
	listed := list(r.Context())

	p.All = &listed.found
	p.Taken = listed.taken
	p.SourceOf = s.cfg.Overview.SourceOf
	if _, hasQueues := p.All.Others[p.In]; p.In != "" && !hasQueues && listed.err == nil {
		_, err = lister.List(r.Context(), p.Find) // tells an unknown virtual host from an empty one
		return err
	}
	return listed.err
}

// listExchanges adds the exchanges to p, where they can be opened.
func (s *Server) listExchanges(r *http.Request, p *queues.Page) {
	if s.cfg.Pick == nil || p.All == nil {
		return
	}

	list := s.exchanges.fresh
	if isRefresh(r) {
		list = s.exchanges.recent
	}
	listed := list(r.Context(), s.cfg.Now, s.cfg.Pick.Exchanges)

	p.Exchanges = listed.found
	if listed.err != nil {
		p.WhyNoExchanges = sentence(listed.err)
	}
}

// isRefresh reports whether an open page asks by itself.
func isRefresh(r *http.Request) bool { return r.Header.Get("Headerglass-Refresh") == "1" }

func (s *Server) recentListing(ctx context.Context) *queueListing {
	return s.listing.recent(ctx, s.cfg.Now, s.cfg.Overview.DeadLetters)
}

func (s *Server) freshListing(ctx context.Context) *queueListing {
	return s.listing.fresh(ctx, s.cfg.Now, s.cfg.Overview.DeadLetters)
}

func (l *sharedListing[T]) recent(ctx context.Context, now func() time.Time, ask func(context.Context) (T, error)) *brokerListing[T] {
	if latest := l.latest.Load(); latest != nil && now().Before(latest.expires) {
		return latest
	}
	return l.fresh(ctx, now, ask)
}

// fresh asks the broker, or shares the listing that is in flight. A listing can take megabytes, which the
// budget does not cover for a paused request, so only one is made at a time.
func (l *sharedListing[T]) fresh(ctx context.Context, now func() time.Time, ask func(context.Context) (T, error)) *brokerListing[T] {
	before := l.latest.Load()
	select {
	case l.refreshing <- struct{}{}:
		defer func() { <-l.refreshing }()
	case <-ctx.Done():
		return &brokerListing[T]{err: ctx.Err()}
	}
	if latest := l.latest.Load(); latest != before {
		return latest
	}

	listed := &brokerListing[T]{taken: now()}
	listed.found, listed.err = ask(ctx)

	answered := now()
	rest := listingAge
	if listed.err == nil {
		rest = max(rest, listingRest*answered.Sub(listed.taken))
	}
	listed.expires = answered.Add(rest)

	if ctx.Err() == nil {
		l.latest.Store(listed)
	}
	return listed
}
