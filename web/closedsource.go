package web

import (
	"context"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// resumablePath matches the pages of a source that a user returns to after opening it again.
var resumablePath = regexp.MustCompile(`^/(m/\d+|failures|kinds|actions)?$`)

// pageOfSource returns a path and query below a source's URL as they can follow its opening. It returns "" for the
// source's first page, and for anything that is not one of its pages: a form may hold any text.
func pageOfSource(given string) string {
	path, query, _ := strings.Cut(given, "?")
	values, err := url.ParseQuery(query)
	if err != nil || !resumablePath.MatchString(path) {
		return ""
	}

	if query = withoutCursors(values).Encode(); query != "" {
		return path + "?" + query
	}
	return strings.TrimSuffix(path, "/")
}

// isSearch reports whether a result of pageOfSource has a filter, or is for several queues.
func isSearch(page string) bool {
	_, query, _ := strings.Cut(page, "?")
	values, _ := url.ParseQuery(query)
	places, _ := address.ParsePlaces(values)
	return values.Has("q") || values.Has("filter") || len(places) > 1
}

// isOpen reports whether the one source of req has not been closed since req was parsed.
func (s *Server) isOpen(req *params.Request) bool {
	now, err := s.sources.Of(req.Source)
	return err == nil && now.Ordinal() == req.View.Ordinal()
}

// markWatched keeps the source that a URL names from being closed for another.
func (s *Server) markWatched(r *http.Request) {
	if name := chi.URLParam(r, "source"); name != "" {
		if view, err := s.sources.Of(name); err == nil {
			view.MarkWatched()
		}
	}
}

// offerToOpen returns the page for a link to a source that is not open, or nil if no source can be opened.
// It leads to the dialog, because following a link must not read a queue.
func (s *Server) offerToOpen(r *http.Request) *kit.Problem {
	name := chi.URLParam(r, "source")
	if s.cfg.Pick == nil || name == "" || name != sources.Name(name) {
		return nil
	}

	links := address.Links{Base: s.base}
	offer := &kit.Problem{
		Title:  name + " is not open",
		Msg:    "It was closed, or headerglass has restarted.",
		Action: "Choose a queue",
		URL:    links.Queues(),
	}

	_, below, _ := strings.Cut(r.URL.RequestURI(), address.PathSource+name+"/")
	then := pageOfSource("/" + below)

	found := s.queuesOfSource(r.Context(), name)
	if len(found) > 0 && sources.Name(found[0].Name) != name {
		offer.Title = sources.WithoutSuffix(name) + " is not open"
	}

	switch {
	case len(found) == 0:
		offer.Msg = "The broker lists no queue of this name."
	case len(found) == 1:
		offer.Action = "Open " + kit.VisibleText([]byte(found[0].Name)) + "…"
		offer.URL = links.QueuesIn(found[0].VHost, "look", found[0].Name, "then", then)
	case found[0].Name == found[1].Name:
		offer.Hint = "Several virtual hosts have a queue of this name."
		offer.URL = links.QueuesIn("", "name", found[0].Name, "then", then)
	}
	return offer
}

// queuesOfSource returns the queues that a source's name can stand for. The name has lost the virtual host and
// any special characters, and nothing is remembered across a restart, so they are looked up at the broker.
func (s *Server) queuesOfSource(ctx context.Context, name string) []source.QueueInVHost {
	guess := []source.QueueInVHost{{Queue: source.Queue{Name: name}}}
	if s.cfg.Overview == nil || s.whyNoManagement(ctx) != nil {
		return guess
	}

	respond.Pause(ctx)
	listed := s.recentListing(ctx)
	if err := respond.Resume(ctx); err != nil {
		return guess
	}

	all := slices.Clone(listed.found.Rest)
	for _, q := range listed.found.Queues {
		all = append(all, source.QueueInVHost{Queue: q.Queue, VHost: q.VHost})
	}
	if len(all) == 0 && listed.err != nil {
		return guess
	}

	stem := sources.WithoutSuffix(name)
	return slices.DeleteFunc(all, func(q source.QueueInVHost) bool {
		derived := sources.Name(q.Name)
		return derived != name && derived != stem
	})
}
