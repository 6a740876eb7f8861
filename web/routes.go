package web

import (
	"net/http"
	"strings"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"

	"github.com/headerglass/headerglass/views/actions"
	"github.com/headerglass/headerglass/views/address"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/export"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/params"
)

// route is a line of the surface.
type route struct {
	path    string    // what it answers to; {seq} is a message's sequence number, {source} a source's name
	answers string    // what it is for, in a few words; "": only pages and their scripts ask for it
	get     handler   // for GET, and for HEAD without the body
	post    handler   // for POST; nil: nothing may be sent there
	form    *api.Form // what is sent there
	// on says whose parameters it takes, and also those that it alone has.
	on   address.Pages
	also []address.Parameter
	// media is the type of what it answers, the zero value a page. schema names what JSON looks
	// like, in the OpenAPI document.
	media, schema string
	// scoped: below /s/{source} it answers for that source.
	scoped bool
	// monitored: other local accounts may ask for it too.
	monitored bool
	// role is needed for GET and HEAD, and postRole for POST; without one, nobody is let in. With access.Anyone,
	// nothing that a publisher or an operator wrote may be in the answer.
	role, postRole access.Role
	// audit is the event that the audit log has of a request, if any.
	audit string
	// feed: a pass, which pages hand out, is as good as a login.
	feed bool
	// work is how many bytes it takes to make an answer that is collected before it is sent; 0: it
	// is not collected.
	work int64
	// long: to make it may take longer than a page, so that pages do not wait for it.
	long bool
	// longIf reports whether one request is long, where that depends on its parameters.
	longIf func(*http.Request) bool
}

// routes is the whole surface: the router, what is checked before it, errors and the documentation
// follow this table.
func (s *Server) routes() []route {
	const octets, text = "application/octet-stream", "text/plain; charset=utf-8"
	const anyone, viewer, operator = access.Anyone, access.Viewer, access.Operator
	bytes := &api.Form{
		Summary: "Decodes pasted or uploaded bytes", Media: "multipart/form-data",
		Fields: []string{"bytes", "file", "dialect"}, Redirect: "to a URL that contains the bytes",
	}
	pick := &api.Form{
		Summary:  "Opens or closes a source, reads all dead-letter queues, or scans, releases or rereads a queue",
		Media:    "application/x-www-form-urlencoded",
		Fields:   []string{"token", "do", "vhost", "queue", "from", "exchange", "key", "keys", "source", "accept", "back"},
		Redirect: "to the source, or back to the queues",
	}
	readOnce := &api.Form{
		Summary:  "Reads each of the chosen queues once, unless that needs consent",
		Media:    "application/x-www-form-urlencoded",
		Fields:   []string{"token", "queue", "again"},
		Redirect: "to the search",
	}
	compareLive := &api.Form{
		Summary:  "Copies the arrivals of the queue in which the messages of a cause failed; needs --pick",
		Media:    "application/x-www-form-urlencoded",
		Fields:   []string{"token"},
		Redirect: "to the cause",
	}
	step := &api.Form{
		Summary:  "Plans an action on the matching messages, or confirms, stops or restores the one with this id",
		Media:    "application/x-www-form-urlencoded",
		Fields:   []string{"token", "do", "to", "m", "set", "unset", "limit", "rate", "trial", "trial_wait", "count", "journal", actions.OthersField},
		Redirect: "from the page, to the action",
	}
	metrics := func(w http.ResponseWriter, r *http.Request) error {
		s.metrics.ServeHTTP(w, r)
		return nil
	}
	table := []route{
		{path: address.PathList, role: viewer, scoped: true,
			answers: "The list of messages",
			on:      address.OnList, get: s.serveList, work: 1 << 20},
		{path: address.PathMessage, role: viewer, scoped: true,
			answers: "One message; 404 before it has arrived, 410 after it was evicted",
			on:      address.OnMessage, get: s.serveMessage, work: 1 << 20},
		{path: address.PathMessage + "/headers.bin", role: viewer, audit: access.EventDownload, scoped: true,
			answers: "The header table with its 4-byte length, or 404 if the message has no header table",
			media:   octets, get: s.serveHeaders},
		{path: address.PathMessage + "/content-header.bin", role: viewer, audit: access.EventDownload, scoped: true,
			answers: "The payload of the content header frame",
			media:   octets, get: s.serveContentHeader},
		{path: address.PathMessage + "/body.bin", role: viewer, audit: access.EventDownload, scoped: true,
			answers: "The body, or 409 if headerglass has stored only its beginning",
			also:    []address.Parameter{prefixOnly}, media: octets, get: s.serveBody},
		{path: address.PathMessage + "/message.zip", role: viewer, audit: access.EventDownload, scoped: true,
			answers: "The whole message, as in a zip export",
			on:      address.OnMessageJSON, also: []address.Parameter{wholeOrFail()}, media: export.Message().Type, get: s.serveWhole},
		{path: address.PathSend, role: operator, postRole: operator, scoped: true,
			get: s.serveSend, post: s.followPlaces(s.serveSendStep), work: 8 << 20},
		{path: address.PathCompare, role: viewer,
			answers: "Up to 8 messages side by side",
			on:      address.OnCompare, get: s.serveCompare, work: 8 << 20},
		{path: address.PathPaste, role: viewer, postRole: viewer,
			answers: "A pasted or uploaded table, content header, export or capture of up to 1 MiB",
			on:      address.OnPaste, get: s.servePaste, post: s.servePasteUpload, form: bytes, work: 8 << 20},
		{path: address.PathKinds, role: viewer, scoped: true,
			answers: "Messages grouped by publisher, exchange, type and header schema",
			on:      address.OnKinds, get: s.serveKinds, work: 8 << 20, long: true},
		{path: address.PathFailures, role: viewer, scoped: true,
			answers: "Failed messages grouped by cause",
			on:      address.OnFailureGroups, also: []address.Parameter{explained()}, get: s.serveFailures, work: 8 << 20, long: true},
		{path: address.PathQueues, role: viewer, postRole: viewer,
			answers: "The broker's queues, with the dead-letter queues first",
			on:      address.OnQueues, get: s.serveQueues, post: s.servePick, form: pick, work: 8 << 20},
		{path: address.PathUnopened, role: viewer, postRole: viewer,
			answers: "The queues with waiting messages that a search leaves out; needs --pick",
			on:      address.OnViews, get: s.serveUnopened, post: s.serveReadOnce, form: readOnce, work: 8 << 20},
		{path: address.PathDeadLetters, role: viewer,
			answers: "The same page as /queues",
			also:    []address.Parameter{{Name: "empty", Meaning: "1: list the empty ones", Values: []string{"1"}}},
			get:     s.serveDeadLetters, work: 8 << 20},
		{path: address.PathHealthy, role: viewer, postRole: viewer, scoped: true,
			answers: "The latest message of a cause beside the most similar healthy one",
			on:      address.OnActions, get: s.serveSimilar, post: s.serveLiveComparison, form: compareLive, work: 8 << 20, long: true},
		{path: address.PathActions, role: viewer, postRole: operator, scoped: true,
			answers: "Redriving, moving or deleting the matching messages; with id, the plan, progress or result",
			on:      address.OnActions, also: actionID(), get: s.serveActions, post: s.serveActionStep, form: step, work: 2 << 20, long: true},
		{path: address.PathActivity, role: operator,
			answers: "The actions in the journal, each with a form that restores it",
			also:    []address.Parameter{{Name: "id", Meaning: "only the entries of this action of the page, from any run"}},
			get:     s.serveActivity, work: 2 << 20},
		{path: address.PathActionsJSON, role: operator, postRole: operator, scoped: true,
			answers: "The latest redrives, moves, deletes and restores, and the token that a POST to this route needs",
			on:      address.OnFailures, also: actionID(), schema: "Actions",
			get: s.serveActionList, post: s.serveActionStep, form: step, work: 2 << 20, long: true},
		{path: address.PathViews, role: viewer, scoped: true,
			answers: "Saved views and watch counts",
			on:      address.OnViews, get: s.serveViews, work: 1 << 20},
		{path: address.PathDraft, role: viewer, scoped: true,
			answers: "A draft JSON Schema of the matching messages' headers",
			on:      address.OnKinds, media: "application/schema+json", get: s.serveDraft, work: 1 << 20, long: true},
		{path: address.PathHelp, role: viewer,
			answers: "The list of the manual's pages",
			get:     s.serveHelp, work: 1 << 20},
		{path: address.PathHelpPage, role: viewer,
			answers: "A page of the manual",
			get:     s.serveHelp, work: 1 << 20},
		{path: address.PathFollow, role: viewer, scoped: true, get: s.serveFollow, work: 8 << 20, long: true},
		{path: address.PathSummary, role: viewer, scoped: true, get: s.serveSummary, work: 1 << 20, long: true},
		{path: address.PathLeft, role: viewer, scoped: true, get: s.serveLeft, work: 64 << 10},
		{path: address.PathHeartbeat, role: viewer, scoped: true, get: s.serveHeartbeat},
		{path: address.PathTracing, role: viewer, postRole: operator, scoped: true,
			get: s.serveTracingNotice, post: s.serveTracingSwitch, work: 64 << 10},
		{path: address.PathExportBodies, role: viewer, scoped: true, get: s.exporting(s.serveExportBodies), on: address.OnExport, work: 1 << 20, long: true},
		{path: address.PathOnward, role: viewer, scoped: true, get: s.serveOnward, on: address.OnList, work: 1 << 20, long: true},
		{path: address.PathFeed, role: viewer, scoped: true,
			answers: "A websocket that sends new messages as they arrive",
			on:      address.OnFeed, also: []address.Parameter{feedFormat()}, get: s.serveFeed, feed: true},
		{path: address.PathPoll, role: viewer, scoped: true, get: s.servePoll, on: address.OnFeed, work: 1 << 20},
		{path: address.PathStatic + "*", role: viewer, get: s.serveAsset},
		{path: "/api/messages", role: viewer, audit: access.EventRead, scoped: true,
			answers: "A page of matching messages as JSON",
			on:      address.OnListJSON,
			also:    []address.Parameter{explain, unattended()}, schema: "Listing", get: s.api.Messages, work: 1 << 20, longIf: hasSort},
		{path: address.PathMessageJSON, role: viewer, scoped: true,
			answers: "One message as JSON, with the type of each header",
			on:      address.OnMessageJSON, schema: "Message", get: s.api.Message},
		{path: address.PathMessageJSON + "/route", role: viewer, scoped: true,
			answers: "The queues that a message reaches, and why each binding matches or not",
			schema:  "MessageRoute", get: s.api.MessageRoute, work: 8 << 20, long: true},
		{path: "/api/messages.jsonl", role: viewer, audit: access.EventExport, scoped: true,
			answers: "A page of whole matching messages, as JSON Lines",
			on:      address.OnListJSON, also: []address.Parameter{prefixOnly, unattended()},
			media: "application/jsonl", get: s.exporting(s.api.WholeMessages)},
		{path: "/api/count", role: viewer, scoped: true,
			answers: "The number of matching messages",
			on:      address.OnFailures, also: []address.Parameter{unattended()}, schema: "Count", get: s.api.Count, work: 64 << 10, long: true},
		{path: "/api/values", role: viewer, scoped: true,
			answers: "The most frequent values of one header, property or body field in the matching messages",
			on:      address.OnFailures, also: valuesParameters(), schema: "Values", get: s.api.Values, work: 8 << 20, long: true},
		{path: "/api/histogram", role: viewer, scoped: true,
			answers: "The number of matching messages over time",
			on:      address.OnFailures, schema: "Histogram", get: s.api.Histogram, work: 1 << 20, long: true},
		{path: "/api/failures", role: viewer, scoped: true,
			answers: "Failed messages grouped by cause, as JSON",
			on:      address.OnFailureGroups, also: []address.Parameter{explanations(), unattended()},
			schema: "FailureGroups", get: s.api.Failures, work: 8 << 20, long: true},
		{path: "/api/keys", role: viewer, scoped: true,
			answers: "Each header name, with the number of messages that have it, in total and for each type",
			schema:  "Names", get: s.api.Keys, work: 1 << 20},
		{path: address.PathComplete, role: viewer, scoped: true, answers: "Names and values that complete a filter",
			also: []address.Parameter{unfinished, cursor, partOfName}, schema: "Completions", get: s.api.Completions, work: 1 << 20},
		{path: "/api/sources", role: viewer,
			answers: "Each source with its mode, state, message counts and warnings",
			schema:  "Sources", get: s.api.Sources, work: 64 << 10},
		{path: address.PathWatches, role: viewer,
			answers: "How many arriving messages have matched each filter that is being watched",
			schema:  "Watches", get: s.api.Watches, work: 64 << 10},
		{path: "/api/status", role: viewer,
			answers: "The state of the broker connection, and the message counts and warnings of all sources together",
			schema:  "Status", get: s.api.Status, work: 64 << 10},
		{path: "/api/openapi.json", role: viewer,
			answers: "These routes with their parameters and responses, as OpenAPI 3.1",
			schema:  "OpenAPI", get: s.serveOpenAPI, work: 64 << 10},
		{path: gate.PathPassword, role: viewer, get: s.gate.ServePassword},
		{path: access.CallbackPath, role: anyone, get: s.gate.ServeCallback},
		{path: address.PathSession, role: anyone, get: s.gate.ServeSession},
		{path: address.PathChangeAccount, role: anyone, get: s.gate.ServeChangeAccount},
		{path: address.PathLogout, role: anyone, postRole: anyone, get: s.gate.ServeLogout, post: s.gate.ServeLogout, work: 64 << 10},
		{path: "/healthz", role: anyone, monitored: true,
			answers: "200 while the process serves requests",
			media:   text, get: s.api.Health},
		{path: "/readyz", role: anyone, monitored: true,
			answers: "200 if every source is ready, otherwise 503",
			media:   text, get: s.api.Ready},
		{path: "/metrics", role: viewer, monitored: true,
			answers: "Prometheus metrics",
			media:   text, get: metrics},
	}
	for _, f := range export.Formats() {
		table = append(table, route{
			path: address.PathExport + f.Extension, scoped: true, answers: "Matching messages as " + f.Label, on: address.OnExport,
			role: viewer, audit: access.EventExport, media: f.Type, get: s.serveExport(f),
		})
	}
	return table
}

// withSources adds the pages of single sources.
func withSources(table []route) []route {
	for _, one := range table {
		if one.scoped {
			one.path, one.answers = address.PathSource+"{source}"+one.path, ""
			table = append(table, one)
		}
	}
	return table
}

// serveOpenAPI serves the table of routes as an OpenAPI document.
func (s *Server) serveOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	d := api.Document{Version: s.cfg.Version, Base: s.base, Login: s.cfg.Guard != nil}
	for _, r := range s.routes() {
		if r.answers != "" {
			d.Routes = append(d.Routes, api.Route{
				Path: r.path, Summary: r.answers, Pages: r.on, Parameters: r.also, Schema: r.schema, Media: r.media,
				Scoped: r.scoped, Open: r.role == access.Anyone, Feed: r.feed, Form: r.form,
			})
		}
	}
	return d.Write(w)
}

func (r route) roleFor(method string) access.Role {
	if method == http.MethodPost {
		return r.postRole
	}
	return r.role
}

// allow lists the methods that r answers to.
func (r route) allow() string {
	if r.post != nil {
		return "GET, HEAD, POST"
	}
	return "GET, HEAD"
}

// takes reports whether r answers to a method.
func (r route) takes(method string) bool {
	switch method {
	case http.MethodGet, http.MethodHead:
		return true
	case http.MethodPost:
		return r.post != nil
	}
	return false
}

// newRouter makes the handler of everything.
func (s *Server) newRouter() http.Handler {
	r := chi.NewRouter()
	s.router, s.surface = r, make(map[string]route)
	r.Use(s.observe, s.admit, s.secure, s.underBase, middleware.GetHead)
	r.NotFound(s.handle(func(http.ResponseWriter, *http.Request) error { return params.ErrNoPage }))
	r.MethodNotAllowed(s.handle(func(http.ResponseWriter, *http.Request) error { return errMethod }))
	for _, one := range withSources(s.routes()) {
		s.surface[one.path] = one
		if one.scoped {
			one.get = s.whileNumbersHold(s.followPlaces(one.get))
		}
		turns := s.pages
		if one.long {
			turns = s.long
		}
		if one.longIf != nil {
			one.get = either(one.longIf, s.respond.Buffer(one.work, s.long, one.get), s.respond.Buffer(one.work, turns, one.get))
		} else if one.work > 0 {
			one.get = s.respond.Buffer(one.work, turns, one.get)
		}
		r.Get(one.path, s.handle(one.get))
		if one.post != nil {
			r.Post(one.path, s.handle(s.respond.Buffer(one.work, turns, one.post)))
		}
	}
	return r
}

// either chooses a handler for each request.
func either(isLong func(*http.Request) bool, long, short handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if isLong(r) {
			return long(w, r)
		}
		return short(w, r)
	}
}

// hasSort reports whether a request must read every match.
func hasSort(r *http.Request) bool {
	return strings.Contains(r.URL.RawQuery, "sort=") && r.URL.Query().Get("sort") != ""
}

// route finds the line of a request; its zero value where there is none.
func (s *Server) route(r *http.Request) (route, bool) {
	rctx := chi.NewRouteContext()
	if !s.router.Match(rctx, http.MethodGet, s.relative(r.URL.Path)) {
		return route{}, false
	}
	found, ok := s.surface[rctx.RoutePattern()]
	return found, ok
}

// relative is path without the base path, where it has it.
func (s *Server) relative(path string) string {
	rest, ok := strings.CutPrefix(path, s.base)
	if !ok || rest != "" && rest[0] != '/' {
		return path
	}
	return rest
}

// underBase takes the base path off a request. A proxy may have done that
// already, so a request without it is served all the same.
func (s *Server) underBase(next http.Handler) http.Handler {
	if s.base == "" {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := s.relative(r.URL.Path)
		switch path {
		case r.URL.Path:
			next.ServeHTTP(w, r)
			return
		case "":
			target := s.base + "/"
			if r.URL.RawQuery != "" {
				target += "?" + r.URL.RawQuery
			}
			http.Redirect(
				w,
				r,
				target,
				http.StatusPermanentRedirect,
			)
			return
		}
		r2 := new(http.Request)
		*r2 = *r
		u := *r.URL
		u.Path, u.RawPath = path, ""
		r2.URL = &u
		next.ServeHTTP(w, r2)
	})
}

// Parameters that one route alone takes.
var (
	explain = address.Parameter{
		Name: "explain", Meaning: "1: add how the query was answered", Values: []string{"1"},
	}
	prefixOnly = address.Parameter{
		Name: "prefix", Meaning: "1: return the stored prefix of a truncated body, unless its rest records a failure", Values: []string{"1"},
	}
	partOfName = address.Parameter{
		Name: "contains", Meaning: "1: also names that contain the word, and properties without their $", Values: []string{"1"},
	}
	unfinished = address.Parameter{Name: "q", Meaning: "the incomplete filter"}
	cursor     = address.Parameter{
		Name: "at", Meaning: "the byte offset where the word to complete ends; by default the end", Number: true,
	}
)

func valuesParameters() []address.Parameter {
	return []address.Parameter{
		{Name: "of", Meaning: "the header path, $property or body field"},
		{Name: "limit", Meaning: "values to return, 20 by default and 10,000 at most", Number: true},
		unattended(),
	}
}

func unattended() address.Parameter {
	return address.Parameter{Name: "unattended", Meaning: "1: leave out the hints that only say that a property or field is absent", Values: []string{"1"}}
}

func wholeOrFail() address.Parameter {
	return address.Parameter{Name: address.CutBodies, Meaning: "0: fail if the body would be cut", Number: true}
}

func explained() address.Parameter {
	return address.Parameter{Name: "longer", Meaning: "1: wait for the trends and explanations", Values: []string{"1"}}
}

func explanations() address.Parameter {
	return address.Parameter{Name: "explanations", Meaning: "0: answer at once, without since and explanations", Values: []string{"0"}}
}

func feedFormat() address.Parameter {
	return address.Parameter{Name: "format", Meaning: "flat: one JSON object for each message; version: a value that changes with the counts; count: for a page, without rows", Values: []string{"flat", "version", address.FormatCount}}
}

func actionID() []address.Parameter {
	return []address.Parameter{{Name: "id", Meaning: "an action of this run"}}
}
