package action

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/sources"
)

// DefaultTrialWait is how long a trial watches for its messages, unless Request.TrialWait is set.
const DefaultTrialWait = 30 * time.Second

// maxTrialWait keeps a trial within the time for which a queue may be held.
const maxTrialWait = 10 * time.Minute

var errTrialFailed = errors.New("the trial has not passed, so the rest was not sent")

// trial is a few messages of a redrive that go first. It can see that they were taken and that they came back, but
// never that a consumer has handled them.
type trial struct {
	x          *run
	targets    []*trialTarget // with only the messages of the trial
	size, rest int
	reading    *queueRun // whose arrivals are being read
	// blind is why a failure could not come back within the wait, or "".
	blind string

	samples []*sample
	// suspects counts the arrivals that may be samples which their framework has encoded anew.
	suspects     int
	suspectCause string
	inbox        sources.Batch
	arrivals     int
	err          error // of reading them
}

// trialTarget is the trial's messages from one queue to another.
type trialTarget struct {
	target
	from *queueRun
}

// sample is a message of a trial that was sent.
type sample struct {
	name       string
	id         string
	body       [sha256.Size]byte
	convention string
	cause      string // with which it came back; "": it has not
}

func (x *Request) trialWait() time.Duration { return cmp.Or(x.TrialWait, DefaultTrialWait) }

// run sends the trial's messages and watches them. It returns nil if the rest is to be sent.
func (t *trial) run(ctx context.Context) error {
	x := t.x
	for _, to := range t.targets {
		if err := to.from.resume(ctx); err != nil {
			return err
		}
	}
	switch count := x.count(); {
	case count == 0:
		return nil
	case count < t.size+t.rest: // messages have left their queue since the plan
		return planTrial(x, count).run(ctx)
	}

	for _, to := range t.targets {
		if err := t.send(ctx, to); err != nil {
			return err
		}
		if to.from.outcome.Failed.Total > 0 {
			return errTrialFailed
		}
	}

	watching, stop := x.whileHeld(ctx)
	defer stop()
	waiting, err := t.watch(watching)
	if err != nil {
		return err
	}
	lines, passed := t.verdict(waiting)
	first := &t.targets[0].from.outcome
	first.Remarks = append(first.Remarks, lines...)
	switch rest := t.rest; {
	case !passed:
		return errTrialFailed
	case rest == 0:
	case x.ConfirmRest:
		return x.confirm(ctx, &Plan{Verb: x.Verb, Count: rest, Lines: append(lines, fmt.Sprintf("The other %d wait for you.", rest))})
	case t.blind != "":
		return fmt.Errorf("%w after its trial", ErrStopped)
	}
	return nil
}

func (t *trial) send(ctx context.Context, to *trialTarget) error {
	if err := to.from.begin(ctx); err != nil {
		return err
	}
	for _, it := range to.items {
		out, err := to.from.load(ctx, it, to.queue)
		if err != nil {
			return err
		}
		s := &sample{name: it.name, id: out.identity(), body: sha256.Sum256(out.body)}
		if f := out.trail.failure; f != nil {
			s.convention = f.Convention
		}
		t.samples = append(t.samples, s)
	}
	return to.from.send(ctx, []*target{&to.target})
}

// identity returns the id that a message keeps through retries, or "".
func (out *outgoing) identity() string {
	if id, ok := textIn(out.trail.headers, "id"); ok && out.celery {
		return id
	}
	id, _ := wire.ViewContentHeader(out.header).Property("message_id")
	return string(id.Raw)
}

// watch returns the targets that still have ready messages. The wait begins anew when the last target is emptied,
// since a message cannot fail before it is taken.
func (t *trial) watch(ctx context.Context) (waiting []*trialTarget, err error) {
	const reads = 8 // each costs a subscription
	wait := t.x.trialWait()
	waiting = slices.Clone(t.targets)
	tick := time.NewTicker(min(wait/reads, 250*time.Millisecond) + 1)
	defer tick.Stop()
	for end, read := time.Now().Add(wait), (time.Time{}); ; {
		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-tick.C:
		}
		if len(waiting) > 0 {
			if waiting = slices.DeleteFunc(waiting, func(to *trialTarget) bool { return t.taken(ctx, to) }); len(waiting) == 0 {
				end = time.Now().Add(wait)
			}
		}
		over := time.Now().After(end)
		if over || time.Since(read) > wait/reads {
			before := t.arrivals
			if err := t.readArrivals(ctx); err != nil {
				return nil, err
			}
			if t.arrivals > before {
				read = time.Now()
			}
		}
		if over || !slices.ContainsFunc(t.samples, func(s *sample) bool { return s.cause == "" }) {
			return waiting, nil
		}
	}
}

// taken reports whether the target has no ready message left. A client that polls with basic.get counts as no
// consumer, so it takes one only where the messages can also have expired.
func (t *trial) taken(ctx context.Context, to *trialTarget) bool {
	d := to.from.depth(ctx, to.queue)
	return d.Counted && d.Ready == 0 && (d.Consumers > 0 || (!to.facts.MessageTTL && !to.expiring))
}

func (t *trial) readArrivals(ctx context.Context) error {
	for _, q := range t.x.held() {
		t.reading = q
		if err := t.readArrivalsOf(ctx, q.holding); err != nil {
			return err
		}
	}
	return nil
}

func (t *trial) readArrivalsOf(ctx context.Context, h *holding) error {
	reader, ok := h.held.(interface {
		ReadArrivals(context.Context, Writer) (all bool, err error)
	})
	if !ok {
		t.blind = "this broker cannot show what comes back"
		return nil
	}
	all, err := reader.ReadArrivals(ctx, t)
	if !all {
		t.blind = cmp.Or(t.blind, "not all arrivals were read: there were too many, or they were left to another consumer")
	}
	return cmp.Or(err, t.err)
}

func (t *trial) Begin(d *wire.Delivery, received time.Time) { t.inbox.Begin(d, received) }
func (t *trial) Body(chunk []byte)                          { t.inbox.Body(chunk) }
func (t *trial) Abort()                                     { t.inbox.Abort() }

func (t *trial) Commit() uint64 {
	t.arrivals++
	t.reading.holding.heldLater++
	m, err := t.inbox.Message(t.inbox.Commit())
	t.err = cmp.Or(t.err, err)
	if err == nil {
		t.recognize(m)
	}
	return m.Seq()
}

// recognize looks for an arrival among the samples, by its id or else by its body.
func (t *trial) recognize(m archive.Message) {
	// Preparing it unwraps it, if its framework parks failures in a wrapper.
	out, _ := t.reading.prepare(context.Background(), m, t.reading.Queue, sender{impersonates: true})
	if out.trail == nil {
		return
	}
	id := out.identity()
	body := sha256.Sum256(out.body)
	f := out.trail.failure
	cause := "no recorded cause"
	if shown := t.reading.trailOf(t.x.censor.shown(m)).failure; shown != nil {
		cause = shown.Reason
		for _, part := range []string{shown.Type, shown.Message[:min(len(shown.Message), 200)]} {
			if part != "" {
				cause += ": " + part
			}
		}
	} else if f != nil {
		cause = censored
	}
	cause = cmp.Or(cause, censored) // an empty one would mean that it has not come back
	for _, s := range t.samples {
		if s.cause == "" && ((id != "" && s.id == id) || ((id == "" || s.id == "") && s.body == body)) {
			s.cause = cause
			return
		}
	}
	_, redriven := out.trail.headers.Get(counterHeader)
	rewritten := f != nil && (f.Convention == "symfony" || f.Convention == "dramatiq")
	if id == "" && (redriven || (rewritten && slices.ContainsFunc(t.samples, func(s *sample) bool { return s.convention == f.Convention }))) {
		t.suspects++
		t.suspectCause = cause
	}
}

func (t *trial) verdict(waiting []*trialTarget) (lines []string, passed bool) {
	var back actionplan.Groups
	for _, s := range t.samples {
		if s.cause != "" {
			back.Add(s.name, s.cause)
		}
	}
	lines = back.Lines("of the trial came back")
	if t.suspects > 0 {
		lines = append(lines, fmt.Sprintf("%s arrived that may be of the trial, the last with: %s", plural.Of(t.suspects, "dead letter"), t.suspectCause))
	}
	for _, to := range waiting {
		if back.Total < t.size {
			lines = append(lines, fmt.Sprintf("Nobody was seen to consume the trial's messages from queue %q within %s.", to.queue, t.x.trialWait()))
		}
	}
	if len(lines) > 0 {
		return lines, false
	}
	text := fmt.Sprintf("The %s of the trial %s taken, and none came back within %s. That does not prove success",
		plural.Of(t.size, "message"), plural.Verb(t.size, "was", "were"), t.x.trialWait())
	if t.blind != "" {
		text += ", and a failure could have gone unnoticed, since " + t.blind
	}
	return []string{text + "."}, true
}
