package management

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
)

// Each search costs the broker a connection, and perhaps a refused login in its log.
const (
	firstSeekPause = 2 * time.Second
	lastSeekPause  = time.Minute
)

// API is the management API of one virtual host, which may not have been found yet. It is safe for concurrent use.
type API struct {
	Poller

	search  *Search       // nil if it is not looked for
	seeking chan struct{} // has a token during a search

	mu          sync.Mutex
	why         error
	unconnected bool // the last search did not reach the broker
	refused     bool // the broker or the API has refused its login
	soughtAt    time.Time
	pause       time.Duration
}

// Search looks for an API.
type Search struct {
	Find func(context.Context) (*Client, error)
	// LoginChanged reports whether the credentials differ from those at its last call.
	LoginChanged func(context.Context) bool
}

// NewAPI takes the client of a named API, or the search for one. Both may be nil.
func NewAPI(named *Client, search *Search) *API {
	a := &API{search: search, seeking: make(chan struct{}, 1), why: errors.New("none is named")}
	a.client.Store(named)
	a.polling = make(chan struct{}, 1)
	a.watches = map[*Watch]Subject{}
	a.latest = &Snapshot{}
	return a
}

// Missing returns the reason that Client is unavailable, or nil.
func (a *API) Missing() error {
	if a.Client() != nil {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.why
}

// Connected brings the next search forward: a broker that has restarted may have the plugin now.
func (a *API) Connected() {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case a.unconnected:
		a.pause = 0
	case !a.refused:
		a.pause = min(a.pause, firstSeekPause)
	}
}

// Sought reports whether a search has reached the broker, or none is needed.
func (a *API) Sought() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.search == nil || (!a.soughtAt.IsZero() && !a.unconnected)
}

// Seek looks for the API, unless the last search was too recent.
func (a *API) Seek(ctx context.Context) {
	if a.search == nil || a.Client() != nil {
		return
	}
	select {
	case a.seeking <- struct{}{}:
		defer func() { <-a.seeking }()
	case <-ctx.Done():
		return
	}

	if a.Client() != nil || !a.due(ctx) {
		return
	}
	client, err := a.search.Find(ctx)
	if ctx.Err() != nil {
		return
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.client.Store(client)
	a.why = err
	a.soughtAt = time.Now()
	a.pause = min(max(2*a.pause, firstSeekPause), lastSeekPause)
	failure, unconnected := errors.AsType[UnconnectedError](err)
	_, refusedByAPI := errors.AsType[refusedError](err)
	a.unconnected = unconnected
	a.refused = refusedByAPI || (unconnected && failure.Kind == dial.KindLogin)
	if unconnected && slices.Contains([]source.ErrorKind{dial.KindUnreachable, dial.KindDNS, dial.KindLost, dial.KindProtocol}, failure.Kind) {
		a.pause = firstSeekPause // the broker is starting, and nothing reaches its log
	}
}

// due reports whether the pause is over. New credentials end the pause after a refusal.
func (a *API) due(ctx context.Context) bool {
	a.mu.Lock()
	over := time.Since(a.soughtAt) >= a.pause
	refused := a.refused
	a.mu.Unlock()

	// It is also asked before each search, so that its next call compares with the credentials of that search.
	if (over || refused) && a.search.LoginChanged(ctx) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.soughtAt = time.Time{} // a cancelled search is then repeated
		return true
	}
	return over
}
