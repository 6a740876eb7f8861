package sources

import "github.com/headerglass/headerglass/fieldtable/archive"

// wasReadAgain reports whether m, which ref has resolved to, is of a later reading than ref.
func (ref Ref) wasReadAgain(m archive.Message) bool {
	return ref.Fingerprint != "" && ref.Received != m.Received().UnixMilli()
}

// MayBeAnother reports whether m, which ref has resolved to, could differ from the linked message in a part that the
// fingerprint does not cover. That one may have left its queue, and its lookalike stayed. An id tells the two apart.
func (ref Ref) MayBeAnother(m archive.Message) bool {
	id, _ := m.Header().Property("message_id")
	if hasID := len(id.Raw) > 0 && !m.RemovedWithin(id.Offset, id.End); hasID || !ref.wasReadAgain(m) {
		return false
	}

	coversLess := len(ref.Fingerprint) < len(fingerprintOf(m))
	return hidesParts(m) || m.BodySize() > coveredBodyBytes || coversLess
}

// KeepsOffsets reports whether the headers of m, which ref has resolved to, are at the offsets that they had for ref. A
// quorum queue adds a header to a message that it delivers again, which moves the others.
func (ref Ref) KeepsOffsets(m archive.Message) bool { return !ref.wasReadAgain(m) || !hasStamps(m) }
