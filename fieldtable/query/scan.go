package query

import (
	"context"
	"iter"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// collector is one worker's share of what a scan collects.
type collector interface {
	// message is told of one that matches.
	message(m archive.Message)
	// shape is told of n matching messages of a shape at once; false asks for
	// each of them instead.
	shape(id uint16, n uint64) bool
	// segment is told of the messages of a sealed segment that match, by their indexes, ascending.
	// There is at least one.
	segment(g archive.Segment, matches []int32)
}

// fewMessages of a segment on a shelf are fetched with their neighbours, not with the whole segment.
const fewMessages = 16

// showEach shows a collector some messages of a segment, one by one.
func showEach(c collector, g archive.Segment, indexes []int32) {
	for m := range messagesAt(g, indexes) {
		c.message(m)
	}
}

func messagesAt(g archive.Segment, indexes []int32) iter.Seq[archive.Message] {
	return func(yield func(archive.Message) bool) {
		if len(indexes) > fewMessages {
			g = g.Here()
		}
		for _, i := range indexes {
			if !yield(g.At(int(i))) {
				return
			}
		}
	}
}

// countCodes is how many of some messages have each code of a dictionary, in the memory of counts.
// For all messages of the segment the codes are not needed.
func countCodes(counts []uint32, column *archive.Column, matches []int32) []uint32 {
	counts = append(counts[:0], column.Counts()...)
	if len(matches) < column.Len() {
		clear(counts)
		codes := column.Codes()
		for _, i := range matches {
			counts[codes[i]]++
		}
	}
	return counts
}

// scan shows every message of the range that matches to one of the collectors,
// on all cores. It gives way to other goroutines every few microseconds, so that
// ingest keeps its share. Where ctx ends, what was collected so far stays valid.
func (q *Filter) scan(
	ctx context.Context,
	s archive.Snapshot,
	r PageRequest,
	newCollector func(archive.Columns) collector,
) (Explain, error) {
	start := time.Now()
	work := slices.AppendSeq(make([]stretch, 0, s.Segments()), r.stretches(s))
	workers := max(1, min(runtime.GOMAXPROCS(0), len(work)))
	explain := q.explain(s, r.matcher(q))

	columns := s.Columns()
	run := 1
	if columns.Indexed() { // neighbours share an index file, which one worker reads at a time
		run = min(max(len(work)/(4*workers), 1), 32)
	}
	var next atomic.Int64
	var mu sync.Mutex
	var wg sync.WaitGroup
	for range workers {
		c := newCollector(columns)
		wg.Go(func() {
			w := scanWorker{Matcher: r.matcher(q), collector: c, ctx: ctx, snapshot: s, request: &r}
			w.answers = r.answers(w.Matcher, s, columns)
			w.limits = r.limitCounter(w.Matcher, columns)
			for end := run; end-run < len(work) && ctx.Err() == nil; {
				end = int(next.Add(int64(run)))
				for i := end - run; i < min(end, len(work)) && ctx.Err() == nil; i++ {
					w.run(&work[i])
				}
			}
			mu.Lock()
			defer mu.Unlock()
			explain.Scanned += w.scanned
			explain.Skipped += w.skipped
			explain.Damaged += w.damaged
			explain.Limited += w.limits.n
			explain.BytesRead += w.scratch.bytesRead
			w.answers.explain(&explain)
		})
	}
	wg.Wait()
	explain.Elapsed = time.Since(start)
	return explain, ctx.Err()
}

type scanWorker struct {
	*Matcher
	answers   *answers
	collector collector
	ctx       context.Context
	snapshot  archive.Snapshot
	request   *PageRequest
	damaged   uint64
	unchecked int
	blocks    blockScan
	limits    limitCounter
}

// failureCollector is a collector that may ask for columns of failures. They are so costly to read that it wants them of
// the growing segment too.
type failureCollector interface{ readsFailures() bool }

func (w *scanWorker) run(t *stretch) {
	w.limits.begin(t)
	if w.misses(w.snapshot, t) || w.wholeShapes(t) || w.byColumns(t) {
		return
	}
	t = t.here()
	c, ok := w.collector.(failureCollector)
	if !ok || !c.readsFailures() || t.segment.Sealed() || w.request.plain {
		w.eachMatch(t, func(i int) { w.showMessage(t.segment.At(i)) })
		return
	}

	var matches []int32
	w.eachMatch(t, func(i int) { matches = append(matches, int32(i)) }) // #nosec G115 -- an index
	if len(matches) > 0 {
		w.showSegment(t.segment, matches)
	}
}

// eachMatch decides the messages of t one by one.
func (w *scanWorker) eachMatch(t *stretch, show func(i int)) {
	warms := w.warms(w.snapshot, t)
	for i := t.lo; i < t.hi; i++ {
		if warms && (i-t.lo)%archive.WarmMessages == 0 {
			w.warm(w.snapshot, t, i, t.hi)
		}
		truth, read := w.decide(t, i)
		if verdict := truth.verdict(); verdict == Yes || (verdict == Damaged && w.undecided()) {
			show(i)
			read = true
		}
		if read && w.stops() {
			return
		}
	}
}

// stops is called for each message that is read. It gives way to others, and reports whether the
// question is over.
func (w *scanWorker) stops() bool {
	if w.unchecked++; w.unchecked < betweenChecks {
		return false
	}
	w.unchecked = 0
	runtime.Gosched()
	return w.ctx.Err() != nil
}

// byColumns answers for a stretch by columns, as far as they can, and reads what they leave open.
func (w *scanWorker) byColumns(t *stretch) bool {
	some, ok := w.answers.look(t)
	if !ok {
		return false
	}
	if !some {
		w.answers.answered += t.len()
		return true
	}
	if c, ok := w.collector.(*counter); ok && t.whole() && len(w.limits.values) == 0 {
		if n, damaged, ok := w.answers.count(); ok && (damaged == 0 || !w.limits.readsUndecided(t.segment)) {
			if c.n += n; w.request.IncludeDamaged {
				c.n += damaged
			}
			w.damaged += damaged
			w.answers.answered += t.len()
			return true
		}
	}
	w.answers.answered += t.len()
	if w.answers.union == isYes && !t.timed {
		w.showSegment(t.segment, w.answers.every(t))
	} else if matches := w.settle(t); len(matches) > 0 {
		w.showSegment(t.segment, matches)
	}
	return true
}

// settle returns the indexes of the messages of t that match. It reads those that columns leave
// open, and in a range of time all that may match. Where the question is over before, the rest does
// not match.
func (w *scanWorker) settle(t *stretch) []int32 {
	segment, read := t.segment, isOpen
	if t.timed {
		read |= isYes
	}
	all, candidates := w.answers.sift(t)
	limited := w.limits.n
	if w.limits.readsUndecided(t.segment) {
		w.reopenUndecided(all, candidates)
	}
	if t.segment.Away() && !t.timed && w.answers.union&isOpen != 0 {
		w.readBlocks(t, all, candidates)
	}
	warms, warmed, lost := len(candidates) > len(all)/8, 0, false
	for at, index := range candidates {
		i := int(index)
		if all[i]&read == 0 {
			continue
		}
		if w.stops() {
			candidates = candidates[:at]
			break
		}
		if warms && t.segment.Away() {
			t = t.here()
		}
		if warms && i >= warmed {
			w.warm(w.snapshot, t, i, t.hi)
			warmed = i + archive.WarmMessages
		}
		w.answers.answered--
		all[i] = w.readOne(t, i, all[i])
		lost = lost || w.scratch.message.Lost() // it may be readable later
	}
	if a := w.answers; a.cache.enabled() && t.whole() && !lost && w.ctx.Err() == nil {
		w.limits.remember(segment, w.limits.n-limited)
		if a.cached == nil {
			a.cache.put(segment, all, candidates)
		}
	}
	matches := candidates[:0]
	for _, i := range candidates {
		if all[i] == isYes || all[i].verdict() == Damaged && w.undecided() {
			matches = append(matches, i)
		}
	}
	return matches
}

// undecided counts a message that damage leaves open, and says whether it is shown.
func (w *scanWorker) undecided() bool {
	w.damaged++
	return w.request.IncludeDamaged
}

// readOne decides message i of t, of which columns have told these truths.
func (w *scanWorker) readOne(t *stretch, i int, told truths) truths {
	if told&isOpen != 0 {
		truth, _ := w.decide(t, i)
		return truth
	}
	w.skipped++
	m := &w.scratch.message
	if t.segment.Load(i, m); !w.request.receivedIn(m.Received()) {
		return isNo
	}
	return told
}

// wholeShapes answers for a whole segment by the counts of its shapes, if all are
// decided.
func (w *scanWorker) wholeShapes(t *stretch) bool {
	if !w.shaped || t.timed || w.request.IncludeDamaged || len(w.limits.values) > 0 || t.lo > 0 || t.hi < t.segment.Len() {
		return false
	}
	counts := t.shapeCounts()
	for _, c := range counts {
		d := w.shape(w.snapshot, c.ID)
		if !d.decided || d.truth == isYes && !w.collector.shape(c.ID, 0) {
			return false
		}
	}
	for _, c := range counts {
		n := uint64(c.N)
		w.skipped += n
		switch w.shape(w.snapshot, c.ID).truth.verdict() {
		case Yes:
			w.collector.shape(c.ID, n)
		case Damaged:
			w.damaged += n
		}
	}
	return true
}
