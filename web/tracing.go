package web

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/shell"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/respond"
)

var errTracing = errors.New("web: tracing was not switched")

// tracingNotice is nil if nobody can switch tracing here, so that pages need not report that they are open.
func (s *Server) tracingNotice() *shell.Tracing {
	if s.cfg.Tracing == nil || (!s.cfg.Private && s.cfg.Actions == nil) {
		return nil
	}
	return &shell.Tracing{VHosts: s.cfg.Tracing.TracedVHosts()}
}

// KeepTracing switches off the tracing that a page has switched on: after the last page has closed, and when ctx is
// done or stop is called. stop waits for that.
func (s *Server) KeepTracing(ctx context.Context) (stop func()) {
	var keeping sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	if s.cfg.Tracing != nil {
		keeping.Go(func() { s.tracing.Run(ctx) })
	}

	return func() {
		cancel()
		keeping.Wait()
	}
}

// serveTracingNotice takes a page's report that it is open or has closed, and returns the line that it should show.
func (s *Server) serveTracingNotice(w http.ResponseWriter, r *http.Request) error {
	noStore(w.Header())
	notice := s.tracingNotice()
	if notice == nil {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}

	if query := r.URL.Query(); query.Has("closed") {
		s.tracing.Pages.Closed(query.Get("page"))
	} else {
		s.tracing.Pages.Open(query.Get("page"))
	}

	frame := shell.Frame{Links: address.Links{Base: s.base}, Token: s.token, Tracing: notice}
	return s.render(w, r, http.StatusOK, shell.TracingNotice(frame))
}

// serveTracingSwitch switches tracing on or off, and leads back to the page that asked.
func (s *Server) serveTracingSwitch(w http.ResponseWriter, r *http.Request) error {
	if !s.rights(r).Trace {
		return errNoActions
	}

	r.Body = http.MaxBytesReader(w, r.Body, 16<<10)
	if err := r.ParseForm(); err != nil {
		return params.Invalid("form", "The form data is not valid.")
	}
	if !s.isToken(r.PostForm.Get("token")) {
		return errToken
	}
	if s.cfg.Tracing == nil {
		return &sentenceError{errTracing, "No source of this page reads from a broker."}
	}

	var err error
	switch source.PeekAction(r.PostForm.Get("do")) {
	case source.TraceOn:
		err = s.startTracing(r)
	case source.TraceOff:
		respond.PauseWithoutMessages(r.Context())
		err = asTracingError(s.tracing.Stop(r.Context(), gate.Entry(r, access.Entry{})))
	default:
		err = params.Invalid("form", "The form data is not valid.")
	}
	if err != nil {
		return err
	}

	http.Redirect(w, r, s.referringURL(r), http.StatusSeeOther) // #nosec G710 -- a path of this site
	return nil
}

func (s *Server) startTracing(r *http.Request) error {
	view, err := s.params.View(r)
	if name := r.PostForm.Get("source"); name != "" {
		view, err = s.sources.Of(name)
	}
	if err != nil {
		return err
	}

	name, single := view.Single()
	if !single {
		return &sentenceError{errTracing, "Choose one source."}
	}
	who := gate.Entry(r, access.Entry{Source: name, VHost: view.Status().VHost})

	respond.PauseWithoutMessages(r.Context())
	return asTracingError(s.tracing.Start(r.Context(), who))
}

func asTracingError(err error) error {
	if err == nil || errors.Is(err, access.ErrAudit) {
		return err
	}
	return &sentenceError{errTracing, sentence(err)}
}

// referringURL returns the page that has sent a form. The form itself cannot say that, since scripts change a page's
// URL, and one notice serves all pages.
func (s *Server) referringURL(r *http.Request) string {
	referrer := s.pathOfSite(r.Referer())
	if strings.HasSuffix(referrer, address.PathTracing) { // the page of an earlier refusal
		referrer = ""
	}
	return cmp.Or(referrer, address.Links{Base: s.base, Source: r.PostForm.Get("source")}.MessageList())
}
