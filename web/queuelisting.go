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

// queueListing is one answer of the management API. It is not changed once it is shared.
type queueListing struct {
	source.DeadLetters
	err            error
	taken, expires time.Time
}

// sharedListing keeps open pages from each asking the broker.
type sharedListing struct {
	refreshing chan struct{} // has a token while the broker is asked
	latest     atomic.Pointer[queueListing]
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
	if r.Header.Get("Headerglass-Refresh") == "1" {
		list = s.recentListing
	}
	found := list(r.Context())

	p.All = &found.DeadLetters
	p.Taken = found.taken
	p.SourceOf = s.cfg.Overview.SourceOf
	if _, listed := found.Others[p.In]; p.In != "" && !listed && found.err == nil {
		_, err = lister.List(r.Context(), p.Find) // tells an unknown virtual host from an empty one
		return err
	}
	return found.err
}

func (s *Server) recentListing(ctx context.Context) *queueListing {
	if latest := s.listing.latest.Load(); latest != nil && s.cfg.Now().Before(latest.expires) {
		return latest
	}
	return s.freshListing(ctx)
}

// freshListing asks the broker, or shares the listing that is in flight. A listing can take megabytes, which the
// budget does not cover for a paused request, so only one is made at a time.
func (s *Server) freshListing(ctx context.Context) *queueListing {
	before := s.listing.latest.Load()
	select {
	case s.listing.refreshing <- struct{}{}:
		defer func() { <-s.listing.refreshing }()
	case <-ctx.Done():
		return &queueListing{err: ctx.Err()}
	}
	if latest := s.listing.latest.Load(); latest != before {
		return latest
	}

	found := &queueListing{taken: s.cfg.Now()}
	found.DeadLetters, found.err = s.cfg.Overview.DeadLetters(ctx)

	now := s.cfg.Now()
	rest := listingAge
	if found.err == nil {
		rest = max(rest, listingRest*now.Sub(found.taken))
	}
	found.expires = now.Add(rest)

	if ctx.Err() == nil {
		s.listing.latest.Store(found)
	}
	return found
}
