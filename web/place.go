package web

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

// Reach is the part of a broker whose queues the page lists.
type Reach struct {
	// Hosts are as in source.Place. VHost is empty for every virtual host that the broker's user may read.
	Hosts, VHost string
	// Cluster asks the broker for its cluster's name. Its error is a plain sentence.
	Cluster func(context.Context) (string, error)
}

// listsVHosts reports whether the page covers several virtual hosts, even if the open queues are all in one.
func (s *Server) listsVHosts() bool {
	if s.cfg.Reach == nil || s.cfg.Reach.VHost != "" {
		return false
	}
	if listed := s.listing.latest.Load(); listed != nil && len(listed.found.Others) > 0 {
		return len(listed.found.Others) > 1
	}

	// A link has opened the queue, and nobody has seen the list yet.
	return slices.ContainsFunc(s.sources.All(), func(one sources.Source) bool { return cmp.Or(one.Place.VHost, "/") != "/" })
}

// placedLink is a request for a link that names its queues.
type placedLink struct {
	// source is the name in its path, which may be another queue's by now. page is the path below that.
	source, page string
	// values lack the places.
	values url.Values
	queues []linkedQueue
}

// linkedQueue is a place, and the open source that fits it best.
type linkedQueue struct {
	source.Place
	// named is what the link's filter calls its source, if that compares $source.
	named  string
	source string
	match  source.BrokerMatch
	// unconfirmed says that the source has not reached its broker, which may be another cluster.
	unconfirmed bool
}

func (q *linkedQueue) isOpen() bool { return q.match.Same() && !q.unconfirmed }

// followPlaces serves a link that names its queues only if those are what the page would show. Otherwise it redirects to
// them, or says why it cannot. Every other request goes by the name in its path.
func (s *Server) followPlaces(next handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if !strings.Contains(r.URL.RawQuery, address.PlaceParameter+"=") {
			return next(w, r)
		}

		link, err := s.readPlacedLink(r)
		if err != nil {
			return err
		}
		if len(link.queues) == 0 || (link.page == address.PathActions && link.values.Has("id")) { // see serveJob
			return next(w, r)
		}

		if err := s.locate(r.Context(), link.queues); err != nil {
			return err
		}
		to, err := s.destination(r.Context(), link)
		switch {
		case err != nil:
			return err
		case to == "":
			return next(w, r)
		case params.WantsPart(r): // the list beside the message is of another queue
			w.Header().Set(loadHeader, to)
			http.Error(w, "This list is out of date. Load the page again.", http.StatusConflict)
			return nil
		}

		http.Redirect(w, r, to, http.StatusFound) // #nosec G710 -- a path of this site
		return nil
	}
}

func (s *Server) readPlacedLink(r *http.Request) (*placedLink, error) {
	link := &placedLink{source: chi.URLParam(r, "source"), page: r.URL.Path, values: r.URL.Query()}
	if link.source != "" {
		_, below, _ := strings.Cut(strings.TrimPrefix(link.page, address.PathSource), "/")
		link.page = "/" + below
	}

	places, ok := address.ParsePlaces(link.values)
	if !ok {
		return nil, params.Invalid(address.PlaceParameter, "The queue in this link is truncated or changed.")
	}
	link.values.Del(address.PlaceParameter)

	// The rows of an open list stay valid when their source fails over to a node that tells another name.
	run, _, _ := strings.Cut(r.Header.Get(runHeader), "~")
	named := strings.Split(link.values.Get(address.NamedParameter), ",")
	link.values.Del(address.NamedParameter)

	for i, place := range places {
		q := linkedQueue{Place: place}
		if run == s.run {
			q.Cluster = ""
		}
		if i < len(named) {
			q.named = named[i]
		}
		link.queues = append(link.queues, q)
	}
	return link, nil
}

// locate finds the source of each queue. Just after a start, it gives them a moment to connect.
func (s *Server) locate(ctx context.Context, queues []linkedQueue) error {
	settled := func() bool {
		all := s.sources.View()
		waits := false
		for i := range queues {
			q := &queues[i]
			q.source, q.match = all.SourceAt(q.Place)
			q.unconfirmed = false

			if one, err := all.Alone(q.source); err == nil && q.match.Same() {
				status := one.Status()
				q.unconfirmed = q.Cluster != "" && status.Cluster == ""
			}
			waits = waits || (!q.isOpen() && s.isStarting(all))
		}
		return !waits
	}
	if settled() {
		return nil
	}

	respond.Pause(ctx)
	awaitBriefly(ctx, settled)
	return respond.Resume(ctx)
}

// isStarting reports whether a source may be about to appear, or to learn its cluster's name.
func (s *Server) isStarting(all sources.View) bool {
	connects := func(one sources.Named) bool { return one.Product == "" && one.URL != "" && one.Error == "" }
	return (s.cfg.Searching != nil && s.cfg.Searching()) || slices.ContainsFunc(all.Statuses(), connects)
}

// destination returns the URL that shows the queues of a link, or "" if the link's own does.
func (s *Server) destination(ctx context.Context, link *placedLink) (string, error) {
	var names []string
	for _, q := range link.queues {
		if !q.isOpen() {
			return "", s.explainPlaces(ctx, link)
		}
		names = append(names, q.source)
	}

	renamed := link.renameSources()
	shows, err := s.showsOnly(ctx, link, link.source, names)
	if err != nil || (shows && !renamed) {
		return "", err
	}

	switch {
	case shows:
		return link.urlAt(s.prefixOf(link.source), link.queues...), nil
	case len(names) == 1:
		return link.urlAt(s.prefixOf(names[0]), link.queues...), nil
	}

	all := s.nameOfAll()
	if shows, err = s.showsOnly(ctx, link, all, names); shows || err != nil {
		return link.urlAt(s.prefixOf(all), link.queues...), err
	}
	if link.values.Get("cause") != "" { // no filter narrows the head of a cause's page, or its Redrive
		return "", s.explainPlaces(ctx, link)
	}

	link.values.Set("q", query.Conjoin(link.values.Get("q"), "$source IN ('"+strings.Join(names, "', '")+"')"))
	return link.urlAt(s.prefixOf(all)), nil
}

// renameSources makes a filter on $source mean the queues that it did, and reports whether that has changed it.
func (l *placedLink) renameSources() bool {
	names := map[string]string{}
	for i := range l.queues {
		if q := &l.queues[i]; q.named != "" {
			names[q.named] = q.source
			q.named = q.source
		}
	}

	filter := query.RenameSources(l.values.Get("q"), names)
	if filter == l.values.Get("q") {
		return false
	}

	l.values.Set("q", filter)
	return true
}

// showsOnly reports whether a link's page, below the name of a source, has these sources and nothing of others.
func (s *Server) showsOnly(ctx context.Context, link *placedLink, below string, names []string) (bool, error) {
	req, err := s.params.SelectSource(below, address.State{})
	if errors.Is(err, sources.ErrNoSource) {
		return false, nil
	}

	shown := req.View.SourceNames()
	isMissing := func(name string) bool { return !slices.Contains(shown, name) }
	isOther := func(name string) bool {
		return !slices.Contains(names, name) && s.sources.LinkedPlace(name) != source.Place{}
	}

	cause := link.values.Get("cause")
	switch {
	case slices.ContainsFunc(names, isMissing):
		return false, nil
	case link.page != address.PathList && len(names) == 1: // the number of a message needs its source
		return !req.Together, nil
	case !slices.ContainsFunc(shown, isOther):
		return true, nil
	case cause == "" || req.View.Status().Loading():
		return false, nil
	}

	holding, err := holdingCause(ctx, &req, cause, link.values.Get("left") == "1")
	return !slices.ContainsFunc(holding, isOther), err
}

// holdingCause returns the sources whose messages the page of a cause counts.
func holdingCause(ctx context.Context, req *params.Request, cause string, withLeft bool) ([]string, error) {
	q, err := sources.QueryText{Cause: cause, WithLeft: withLeft}.Compile()
	if err != nil {
		return nil, params.Invalid("cause", "The parameter cause is not valid.")
	}
	q.Dialect = req.Query.Dialect

	if q.Filter, err = req.View.CountingOnce(q.Filter); err != nil {
		return nil, err
	}
	return req.View.Holding(ctx, q, failuresTime)
}

// nameOfAll is what the path of all sources has in place of a name.
func (s *Server) nameOfAll() string {
	if s.primaryName() != "" {
		return address.AllSources
	}
	return ""
}

// prefixOf is what the URLs of a source's pages begin with.
func (s *Server) prefixOf(name string) string {
	if name == "" || name == s.primaryName() || !s.sources.Several() {
		return s.base
	}
	return s.base + address.PathSource + name
}

// urlAt is the link's page below a prefix, for these queues. Cursors are left out, since they are numbers of another source.
func (l *placedLink) urlAt(prefix string, queues ...linkedQueue) string {
	link := prefix + (&url.URL{Path: l.page}).EscapedPath()
	if parameters := withoutCursors(l.values).Encode(); parameters != "" {
		link += "?" + parameters
	}

	var places []source.Place
	var named []string
	for _, q := range queues {
		places = append(places, q.Place)
		named = append(named, q.named)
	}
	if strings.Join(named, "") != "" {
		link = address.WithParameter(link, address.NamedParameter, strings.Join(named, ","))
	}
	return address.WithPlaces(link, places...)
}
