package sources

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// Ref names a message for longer than its [Key] does. Numbering begins anew when the explorer restarts without a
// history, and when a queue is opened again. With only Source and Seq, it means whichever message has that number now.
type Ref struct {
	Source string
	Seq    uint64
	// Fingerprint names the message's content. Seq is then only a hint.
	Fingerprint string
	// Received is in Unix milliseconds. It proves that Seq is still of the same numbering, which the fingerprint cannot
	// where two messages differ only in redacted or cut parts.
	Received int64
}

// Ref returns the reference to a stored message.
func (v View) Ref(m archive.Message) Ref {
	key := v.Key(m)
	return Ref{Source: key.Source, Seq: key.Seq, Fingerprint: fingerprintOf(m), Received: m.Received().UnixMilli()}
}

// RefOf is Ref for the message with this key. If that is not stored, the result resolves to no message.
func (v View) RefOf(k Key) Ref {
	m, err := v.Get(k)
	if err != nil {
		return Ref{Source: k.Source, Seq: k.Seq, Fingerprint: strings.Repeat("a", envelopeLength)}
	}
	return v.Ref(m)
}

var (
	// ErrGone says that no stored message is the one of a Ref.
	ErrGone = errors.New("sources: the message is not stored")
	// ErrUnread is ErrGone while the queue has messages that nobody has asked to read.
	ErrUnread = fmt.Errorf("%w, but may be among those that are unread", ErrGone)
	// ErrStillReading says that the message of a Ref may be about to arrive.
	ErrStillReading = fmt.Errorf("sources: the message may not have been read yet: %w", archive.ErrNotYet)
	// ErrAmbiguous is what an *AmbiguousError wraps.
	ErrAmbiguous = errors.New("sources: several messages match")
)

// AmbiguousError has the messages that match a Ref, and may differ in what its fingerprint does not cover.
type AmbiguousError struct {
	Count int
	// Nearest are the matches whose numbers are nearest to that of the Ref, in ascending order.
	Nearest []Candidate
}

// Candidate is one of several matches.
type Candidate struct {
	Ref        Ref
	RoutingKey string
}

func (*AmbiguousError) Error() string { return ErrAmbiguous.Error() }
func (*AmbiguousError) Unwrap() error { return ErrAmbiguous }

// Resolution is the message of a Ref, or why there is none: [ErrGone], [ErrStillReading], an *[AmbiguousError], or an
// error of [View.Get].
type Resolution struct {
	Message archive.Message
	Err     error
}

// Resolve returns the message of a reference. Pages, downloads, the API and plans all find their message here.
func (v View) Resolve(ctx context.Context, ref Ref) (archive.Message, error) {
	found, err := v.ResolveAll(ctx, []Ref{ref})
	if err != nil {
		return archive.Message{}, err
	}
	return found[0].Message, found[0].Err
}

// ResolveAll is Resolve with at most one scan of each source. References to identical messages get one each.
func (v View) ResolveAll(ctx context.Context, refs []Ref) ([]Resolution, error) {
	found := make([]Resolution, len(refs))
	scans := map[string]*refScan{}
	scanOf := func(source string) *refScan {
		if scans[source] == nil {
			scans[source] = newRefScan()
		}
		return scans[source]
	}

	for i, ref := range refs {
		m, err := v.Get(Key{ref.Source, ref.Seq})
		found[i] = Resolution{m, err}

		switch {
		case errors.Is(err, ErrNoSource):
		case err == nil && v.stillHasNumber(ref, m):
			scanOf(ref.Source).taken[ref.Seq] = true
		case ref.Fingerprint != "":
			scanOf(ref.Source).want(ref, &found[i])
		case errors.Is(err, archive.ErrNotYet) && v.isReadingBacklog():
			found[i].Err = ErrStillReading
		case ref.Received != 0 && !errors.Is(err, archive.ErrEvicted):
			found[i] = Resolution{Err: ErrGone}
		}
	}

	for source, scan := range scans {
		if len(scan.wanted) == 0 {
			continue
		}
		one, err := v.Alone(source)
		if err == nil {
			err = scan.run(ctx, one)
		}
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// stillHasNumber reports whether m, which has the number of ref, is certainly its message.
func (v View) stillHasNumber(ref Ref, m archive.Message) bool {
	sameReceipt := ref.Received == m.Received().UnixMilli()
	if ref.Fingerprint == "" {
		return ref.Received == 0 || sameReceipt
	}

	fingerprint := fingerprintOf(m)
	if sameReceipt {
		return agree(ref.Fingerprint, fingerprint)
	}
	return ref.Fingerprint == fingerprint && isCovered(m) && !m.Left()
}

// whyMissing returns the error for a message that no stored one matches.
func (v View) whyMissing() error {
	if status := v.Status(); status.AwaitsConsent() || status.Unseen().Queued > 0 {
		return ErrUnread
	}
	return ErrGone
}

// isReadingBacklog reports whether a message that is not stored may be about to arrive.
func (v View) isReadingBacklog() bool {
	status := v.Status()
	return status.Loading() && !status.Rereading()
}
