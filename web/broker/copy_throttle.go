package broker

import (
	"fmt"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// All traffic passes one queue, which is one Erlang process. Once that is saturated, credit flow throttles every
// publisher of the virtual host, and their confirms wait for it. No statistic shows that: a queue is in the state
// "flow" only while the message store holds it back, and it can be saturated and empty at once. So the copy measures
// the process's mailbox. A subscription waits at the back of it, and a passive declare skips it.

const (
	// creditStep is after how many messages a queue gives a publisher's channel new credit.
	creditStep = 200
	// throttlingChecks in a row tell a saturated queue from one that works off a burst.
	throttlingChecks = 3
	// probedRate, in messages a second, is far below what saturates a queue.
	probedRate = 500
)

// throttleWatch counts the checks in a row at which the copy's queue held publishers back.
type throttleWatch struct {
	checks  int
	at      time.Time
	arrived uint64
}

// rate returns the messages a second since its last call.
func (w *throttleWatch) rate(now time.Time, arrived uint64) (perSecond float64) {
	if !w.at.IsZero() {
		perSecond = float64(arrived-w.arrived) / now.Sub(w.at).Seconds()
	}
	w.at = now
	w.arrived = arrived
	return perSecond
}

// lasts takes the result of one check, and reports whether the copy must stop.
func (w *throttleWatch) lasts(throttles bool) bool {
	if !throttles {
		w.checks = 0
		return false
	}
	w.checks++
	return w.checks >= throttlingChecks
}

// checkThrottling stops the copy of all traffic if publishers wait for it. own may be nil.
func (k *copier) checkThrottling(own *management.Stats) *Error {
	if !k.cfg.AllTraffic {
		return nil
	}

	// The firehose takes no credit. Its backlog grows instead, until the memory alarm blocks publishers.
	limit := float64(creditStep)
	harm := "The broker was throttling publishers"
	if k.firehoseSuffices() && len(k.bound) == 1 {
		limit = float64(k.cfg.CopyMaxLength)
		harm = "The broker's memory was filling up with traces"
	}

	rate := k.throttle.rate(k.s.c.now(), k.s.sink.arrived.Load())
	throttles := own != nil && own.State == "flow"
	if !throttles && rate >= probedRate {
		throttles = k.mailboxExceeds(time.Duration(limit / rate * float64(time.Second)))
	}
	if !k.throttle.lasts(throttles) {
		return nil
	}

	return &Error{Kind: source.KindThrottling, stops: true, Msg: fmt.Sprintf(
		"%s, because the temporary queue could not take more than about %.0f messages a second. The copy has stopped. "+
			"One exchange or queue has less to copy.", harm, math.Round(rate/100)*100)}
}

// mailboxExceeds reports whether a request waits longer than this for the copy's queue, each time that it is sent.
// A request that fails says no: the session learns of a closed channel anyway.
func (k *copier) mailboxExceeds(wait time.Duration) bool {
	const (
		probes = 3
		// A new subscription takes basic.qos, basic.consume and basic.cancel, of which the last two wait in the mailbox.
		roundTrips, waits = 3, 2
	)

	for range probes {
		k.s.subscribing.Lock()
		width := k.s.width
		k.s.subscribing.Unlock()

		began := time.Now()
		if _, err := k.backlog(); err != nil {
			return false
		}
		roundTrip := time.Since(began) / 2 // it declares twice

		began = time.Now()
		if k.s.consume(width) != nil || time.Since(began)-roundTrips*roundTrip < waits*wait {
			return false
		}
	}
	return true
}

// awaitsRestart reports whether the copy has stopped for throttling publishers. It lets only one caller restart it.
func (t *tracker) awaitsRestart() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.s.Kind != source.KindThrottling || t.s.State != source.Stopped {
		return false
	}

	t.enter(source.Connecting)
	t.s.Error = ""
	t.s.Kind = ""
	return true
}
