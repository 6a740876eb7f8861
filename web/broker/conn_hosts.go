package broker

import (
	"cmp"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/leftover"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/quota"
	"github.com/headerglass/headerglass/web/broker/internal/refusals"
)

// Hosts lets everything that has it in its Config share, for each virtual host and login, the search for the
// management API, one poller of that API, and the connections for counts and copies. The zero value is ready, and
// safe for concurrent use.
type Hosts struct {
	mu    sync.Mutex
	hosts map[hostKey]*host
	// The keys have no virtual host: the management API refuses a login in all of them.
	backoffs map[hostKey]*management.Backoff
	refusals refusals.Store
	// traced has each host in which StartTracing was tried. It outlasts a reset of hosts.
	traced []*host
}

type hostKey struct {
	url, vhost, user, password, ca, certificate, serverName, management string

	seeks  bool
	tokens *Tokens
}

// passIdleTime outlasts the rest between two passes over a short queue. Connecting takes as long as such a pass.
const passIdleTime = 5 * time.Second

// host is one virtual host, as one user reaches it.
type host struct {
	api            *management.API
	counts, copies connectionPool
	// Two passes at a time keep one deep queue from delaying all others.
	passes [2]*SharedConnection

	logins   loginGate
	limits   management.LimitCache
	channels quota.Channels
	queues   quota.Queues

	cluster   management.ClusterCache
	leftovers leftover.Remover
}

// hostOf returns a host of its own if cfg has no Hosts.
func hostOf(cfg Config) (*host, error) {
	const mostHosts = 1000 // the page can name any virtual host
	d, err := newDialer(cfg)
	if err != nil {
		return nil, err
	}
	all := cmp.Or(cfg.Hosts, &Hosts{})
	key := hostKey{
		url: cfg.URL, vhost: d.VHost(), user: cfg.Username, password: cfg.Password,
		ca: cfg.CAFile, certificate: cfg.CertFile, serverName: cfg.ServerName, tokens: cfg.Tokens,
		management: cfg.ManagementURL, seeks: cfg.SeekManagement,
	}

	all.mu.Lock()
	defer all.mu.Unlock()
	if known := all.hosts[key]; known != nil {
		return known, nil
	}
	if all.hosts == nil || len(all.hosts) >= mostHosts {
		all.hosts = map[hostKey]*host{}
		all.backoffs = map[hostKey]*management.Backoff{}
	}

	login := key
	login.vhost = ""
	all.backoffs[login] = cmp.Or(all.backoffs[login], &management.Backoff{})
	all.hosts[key], err = newHost(cfg.withoutStorage(), all.backoffs[login])
	return all.hosts[key], err
}

func (cfg *Config) seeks() bool { return cfg.SeekManagement && cfg.ManagementURL == "" }

// withoutStorage is for what outlives the source that has asked for it first.
func (cfg *Config) withoutStorage() Config {
	bare := *cfg
	bare.Archive, bare.History = nil, nil
	bare.Writer, bare.sharesWith = nil, nil
	return bare
}

func newHost(cfg Config, backoff *management.Backoff) (*host, error) {
	api, err := newAPI(cfg, backoff)
	if err != nil {
		return nil, err
	}

	h := &host{api: api}
	if h.logins.credentials, err = newDialer(cfg); err != nil {
		return nil, err
	}
	for i := range h.passes {
		h.passes[i] = NewSharedConnection()
		h.passes[i].idleTime = passIdleTime
	}
	h.counts.dialing = make(chan struct{}, 1)
	h.copies.dialing = make(chan struct{}, 1)
	return h, nil
}
