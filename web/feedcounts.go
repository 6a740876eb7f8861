package web

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/views/listing"
	"github.com/headerglass/headerglass/web/budget"
	"github.com/headerglass/headerglass/web/internal/params"
	"github.com/headerglass/headerglass/web/sources"
)

// A live page has several parts to count: the matches (the total, the chart, the names and the body's fields), and each open header.
//
// They are counted together in a quick round, which the feed waits for. A part that times out there is slow, such as
// the range of 200,000 numbers. Counting it in the round with a longer limit would hold up the rows, and the pause
// that pays for it would hold up the total. So a slow part is counted in the background, with a pause of its own,
// and the rounds reuse its last result. While the matches are slow, the total is a part of its own: it needs only one
// of their passes.

const (
	// Counting for one page takes at most a twentieth of the time of one core, and for all pages a quarter.
	liveShare  = 20
	liveShares = 4

	// oldAfter is the age from which the page says when a part was counted.
	oldAfter = 3 * time.Second
)

// livePart is an open header, the total alone, or else the matches.
type livePart struct {
	header  string // as the URL spells it
	isTotal bool
}

func matchesPart() livePart           { return livePart{} }
func totalPart() livePart             { return livePart{isTotal: true} }
func headerPart(name string) livePart { return livePart{header: name} }

// countJob says which part to count.
type countJob struct {
	part  livePart
	limit time.Duration
	// splits asks for the chart in the colours of the header that was opened last.
	splits bool
}

// liveCounts schedules the counts of one page. Its methods must not be called concurrently.
type liveCounts struct {
	count func(context.Context, params.Request, countJob) (summary, error)
	now   func() time.Time
	// busy is shared by all pages, so that their slow counts take only one query slot.
	busy *atomic.Bool
	// onlyAfterChange counts again only if the messages have changed.
	onlyAfterChange bool

	shown     string // the stateOf the messages whose counts the page has
	nextRound time.Time
	slow      map[livePart]*slowPart
	running   *slowCount // or nil
}

// slowPart is a part that has timed out in a round.
type slowPart struct {
	last *slowCount // nil before its first count has ended
	next time.Time
}

// slowCount is one count in the background. It may be read once done is closed.
type slowCount struct {
	job    countJob
	cancel func()
	done   chan struct{}

	begun time.Time
	end   sources.Position // of the messages that it counted
	kept  uint64
	state string

	took time.Duration
	sum  summary
	err  error
}

// liveSummary is what a round has to show. A part that has just turned slow has no result yet, and the page keeps
// what it has of it.
type liveSummary struct {
	summary
	hasTotal, hasChart, hasSidebar bool

	// totalAsOf and matchesAsOf say when those parts were counted, if that is long ago.
	totalAsOf, matchesAsOf time.Time
	kept                   uint64 // when the total was counted
}

// update starts the counts that are due, for one of so many pages. Between two rounds, its result has nothing.
func (c *liveCounts) update(ctx context.Context, req params.Request, pages int) (liveSummary, error) {
	if err := c.collectSlow(req, pages); err != nil {
		return liveSummary{}, err
	}
	state := c.stateOf(req)
	if state != "" && state == c.shown {
		return liveSummary{}, nil
	}
	defer c.startSlow(ctx, req, state) // after the round, which it would slow down

	begun := c.now()
	if begun.Before(c.nextRound) {
		return liveSummary{}, nil
	}

	counted, took, err := c.round(ctx, req, pages)
	pause := pauseAfter(took, pages)
	if len(c.slow) > 0 {
		pause *= 2 // the slow parts get the other half of the share
	}
	c.nextRound = begun.Add(max(liveFor, pause))

	switch {
	case errors.Is(err, budget.ErrBusy):
		return liveSummary{}, nil
	case err != nil:
		return liveSummary{}, err
	}

	c.shown = state
	for _, slow := range c.slow {
		if slow.last == nil || slow.last.state != state {
			c.shown = ""
		}
	}
	return c.combine(req, counted), nil
}

// stateOf changes whenever the counts of req may have. It is "" if the page is to count regardless.
func (c *liveCounts) stateOf(req params.Request) string {
	if !c.onlyAfterChange || req.Query.Filter.ReadsClock() {
		return ""
	}

	status := req.View.Status()
	return fmt.Sprint(req.View.End(), req.View.Kept(), status.Left, req.HidesLeft, status.ReadAt.Unix(), status.Notes)
}

// pauseAfter returns how long after the start of a count the next one may start, if it has a page's whole share.
func pauseAfter(took time.Duration, pages int) time.Duration {
	return took * time.Duration(max(liveShare, liveShares*pages))
}

// slowPauseAfter divides half of a page's share among its slow parts.
func (c *liveCounts) slowPauseAfter(took time.Duration, pages int) time.Duration {
	return pauseAfter(took, pages) * time.Duration(2*len(c.slow))
}

// quickLimit is how long a part may take in a round.
func quickLimit(req params.Request, part livePart) time.Duration {
	if part.header == "" {
		return liveTime
	}
	return liveTime / time.Duration(len(req.OpenFacets()))
}

// round counts the parts that are not slow. took leaves out those that time out, since their own pauses pay for that.
func (c *liveCounts) round(ctx context.Context, req params.Request, pages int) (counted map[livePart]summary, took time.Duration, err error) {
	counted = map[livePart]summary{}

	for _, part := range partsOf(req) {
		_, hasMatches := counted[matchesPart()]
		if c.slow[part] != nil || (part.isTotal && hasMatches) {
			continue
		}

		job := countJob{part: part, limit: quickLimit(req, part), splits: part == matchesPart() && c.splitsQuickly(req)}
		begun := c.now()
		sum, err := c.count(ctx, req, job)
		spent := c.now().Sub(begun)

		switch {
		case err != nil:
			return nil, took + spent, err
		case sum.isComplete(part):
			counted[part] = sum
			took += spent
		case job.splits: // the next round shows whether the matches are slow without it
			c.markSlow(headerPart(req.Facet), begun, spent, pages)
		default:
			c.markSlow(part, begun, spent, pages)
		}
	}
	return counted, took, nil
}

func partsOf(req params.Request) (parts []livePart) {
	if req.Steps { // a conversation has no chart and no sidebar
		return []livePart{totalPart()}
	}

	// The matches follow the header that splits their chart, to know whether that is slow.
	for _, name := range req.OpenFacets() {
		parts = append(parts, headerPart(name))
	}
	return append(parts, matchesPart(), totalPart())
}

func (c *liveCounts) splitsQuickly(req params.Request) bool {
	return req.Facet != "" && c.slow[headerPart(req.Facet)] == nil
}

func (c *liveCounts) markSlow(part livePart, begun time.Time, spent time.Duration, pages int) {
	if c.slow == nil {
		c.slow = map[livePart]*slowPart{}
	}

	slow := new(slowPart)
	c.slow[part] = slow
	slow.next = begun.Add(c.slowPauseAfter(spent, pages))
}

// startSlow starts to count the slow part that has been due longest.
func (c *liveCounts) startSlow(ctx context.Context, req params.Request, state string) {
	now := c.now()
	var part livePart
	var due *slowPart
	for name, slow := range c.slow {
		if !now.Before(slow.next) && (due == nil || slow.next.Before(due.next)) {
			part, due = name, slow
		}
	}
	if due == nil || c.running != nil || !c.busy.CompareAndSwap(false, true) {
		return
	}

	job := countJob{part: part, limit: summaryTime, splits: part.header != "" && part.header == req.Facet}
	if part == matchesPart() {
		job.splits = c.splitsQuickly(req)
	}

	// Other feeds of the page may outlive the one that asks.
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	run := &slowCount{job: job, cancel: cancel, done: make(chan struct{}), begun: now, end: req.View.End(), kept: req.View.Kept(), state: state}
	c.running = run

	go func() {
		defer close(run.done)
		defer c.busy.Store(false)
		defer cancel()

		run.sum, run.err = c.count(ctx, req, job)
		run.took = c.now().Sub(run.begun)
	}()
}

// collectSlow takes the result of the count in the background, if that has ended.
func (c *liveCounts) collectSlow(req params.Request, pages int) error {
	run := c.running
	if run == nil {
		return nil
	}
	select {
	case <-run.done:
		c.running = nil
	default:
		return nil
	}

	part := run.job.part
	c.slow[part].next = run.begun.Add(c.slowPauseAfter(run.took, pages))

	switch {
	case errors.Is(run.err, budget.ErrBusy):
	case run.err != nil:
		return run.err
	case run.took < quickLimit(req, part) && (!run.job.splits || run.sum.hasHistogram()):
		// It was slow only for a moment, as while its index was built.
		delete(c.slow, part)
		if part == matchesPart() {
			delete(c.slow, totalPart())
		}
		c.nextRound = c.nextRound.Add(pauseAfter(run.took, pages))
	default:
		c.slow[part].last = run
	}
	return nil
}

// combine joins the parts of a round and the last results of the slow ones.
func (c *liveCounts) combine(req params.Request, counted map[livePart]summary) liveSummary {
	matches, hasMatches := c.newest(matchesPart(), req, counted)
	live := liveSummary{summary: matches.sum, matchesAsOf: matches.asOf, hasChart: hasMatches, hasSidebar: hasMatches}

	total, hasTotal := c.newest(totalPart(), req, counted)
	if hasMatches && (!hasTotal || matches.begun.After(total.begun)) {
		total = matches
	}
	live.hasTotal = hasTotal || hasMatches
	live.Total = total.sum.Total
	live.totalAsOf = total.asOf
	live.kept = total.kept

	live.facets = map[string]*listing.Facet{}
	for _, name := range req.OpenFacets() {
		header, ok := c.newest(headerPart(name), req, counted)
		if !ok {
			live.hasSidebar = false
			live.hasChart = live.hasChart && name != req.Facet
			continue
		}

		facet := *header.sum.facets[name]
		facet.AsOf = header.asOf
		live.facets[name] = &facet
		if header.sum.hasHistogram() {
			live.Histogram = header.sum.Histogram
		}
	}
	return live
}

// partResult is what is known of a part.
type partResult struct {
	sum   summary
	begun time.Time
	asOf  time.Time // begun if the page must say so, or else zero
	kept  uint64
}

func (c *liveCounts) newest(part livePart, req params.Request, counted map[livePart]summary) (_ partResult, ok bool) {
	now := c.now()
	if sum, ok := counted[part]; ok {
		return partResult{sum: sum, begun: now, kept: req.View.Kept()}, true
	}

	slow := c.slow[part]
	if slow == nil || slow.last == nil {
		return partResult{}, false
	}
	return partResult{sum: slow.last.sum, begun: slow.last.begun, asOf: slow.asOf(req.View, now), kept: slow.last.kept}, true
}

// asOf returns the time of the last count if messages have come or gone since, and it is old or will be before the
// next one. A notice that waited for the age would blink with each count.
func (p *slowPart) asOf(v sources.View, now time.Time) time.Time {
	last := p.last
	isCurrent := last.kept == v.Kept() && slices.Equal(last.end, v.End())
	isRecent := max(now.Sub(last.begun), p.next.Sub(last.begun)) < oldAfter
	if isCurrent || isRecent {
		return time.Time{}
	}
	return last.begun
}

// stop ends the count in the background, and waits for it.
func (c *liveCounts) stop() {
	if c.running != nil {
		c.running.cancel()
		<-c.running.done
	}
}

// countPart counts one part of a live page.
func countPart(ctx context.Context, req params.Request, job countJob) (sum summary, err error) {
	switch job.part {
	case totalPart():
		return countTotal(ctx, req, job.limit)
	case matchesPart():
		if sum.Summary, err = countMatches(ctx, &req, job.splits, job.limit); err != nil {
			return sum, err
		}
		if err := sum.listBody(ctx, &req, job.limit); err != nil {
			return sum, err
		}
		err = sum.listNames(ctx, &req, job.limit/2)
		return sum, err
	}

	facet, err := countFacet(ctx, &req, job.part.header, job.limit)
	if err != nil {
		return sum, err
	}
	sum.facets = map[string]*listing.Facet{job.part.header: facet}

	// Five of a range's many numbers colour next to nothing, so there the chart of the matches is better: it is live.
	isRange := facet.Options != nil && facet.Options.Range != nil
	if job.splits && !isRange {
		sum.Summary, err = countMatches(ctx, &req, true, job.limit)
	}
	return sum, err
}

// countTotal has no Total if every stored message matches.
func countTotal(ctx context.Context, req params.Request, limit time.Duration) (sum summary, err error) {
	if q := req.Query; q.Filter.MatchesAll() && q.From.IsZero() && q.To.IsZero() {
		return sum, nil
	}

	total, _, err := req.View.Count(ctx, req.Query, limit)
	sum.Total = &total
	return sum, err
}

// isComplete reports whether a part was counted in time.
func (sum *summary) isComplete(part livePart) bool {
	switch part {
	case totalPart():
		return sum.Total == nil || sum.Total.Complete
	case matchesPart():
		return sum.Histogram.Complete && sum.Names.Complete && !sum.body.InPart() && (sum.found == nil || !sum.found.TimedOut)
	}
	return !sum.facets[part.header].InPart()
}

func (sum *summary) hasHistogram() bool { return sum.Histogram.Counts != nil }
