package management

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/web/internal/routing"
)

// A change is noticed within 10 seconds, even if the API hangs.
const (
	PollEvery   = 5 * time.Second
	PollTimeout = 4 * time.Second
)

// routesLifetime lets a reader step through messages on one listing, and still see a corrected binding soon.
const routesLifetime = 3 * time.Second

// Poller asks the API once for all sources of a virtual host. It has no goroutine: whoever first needs a newer
// Snapshot takes it, and the others wait for that one.
type Poller struct {
	// Timeline has each complete listing.
	Timeline routing.Timeline

	client  atomic.Pointer[Client]
	polling chan struct{} // has a token while a Snapshot is taken
	claim   tracingClaim

	mu      sync.Mutex
	watches map[*Watch]Subject
	latest  *Snapshot
}

// Subject is what a source wants to know about: a queue, an exchange or all bindings, and its temporary queue if it has one.
type Subject struct {
	Queue, Exchange, Private string
	AllBindings              bool
	// Login asks whether the user may switch tracing.
	Login bool
}

// Watch keeps a Subject in the snapshots until Close. It belongs to one goroutine.
type Watch struct {
	poller *Poller
	seen   time.Time // it wants only snapshots that are later
	// outdated has a token once we have changed the virtual host ourselves.
	outdated chan struct{}
}

// Client returns nil if the management API has not been found.
func (p *Poller) Client() *Client { return p.client.Load() }

// Watch asks nothing yet.
func (p *Poller) Watch(s Subject) *Watch {
	p.mu.Lock()
	defer p.mu.Unlock()
	w := &Watch{poller: p, seen: time.Now(), outdated: make(chan struct{}, 1)}
	p.watches[w] = s
	if s.Private != "" {
		p.Timeline.RecordCopy(s.Private)
	}
	return w
}

// Close ends the Watch.
func (w *Watch) Close() {
	w.poller.mu.Lock()
	defer w.poller.mu.Unlock()
	delete(w.poller.watches, w)
	if client := w.poller.Client(); client != nil && len(w.poller.watches) == 0 {
		client.HTTP.CloseIdleConnections()
	}
}

// hurry makes every Watch take its next Snapshot at once.
func (p *Poller) hurry() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for w := range p.watches {
		select {
		case w.outdated <- struct{}{}:
		default:
		}
	}
}

func (p *Poller) current() *Snapshot {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.latest
}

// Ask returns a Snapshot with the Subject, begun after this call. There must be a Client.
func (p *Poller) Ask(ctx context.Context, s Subject) *Snapshot {
	defer p.Watch(s).Close()
	asked := time.Now()
	return p.poll(ctx, false, func(latest *Snapshot) bool { return latest.At.After(asked) })
}

// Next waits for the next Snapshot, or takes one at once if hurry has a token. It returns nil when ctx is done.
func (w *Watch) Next(ctx context.Context, hurry <-chan struct{}) *Snapshot {
	const whileMissing = time.Second
	p := w.poller
	for {
		// All watches wake at the same instants, and so share one Snapshot.
		due := w.seen.Truncate(PollEvery).Add(PollEvery)
		if p.Client() == nil {
			due = time.Now().Add(whileMissing)
		}
		wait := min(time.Until(due), PollEvery)
		due = time.Now().Add(wait - PollEvery/10)
		select {
		case <-ctx.Done():
			return nil
		case <-hurry:
			due = time.Now()
		case <-w.outdated:
			due = time.Now()
		case <-time.After(wait):
		}
		if p.Client() == nil {
			continue
		}

		asking, cancel := context.WithTimeout(ctx, PollTimeout)
		snapshot := p.poll(asking, false, func(latest *Snapshot) bool { return latest.At.After(due) && latest.At.After(w.seen) })
		cancel()
		w.seen = time.Now()
		if ctx.Err() != nil {
			return nil
		}
		return snapshot
	}
}

// Routes returns a recent model of the virtual host. After an error it is still usable. There must be a Client.
func (p *Poller) Routes(ctx context.Context) (*routing.Model, error) {
	oldest := time.Now().Add(-routesLifetime)
	snapshot := p.poll(ctx, true, func(latest *Snapshot) bool { return latest.topology.listedAt.After(oldest) })
	if snapshot.topology.listedAt.IsZero() {
		return snapshot.topology.Routes(), snapshot.err
	}
	return snapshot.topology.Routes(), snapshot.topology.err
}

// LatestRoutes returns the model of the latest Snapshot, and asks nothing.
func (p *Poller) LatestRoutes() *routing.Model { return p.current().topology.Routes() }

// Lists reports whether the latest Snapshot has the entry of a queue, and asks nothing.
func (p *Poller) Lists(queue string) bool { return p.current().Stats(queue) != nil }

// Recent completes a listing from the latest Snapshot, if that is recent and has the same queues.
func (p *Poller) Recent(known Listing) Listing {
	t := p.current().topology
	if t.err != nil || time.Since(t.listedAt) > routesLifetime || len(known.Queues) != len(t.Listing.Queues) {
		return known
	}
	for _, q := range known.Queues {
		if _, exists := t.Routes().Queue(q.Name); exists != routing.Yes {
			return known
		}
	}

	known.Broker = t.Listing.Broker
	known.Exchanges = t.Listing.Exchanges
	known.bindings = t.Listing.bindings
	return known
}

func (p *Poller) poll(ctx context.Context, relist bool, suffices func(*Snapshot) bool) *Snapshot {
	select {
	case p.polling <- struct{}{}:
		defer func() { <-p.polling }()
	case <-ctx.Done():
		if latest := p.current(); suffices(latest) {
			return latest
		}
		return &Snapshot{At: time.Now(), err: errors.New("the management API does not answer")}
	}

	previous := p.current()
	if suffices(previous) {
		return previous
	}
	next := &Snapshot{At: time.Now()}
	p.mu.Lock()
	subjects := slices.Collect(maps.Values(p.watches))
	p.mu.Unlock()

	next.take(ctx, p.Client(), subjects, previous, relist)
	if !errors.Is(ctx.Err(), context.Canceled) { // one source's end is no failure of the API
		p.mu.Lock()
		p.latest = next
		p.mu.Unlock()
	}
	if next.vhost != nil && !next.vhost.Tracing {
		p.claim.sawOff(next.At)
	}
	if t := next.topology; t.err == nil && t.listedAt.After(previous.topology.listedAt) {
		p.Timeline.Record(t.Routes(), next.At)
	}
	return next
}
