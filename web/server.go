// Package web is the HTTP surface of the explorer: pages, partials, the JSON
// API, downloads, the live feed, health and metrics.
//
// Every route answers GET and HEAD, and a few answer POST. Only three change anything at the broker: /queues
// opens and ends sources and steers a peek, /actions changes queues if Config.Actions is set, and a message's /send
// publishes a copy if Config.Send is.
// What a publisher wrote leaves the server either as octets of an
// attachment, as JSON, or through the escaping of templ.
package web

import (
	"crypto/rand"
	"log/slog"
	"net/http"
	"net/url"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/static"
	"github.com/headerglass/headerglass/web/access"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/api"
	"github.com/headerglass/headerglass/web/internal/gate"
	"github.com/headerglass/headerglass/web/internal/metrics"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/internal/pasted"
	"github.com/headerglass/headerglass/web/internal/respond"
	"github.com/headerglass/headerglass/web/internal/sending"
	"github.com/headerglass/headerglass/web/internal/tracing"
	"github.com/headerglass/headerglass/web/live"
	"github.com/headerglass/headerglass/web/sources"
	"github.com/headerglass/headerglass/web/watch"
)

// What a Server admits unless its Config says otherwise.
const (
	DefaultQueries     = 8
	DefaultExportLimit = 100_000 // messages
)

// Config is what a Server shows and how much it admits. Only a source, with its
// archive, is required.
type Config struct {
	// Sources are where messages come from. Growing: others may come, see [Server.Sources].
	Sources []sources.Source
	Growing bool
	// Primary, with Growing and one source, serves that source as if it were the only one. Those that come later
	// are only below /s/; see address.Scope.
	Primary bool
	// BrokerHost is the host and port of the broker whose queues are listed.
	BrokerHost string
	// Reach is set if Queues is. Without it, a link cannot offer to open its queue.
	Reach *Reach
	// FirstMessages names a source whose list a browser is shown first. Empty: the sources decide.
	FirstMessages string
	// Notes are plain sentences about the sources together. Nil: there is nothing to say.
	Notes func() []string
	// Incomplete reports whether sources may be missing, because a search for them has failed. It may be nil.
	Incomplete func() bool
	// Searching reports whether a search for sources has not succeeded yet. The sources are not ready then. It may be nil.
	Searching func() bool
	// Dialect reads field tables unless a request asks for another. Nil: each source's own, see
	// [sources.View.Dialect].
	Dialect *fieldtable.Dialect
	// Logger may be nil.
	Logger  *slog.Logger
	Version string
	// AllowedHosts are the names, besides localhost and IP addresses, that
	// the explorer answers to, as a browser writes them: with the port
	// where it is not the scheme's own.
	AllowedHosts []string
	// BasePath is the path that a proxy serves the explorer under, such as
	// "/headerglass". Requests may carry it or not. "": the root.
	BasePath string
	// Redacted is the list of patterns that every source applies. The API names it, so that a client knows what is left to hide.
	Redacted string
	// Accounts are the local accounts that are answered, where the system tells a peer's. Nil: all.
	Accounts []int
	// Private is set if everybody who can reach the page could also have started the program.
	Private bool
	// Guard says who may see more than /healthz and /readyz. Nil: everyone.
	Guard *access.Guard
	// MaxQueries is how many listings and exports run at once. 0: DefaultQueries.
	MaxQueries int
	// QueryBudget is how long one listing looks for matches. 0: query.DefaultBudget.
	QueryBudget time.Duration
	// MaxLive and MaxLivePerAddr cap the live feeds, in all and for one remote address; 0: as
	// package live has them.
	MaxLive, MaxLivePerAddr int
	// Proxies are trusted to say by X-Forwarded-For who sent a request.
	Proxies access.Proxies
	// MaxConns is how many connections may be open beside the live feeds, and a quarter of them
	// from one network. 0: 1024.
	MaxConns int
	// Budget is how many bytes work in progress may take. 0: 32 MiB.
	Budget int64
	// ExportLimit is the most messages one export holds. 0: DefaultExportLimit.
	ExportLimit int
	// NoExports refuses every export.
	NoExports bool
	// Queues lists the queues of the broker's own virtual host. Nil: nobody can be asked.
	Queues QueueLister
	// OfDeadLetters makes the failures of all sources the first page, before any message has arrived.
	OfDeadLetters bool
	// Overview lists the dead-letter queues. Nil: there is none. It needs Queues.
	Overview Overview
	// Pick opens sources from the page of the queues. Nil: nothing can be opened there. Growing
	// must be set with it.
	Pick Picker
	// Actions runs redrives, moves and deletes. Nil: the page only shows the commands for them. With a Guard,
	// only its operators may take them.
	Actions *action.Desk
	// Send returns the virtual host that a source reads, for sending a copy there. Its error is a plain sentence. Nil: the
	// page only shows the command for that. With a Guard, only its operators may send.
	Send func(source string) (action.Sender, error)
	// Tracing switches the tracing of the sources' virtual hosts; see [Server.KeepTracing]. Nil: they have none.
	Tracing tracing.Switch
	// Audit is told of logins, refusals, opened sources, downloads, exports and actions. Nil: nobody is.
	Audit *access.Audit
	// TraceURL is where recognised traces are shown: an http or https address
	// with {trace} and, if wanted, {span} in it. "": nowhere.
	TraceURL string
	// Watches count matches as they arrive. Nil: nothing is watched.
	Watches *watch.Watcher
	// Views are lists with a name, which are offered to everyone.
	Views []View
	// Remedies fill in the sentences that say what can be done about something.
	Remedies Remedies
	// Now is the clock. Nil: time.Now.
	Now func() time.Time
}

// ConfigError says which part of a Config cannot be used.
type ConfigError struct {
	Field string // of Config
	Value string
	Msg   string // what it has to be like
}

func (e *ConfigError) Error() string {
	return "web: " + e.Field + " " + strconv.Quote(e.Value) + ": " + e.Msg
}

// What may be under way for one address.
const (
	maxRequests = 128 // each keeps its address and headers in memory
	maxBulky    = 32  // of those, where that is more than bulkyHeadBytes
	pagesLine   = 64  // answers that wait for a processor
)

// queryWait is how long a query waits for others to end before it is refused.
const queryWait = 2 * time.Second

// pageWait is how long a page waits for its turn before it is refused. With two CPUs an address has one turn, so this
// must outlast a slow page in another tab. It is well below the server's write timeout.
const pageWait = 30 * time.Second

// Server serves the explorer. It is safe for concurrent use.
type Server struct {
	cfg     Config
	token   string // goes with every form that changes something
	sources *sources.Set
	logger  *slog.Logger
	base    string // "" or "/path", without a slash at the end
	started time.Time
	run     string // when it was started, as RFC 3339 has it: tells this run from another
	hosts   access.Hosts
	gate    gate.Gate
	live    *live.Feeds
	parts   liveParts
	failed  sources.FailureCheck
	sent    *sending.Ledger
	tracing *tracing.Keeper
	assets  *static.Assets
	budget  *budget.Budget
	params  *params.Parser
	respond *respond.Responder
	api     *api.API
	metrics *metrics.Metrics

	listing   sharedListing[source.DeadLetters]
	exchanges sharedListing[source.Exchanges]

	// admitted has a place for each request under way; feeds have bounds of their own.
	admitted *budget.Limiter
	// bulky has a place for each of those with a large head, which the budget does not count.
	bulky *budget.Limiter
	// pages has a place for each answer that may be made at once before it is sent: as many for one
	// address as there are processors but one. What waits keeps its request in memory.
	pages *budget.Limiter
	// long is the same of what takes long, such as exports: half of the processors.
	long *budget.Limiter
	// one for each table decoded whole, of a message opened, exported or pasted
	fullDecodes atomic.Uint64
	// exportsCutOff counts exports that eviction overtook.
	exportsCutOff atomic.Uint64
	handler       http.Handler
	router        chi.Routes       // what handler knows
	surface       map[string]route // by path
}

// New returns a Server for cfg. Close ends its live feeds.
func New(cfg Config) (*Server, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.MaxQueries == 0 {
		cfg.MaxQueries = DefaultQueries
	}
	if cfg.MaxConns == 0 {
		cfg.MaxConns = 1024
	}
	if cfg.Budget == 0 {
		cfg.Budget = 32 << 20
	}
	if cfg.ExportLimit == 0 {
		cfg.ExportLimit = DefaultExportLimit
	}
	if cfg.TraceURL != "" && !validTraceURL(cfg.TraceURL) {
		return nil, &ConfigError{"TraceURL", cfg.TraceURL,
			"a trace URL must be an http or https URL with {trace} in its path, query or fragment"}
	}
	base, err := cleanBase(cfg.BasePath)
	if err != nil {
		return nil, err
	}
	assets, err := static.New()
	if err != nil {
		return nil, err
	}
	procs := runtime.GOMAXPROCS(0)
	started := cfg.Now()
	s := &Server{
		cfg:       cfg,
		logger:    cfg.Logger,
		base:      base,
		started:   started,
		run:       started.UTC().Format(time.RFC3339Nano),
		token:     rand.Text(),
		hosts:     access.NewHosts(cfg.AllowedHosts),
		gate:      gate.Gate{Guard: cfg.Guard, Audit: cfg.Audit, Base: base},
		assets:    assets,
		sent:      sending.NewLedger(),
		tracing:   &tracing.Keeper{Switch: cfg.Tracing, Audit: cfg.Audit, Logger: cfg.Logger},
		listing:   sharedListing[source.DeadLetters]{refreshing: make(chan struct{}, 1)},
		exchanges: sharedListing[source.Exchanges]{refreshing: make(chan struct{}, 1)},
		budget:    budget.New(cfg.Budget),
		admitted:  placesOfEach(maxRequests),
		bulky:     placesOfEach(maxBulky),
		pages:     budget.NewTurns(budget.Limits{All: 4 * procs, Each: max(1, procs-1), Line: pagesLine, Wait: pageWait}),
		long:      budget.NewTurns(budget.Limits{All: max(1, procs/2)}),
	}
	if s.sources, err = sources.New(sources.Config{
		Sources:     cfg.Sources,
		Growing:     cfg.Growing,
		Notes:       cfg.Notes,
		Incomplete:  cfg.Incomplete,
		Searching:   cfg.Searching,
		ListsVHosts: s.listsVHosts,
		Taken:       s.takenFrom,
		Queries:     budget.NewLimiter(cfg.MaxQueries, queryWait),
		WholeBodies: wholeBodies,
		Budget:      cfg.QueryBudget,
		Now:         cfg.Now,
	}); err != nil {
		return nil, err
	}
	s.budget.Reads(s.sources.EvictedBytes)
	s.live = live.New(live.Config{
		MaxConns:        cfg.MaxLive,
		MaxConnsPerAddr: cfg.MaxLivePerAddr,
		Budget:          s.budget,
		Now:             cfg.Now,
		Logger:          cfg.Logger,
	})
	s.params = &params.Parser{Sources: s.sources, Dialect: cfg.Dialect, Now: cfg.Now, LayoutSecret: rand.Text()}
	if err := s.setPrimaryApart(); err != nil {
		return nil, err
	}
	s.respond = &respond.Responder{
		Budget: s.budget, Pages: s.pages, Long: s.long, Logger: s.logger,
		Stall: 30 * time.Second, MaxUpload: pasted.MaxUpload, Fail: s.answer,
	}
	s.api = &api.API{Parser: s.params, Responder: s.respond, Watcher: cfg.Watches, FullDecodes: &s.fullDecodes}
	s.metrics = metrics.New(metrics.Config{
		Version: cfg.Version, Sources: s.sources, Watches: cfg.Watches, Feeds: s.live, Budget: s.budget,
		Ready:    func() bool { return s.RootSources().View().Ready() },
		Admitted: s.admitted, Pages: s.pages, Long: s.long,
		FullDecodes: &s.fullDecodes, ExportsCutOff: &s.exportsCutOff, Guard: cfg.Guard,
	})
	s.handler = s.newRouter()
	return s, nil
}

// cleanBase checks a base path and takes the slash off its end.
func cleanBase(p string) (string, error) {
	p = strings.TrimRight(p, "/")
	if p == "" {
		return "", nil
	}
	if p[0] != '/' || strings.Contains(p, "//") || strings.Contains(p, "/.") || strings.ContainsFunc(p, notInBase) {
		return "", &ConfigError{"BasePath", p, "a base path must begin with / and contain only letters, digits and -._~/"}
	}
	return p, nil
}

func notInBase(r rune) bool {
	return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune("-._~/", r)
}

// Handler returns the whole surface.
func (s *Server) Handler() http.Handler { return s.handler }

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.handler.ServeHTTP(w, r) }

// Sources are what is shown. Others can be added while the server runs, where Config.Growing says
// so.
func (s *Server) Sources() *sources.Set { return s.sources }

// FullDecodes is how many times a message's header table was decoded whole.
func (s *Server) FullDecodes() uint64 { return s.fullDecodes.Load() }

// Close ends the live feeds and returns when they are gone.
func (s *Server) Close() {
	s.live.Close()
	s.parts.expireAll()
}

// HTTPServer returns an http.Server for h with a time-out on everything that
// a peer can drag out and a limit on everything that it can send. When h is a
// *Server, shutting down ends its live feeds too.
func HTTPServer(h http.Handler) *http.Server {
	srv := &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       15 * time.Second,
		WriteTimeout:      60 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    maxHeaderBytes,
		ConnContext:       withConn,
		// OPTIONS * is answered like everything else.
		DisableGeneralOptionsHandler: true,
	}
	if s, ok := h.(*Server); ok {
		srv.ConnState = access.NewConns(s.cfg.MaxConns, max(s.cfg.MaxConns/4, 1)).Changed
		srv.ErrorLog = slog.NewLogLogger(s.logger.Handler(), slog.LevelDebug)
		srv.RegisterOnShutdown(s.Close)
	}
	return srv
}

// validTraceURL reports whether a configured address is one that a browser can
// be sent to with a trace's id in it.
func validTraceURL(address string) bool {
	if !strings.Contains(address, "{trace}") {
		return false
	}
	id := strings.NewReplacer("{trace}", "0", "{span}", "0").Replace(address)
	u, err := url.Parse(id)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return false
	}
	return strings.Contains(address, "://"+u.Host) // so nothing in the host is replaced
}
