package watch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/address"
)

// The watch keeps nothing on disk, and still announces a cause only once: what a source already had when it was opened
// is its backlog, and the causes of a backlog are old. After a restart, the messages of an announced cause are in it.
const (
	// countedFor is how long the messages of a new cause are counted.
	countedFor = 10 * time.Minute
	// backlogWait is how long an announcement waits for backlogs, which may have older messages of its cause.
	backlogWait = 2 * time.Minute
	// groupingTime is how long one source is grouped before the others have their turn.
	groupingTime = time.Second
	// groupingBatch is how many messages are grouped at once. Each may have its own group, so no cause is too rare.
	groupingBatch  = 10_000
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

// newCauses is what is known of the causes of all sources.
type newCauses struct {
	// known has the time at which a cause was announced, which is zero for an old one.
	known   map[string]time.Time
	pending map[string]*pendingCause
	// counted has the messages of announced causes that the watch has not counted yet, by source.
	counted map[string]uint64
}

type pendingCause struct {
	causeNotice
	found    time.Time
	bySource map[string]uint64
}

// countNewCauses groups the messages that have arrived since it was last called, before a flood can evict them.
// Only when due does it announce causes, or begin with a backlog that nothing has arrived behind.
func (w *Watcher) countNewCauses(ctx context.Context, due bool) {
	i := slices.IndexFunc(w.counts, (*count).ofNewCauses)
	if i < 0 {
		return
	}
	if w.causes.known == nil {
		w.causes = newCauses{map[string]time.Time{}, map[string]*pendingCause{}, map[string]uint64{}}
	}

	wanted := w.causesWanted()
	w.behind.Store(!wanted)

	loading := false
	for _, f := range w.followed {
		last := f.backlog.end
		if f.backlog.read || f.source.Appeared {
			last = f.source.Archive.Snapshot().Last()
		}
		if !wanted { // the backlog cannot wait: once it is evicted, its causes would pass for new
			last = f.backlog.end
		}
		if due || last > f.backlog.end || (f.backlog.copies && !f.backlog.loading) {
			w.groupUpTo(ctx, f, last)
		}
		loading = loading || f.backlog.loading || f.grouped < f.backlog.end
	}

	if due {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.announceCauses(w.counts[i], loading)
	}
}

// groupUpTo groups a source's messages, the oldest first. What it has no time for is left to the next call.
func (w *Watcher) groupUpTo(ctx context.Context, f *follower, last uint64) {
	n := &w.causes
	for began := time.Now(); f.grouped < last && time.Since(began) < groupingTime && ctx.Err() == nil; {
		snap := f.source.Archive.Snapshot()
		if snap.First() > f.grouped+1 {
			w.countMissed(f, max(f.grouped, f.backlog.end), snap.First())
			f.grouped = snap.First() - 1
			continue
		}

		end := batchEnd(snap, f.grouped, last)
		old := f.grouped < f.backlog.end
		var copied map[query.Cause]*query.CauseGroup
		if old {
			end = min(end, f.backlog.end)
			if filter := f.copiesIn(snap, end); filter != "" {
				copied = w.causesOf(ctx, f, snap, end, filter)
			}
		}

		for cause, g := range w.causesOf(ctx, f, snap, end, "") {
			onlyCopied := copied[cause] != nil && copied[cause].Count == g.Count
			if (old && !onlyCopied) || (f.source.Appeared && g.First.Before(w.started.Truncate(time.Second))) {
				n.learn(cause.ID, time.Time{})
			} else {
				n.counted[f.name] += n.add(cause, g.Count, f.name, began)
			}
		}
		f.grouped = end
	}
}

// batchEnd stays within one segment, because a history's index can answer for a whole segment.
func batchEnd(snap archive.Snapshot, after, last uint64) uint64 {
	end := min(last, after+groupingBatch)
	for segment := range snap.SegmentsForward(after) {
		return min(end, segment.First()+uint64(max(segment.Len(), 1))-1)
	}
	return end
}

// causesOf groups the matches after f.grouped, up to last. It takes no query slot, so that users cannot hold it up.
func (w *Watcher) causesOf(ctx context.Context, f *follower, snap archive.Snapshot, last uint64, filter string) map[query.Cause]*query.CauseGroup {
	f.compile(w)
	compiled, _ := query.Compile(filter) // it is valid
	request := query.PageRequest{
		After: f.grouped, Before: last + 1, Dialect: f.dialect, ArchiveDialect: f.source.Archive.Dialect(),
	}

	found, err := query.Parts{{Filter: compiled, Snapshot: snap, Request: request}}.Causes(ctx, nil, query.Axis{}, groupingBatch)
	if err != nil && ctx.Err() == nil {
		w.cfg.Logger.Warn("some messages cannot be checked for new causes", "source", f.name, "error", err)
	}
	return found.Groups
}

func (n *newCauses) learn(id string, announced time.Time) {
	if _, ok := n.known[id]; !ok && len(n.known) < maxKnownCauses {
		n.known[id] = announced
	}
	delete(n.pending, id)
}

// add takes a group of recent messages, and returns how many of them count at once.
func (n *newCauses) add(g query.Cause, messages uint64, from string, now time.Time) uint64 {
	if announced, ok := n.known[g.ID]; ok && now.Sub(announced) < countedFor {
		return messages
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
	p.Count += messages
	p.bySource[from] += messages
	return 0
}

// announceCauses counts the pending causes and passes them to the webhook. The caller has locked the watcher.
func (w *Watcher) announceCauses(c *count, loading bool) {
	now := time.Now()
	largestFirst := func(a, b *pendingCause) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.ID, b.ID)) }
	for _, p := range slices.SortedFunc(maps.Values(w.causes.pending), largestFirst) {
		if loading && now.Sub(p.found) < backlogWait {
			continue
		}
		w.causes.learn(p.ID, now)
		for name, n := range p.bySource {
			w.causes.counted[name] += n
		}
		slices.Sort(p.Queues)
		if w.page != "" {
			p.URL = address.WithPlaces(w.page+"?cause="+p.ID, w.placesOf(p)...)
		}
		w.announce(c, now)
		if len(w.untoldCauses) < maxToldCauses {
			w.untoldCauses = append(w.untoldCauses, p.causeNotice)
		} else {
			w.moreCauses++
		}
	}
	for name, n := range w.causes.counted {
		c.add(name, n)
	}
	clear(w.causes.counted)
	c.peak = max(c.peak, c.recent.sum(now))
}

// placesOf returns the queues that have the messages of a cause.
func (w *Watcher) placesOf(p *pendingCause) (places []source.Place) {
	for _, f := range w.followed {
		if p.bySource[f.name] > 0 && !f.source.Ephemeral {
			places = append(places, f.source.CurrentPlace())
		}
	}

	slices.SortFunc(places, func(a, b source.Place) int {
		return cmp.Or(cmp.Compare(a.Hosts, b.Hosts), cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.Name, b.Name))
	})
	return places
}

// withCauses adds as many causes to a call's text as its format has space for, and the number of the rest.
func (w *Watcher) withCauses(text string, causes []causeNotice, more int) string {
	for named := len(causes); named > 0; named-- {
		whole := text + causesText(causes[:named])
		if rest := more + len(causes) - named; rest > 0 {
			whole += "\nand " + plural.Of(rest, "more new cause")
		}
		if w.cfg.Hook.fits(whole) {
			return whole + "\n"
		}
	}

	// The end of the text may be cut, so the number comes first.
	return plural.Of(more+len(causes), "new cause") + "\n" + text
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
