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
	// reserve is the part of that which is kept for the last probe. It is more than a slow worker takes in a step.
	reserve = 2
	// watchTime is how long the workers are watched before the probe that may end the sending.
	watchTime = 500 * time.Millisecond
)

// headroom decides how many messages may go to a queue that can have a length limit which we cannot see. It does no
// I/O, and is told the time.
//
// Such a queue confirms every message, and drops its oldest. But its limit is a sharp ceiling: it is at least the
// highest count seen, and the count right after a drop is at it. So a step that ends clearly below that peak costs
// nothing. One that ends at the peak and lacks messages stays in doubt until a later count is higher. What the doubts
// may have dropped is kept within a budget, and each step exceeds the peak by what is left of that.
//
// Workers can use up the budget by chance, so that alone never ends the sending. Sending then goes on below the peak,
// while they are watched. The queue is full only if a last probe lands at the peak again, and they cannot explain that.
type headroom struct {
	peak    int64
	last    tally
	doubts  []step
	workers workers
	// watched is the time since the latest doubt or last probe.
	watched time.Duration
	// probes counts the last probes that have ended at the peak. Each doubles the next watch, since it may have cost messages.
	probes int
	// landed says that the latest step was such a probe, and that workers cannot explain it.
	landed, full bool
}

// tally is a count of ready messages, with none of ours in flight.
type tally struct {
	ready int64
	at    time.Time
}

// step is what happened between two counts.
type step struct {
	sent int64
	// top is the first count plus what was sent, and reached the count right after the sending.
	top, reached int64
	// rose says that this was a new peak.
	rose bool
	took time.Duration
}

// missing returns how many messages were taken or dropped, less those that others have published.
func (s step) missing() int64 { return s.top - s.reached }

// begin takes the first count of a transfer.
func (h *headroom) begin(now tally) {
	h.raisePeak(now.ready)
	h.last = now
}

// accountsFor reports whether a count that may have overtaken some of the sent messages has them all.
func (h *headroom) accountsFor(sent, ready int64) bool {
	return ready >= h.last.ready+sent-h.workers.quartile(upper)
}

// observe takes the count after so many more messages were confirmed. glimpse is an earlier count that may lack some
// of them, or the zero tally.
func (h *headroom) observe(sent int64, glimpse, now tally) {
	highest := now
	if glimpse.ready >= max(now.ready, 1) {
		highest = glimpse
	}
	s := step{sent: sent, top: h.last.ready + sent, reached: highest.ready, took: highest.at.Sub(h.last.at)}
	s.rose = s.reached > h.peak

	// If the count goes on falling, the probe has only met the beginning of a worker's batch.
	h.full = h.full || (h.landed && h.last.ready-now.ready <= 1)
	probed := h.lastProbeIsDue() && s.top > h.peak
	h.landed = probed && !s.rose && h.inDoubt(s) && h.workers.cannotExplain(s)
	h.last = now

	h.watched += s.took
	if probed {
		h.watched = 0
	}
	if probed && h.inDoubt(s) {
		h.probes++
	}

	h.raisePeak(s.reached)
	if h.inDoubt(s) {
		h.doubts = append(h.doubts, s)
		h.watched = 0
		return
	}

	h.workers.add(s)
	if s.top > h.peak { // a low limit must stop every step
		h.doubts = slices.DeleteFunc(h.doubts, h.low)
	}
}

// raisePeak clears the doubts that a count has left behind. What they lacked went to the workers.
func (h *headroom) raisePeak(ready int64) {
	if ready <= h.peak {
		return
	}
	h.peak = ready
	h.probes = 0
	h.landed = false
	h.full = false

	var remaining []step
	for _, d := range h.doubts {
		if h.inDoubt(d) {
			remaining = append(remaining, d)
		} else {
			h.workers.add(d)
		}
	}
	h.doubts = remaining
}

// inDoubt reports whether a step may have met a limit.
func (h *headroom) inDoubt(s step) bool {
	if h.low(s) {
		return s.top > h.peak && s.reached == h.peak && s.reached > 0 && !s.rose
	}

	takenBeforeCount := 1 + h.workers.usualTake()/2
	return s.reached >= h.peak-takenBeforeCount
}

// low reports whether a step can only have met a limit below assumedLimit. That must show more clearly.
func (h *headroom) low(s step) bool { return s.top <= h.safe() }

// safe is the count that the queue is taken to hold without a drop.
func (h *headroom) safe() int64 { return max(h.peak, assumedLimit) }

// budget is how many messages a limit at the peak may drop.
func (h *headroom) budget() int64 { return h.safe() / lossDivisor }

// left returns the budget, less what a limit at the peak would have dropped.
func (h *headroom) left() int64 {
	if !h.workers.busy() {
		left := h.budget()
		for _, d := range h.doubts {
			left -= d.top - h.peak
		}
		return left
	}

	// Workers whose take varies can use up the plain budget without any limit. A longer watch earns another try.
	tries := 1 + int64(math.Log2(float64(1+h.watched/watchTime)))
	left := float64(h.budget() + tries*h.workers.spread())
	for _, d := range h.doubts {
		left -= min(float64(d.missing())-h.workers.takeIn(d.took), float64(d.top-h.peak))
	}
	return int64(left)
}

// spent reports whether nothing but a last probe may go beyond the peak.
func (h *headroom) spent() bool {
	if h.workers.busy() {
		return h.left() <= h.budget()/8 // their pace is an estimate
	}
	return h.left() <= reserve
}

// stagnant reports whether the count has failed to follow a step, and has not caught up since.
func (h *headroom) stagnant() bool {
	return slices.ContainsFunc(h.doubts, func(d step) bool { return !d.rose })
}

func (h *headroom) lastProbeIsDue() bool {
	decisive := slices.ContainsFunc(h.doubts, h.low) || (!h.workers.busy() && h.workers.resting())
	return h.spent() && h.watched >= watchTime<<h.probes && decisive
}

// lastProbe returns its size.
func (h *headroom) lastProbe() int64 {
	refill := h.peak - h.last.ready
	switch {
	case slices.ContainsFunc(h.doubts, h.low):
		return refill + (assumedLimit-h.peak+1)/2
	case refill > reserve: // this goes first, since a short step gives workers the least time
		return refill
	}
	return refill + reserve + h.workers.smallBatch()
}

// allowance returns how many messages may go before the next count. It is 0 while room has to be waited for.
func (h *headroom) allowance() int64 {
	switch {
	case h.full, h.landed:
		return 0
	case h.lastProbeIsDue():
		return h.lastProbe()
	case h.spent(): // other publishers get some room too
		return max(h.peak-h.budget()-h.last.ready, 0)
	}

	beyond := min(h.left(), h.budget()) - reserve
	beyond -= (beyond + 3) / 8 // for a second try, in case a worker hides this one
	return max(h.peak+h.workers.usualTake()+max(beyond, 1), h.safe()) - h.last.ready
}

// workers is what a queue's workers have taken in the steps that have dropped nothing. The zero value has none.
type workers struct {
	recent []step
	// takes is what was missing after the latest steps that sent something. The others take another time.
	takes []int64
}

func (w *workers) add(s step) {
	const mostSteps, mostTakes = 64, 9

	w.recent = append(w.recent[max(len(w.recent)+1-mostSteps, 0):], s)
	if s.sent > 0 && s.reached > 0 { // workers that run out of messages do not show their pace
		w.takes = append(w.takes[max(len(w.takes)+1-mostTakes, 0):], max(s.missing(), 0))
	}
}

// The quartiles.
const (
	lower = iota + 1
	median
	upper
)

// quartile returns one of what they take in a step. It is 0 if that is unknown, or if they have stopped.
func (w *workers) quartile(n int) int64 {
	const fewestTakes = 3
	if len(w.takes) < fewestTakes || !w.seen() {
		return 0
	}
	return slices.Sorted(slices.Values(w.takes))[(len(w.takes)-1)*n/4]
}

// usualTake is added to each step, or the count would never rise. A batch now and then does not raise it.
func (w *workers) usualTake() int64 { return min(w.quartile(median), 2*w.quartile(lower)) }

func (w *workers) seen() bool { return w.takeIn(time.Second) > 0 }

// busy reports whether they take something in nearly every step.
func (w *workers) busy() bool { return w.usualTake() > 0 }

// spread is how much their take varies, beyond the one job that a count may or may not include.
func (w *workers) spread() int64 { return max(w.quartile(upper)-w.quartile(lower)-1, 0) }

// takeIn returns how many messages they take in so much time, on average.
func (w *workers) takeIn(d time.Duration) float64 {
	var taken int64
	var took time.Duration
	for _, s := range w.recent {
		taken += s.missing()
		took += s.took
	}
	if taken <= 0 || took <= 0 {
		return 0
	}
	return float64(taken) * d.Seconds() / took.Seconds()
}

// resting reports whether they took nothing in the latest step.
func (w *workers) resting() bool {
	return len(w.recent) > 0 && w.recent[len(w.recent)-1].missing() <= 0
}

// smallBatch returns the size of a batch that would hide a last probe, or 0. In step with it, it could hide every one.
func (w *workers) smallBatch() (size int64) {
	if w.quartile(median) > 0 {
		return 0
	}

	for _, s := range w.recent {
		if s.missing() >= reserve && s.missing() <= reserve+1 {
			size = max(size, s.missing())
		}
	}
	return size
}

// cannotExplain reports whether a step lacks a number of messages that they have not come near in any recent one. A
// larger batch explains nothing, since it would have shown. Single jobs do, if the step was unusually long.
func (w *workers) cannotExplain(s step) bool {
	near := func(r step) bool { return r.missing() > max(s.missing()/3, 1) && r.missing() <= s.missing()+1 }
	asLong := func(r step) bool { return r.took >= s.took }
	if s.missing() < reserve || slices.ContainsFunc(w.recent, near) {
		return false
	}
	return slices.ContainsFunc(w.recent, asLong) || float64(s.missing()) > math.Ceil(w.takeIn(s.took))
}
