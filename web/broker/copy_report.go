package broker

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// copyHistory is what a copy has dropped or may have done. It outlives connections.
type copyHistory struct {
	dropped  uint64
	diverted string // a note
	// leftOut is set once a routed copy has run, and so has missed messages.
	leftOut bool

	failedDeclares int          // of a durable queue, in a row
	beganAgain     bool         // the last session has ended for a safer kind of queue
	left           guardedNames // the copy that the last session could not delete
}

func excess(a, b uint64) uint64 { return a - min(a, b) }

// countDropped compares the temporary queue's statistics with what has arrived.
func (k *copier) countDropped(own *management.Stats) {
	if own == nil || unsigned(own.Messages.IntoQueue) <= k.s.sink.arrived.Load() {
		return
	}
	if ready, err := k.backlog(); err == nil {
		kept := ready + k.s.sink.arrived.Load()
		k.history.dropped = max(k.history.dropped, k.earlier.dropped+excess(unsigned(own.Messages.IntoQueue), kept))
	}
}

// copyReport is a copy's part of the status.
type copyReport struct {
	source.Copying
	offer      *source.CopyOffer
	remedy     string // a sentence on how to copy what is LeftOut without a page
	notes      []string
	dropped    uint64
	lostAt     time.Time // as tracker.copyLostAt; only boundCopy sets it
	whileEmpty string    // a note that the first message disproves
	// tracedSince is as in source.AllTraffic, but takes no account of dropped messages.
	tracedSince time.Time
	untraced    string // as source.AllTraffic.Unseen

	// The rest is for a follower.
	private           string // the name of the copy's queue
	exchanges         []string
	noTrace, question string // as in copier
	uncopied          string // why bindings are not copied, as a clause
	uncopiedRetries   bool
	boundAt           time.Time // of the latest binding
}

// report publishes what the copy is bound to, and what it cannot see.
func (k *copier) report() {
	r := copyReport{dropped: k.history.dropped, Copying: source.Copying{
		Bindings: len(k.bound), Skipped: len(k.plan) - len(k.wanted()), Tracing: k.managed.Tracing == yes,
	}}
	r.offer = k.offer(false)
	for _, note := range []string{k.trouble, k.history.diverted} {
		if note != "" {
			r.notes = append(r.notes, note)
		}
	}

	r.ChangesRouting = (k.granted != nil || k.cfg.KeepsRouting) && !k.facts.Routed && k.facts.WidensRouting()

	vhost := k.s.c.dialer.VHost()
	switchOn := "The firehose is silent until an administrator runs, on every node: " + traceCommands("trace_on", vhost, nil)[0]
	switch {
	case k.cfg.copiesQueue():
		k.reportQueue(&r)
	case k.cfg.AllTraffic:
		k.reportTraffic(&r)
	case k.facts.Routed:
		k.reportRouted(&r)
	case k.cfg.Exchange != traceExchange:
	case k.managed.Tracing == no:
		r.notes = append(r.notes, fmt.Sprintf("Tracing is off in vhost %q. %s", vhost, switchOn))
	case k.managed.Tracing == unknown:
		r.whileEmpty = "Nothing has arrived, and only the management API can tell whether tracing is off. " + switchOn
	}

	// Until a message is stored, the source has as good as just begun.
	k.history.leftOut = r.LeftOut != nil || (k.history.leftOut && k.s.c.counts.stored.Load() > 0)
	r.EverLeftOut = k.history.leftOut
	k.s.c.status.copying(&r)
	k.recordGap(r.LeftOut != nil || r.Skipped > 0)
}

// recordGap lets the history of an exchange, or of all traffic, tell later what it lacks.
func (k *copier) recordGap(leavesOut bool) {
	if k.cfg.History == nil || k.cfg.copiesQueue() {
		return
	}

	c := k.s.c
	if k.resumes && c.status.gapEndedAt().IsZero() { // the list shows where the last run ended
		if last, err := k.cfg.Archive.Snapshot().Get(k.storedBefore); err == nil {
			c.status.gapSince(last.Received())
		}
	}

	ended := c.status.missedUntil()
	if k.resumes { // nothing was copied between the last session, or the last run, and this one
		ended = c.now()
	}
	if err := k.cfg.History.RecordGap(ended, leavesOut); err != nil {
		k.cfg.Logger.Warn("the history cannot record that the copy has missed messages", "error", err)
	}
	k.resumes = false
}

// missedUntil returns the end of the latest gap or overflow, or the zero time.
func (t *tracker) missedUntil() time.Time {
	ended := t.gapEndedAt()

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.copyLostAt.After(ended) {
		return t.copyLostAt
	}
	return ended
}

func (k *copier) reportQueue(r *copyReport) {
	r.Queue = k.cfg.Queue
	r.Unlisted = k.managed.Err != nil
	r.private = k.s.queue
	r.exchanges = k.wanted().Exchanges()
	r.boundAt = k.boundAt
	r.noTrace = k.noTrace
	r.question = k.question
	r.uncopiedRetries = r.Skipped > 0 || k.managed.UncopiedDeadLetters(r.Queue)

	switch {
	case k.managed.Err != nil:
		r.uncopied = remedied(fmt.Sprintf("the queue's bindings are unknown without the management API (%s)",
			cmp.Or(k.s.c.host.api.Missing(), k.managed.Err).Error()), k.cfg.Remedies.Management)
	case k.question != "":
		r.uncopied = "a copy has a risk that needs consent"
	case !k.suspendedAt.IsZero():
		r.uncopied = "the copy is unbound"
	case r.Skipped > 0:
		r.uncopied = k.plan.BlindSpots()
		r.notes = append(r.notes, fmt.Sprintf("The copy cannot see all messages of queue %q: %s.", r.Queue, r.uncopied))
	}
}

// boundCopy returns the zero value while the copy's queue is not being read.
func (t *tracker) boundCopy() copyReport {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.copy == nil || !t.s.State.Ready() {
		return copyReport{}
	}

	r := *t.copy
	r.lostAt = t.copyLostAt
	return r
}

// describe adds the report to a status. lostAt is when the copy's queue was last seen at its length limit, or
// to have dropped messages.
func (r *copyReport) describe(s *source.Status, c *Consumer, lostAt time.Time) {
	full := !lostAt.IsZero()
	if s.AllTraffic != nil {
		r.describeTraffic(s, lostAt)
	}
	if r.LeftOut != nil {
		s.AddNote(source.NoteLeftOut, leftOutNote(r.LeftOut, r.remedy))
		if r.LeftOut.Asks && s.State == source.Consuming { // its queue is read, but has no binding
			s.State = source.AwaitingConsent
		}
	}

	s.Copying = new(r.Copying)
	s.Copying.Overflowed = full || r.dropped > 0
	s.Notes = append(s.Notes, r.notes...)
	if r.ChangesRouting && s.State.Ready() {
		s.Notes = append(s.Notes, "While this copy runs, a mandatory message that no other queue wants is not returned to its publisher.")
	}

	if r.whileEmpty != "" && c.counts.stored.Load() == 0 {
		s.Notes = append(s.Notes, r.whileEmpty)
	}

	switch {
	case r.dropped > 0:
		s.Notes = append(s.Notes, fmt.Sprintf("The copy fell behind: its temporary queue has a length limit, and dropped at least %s. "+
			"Other queues are not affected.", plural.Of(r.dropped, "message")))
	case full:
		s.Notes = append(s.Notes, "The copy fell behind: its temporary queue reached its length limit, where the oldest messages are dropped. "+
			"Other queues are not affected.")
	}
}

// leftOutNote is for the log and the API, which have no place for the offers.
func leftOutNote(left *source.LeftOut, remedy string) string {
	switch {
	case left.Tracing == nil:
		return strings.TrimSpace(left.Text + " " + remedy)
	case left.Tracing.Obstacle != "":
		return left.Text + " " + left.Tracing.Obstacle
	}
	return left.Text + " To see those too, an administrator runs: " + strings.Join(left.Tracing.On, "; ")
}
