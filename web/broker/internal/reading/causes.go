package reading

import "time"

// Causes says why messages were probably missed.
type Causes struct {
	// Outage is a time without the temporary queue or its bindings.
	Outage bool
	// NewBinding is the time until the temporary queue got a binding that was added to the queue.
	NewBinding bool
	// Uncopied is a route that is not copied, usually the default exchange.
	Uncopied bool
}

// blame assigns each miss to a cause. The counters do not tell a message's route, and they lag. So a miss that is
// reported soon after a binding is put down to the time before that binding. It earns no advice to trace, because its
// cause has gone.
type blame struct {
	causes        Causes
	missed        int       // the most so far
	uncopiedSince time.Time // of the first miss without another cause

	hadQueue, outage   bool
	resumedAt, boundAt time.Time
}

// observe reports whether the misses behind the current warning have got another cause.
func (b *blame) observe(now time.Time, before, after Arrivals) (explained bool) {
	sameQueue := after.Queue == before.Queue
	unbound := sameQueue && after.Bindings == 0 && (before.Bindings > 0 || b.outage)
	outage := after.Queue == "" || unbound

	switch {
	case b.hadQueue && !outage && (b.outage || !sameQueue):
		b.resumedAt = now
		explained = true
	case sameQueue && after.BoundAt.After(before.BoundAt):
		b.boundAt = now
		explained = now.Sub(b.uncopiedSince) < statisticsLag // one poll brings both the counters and the binding
		if explained {
			b.causes.Uncopied = false
			b.causes.NewBinding = true
		}
	}

	b.outage = outage
	b.hadQueue = b.hadQueue || after.Queue != ""
	return explained
}

// justBound reports whether the statistics can still bring misses from before the latest binding.
func (b *blame) justBound(now time.Time) bool {
	return now.Sub(b.resumedAt) < reportTime || now.Sub(b.boundAt) < reportTime
}

// count is given the total of missed messages, which falls if they turn up after all.
func (b *blame) count(now time.Time, missed int) {
	switch {
	case missed == 0:
		b.causes = Causes{}
		b.missed = 0
	case missed <= b.missed:
	case b.outage, now.Sub(b.resumedAt) < reportTime:
		b.causes.Outage = true
	case now.Sub(b.boundAt) < reportTime:
		b.causes.NewBinding = true
	case !b.causes.Uncopied:
		b.causes.Uncopied = true
		b.uncopiedSince = now
	}
	b.missed = max(b.missed, missed)
}
