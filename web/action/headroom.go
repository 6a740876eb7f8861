package action

import (
	"math"
	"slices"
	"time"
)

const (
	// assumedLimit is how many ready messages a queue is taken to hold until its count says otherwise. A worker that
	// keeps up never lets the count rise, and would get a few messages for each round trip without it.
	assumedLimit = 100
	// A limit of n messages may cost n/lossDivisor of them before it is found.
	lossDivisor = 20
	// recentSteps is how many steps tell the workers' pace. Fewer than fewestSteps tell nothing.
	recentSteps = 10
	fewestSteps = 3

	watchTime = 500 * time.Millisecond
)

// headroom decides how many messages may go to a queue that can have a length limit which we cannot see. It does no
// I/O, and is told the time.
//
// Such a queue confirms every message, and drops its oldest. If it then has fewer messages than expected, a worker may
// just as well have taken them, so no count proves a drop. But a count proves room: the limit is at least the highest
// count seen. Up to that peak, sending is safe. Each step beyond it stays in doubt, until a later count is as high as
// the step should have made it. A limit just at the peak would have dropped all that is in doubt, so that sum is kept
// within a budget.
//
// Workers take messages between a count and the next step, and would keep the count from ever rising. What they have
// regularly taken in that time is therefore added to a step.
type headroom struct {
	peak int64
	last tally
	// steps are the latest ones, and doubts those that no count has cleared.
	steps  []step
	doubts []doubt
	low    lowLimit
	// watched is the sum of the steps since the budget was used up, until they have taken watchTime.
	watched step
}

// tally is a count of ready messages, with none of ours in flight.
type tally struct {
	ready int64
	at    time.Time
}

// step is what happened between two counts.
type step struct {
	// top is the first count plus what was sent, and missing how far the second count was below that.
	top, missing int64
	took         time.Duration
	// starved says that workers may have run out of messages, and so have not shown their pace.
	starved bool
}

// doubt is a step beyond the peak.
type doubt struct {
	step
	// expected is its top, less what workers usually take.
	expected int64
	// hidden says that it has not raised the peak at all.
	hidden bool
}

// begin takes the first count of a transfer.
func (h *headroom) begin(now tally) {
	h.peak = max(h.peak, now.ready)
	h.last = now
}

// accountsFor reports whether a count that may have overtaken some of the sent messages has them all.
func (h *headroom) accountsFor(sent int64, now tally) bool {
	taken := int64(math.Ceil(h.workers().perSecond * now.at.Sub(h.last.at).Seconds()))
	return now.ready >= h.last.ready+sent-taken
}

// observe takes the count after so many more messages were confirmed. glimpse is an earlier count that may lack some
// of them, or zero.
func (h *headroom) observe(sent int64, glimpse, now tally) {
	highest := now
	if glimpse.ready > now.ready {
		highest = glimpse
	}

	s := step{top: h.last.ready + sent, took: now.at.Sub(h.last.at)}
	s.missing = max(s.top-now.ready, 0)
	s.starved = h.last.ready == 0 || now.ready == 0
	if s.top > h.safe() {
		expected := s.top - h.workers().take(highest.at.Sub(h.last.at))
		h.doubts = append(h.doubts, doubt{step: s, expected: max(expected, h.peak+1), hidden: highest.ready <= h.peak})
	}

	h.low.observe(s, h.last, now, h.peak)
	h.peak = max(h.peak, highest.ready)
	h.doubts = slices.DeleteFunc(h.doubts, func(d doubt) bool { return d.expected <= h.peak })
	h.steps = append(h.steps[max(len(h.steps)-2*recentSteps, 0):], s)
	h.last = now
	h.watchWorkers(s)
}

// safe is the count that the queue is taken to hold without a drop.
func (h *headroom) safe() int64 { return max(h.peak, assumedLimit) }

// budget is how many messages may be in doubt. It keeps a margin for the error in what workers are expected to take.
func (h *headroom) budget() int64 {
	whole := h.safe() / lossDivisor
	workers := h.workers()
	if workers.take(workers.average) == 0 {
		return whole
	}
	return whole - whole/5
}

// doubted returns how many messages a limit at the peak would have dropped.
func (h *headroom) doubted() (n int64) {
	for _, d := range h.doubts {
		n += min(d.expected-h.peak, d.top-assumedLimit)
	}
	return n
}

// stagnant reports whether the count has failed to follow a step, and has not caught up since.
func (h *headroom) stagnant() bool {
	return h.spent() || slices.ContainsFunc(h.doubts, func(d doubt) bool { return d.hidden })
}

// spent reports whether the count has stopped following, so that nothing more may go beyond the peak.
func (h *headroom) spent() bool { return h.low.found || h.doubted() >= h.budget() }

// watchWorkers measures their pace once the budget is used up. It judges that only once, since a measurement that is
// repeated would sooner or later be low by chance.
func (h *headroom) watchWorkers(s step) {
	switch {
	case !h.spent():
		h.watched = step{}
	case h.watched.took < watchTime && s.top <= h.safe():
		h.watched.missing += s.missing
		h.watched.took += s.took
	}
}

// full reports whether the workers are also too slow to have taken what is missing. Sending ends then, so chance must
// not explain it, which varies a number of jobs by about its square root.
func (h *headroom) full() bool {
	const deviations = 6
	const rarely = 0.5 // jobs in a step

	if h.low.found || h.watched.took < watchTime {
		return h.low.found
	}

	var missing, usual float64
	for _, d := range h.doubts {
		missing += float64(d.missing)
		usual += float64(h.watched.missing) * d.took.Seconds() / h.watched.took.Seconds()
	}
	return usual < rarely*float64(len(h.doubts)) || missing > usual+1+deviations*math.Sqrt(usual)
}

// allowance returns how many messages may go before the next count. It is 0 while room has to be waited for.
func (h *headroom) allowance() int64 {
	switch {
	case h.full(), h.low.pausing():
		return 0
	case h.spent(): // other publishers get some room too
		return max(h.peak-h.budget()-h.last.ready, 0)
	}

	// A fifth of the budget is kept for a second try, in case a worker has taken the step.
	beyond := min(h.safe()/lossDivisor*4/5, h.budget()-h.doubted())
	workers := h.workers()
	refill := h.peak - h.last.ready
	taken := workers.take(workers.shortest)

	// A step that the workers are likely to hide would only use up the budget.
	if refill > beyond+taken || workers.surprise() > float64(beyond) {
		return h.safe() - h.last.ready
	}
	return max(refill+beyond+taken, h.safe()-h.last.ready)
}

// workerPace is how the queue's workers have taken messages in the recent steps. The zero value has no workers.
type workerPace struct {
	perSecond float64
	// deviation is the standard deviation from that, in messages a step.
	deviation         float64
	shortest, average time.Duration // of the steps
}

// workers goes only by the steps that cannot have dropped anything.
func (h *headroom) workers() (w workerPace) {
	steps := slices.DeleteFunc(slices.Clone(h.steps), func(s step) bool { return s.top > h.safe() || s.starved || s.took <= 0 })
	steps = steps[max(len(steps)-recentSteps, 0):]
	if len(steps) < fewestSteps {
		return w
	}

	var missing int64
	var took time.Duration
	w.shortest = steps[0].took
	for _, s := range steps {
		missing += s.missing
		took += s.took
		w.shortest = min(w.shortest, s.took)
	}
	w.perSecond = float64(missing) / took.Seconds()
	w.average = took / time.Duration(len(steps))

	var squares float64
	for _, s := range steps {
		off := float64(s.missing) - w.perSecond*s.took.Seconds()
		squares += off * off
	}
	w.deviation = math.Sqrt(squares / float64(len(steps)))
	return w
}

// take returns how many messages the workers can be relied on to take. A rare batch raises the average, but not this.
func (w workerPace) take(d time.Duration) int64 {
	if w.deviation > 2*w.perSecond*w.average.Seconds() {
		return 0
	}
	return int64(w.perSecond * d.Seconds())
}

// surprise returns how many more messages the workers may well take in a step than in the shortest one.
func (w workerPace) surprise() float64 {
	const deviations = 1.5
	return deviations*w.deviation + w.perSecond*(w.average-w.shortest).Seconds()/2
}

// lowLimit finds a limit below assumedLimit. There the count stays level whatever is sent, as it can beside workers
// that take just as many. But those go on at their pace when sending pauses.
type lowLimit struct {
	levelSteps int // in a row
	// latest is the step that has begun a pause, and from the count after it.
	latest step
	from   tally

	found, ruledOut bool
}

func (l *lowLimit) pausing() bool {
	const suspicious = 2
	return l.levelSteps >= suspicious && !l.found && !l.ruledOut
}

func (l *lowLimit) observe(s step, before, now tally, peak int64) {
	if l.pausing() {
		l.judgePause(now)
		return
	}

	const jitter, fewestMissing = 1, 8
	level := max(before.ready-now.ready, now.ready-before.ready, peak-now.ready) <= jitter
	if !level || s.starved || s.missing < fewestMissing || s.top > assumedLimit {
		l.levelSteps = 0
		return
	}

	l.levelSteps++
	l.latest = s
	l.from = now
}

func (l *lowLimit) judgePause(now tally) {
	const shortestPause, slowest = 100 * time.Millisecond, 0.25

	paused := now.at.Sub(l.from.at)
	taken := l.from.ready - now.ready
	switch {
	case now.ready == 0, taken < 0:
		l.levelSteps = 0
	case taken == 0: // a worker may have been held up
	case float64(taken)*l.latest.took.Seconds() >= slowest*float64(l.latest.missing)*paused.Seconds():
		l.ruledOut = true
	case paused >= shortestPause+2*l.latest.took:
		l.found = true
	}
}
