package sources

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

const (
	maxCandidates = 50
	// resolveTimeout limits the scan for messages that have got other numbers.
	resolveTimeout = 20 * time.Second
)

// refScan looks through one source for the messages of references whose numbers prove nothing.
type refScan struct {
	*fingerprinter
	wanted []wantedRef
	// byStart has the matches of each fingerprint under its first part.
	byStart map[string][]*refMatches
	// taken has the messages that a reference has got.
	taken map[uint64]bool
	// unsettled counts the fingerprints for which the rest of the scan may still matter.
	unsettled int
}

type wantedRef struct {
	Ref
	result  *Resolution // has the error of the number at first
	matches *refMatches
}

// refMatches are the stored messages that have one fingerprint.
type refMatches struct {
	fingerprint   string
	wanted        int
	first         archive.Message
	inQueue, left []uint64
	// covered says that they have this very fingerprint, and that it covers all of them.
	covered bool
	// mixed says that they may differ.
	mixed bool
}

func newRefScan() *refScan {
	return &refScan{fingerprinter: newFingerprinter(), byStart: map[string][]*refMatches{}, taken: map[uint64]bool{}}
}

func (s *refScan) want(ref Ref, result *Resolution) {
	start := ref.Fingerprint[:min(len(ref.Fingerprint), envelopeLength)]

	at := slices.IndexFunc(s.byStart[start], func(m *refMatches) bool { return m.fingerprint == ref.Fingerprint })
	if at < 0 {
		at = len(s.byStart[start])
		s.byStart[start] = append(s.byStart[start], &refMatches{fingerprint: ref.Fingerprint})
		s.unsettled++
	}

	matches := s.byStart[start][at]
	matches.wanted++
	s.wanted = append(s.wanted, wantedRef{ref, result, matches})
}

// run sets the result of each wanted reference. v has one source.
func (s *refScan) run(ctx context.Context, v View) error {
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	release, err := v.set.Queries.Acquire(ctx)
	if err != nil {
		return err
	}
	defer release()

	queueStamps := v.Status().QueueType == "quorum"
	for m := range v.snaps[0].Backward(0) {
		if m.Seq()%alikeChecks == 0 && ctx.Err() != nil {
			return ctx.Err()
		}
		s.compare(m, queueStamps)
		if s.unsettled == 0 {
			break
		}
	}

	for _, wanted := range s.wanted {
		*wanted.result = s.choose(v, wanted)
	}
	return nil
}

func (s *refScan) compare(m archive.Message, queueStamps bool) {
	if s.taken[m.Seq()] {
		return
	}

	envelope := s.envelope(m)
	candidates := s.byStart[envelope]
	if len(candidates) == 0 {
		return
	}

	fingerprint := envelope + bodyParts(m)
	for _, matches := range candidates {
		if matches.isSettled() || !agree(matches.fingerprint, fingerprint) {
			continue
		}
		matches.add(m, fingerprint, queueStamps)
		if matches.isSettled() {
			s.unsettled--
		}
	}
}

func (r *refMatches) isSettled() bool { return r.covered && !r.mixed && len(r.inQueue) >= r.wanted }

func (r *refMatches) add(m archive.Message, fingerprint string, queueStamps bool) {
	if r.first.IsZero() {
		r.first = m.Clone()
		r.covered = fingerprint == r.fingerprint && isCovered(m)
	} else {
		r.mixed = r.mixed || !areIdentical(r.first, m, queueStamps)
	}

	if m.Left() {
		r.left = append(r.left, m.Seq())
	} else {
		r.inQueue = append(r.inQueue, m.Seq())
	}
}

// areIdentical reports whether two messages with the same fingerprint are known to be twins. In a queue that
// stamps no header, one of that name came with the message, and tells it from others.
func areIdentical(a, b archive.Message, queueStamps bool) bool {
	sameRoute := bytes.Equal(a.Exchange(), b.Exchange()) && bytes.Equal(a.RoutingKey(), b.RoutingKey())
	if hidesParts(a) || hidesParts(b) || !sameRoute || !bytes.Equal(a.Body(), b.Body()) {
		return false
	}
	return queueStamps || bytes.Equal(a.Header().Payload(), b.Header().Payload()) || !(hasStamps(a) || hasStamps(b))
}

func (s *refScan) choose(v View, wanted wantedRef) Resolution {
	matches := wanted.matches
	free := slices.DeleteFunc(slices.Concat(matches.inQueue, matches.left), func(seq uint64) bool { return s.taken[seq] })

	switch evicted := errors.Is(wanted.result.Err, archive.ErrEvicted); {
	case evicted && (len(free) == 0 || hidesParts(matches.first)): // the match may only look like the evicted one
		return *wanted.result
	case v.isReadingBacklog() && (len(free) == 0 || hidesParts(matches.first)):
		return Resolution{Err: ErrStillReading}
	case len(free) == 0:
		return Resolution{Err: v.whyMissing()}
	case matches.mixed:
		return Resolution{Err: v.ambiguity(wanted.Seq, free)}
	}

	seq := free[0]
	if slices.Contains(matches.inQueue, wanted.Seq) && !s.taken[wanted.Seq] {
		seq = wanted.Seq
	}
	s.taken[seq] = true

	m, err := v.snaps[0].Get(seq)
	return Resolution{m, err}
}

func (v View) ambiguity(hint uint64, seqs []uint64) *AmbiguousError {
	slices.Sort(seqs)
	at, _ := slices.BinarySearch(seqs, hint)
	from := max(min(at-maxCandidates/2, len(seqs)-maxCandidates), 0)

	ambiguous := &AmbiguousError{Count: len(seqs)}
	for _, seq := range seqs[from:min(from+maxCandidates, len(seqs))] {
		if m, err := v.snaps[0].Get(seq); err == nil {
			ambiguous.Nearest = append(ambiguous.Nearest, Candidate{v.Ref(m), string(m.Unwrapped().RoutingKey())})
		}
	}
	return ambiguous
}
