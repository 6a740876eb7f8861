package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/a-h/templ"
	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/views/kit"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/conversation"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/pasted"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/live"
	"github.com/headerglass/headerglass/web/sources"
)

var (
	errHandshake    = errors.New("web: broken websocket handshake")
	errNoHeaders    = errors.New("web: message has no headers property")
	errBodyPrefix   = errors.New("web: only a prefix of the body was kept")
	errBodyRedacted = errors.New("web: the body was redacted")
	errHeaderPrefix = errors.New("web: only a prefix of the content header was kept")
	errStaleCopy    = errors.New("web: a part of a message that was read again")
	errMethod       = errors.New("web: method not allowed")
	errNoExports    = errors.New("web: exports are switched off")
	errURLTooLong   = errors.New("web: request target too long")
	errHost         = errors.New("web: host not allowed")
	errNotWebsocket = errors.New("web: not a websocket handshake")
	errOrigin       = errors.New("web: foreign origin")
	errForeign      = errors.New("web: fetched by another site")
	errNotAlike     = errors.New("web: no message alike")
	errNoQueues     = errors.New("web: nobody can be asked which queues there are")
	errNoPick       = errors.New("web: nothing can be opened from the page")
	errToken        = errors.New("web: a form of another page")
	errPick         = errors.New("web: a source that cannot be opened")
	errPanic        = errors.New("web: panic in a handler")

	// What is turned away before the login, for its method.
	errNowhere    = fmt.Errorf("%w to send to", params.ErrNoPage)
	errFormMethod = fmt.Errorf("%w, POST is", errMethod)
)

// sentenceError says for itself what it means to the reader. Its status is that of the error it
// stands for.
type sentenceError struct {
	error
	sentence string
}

func (e *sentenceError) Unwrap() error { return e.error }

// shownError has a page of its own, for whoever reads pages.
type shownError struct {
	error
	page func(f failure) (templ.Component, error)
}

func (e *shownError) Unwrap() error { return e.error }

// problemError has its own title and offers on the error page.
type problemError struct {
	error
	problem kit.Problem
}

func (e *problemError) Unwrap() error { return e.error }

// failure is an error as its two readers need it: Msg is one plain sentence
// for the browser, Err the cause for the log.
type failure struct {
	Status int
	Msg    string
	Err    error

	// Offset is where a filter stops making sense, in bytes from its first;
	// negative for every other failure.
	Offset int
	// End is where the part of the filter that Offset begins ends.
	End int
	// RetryAfter, in seconds, accompanies a 503 or a 429.
	RetryAfter int
}

// statusTable says what an error means: its status, and the sentence where it has none of its own.
// The first line that fits counts.
func (s *Server) statusTable() []struct {
	err    error
	status int
	msg    string
} {
	return []struct {
		err    error
		status int
		msg    string
	}{
		{errHandshake, http.StatusBadRequest, "This is not a valid websocket handshake (RFC 6455)."},
		{params.ErrForgotten, http.StatusGone,
			"This link refers to a long filter that is no longer cached: enter it again."},
		{params.ErrCursorExpired, http.StatusGone,
			"The cursor of this list has expired: start again from the first page."},
		{sources.ErrStillReading, http.StatusNotFound,
			"This message has not been read yet. The queue is still being read."},
		{sources.ErrUnread, http.StatusGone,
			"This link is from an earlier run, and its message is no longer stored. It may be among the waiting messages that have not been read."},
		{sources.ErrGone, http.StatusGone,
			"This link is from an earlier run, and its message is no longer stored. It may have left its queue."},
		{sources.ErrAmbiguous, http.StatusConflict,
			"This link is from an earlier run, and fits several messages. They may differ in what it does not cover, such as redacted or cut parts."},
		{archive.ErrEvicted, http.StatusGone,
			"This message has been evicted to free memory for newer ones."},
		{sources.ErrNoSource, http.StatusNotFound,
			"No source has this name. With several sources, the URL of a message includes its source."},
		{errPlace, http.StatusNotFound, "The queue of this link is not open here."},
		{archive.ErrNotYet, http.StatusNotFound, "No message has this number yet."},
		{errNotAlike, http.StatusNotFound, "No stored message has the same exchange and routing key."},
		{errNoHeaders, http.StatusNotFound,
			"This message has no headers property, so there is no field table to download."},
		{errBodyPrefix, http.StatusConflict,
			"Only a prefix of this body is stored, so it cannot be downloaded as delivered. The rest was over the limit, or has made room for newer messages."},
		{errMoreCut, http.StatusConflict,
			"This download would lack parts of its bodies; set the parameter cut=any to get it all the same, or use headerglass export."},
		{errStaleCopy, http.StatusConflict, "The queue was read again since this page was loaded: load it again, and copy from there."},
		{errBodyRedacted, http.StatusConflict, "This body was removed by redaction, so it cannot be downloaded."},
		{errHeaderPrefix, http.StatusConflict,
			"Only a prefix of this content header was stored, so it cannot be downloaded as delivered."},
		{conversation.ErrNoID, http.StatusNotFound, "This message has no trace id, message id or correlation id to follow."},
		{params.ErrNoPage, http.StatusNotFound, "There is no such page."},
		{errFormMethod, http.StatusMethodNotAllowed, "This page takes a form: use GET, HEAD or POST."},
		{errMethod, http.StatusMethodNotAllowed, "The explorer only reads: use GET or HEAD."},
		{errNoQueues, http.StatusNotFound,
			remedied("The queue list needs the broker's management API", s.cfg.Remedies.Queues)},
		{api.ErrNoRouting, http.StatusNotFound,
			remedied(routeNeedsManagement, s.cfg.Remedies.Queues)},
		{errNoPick, http.StatusForbidden, remedied("Opening queues from the page is disabled", s.cfg.Remedies.Pick)},
		{errNoActions, http.StatusForbidden, remedied("Actions are disabled on this page", s.cfg.Remedies.Actions)},
		{errNoSend, http.StatusForbidden, remedied("Sending is disabled on this page", s.cfg.Remedies.Send)},
		{gate.ErrRole, http.StatusForbidden, "This login may not take actions."},
		{access.ErrAudit, http.StatusServiceUnavailable, "The audit log cannot be written, so this action was not run."},
		{errToken, http.StatusForbidden, "This form is from an earlier run of the explorer: load the page again."},
		{errTracing, http.StatusConflict, "Tracing was not switched."},
		{errPick, http.StatusConflict, "This cannot be opened."},
		{pasted.ErrTooBig, http.StatusRequestEntityTooLarge,
			remedied("This input is too large for the page, which takes 1 MiB", s.cfg.Remedies.Paste)},
		{errNoExports, http.StatusForbidden, "Exports are disabled on this explorer."},
		{respond.ErrOvertaken, http.StatusServiceUnavailable,
			"Messages were evicted before they were written; try again, or ask for fewer."},
		{errURLTooLong, http.StatusRequestURITooLong, "The URL is too long."},
		{errAccount, http.StatusForbidden,
			remedied("This page answers only the account that has started it, and root", s.cfg.Remedies.Account)},
		{errHost, http.StatusForbidden,
			remedied("This host name is not allowed", s.cfg.Remedies.Host)},
		{errOrigin, http.StatusForbidden, "The live feed accepts connections only from the explorer's own pages."},
		{errForeign, http.StatusForbidden, "This request came from another site; open the explorer directly."},
		{access.ErrLongPassword, http.StatusUnauthorized,
			"A password is limited to 72 bytes, which is all that bcrypt reads; set a shorter one."},
		{access.ErrLogin, http.StatusUnauthorized, "A login is required."},
		{access.ErrBusy, http.StatusServiceUnavailable, "Too many logins are being checked; try again in a moment."},
		{errNotWebsocket, http.StatusUpgradeRequired, "The live feed requires a websocket connection."},
		{budget.ErrBusy, http.StatusServiceUnavailable,
			"The explorer is busy with other queries; try again in a moment."},
		{respond.ErrNoSlot, http.StatusServiceUnavailable,
			"The explorer is busy rendering other pages; try again in a moment."},
		{respond.ErrBrokerSlow, http.StatusServiceUnavailable,
			"The broker or its management API has not answered yet, and the explorer cannot keep this request waiting; try again in a moment."},
		{budget.ErrFull, http.StatusServiceUnavailable,
			"The explorer has no memory free for more requests; try again in a moment."},
		{live.ErrTooMany, http.StatusServiceUnavailable,
			"Too many live feeds are open; close one or try again later."},
		{live.ErrClosed, http.StatusServiceUnavailable, "The explorer is shutting down."},
		{context.DeadlineExceeded, http.StatusServiceUnavailable,
			"The query timed out; narrow the filter or the time range."},
	}
}

// Remedies are what whoever runs the explorer can do about what a page says, in the words of the
// command line. "": the page does not say.
type Remedies struct {
	Actions string // actions are disabled
	Send    string // sending a copy is disabled
	// Each of these ends a sentence.
	Account string // about another local account
	Host    string // about a host name that is not answered to
	Memory  string // about messages that were evicted
	Paste   string // about bytes that are too many for a page
	Queues  string // about queues that cannot be listed
	Pick    string // about a page that opens nothing
	Single  string // about a message URL that names none of several sources
	// Body is a sentence about bodies of which only a prefix was kept.
	Body string
}

// remedied is a sentence with what can be done about it.
func remedied(sentence, remedy string) string {
	if remedy == "" {
		return sentence + "."
	}
	return sentence + "; " + remedy + "."
}

// failureOf finds what err means to the browser.
func (s *Server) failureOf(err error) failure {
	f := failure{Err: err, Offset: -1, End: -1}
	if wrong, ok := errors.AsType[*query.Error](err); ok {
		f.Status, f.Msg, f.Offset, f.End = http.StatusBadRequest, wrong.Msg, wrong.Offset, wrong.End
		return f
	}
	if wrong, ok := errors.AsType[*params.Error](err); ok {
		f.Status, f.Msg = http.StatusBadRequest, wrong.Msg
		return f
	}
	if wrong, ok := errors.AsType[pasted.Error](err); ok {
		f.Status, f.Msg = http.StatusBadRequest, string(wrong)
		return f
	}
	if unnamed, ok := errors.AsType[*access.NotNamedError](err); ok {
		f.Status = http.StatusForbidden
		f.Msg = fmt.Sprintf("You are signed in as %q, who is neither a viewer nor an operator here. %s",
			cmp.Or(unnamed.UserName, unnamed.User), unnamed.Seen)
		return f
	}
	if failed, ok := errors.AsType[*access.SignOnError](err); ok {
		if f.Status, f.Msg = http.StatusUnauthorized, failed.Sentence; failed.Unavailable {
			f.Status = http.StatusServiceUnavailable
		}
		return f
	}
	if limit, ok := errors.AsType[*access.LimitError](err); ok {
		f.Status, f.Msg = http.StatusTooManyRequests, "Too many logins have failed; try again later."
		f.RetryAfter = int(math.Ceil(limit.Wait.Seconds()))
		return f
	}
	f.Status, f.Msg = http.StatusInternalServerError, "Internal error; see the explorer's log."
	for _, line := range s.statusTable() {
		if errors.Is(err, line.err) {
			f.Status, f.Msg = line.status, line.msg
			break
		}
	}
	if own, ok := errors.AsType[*sentenceError](err); ok {
		f.Msg = own.sentence
	}
	if f.Status == http.StatusServiceUnavailable {
		f.RetryAfter = retryAfterSeconds
	}
	return f
}

const retryAfterSeconds = 2

// reasonHeader has the sentence of an error for HEAD, with which a page asks why its download has failed.
const reasonHeader = "Headerglass-Reason"

// handler is a route's function. Before it has written anything it may
// return an error, which becomes a status and a sentence.
type handler = respond.Handler

// handle turns h into an http.HandlerFunc that answers errors.
func (s *Server) handle(h handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		s.markWatched(r)
		err := h(w, r)
		if err == nil {
			return
		}
		s.answer(w, r, err)
	}
}

// answer writes the response for err: JSON under /api and for those who ask
// for it, a page for browsers, one line of text for the rest.
func (s *Server) answer(w http.ResponseWriter, r *http.Request, err error) {
	if errors.Is(err, context.Canceled) && r.Context().Err() != nil {
		return // nobody is left to read an answer
	}
	f := s.failureOf(s.withManagementReason(r.Context(), err))
	if errors.Is(err, sources.ErrNoSource) && chi.URLParam(r, "source") == "" && chi.URLParam(r, "seq") != "" {
		f.Msg = s.needsSource(r)
	}
	if own, ok := errors.AsType[*shownError](err); ok && s.errorFormat(r, f) == formatHTML {
		page, err := own.page(f)
		if err == nil {
			err = s.render(w, r, f.Status, page)
		}
		if err != nil {
			s.answer(w, r, err)
		}
		return
	}
	level := slog.LevelDebug
	_, logged := errors.AsType[*access.SignOnError](err)
	if f.Status >= 500 && !logged && !errors.Is(err, access.ErrBusy) { // the guard logs logins, at a bounded rate
		level = slog.LevelWarn
	}
	s.logger.Log(r.Context(), level, "request failed",
		"method", r.Method, "path", r.URL.Path, "status", f.Status, "error", f.Err)

	h := w.Header()
	for _, k := range []string{"Content-Disposition", "Content-Length", "Content-Encoding", "Etag"} {
		h.Del(k)
	}
	noStore(h)
	if f.RetryAfter > 0 {
		h.Set("Retry-After", strconv.Itoa(f.RetryAfter))
	}
	if r.Method == http.MethodHead {
		h.Set(reasonHeader, url.PathEscape(f.Msg))
	}
	if f.Status == http.StatusMethodNotAllowed {
		found, _ := s.route(r)
		h.Set("Allow", found.allow())
	}
	switch s.errorFormat(r, f) {
	case formatJSON:
		api.WriteError(w, f.Status, f.Msg, f.Offset)
	case formatHTML:
		s.errorPage(w, r, f)
	default:
		if page := s.gate.RefusalPage(r, s.relative(r.URL.Path), err, f.Msg); page != nil {
			h.Set("Content-Type", "text/html; charset=utf-8")
			w.WriteHeader(f.Status)
			_ = page.Render(r.Context(), w) // it fails only if the client has gone
			return
		}

		h.Set("Content-Type", "text/plain; charset=utf-8")
		w.WriteHeader(f.Status)
		fmt.Fprintln(w, f.text())
	}
}

// text is the failure in one line.
func (f failure) text() string {
	if f.Offset < 0 {
		return f.Msg
	}
	return fmt.Sprintf("%s (at byte %d of the filter)", strings.TrimSuffix(f.Msg, "."), f.Offset)
}

type format uint8

const (
	formatText format = iota
	formatHTML
	formatJSON
)

// errorFormat is the form in which r wants to hear of f. Who is not let in
// never gets a page: pages name the queue and the broker's state.
func (s *Server) errorFormat(r *http.Request, f failure) format {
	if api.Serves(s.relative(r.URL.Path)) {
		return formatJSON
	}
	if s.beforeLogin(f) || s.fromOtherAccount(r) || s.cfg.Guard != nil && gate.Of(r.Context()).Role == 0 || errors.Is(f.Err, budget.ErrFull) {
		return formatText
	}
	accept := r.Header.Get("Accept")
	switch {
	case strings.Contains(accept, "text/html"), params.WantsPart(r):
		return formatHTML
	case strings.Contains(accept, "application/json"):
		return formatJSON
	}
	return formatText
}

// beforeLogin reports whether f is of those that strangers can cause.
func (s *Server) beforeLogin(f failure) bool {
	if errors.Is(f.Err, errHost) || errors.Is(f.Err, errForeign) {
		return true
	}
	if s.cfg.Guard == nil {
		return false // then a browser that asks for too much may as well see a page
	}
	switch f.Status {
	case http.StatusUnauthorized, http.StatusTooManyRequests, http.StatusServiceUnavailable,
		http.StatusMethodNotAllowed, http.StatusRequestURITooLong:
		return true
	}
	return errors.Is(f.Err, errNowhere)
}

// needsSource explains the 404 of a message whose URL names none of several sources.
func (s *Server) needsSource(r *http.Request) string {
	const mostNames = 5
	sentence := "Several sources are read, so the URL of a message names its source: " +
		s.base + address.PathSource + "SOURCE" + s.relative(r.URL.Path)
	if names := s.sources.Names(); len(names) > mostNames {
		sentence += ", where SOURCE is a name such as " + names[0]
	} else if len(names) > 0 {
		sentence += ", where SOURCE is " + strings.Join(names, " or ")
	}
	return remedied(sentence, s.cfg.Remedies.Single)
}
