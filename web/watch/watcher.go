package watch

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

const (
	lookEvery    = 250 * time.Millisecond // at what has arrived
	builtInEvery = 10 * time.Second       // what the built-in watches ask
	// looking takes one in so many parts of one processor's time at most.
	share = 4
)

// Config is what a Watcher counts, and whom it tells.
type Config struct {
	Watches []Watch
	// Sources are those at the start. What they hold already is not counted.
	Sources []sources.Source
	// Dialect reads field tables. Nil: each source's own dialect, or else fieldtable.Lenient.
	Dialect *fieldtable.Dialect
	// Hook is told when a watch goes above its rate. Nil: nobody is.
	Hook *Hook
	// Logger may be nil.
	Logger *slog.Logger
	// Transport sends what the hook is told. Nil: over the network.
	Transport http.RoundTripper
}

// Watcher counts matches. It is safe for concurrent use.
type Watcher struct {
	cfg     Config
	started time.Time
	news    chan struct{} // has something when a watch has gone above its rate
	// followed is for New and then for Run alone.
	followed map[*archive.Archive]*follower
	causes   newCauses // belongs to Run
	// behind is set while arrivals are left ungrouped. Run then groups them on request, and closes the channel.
	behind  atomic.Bool
	catchUp chan chan struct{}

	mu           sync.Mutex
	counts       []*count          // guarded by mu; the list does not change
	missed       map[string]uint64 // guarded by mu; by source
	trouble      string            // guarded by mu; why the webhook was not told; "": it was
	page         string            // guarded by mu; see SetPage
	untoldCauses []causeNotice     // guarded by mu
	readAt       time.Time         // guarded by mu; of the counts
	moreCauses   int               // guarded by mu; those that untoldCauses has no space for
}

// count is what is known of one watch. Those built in have no filter.
type count struct {
	Watch
	recent window
	total  map[string]uint64 // by source
	above  time.Time         // when it went above its rate; zero: it is not above
	// untold is when it last went above without the webhook knowing; zero: it knows. peak is the
	// most matches of a minute or hour since.
	untold time.Time
	peak   uint64
}

// Count is what a watch has counted since the start.
type Count struct {
	Watch
	Sources map[string]uint64 // the matches by source
	// Recent is how many there were in the last minute, or hour where the rate is of an hour.
	Recent uint64
	// Since is when it went above its rate; zero: it is not above.
	Since time.Time
}

// Total is how many matches there were in all sources.
func (c Count) Total() (sum uint64) {
	for _, n := range c.Sources {
		sum += n
	}
	return sum
}

// New returns a watcher of what arrives from now on. Run counts it.
func New(cfg Config) (*Watcher, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	w := &Watcher{
		cfg: cfg, started: time.Now(), news: make(chan struct{}, 1), catchUp: make(chan chan struct{}),
		followed: make(map[*archive.Archive]*follower), missed: make(map[string]uint64),
	}
	names := make(map[string]bool)
	for _, one := range append(cfg.Watches[:len(cfg.Watches):len(cfg.Watches)], builtIn()...) {
		if one.Name == NewCauses && one.Filter == nil && names[NewCauses] {
			continue // a user's watch of this name is older than the built-in one
		}
		if names[one.Name] {
			return nil, fmt.Errorf("two watches are named %s", one.Name)
		}
		names[one.Name] = true
		if warning := one.Warning(); warning != "" {
			cfg.Logger.Warn("check the filter of a watch", "watch", one.Name, "why", warning)
		}
		c := &count{Watch: one, recent: window{unit: one.Above.Span() / 60}, total: make(map[string]uint64)}
		w.counts = append(w.counts, c)
	}
	for _, one := range cfg.Sources {
		f := w.follow(one)
		f.after = one.Archive.Snapshot().Last()
		w.followed[one.Archive] = f
	}
	return w, nil
}

// Run counts what arrives from the sources of a set until ctx is done.
func (w *Watcher) Run(ctx context.Context, set *sources.Set) {
	var told sync.WaitGroup
	defer told.Wait()
	defer w.behind.Store(false)
	if w.cfg.Hook != nil {
		told.Go(func() { w.tell(ctx) })
	}
	var asked time.Time
	if len(w.cfg.Watches) == 0 {
		asked = time.Now()
	}
	timer := time.NewTimer(lookEvery)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case caughtUp := <-w.catchUp:
			w.countNewCauses(ctx, true)
			w.compare(time.Now())
			close(caughtUp)
			continue
		case <-timer.C:
		}
		began := time.Now()
		ask := began.Sub(asked) >= builtInEvery
		if ask {
			asked = began
		}
		now := make(map[*archive.Archive]*follower)
		for _, one := range set.All() {
			f := w.followed[one.Archive]
			if f == nil {
				f = w.follow(one)
			}
			now[one.Archive] = f
			f.observeBacklog(w.cfg.Logger)
			f.look(ctx, w)
			if ask {
				f.ask(w)
			}
		}
		w.followed = now
		pause := max(lookEvery, (share-1)*time.Since(began))
		w.countNewCauses(ctx, ask) // outside the share: a pause would let a flood evict a new cause
		w.compare(time.Now())
		timer.Reset(pause)
	}
}

// follower is how far the watches have got in one source.
type follower struct {
	name     string
	source   sources.Source
	dialect  *fieldtable.Dialect // of the matchers
	status   func() source.Status
	memos    *query.Memos
	matchers []*query.Matcher // of the watches that have a filter, in their order
	after    uint64           // the last message looked at
	since    int64            // Unix nanoseconds; what was received before is not new
	matched  []uint64         // in the look under way, by matcher

	dead    deadLetters
	kinds   newKinds
	backlog backlog
	grouped uint64 // the last message whose cause is known
	missed  uint64 // the last message that was counted as missed
}

func (w *Watcher) follow(one sources.Source) *follower {
	f := &follower{
		name: one.Name, source: one, status: one.Status, memos: query.NewMemos(one.Archive),
		matched: make([]uint64, len(w.cfg.Watches)), since: w.started.UnixNano(),
	}
	if one.Status().Mode == source.Replay {
		f.since = 0 // all of a file arrives now
	}
	f.compile(w)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.missed[f.name] += 0
	for _, c := range w.counts {
		c.total[f.name] += 0 // so that it is there before the first match
	}
	return f
}

// compile makes the matchers, and makes them again when the source's dialect has changed: it is not
// known before the broker has said which product it is.
func (f *follower) compile(w *Watcher) {
	d := w.cfg.Dialect
	if d == nil && f.source.Dialect != nil {
		d = f.source.Dialect()
	}
	if f.matchers != nil && d == f.dialect {
		return
	}
	f.dialect, f.matchers = d, nil
	for _, watch := range w.cfg.Watches {
		f.matchers = append(f.matchers, watch.Filter.Matcher(f.source.Archive.Dialect(), d))
	}
}

// look counts what has arrived since the last look.
func (f *follower) look(ctx context.Context, w *Watcher) {
	if len(f.matchers) == 0 {
		return
	}
	snap := f.memos.Snapshot()
	if snap.Last() <= f.after {
		return
	}
	f.compile(w)
	for g := range snap.SegmentsForward(f.after) {
		if _, newest := g.Received(); newest.UnixNano() >= f.since {
			break
		}
		f.after = g.First() + uint64(g.Len()) - 1 // a history has been loaded: nothing of it is read
	}
	clear(f.matched)
	if f.after > 0 {
		w.countMissed(f, f.after, snap.First())
	}
	for m := range snap.Forward(f.after) {
		if ctx.Err() != nil {
			break
		}
		if m.ReceivedUnixNano() < f.since {
			continue
		}
		for i, x := range f.matchers {
			if x.MatchLive(m) == query.Yes {
				f.matched[i]++
			}
		}
	}
	for _, x := range f.matchers {
		x.Rest()
	}
	f.after = snap.Last()
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, n := range f.matched {
		w.counts[i].add(f.name, n)
	}
}

// countMissed counts the messages between after and first, once however many watches have missed them.
func (w *Watcher) countMissed(f *follower, after, first uint64) {
	after = max(after, f.missed)
	if first <= after+1 {
		return
	}
	f.missed = first - 1

	w.mu.Lock()
	defer w.mu.Unlock()
	w.missed[f.name] += f.missed - after
}

// add counts matches. The caller has locked the watcher.
func (c *count) add(from string, n uint64) {
	if n > 0 {
		c.total[from] += n
		c.recent.add(time.Now(), n)
	}
}

// compare holds what was counted against the rates.
func (w *Watcher) compare(now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.counts {
		if c.Above.Per == 0 {
			continue
		}
		n := c.recent.sum(now)
		if n <= c.Above.most() {
			c.above = time.Time{}
			continue
		}
		if c.above.IsZero() {
			c.above = now
			if !c.ofNewCauses() { // it announces each cause once, whatever its rate
				w.announce(c, now)
			}
		}
		c.peak = max(c.peak, n)
	}
}

// announce makes a watch part of the next call of the webhook. The caller has locked the watcher.
func (w *Watcher) announce(c *count, now time.Time) {
	if c.untold.IsZero() {
		c.untold, c.peak = now, 0
	}
	select {
	case w.news <- struct{}{}:
	default:
	}
}

// Counts are those of all watches now, the built-in ones last.
func (w *Watcher) Counts() []Count {
	w.demandCauses()
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	list := make([]Count, len(w.counts))
	for i, c := range w.counts {
		list[i] = Count{Watch: c.Watch, Sources: maps.Clone(c.total), Recent: c.recent.sum(now), Since: c.above}
	}
	return list
}

// Missed is how many messages of each source were evicted before they were looked at.
func (w *Watcher) Missed() map[string]uint64 {
	w.demandCauses()
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.missed)
}

// Trouble is why the webhook could not be told, in a plain sentence; "": it was.
func (w *Watcher) Trouble() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.trouble
}
