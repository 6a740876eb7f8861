package action

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// trialSamples are the messages that a trial has sent.
type trialSamples struct {
	sent []*sample
	// suspects counts the arrivals that may be samples which their consumer has encoded anew.
	suspects     int
	suspectCause string
}

// sample is what a message is recognized by.
type sample struct {
	name, id   string
	body       [sha256.Size]byte
	redrives   int64
	convention string
	cause      string // with which it came back; "": it has not
}

func sampleOf(name string, out *outgoing) *sample {
	headers, _ := wire.ViewContentHeader(out.header).HeaderTable()
	s := &sample{name: name, id: out.identity(), body: sha256.Sum256(out.body)}
	s.redrives = redrivesIn(fieldtable.View(headers, fieldtable.Lenient()))
	if f := out.trail.failure; f != nil {
		s.convention = f.Convention
	}
	return s
}

func (t *trialSamples) add(name string, out *outgoing) { t.sent = append(t.sent, sampleOf(name, out)) }

// recognize looks for an arrival among the samples: by its id, or else by its body and its count of redrives.
func (t *trialSamples) recognize(ctx context.Context, in *preparer, m archive.Message) {
	// Preparing it unwraps it, if its framework parks failures in a wrapper, and counts one more redrive.
	out, _ := in.prepare(ctx, m, in.Queue, sender{impersonates: true})
	if out.trail == nil {
		return
	}
	arrival := sampleOf("", &out)
	redrives := cmp.Or(redrivesIn(out.trail.headers), arrival.redrives-1)

	suspect := false
	for _, s := range t.sent {
		plausible := s.redrives == redrives || s.redrives == 0 || (framework.Named(s.convention).Reencodes && s.convention == arrival.convention)
		sameID := s.id != "" && s.id == arrival.id
		sameBody := (s.id == "" || arrival.id == "") && s.body == arrival.body
		if s.cause == "" && (sameID || (sameBody && plausible)) {
			s.cause = in.shownCause(m, out.trail)
			return
		}
		suspect = suspect || (plausible && arrival.id == "")
	}

	if suspect {
		t.suspects++
		t.suspectCause = in.shownCause(m, out.trail)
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
}

func (r *sampleReader) take(ctx context.Context, m archive.Message) error {
	r.read++
	if r.read > r.skip {
		r.samples.recognize(ctx, r.in, m)
	}
	return nil
}

func (*sampleReader) unackedLater() int { return 0 }
