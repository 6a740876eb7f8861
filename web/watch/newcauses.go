package watch

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// The watch keeps nothing on disk, and still announces a cause only once: what a source already had when it was opened
// is its backlog, and the causes of a backlog are old. After a restart, the messages of an announced cause are in it.
const (
	// countedFor is how long the messages of a new cause are counted.
	countedFor = 10 * time.Minute
	// backlogWait is how long an announcement waits for backlogs, which may have older messages of its cause.
	backlogWait    = 2 * time.Minute
	groupingTime   = 5 * time.Second
	maxKnownCauses = 100_000
	maxToldCauses  = 20 // in one call
)

// causeNotice is what the webhook is told of a cause. It has no text of an exception, which may quote a message.
type causeNotice struct {
	ID       string   `json:"cause"`
	RootType string   `json:"root_type,omitempty"`
	Reason   string   `json:"reason,omitempty"`
	Site     string   `json:"site,omitempty"`
	Queues   []string `json:"queues"`
	Count    uint64   `json:"count"`
	URL      string   `json:"url,omitempty"`
}

// SetPage tells the URL of the explorer's first page, for links to causes.
func (w *Watcher) SetPage(url string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.page = url
}

func (c *count) ofNewCauses() bool { return c.Name == NewCauses && c.Filter == nil }

// backlog tells the messages that a source already had from those that have arrived since.
type backlog struct {
	end     uint64 // its last message
	read    bool   // end is final
	loading bool
	grouped uint64 // the last message whose cause is known
}

func (b *backlog) observe(one sources.Source, log *slog.Logger) {
	s := one.Status()
	b.loading = s.Loading()
	if b.read || one.Appeared {
		return
	}
	b.end = one.Archive.Snapshot().Last()
	waiting := s.Unread > 0 || (s.Mode == source.Drain && s.Ready > 0) || (s.Mode.Shared() && s.ObservedAt.IsZero())
	inUse := s.CopiesQueue() || s.OnlySamples() // the rest of its backlog goes to its consumer
	b.read = !b.loading && (!waiting || inUse) && s.Mode != source.Replay
	if b.read {
		log.Debug("backlog is read: watching for new causes", "source", one.Name, "last", b.end)
	}
}

// newCauses is what is known of the causes of all sources.
type newCauses struct {
	// known has the time at which a cause was announced, which is zero for an old one.
	known   map[string]time.Time
	pending map[string]*pendingCause
}

type pendingCause struct {
	causeNotice
	found    time.Time
	bySource map[string]uint64
}

// countNewCauses groups the messages that have arrived since it was last called.
func (w *Watcher) countNewCauses(ctx context.Context, set *sources.Set) {
	i := slices.IndexFunc(w.counts, (*count).ofNewCauses)
	if i < 0 {
		return
	}
	n := &w.causes
	now := time.Now()
	loading := false
	if n.known == nil {
		n.known, n.pending = map[string]time.Time{}, map[string]*pendingCause{}
	}
	counted := map[string]uint64{}
	for _, f := range w.followed {
		b := &f.backlog
		groups, ok := w.causesOf(ctx, set, f, b.end)
		for _, g := range groups {
			n.learn(g.ID, time.Time{})
		}
		loading = loading || b.loading || !ok
		if !ok || (!b.read && !f.source.Appeared) {
			continue
		}
		last := f.source.Archive.Snapshot().Last()
		groups, _ = w.causesOf(ctx, set, f, last)
		b.grouped = last // also after a timeout, or it would never catch up with a flood
		for _, g := range groups {
			if f.source.Appeared && g.First.Before(w.started.Truncate(time.Second)) {
				n.learn(g.ID, time.Time{})
			}
			counted[f.name] += n.add(&g, f.name, now)
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.announceCauses(w.counts[i], counted, loading)
}

// causesOf groups the messages of a source that are not grouped yet, up to last.
func (w *Watcher) causesOf(ctx context.Context, set *sources.Set, f *follower, last uint64) (_ []sources.FailureGroup, ok bool) {
	after, snap := f.backlog.grouped, f.source.Archive.Snapshot()
	v, err := set.View().Alone(f.name)
	if last <= after || last < snap.First() || err != nil {
		return nil, true
	}
	q := sources.Query{Dialect: w.cfg.Dialect, Limit: maxKnownCauses / 10}
	// A time range skips whole segments, and an index can answer it. Only the numbers are exact at its start.
	if newest, err := snap.Get(last); err == nil {
		q.To = newest.Received().Add(1)
	}
	if oldest, err := snap.Get(after + 1); err == nil && after > 0 {
		q.From = oldest.Received()
		q.Filter, _ = query.Compile(fmt.Sprintf("$seq > %d AND $seq <= %d", after, last))
	}
	found, err := v.Failures(ctx, q, groupingTime)
	if ok = err == nil && !found.TimedOut(); ok {
		f.backlog.grouped = last
	}
	return found.Groups, ok
}

func (n *newCauses) learn(id string, announced time.Time) {
	if _, ok := n.known[id]; !ok && len(n.known) < maxKnownCauses {
		n.known[id] = announced
	}
	delete(n.pending, id)
}

// add takes a group of recent messages, and returns how many of them count at once.
func (n *newCauses) add(g *sources.FailureGroup, from string, now time.Time) uint64 {
	if announced, ok := n.known[g.ID]; ok && now.Sub(announced) < countedFor {
		return g.Count
	} else if ok || len(n.known)+len(n.pending) >= maxKnownCauses {
		return 0
	}
	p := n.pending[g.ID]
	if p == nil {
		p = &pendingCause{causeNotice{ID: g.ID, RootType: g.Type, Reason: g.Reason, Site: g.Site}, now, map[string]uint64{}}
		n.pending[g.ID] = p
	}
	if queue := cmp.Or(g.Queue, from); !slices.Contains(p.Queues, queue) {
		p.Queues = append(p.Queues, queue)
	}
	p.Count += g.Count
	p.bySource[from] += g.Count
	return 0
}

// announceCauses counts the pending causes and passes them to the webhook. The caller has locked the watcher.
func (w *Watcher) announceCauses(c *count, counted map[string]uint64, loading bool) {
	now := time.Now()
	largestFirst := func(a, b *pendingCause) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.ID, b.ID)) }
	for _, p := range slices.SortedFunc(maps.Values(w.causes.pending), largestFirst) {
		if loading && now.Sub(p.found) < backlogWait {
			continue
		}
		w.causes.learn(p.ID, now)
		for name, n := range p.bySource {
			counted[name] += n
		}
		slices.Sort(p.Queues)
		if w.page != "" {
			p.URL = w.page + "?cause=" + p.ID
		}
		w.announce(c, now)
		if len(w.untoldCauses) < maxToldCauses {
			w.untoldCauses = append(w.untoldCauses, p.causeNotice)
		}
	}
	for name, n := range counted {
		c.add(name, n)
	}
	c.peak = max(c.peak, c.recent.sum(now))
}

// causesText has a line for each cause.
func causesText(causes []causeNotice) string {
	const namedQueues = 5
	var lines []string
	for _, c := range causes {
		line := "New cause: " + cmp.Or(c.RootType, c.Reason)
		if c.Site != "" {
			line += " at " + c.Site
		}
		line += ", " + plural.Of(c.Count, "message") + " in " + strings.Join(c.Queues[:min(len(c.Queues), namedQueues)], ", ")
		if more := len(c.Queues) - namedQueues; more > 0 {
			line += fmt.Sprintf(" and %d more", more)
		}
		lines = append(lines, strings.TrimSpace(line+" "+c.URL))
	}
	return strings.Join(lines, "\n")
}
