package web

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/a-h/templ"
	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/views/queues"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	// A search waits for the broker's queues for unopenedWait. The request goes on for unopenedTimeout, for the next search.
	unopenedWait    = 1500 * time.Millisecond
	unopenedTimeout = 30 * time.Second
	// maxChoiceForm is enough for the longest names of all queues that are offered at a time.
	maxChoiceForm = 256 << 10
)

// searchesAllQueues reports whether a list could be taken for a search of the whole broker.
func (s *Server) searchesAllQueues(r *http.Request, req *params.Request) bool {
	ofAll := req.Together || chi.URLParam(r, "source") == address.AllSources
	return ofAll && s.cfg.Overview != nil && req.Q != "" && req.FilterErr == nil && req.Cause == ""
}

// leftOut returns what a search of all queues has not covered, or nil for any other list.
func (s *Server) leftOut(r *http.Request, req *params.Request) (*listing.LeftOut, error) {
	if !s.searchesAllQueues(r, req) {
		return nil, nil
	}

	respond.Pause(r.Context())
	found := make(chan listing.LeftOut, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), unopenedTimeout)
		defer cancel()
		found <- s.askLeftOut(ctx)
	}()

	left := listing.LeftOut{Unknown: true}
	select {
	case left = <-found:
	case <-time.After(unopenedWait):
	case <-r.Context().Done():
	}
	if err := respond.Resume(r.Context()); err != nil {
		return nil, err
	}

	left.Picks = s.cfg.Pick != nil
	left.SeveralVHosts = s.listsVHosts()
	left.InPart = searchedInPart(req)
	return &left, nil
}

func (s *Server) askLeftOut(ctx context.Context) listing.LeftOut {
	unopened, err := s.unopened(ctx, s.recentListing, false)
	return listing.LeftOut{Unopened: unopened, Unknown: err != nil}
}

// readsForSearch reports whether a queue that was chosen for a search will soon have more messages.
func (s *Server) readsForSearch(v sources.View) bool {
	if s.cfg.Pick == nil {
		return false
	}

	chosen := s.cfg.Pick.Rules().Searched
	return slices.ContainsFunc(v.Statuses(), func(one sources.Named) bool {
		return one.Mode == source.Peek && one.Loading() && slices.Contains(chosen, one.Name)
	})
}

// withoutSource returns the queues that have messages and no source: those with waiting messages, and the others.
func (s *Server) withoutSource(
	ctx context.Context, list func(context.Context) *queueListing,
) (waiting, unreadable []source.DeadLetterQueue, err error) {
	if err := s.whyNoManagement(ctx); err != nil {
		return nil, nil, err
	}
	listed := list(ctx)
	if listed.err != nil && len(listed.found.Others) == 0 { // with queues, only their routing is unknown
		return nil, nil, listed.err
	}

	isOpen := func(q source.DeadLetterQueue) bool { return s.cfg.Overview.SourceOf(q.VHost, q.Name) != "" }
	return slices.DeleteFunc(listed.found.Waiting(), isOpen), slices.DeleteFunc(listed.found.Unreadable(), isOpen), nil
}

func (s *Server) unopened(ctx context.Context, list func(context.Context) *queueListing, checkEach bool) (source.Unopened, error) {
	waiting, unreadable, err := s.withoutSource(ctx, list)
	if err != nil || s.cfg.Pick == nil {
		return source.Unopened{Closed: len(waiting), Unnamed: len(unreadable)}, err
	}

	var found, others source.Unopened
	if len(waiting) > 0 {
		found, err = s.cfg.Overview.Unopened(ctx, waiting, checkEach)
	}
	if len(unreadable) > 0 && err == nil { // only those that the user may read are named
		others, err = s.cfg.Overview.Unopened(ctx, unreadable, false)
	}

	found.Unreadable = slices.Concat(others.Asking, others.Free)
	found.Unnamed = len(unreadable) - len(found.Unreadable)
	return found, err
}

// serveUnopened offers the queues that a search has left out.
func (s *Server) serveUnopened(w http.ResponseWriter, r *http.Request) error {
	if s.cfg.Overview == nil {
		return errNoQueues
	}
	if s.cfg.Pick == nil {
		return errNoPick
	}
	respond.PauseWithoutMessages(r.Context())
	return s.unopenedPage(w, r, nil)
}

// unopenedPage needs a paused request. failed is why the last choice was not read, or nil.
func (s *Server) unopenedPage(w http.ResponseWriter, r *http.Request, failed error) error {
	found, unlisted := s.unopened(r.Context(), s.freshListing, true)
	if err := respond.Resume(r.Context()); err != nil {
		return err
	}
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}

	frame := s.frame(&req)
	frame.Title = queues.ChoiceTitle
	choice := queues.Choice{Unopened: found, InPart: searchedInPart(&req), Unlisted: unlisted != nil, SeveralVHosts: s.listsVHosts()}
	if failed == nil {
		failed = unlisted
	}
	if failed == nil {
		return s.render(w, r, http.StatusOK, queues.ChoiceDocument(frame, choice))
	}
	return &shownError{&sentenceError{errPick, sentence(failed)}, func(f failure) (templ.Component, error) {
		choice.Error = f.Msg
		return queues.ChoiceDocument(frame, choice), nil
	}}
}

// serveReadOnce reads the chosen queues, and leads back to the search. That names those which need consent by now.
func (s *Server) serveReadOnce(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, maxChoiceForm)
	if err := r.ParseForm(); err != nil {
		return params.Invalid("form", "The form data is not valid.")
	}
	if s.cfg.Pick == nil || s.cfg.Overview == nil {
		return errNoPick
	}
	if !s.isToken(r.PostForm.Get("token")) {
		return errToken
	}
	req, err := s.params.ParseAnyFilter(r)
	if err != nil {
		return err
	}

	audit := &gate.Of(r.Context()).Entry
	audit.Event = access.EventSource
	audit.Step = "search"

	respond.PauseWithoutMessages(r.Context())
	if err := s.readOnce(r.Context(), r.PostForm["queue"], r.PostForm["again"], searchedInPart(&req)); err != nil {
		return s.unopenedPage(w, r, err)
	}
	awaitBriefly(r.Context(), func() bool { return !s.sources.View().Status().Loading() })

	req, err = s.params.ParseAnyFilter(r) // now there may be others beside the primary source
	if err != nil {
		return err
	}
	http.Redirect(w, r, s.links(&req).MessageList(), http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

// readOnce takes only names from the form. All else is as the broker tells it now.
func (s *Server) readOnce(ctx context.Context, chosen, again []string, inPart []source.SearchedInPart) error {
	if len(chosen)+len(again) == 0 {
		return errors.New("choose at least one queue")
	}
	waiting, _, err := s.withoutSource(ctx, s.freshListing)
	if err != nil {
		return err
	}

	var listed []source.DeadLetterQueue
	var names []string
	for _, q := range waiting {
		if slices.Contains(chosen, queues.ChoiceValue(q)) {
			listed = append(listed, q)
			names = append(names, q.Name)
		}
	}
	for _, one := range inPart {
		if one.Rereadable && slices.Contains(again, one.Name) {
			_ = s.sources.LookOn(one.Name) // a double click was first; otherwise the search names the queue again
			names = append(names, one.Name)
		}
	}

	gate.Of(ctx).Entry.Source = strings.Join(names, ", ")
	return s.cfg.Overview.ReadOnce(ctx, listed)
}

// messageSearch returns the URL that searches all queues for a text.
func (s *Server) messageSearch(text string) string {
	links := address.Links{Base: s.base}
	if s.primaryName() != "" {
		links.Scope = address.BesidePrimary
	}
	return links.Listing() + "?" + url.Values{"q": {text}, "typed": {address.TypedAny}}.Encode()
}
