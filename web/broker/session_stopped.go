package broker

import (
	"encoding/json"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// stopState is the name of a stopRecord in the history.
const stopState = "undeliverable"

// stopRecord remembers across restarts that the broker fails on the first message of a queue that
// counts deliveries. Without it every start would try again, and use up that message's deliveries.
type stopRecord struct {
	Faulted  bool `json:"faulted"`  // the broker has failed; false if the queue is not stuck
	Attempts int  `json:"attempts"` // failed in a row without progress
	Stopped  bool `json:"stopped"`  // no further attempt is safe
	Depth    int  `json:"depth"`    // ready messages, with the one that fails
}

// recallStop reports whether an earlier run stopped at a message that may still be first in the
// queue. A queue that has shrunk since has lost its first message, so it is read again.
func (c *Consumer) recallStop(depth int) bool {
	if c.cfg.History == nil || c.stuck.recalled {
		return false
	}
	c.stuck.recalled = true
	data, err := c.cfg.History.State(stopState)
	if err == nil && data != nil {
		err = json.Unmarshal(data, &c.stuck.saved)
	}
	if err != nil {
		c.cfg.Logger.Warn("cannot tell whether an earlier run stopped at an undeliverable message", "error", err)
		return true
	}
	saved := c.stuck.saved
	if !saved.Faulted || depth == 0 || (depth > 0 && depth < saved.Depth) {
		return false
	}
	c.flow.caution(c.flow.most + 1) // one at a time, so that its neighbors are not counted with it
	if !slices.Contains(c.cfg.Accept, source.RiskUndeliverable) {
		c.stuck.barren, c.stuck.faulted = saved.Attempts, true
	}
	return saved.Stopped
}

// rememberStop saves the outcome of a session. It saves each failed attempt, not only the last,
// because a supervisor may restart the process after every one.
func (c *Consumer) rememberStop(a attempt, v verdict) {
	if c.cfg.History == nil || !a.counts || !a.asked {
		return
	}
	var record stopRecord
	stopped := v.e != nil && v.e.Kind == KindUndeliverable && v.e.final()
	switch {
	case v.e != nil && (stopped || c.stuck.faulted):
		record = stopRecord{Faulted: true, Attempts: c.stuck.barren, Stopped: stopped, Depth: a.waiting}
		// An ack that the failure has swallowed makes this too low, which errs toward stopping.
		record.Depth -= int(c.counts.acknowledged.Load() - a.acked) // #nosec G115 -- one session's count
	case c.counts.stored.Load() == a.stored:
		return
	}
	if record == c.stuck.saved {
		return
	}
	data, err := json.Marshal(record)
	if err == nil {
		err = c.cfg.History.SaveState(stopState, data)
	}
	if err != nil {
		c.cfg.Logger.Warn("cannot record the undeliverable message: a restart will try it again", "error", err)
		return
	}
	c.stuck.saved = record
}
