package reading

import "time"

// tracing is what is known of the firehose.
//
// Its flag is per node, the API tells only that of the node that answers, and only the workers' nodes matter. So the
// traces themselves are believed too, for as long as they keep pace with the queue's first deliveries.
type tracing struct {
	on     bool      // a trace or the flag says so, and the flag has not been switched off since
	lastAt time.Time // of the latest trace

	// The current series of traces.
	since        time.Time
	storedBefore int
	// deliveredBefore is the first count of first deliveries that has none from before the series to come.
	deliveredBefore int
	counting        bool
}

// observe reports whether tracing has just begun.
func (t *tracing) observe(now time.Time, before, after Arrivals) (begun bool) {
	flagKnown := before.Queue != "" && after.Queue != ""
	if flagKnown && before.Tracing && !after.Tracing {
		t.on = false
	}

	begun = after.Tracing && after.Traceable && !t.on
	if after.Traces > before.Traces {
		begun = begun || now.Sub(t.lastAt) > statisticsLag
		t.lastAt = now
	}
	if begun {
		t.on = true
		t.restart(now, before.Stored)
	}
	return begun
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
