package reading

import "time"

const (
	// The flag ends tracing only once no trace has come for traceSilence. If a trace has proved it wrong before, as
	// behind a balancer, it takes longTraceSilence.
	traceSilence     = 5 * time.Second
	longTraceSilence = time.Minute
	// traceTransit is how long after trace_off its last traces may arrive.
	traceTransit = 2 * time.Second
)

// tracing is what is known of the firehose.
//
// Its flag is per node, the API tells only that of the node that answers, and only the workers' nodes matter. So the
// traces themselves are believed too, for as long as they keep pace with the queue's first deliveries.
type tracing struct {
	on     bool      // a trace or the flag says so
	lastAt time.Time // of the latest trace

	flagOffAt    time.Time // when the flag went off; zero once it is on again, or a later trace has come
	flagWasWrong bool

	// The current series of traces.
	since        time.Time
	storedBefore int
	// deliveredBefore is the first count of first deliveries that has none from before the series to come.
	deliveredBefore int
	counting        bool
}

// observe reports whether tracing has just begun.
func (t *tracing) observe(now time.Time, before, after Arrivals) (begun bool) {
	t.followFlag(now, before, after)

	begun = after.Tracing && after.Traceable && !t.on
	if after.Traces > before.Traces {
		begun = begun || !t.on || now.Sub(t.lastAt) > statisticsLag
		t.lastAt = now
	}
	if begun {
		t.on = true
		t.restart(now, before.Stored)
	}
	return begun
}

// followFlag notices trace_off.
func (t *tracing) followFlag(now time.Time, before, after Arrivals) {
	flagKnown := before.Queue != "" && after.Queue != ""
	switch {
	case after.Tracing:
		t.flagOffAt = time.Time{}
	case flagKnown && before.Tracing:
		t.flagOffAt = now
	}

	silence := traceSilence
	if t.flagWasWrong {
		silence = longTraceSilence
	}
	traced := after.Traces > before.Traces
	switch {
	case t.flagOffAt.IsZero():
	case traced && now.Sub(t.flagOffAt) >= traceTransit:
		t.flagOffAt = time.Time{}
		t.flagWasWrong = true
	case !traced && now.Sub(t.lastAt) >= silence:
		t.on = false
	}
}

func (t *tracing) restart(now time.Time, stored int) {
	t.since = now
	t.storedBefore = stored
	t.counting = false
}

// keepsPace reports whether traces can explain what the statistics have just reported. If they cannot, the
// comparison starts again, so that it recovers once every worker's node traces.
func (t *tracing) keepsPace(now time.Time, s Statistics, stored int) bool {
	if s.Asked.Sub(t.lastAt) >= reportTime {
		return s.Asked.Sub(t.since) < reportTime
	}

	if !t.counting {
		t.counting = s.Asked.Sub(t.since) >= statisticsLag
		t.deliveredBefore = s.FirstDelivered
	}
	keepsPace := s.FirstDelivered-t.deliveredBefore <= stored-t.storedBefore
	if !keepsPace {
		t.restart(now, stored)
	}
	return keepsPace
}
