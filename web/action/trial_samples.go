package action

import (
	"cmp"
	"context"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// trialSamples are the messages that a trial has sent.
type trialSamples struct {
	sent []*sample
	// suspects counts the arrivals that may be samples which their consumer has encoded anew.
	suspects     int
	suspectCause string
}

// sample is a message of a trial.
type sample struct {
	signature
	name  string
	cause string // with which it came back; "": it has not
}

func (t *trialSamples) add(name string, out *outgoing) {
	t.sent = append(t.sent, &sample{signature: signatureOf(out), name: name})
}

// recognize looks for an arrival among the samples.
func (t *trialSamples) recognize(in *preparer, m archive.Message) {
	a := in.arrivalOf(m)

	suspect := false
	for _, s := range t.sent {
		if s.cause == "" && s.matches(a.signature) {
			s.cause = in.shownCause(m, a.trail)
			return
		}
		suspect = suspect || (s.plausible(a.signature) && a.id == 0)
	}

	if suspect {
		t.suspects++
		t.suspectCause = in.shownCause(m, a.trail)
	}
}

// shownCause is never empty.
func (p *preparer) shownCause(m archive.Message, whole *trail) string {
	const longestMessage = 200
	shown := p.trailOf(p.censor.shown(m)).failure
	switch {
	case whole.failure == nil:
		return "no recorded cause"
	case shown == nil:
		return censored
	}

	cause := shown.Reason
	for _, part := range []string{shown.Type, shown.Message[:min(len(shown.Message), longestMessage)]} {
		if part != "" {
			cause += ": " + part
		}
	}
	return cmp.Or(cause, censored)
}

func (t *trialSamples) back() *actionplan.Groups {
	var back actionplan.Groups
	for _, s := range t.sent {
		if s.cause != "" {
			back.Add(s.name, s.cause)
		}
	}
	return &back
}

func (t *trialSamples) doubts() []string {
	if t.suspects == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s arrived that may be of the trial, the last with: %s", plural.Of(t.suspects, "dead letter"), t.suspectCause)}
}

// sampleReader is the reader that looks for samples.
type sampleReader struct {
	samples    *trialSamples
	in         *preparer
	skip, read int64
	// returns is set if the action holds the queue, and so reports on its arrivals at the end.
	returns *returnCount
}

func (r *sampleReader) take(ctx context.Context, m archive.Message) error {
	r.read++
	if r.read > r.skip {
		r.samples.recognize(r.in, m)
	}
	if r.returns != nil {
		return r.returns.take(ctx, m)
	}
	return nil
}

func (*sampleReader) unackedLater() int { return 0 }
