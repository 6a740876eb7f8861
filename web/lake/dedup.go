package lake

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// maxFingerprints is how many messages of a source are recognized in a later run.
const maxFingerprints = 1 << 18

// dedup recognizes messages that an earlier run wrote and left in their queue, stream or file. It
// counts: if the lake has two identical messages and a third arrives, the third is written.
type dedup struct {
	earlier   []uint64         // fingerprints from the checkpoint, the oldest first
	unmatched map[uint64]int32 // how many of each of earlier this run has not read again
	current   []uint64         // of this run's committed messages that can be read again
	pending   []sighting       // since the last commit
}

// undelivered is XORed into the fingerprint of a copied message. Its original has not been delivered, so a later
// run may get it without the redelivered flag. Checkpoints store the result, so the value must not change.
const undelivered = 0x9e3779b97f4a7c15

// sighting is a message that was read.
type sighting struct {
	fingerprint uint64
	matched     bool   // one of dedup.earlier
	matchedAs   uint64 // which one
	stays       bool   // a later run can read it again
}

func newDedup(encoded []byte) dedup {
	d := dedup{unmatched: map[uint64]int32{}}
	for ; len(encoded) >= 8; encoded = encoded[8:] {
		f := binary.LittleEndian.Uint64(encoded)
		d.earlier = append(d.earlier, f)
		d.unmatched[f]++
	}
	return d
}

// isDuplicate records m and reports whether the lake has it from an earlier run.
func (k *Keeper) isDuplicate(m archive.Message, status source.Status) bool {
	d := &k.dedup
	mode := modeOf(m, status)
	stays := mode == source.Peek || mode == source.Stream || mode == source.Replay
	if mode == source.Copy || (mode == source.Peek && archive.IsTraceTag(m.ConsumerTag())) {
		// If workers keep up, it is gone, and its fingerprint could only hide a later twin.
		stays = status.Adaptive && (status.Consumers == 0 || status.Ready > 0)
	}
	if !stays && (!mode.Shared() || len(d.earlier) == 0) {
		return false
	}

	s := sighting{fingerprint: fingerprint(m, mode == source.Replay), stays: stays}
	former := k.former.of(m.Seq(), s.fingerprint)
	switch {
	case mode == source.Copy:
		s.fingerprint ^= undelivered
	case k.resumed && mode != source.Drain:
		// A history drops what it has already. What it lets through is new, even if it has a twin.
	case mode.Shared() && status.Product == source.RabbitMQ && !m.Redelivered():
		// RabbitMQ marks every message that a peek has requeued. Qpid Broker-J browses, and marks none.
		s.matchedAs, s.matched = d.match(s.fingerprint^undelivered, former^undelivered)
	default:
		s.matchedAs, s.matched = d.match(s.fingerprint, s.fingerprint^undelivered, former, former^undelivered)
	}

	if s.matched || s.stays {
		d.pending = append(d.pending, s)
	}
	return s.matched
}

// match uses up the first of these fingerprints that is left from an earlier run.
func (d *dedup) match(fingerprints ...uint64) (uint64, bool) {
	for _, f := range fingerprints {
		if d.unmatched[f] > 0 {
			d.unmatched[f]--
			return f, true
		}
	}
	return 0, false
}

// modeOf returns how m was read. A source that follows a queue has both copies and deliveries of the queue itself.
func modeOf(m archive.Message, status source.Status) source.Mode {
	switch {
	case !status.Adaptive && !status.CopiesQueue():
		return status.Mode
	case source.Copied(m.ConsumerTag()):
		return source.Copy
	}

	return source.Peek
}

// commit keeps the pending sightings.
func (d *dedup) commit() { d.current, d.pending = d.withPending(), nil }

// rollback forgets the pending sightings, whose messages are read again.
func (d *dedup) rollback() {
	for _, s := range d.pending {
		if s.matched {
			d.unmatched[s.matchedAs]++
		}
	}
	d.pending = nil
}

func (d *dedup) withPending() []uint64 {
	all := slices.Clip(d.current)
	for _, s := range d.pending {
		if s.stays {
			all = append(all, s.fingerprint)
		}
	}
	return all[max(len(all)-maxFingerprints, 0):]
}

// encode returns the newest fingerprints as they will be after commit.
func (d *dedup) encode() (encoded []byte) {
	var all []uint64
	for _, f := range d.earlier {
		if d.unmatched[f] > 0 {
			d.unmatched[f]--
			all = append(all, f)
		}
	}
	for _, f := range all {
		d.unmatched[f]++
	}
	all = append(all, d.withPending()...)
	for _, f := range all[max(len(all)-maxFingerprints, 0):] {
		encoded = binary.LittleEndian.AppendUint64(encoded, f)
	}
	return encoded
}

// fingerprint is the same for every delivery of a message: it ignores the order of the headers and
// those that a broker rewrites on delivery. In a file, the time of receipt tells twins apart.
// Checkpoints store fingerprints, so the function must not change.
func fingerprint(m archive.Message, withTime bool) uint64 {
	return fingerprintParts{delivery: m.Delivery(), body: m.Body(), received: m.ReceivedUnixNano()}.sum(withTime)
}

type fingerprintParts struct {
	delivery wire.Delivery
	body     []byte
	received int64 // Unix nanoseconds
}

func (m fingerprintParts) sum(withTime bool) uint64 {
	header := wire.ViewContentHeader(m.delivery.Header)
	hash := sha256.New()
	var digits [binary.MaxVarintLen64]byte
	add := func(part []byte) {
		hash.Write(binary.AppendUvarint(digits[:0], uint64(len(part))))
		hash.Write(part)
	}

	if withTime {
		hash.Write(binary.AppendVarint(digits[:0], m.received))
	}
	add(m.delivery.Exchange)
	add(m.delivery.RoutingKey)
	hash.Write(binary.AppendUvarint(digits[:0], m.delivery.BodySize))
	for _, name := range wire.PropertyNames() {
		if p, ok := header.Property(name); ok && name != "headers" {
			add([]byte(name))
			add(p.Raw)
		}
	}

	if table, ok := header.HeaderTable(); ok {
		fields, _, damage := stamps.Walk{Dialect: fieldtable.Lenient()}.Sorted(table)
		if damage != nil {
			fields = slices.Values([][]byte{table})
		}
		for field := range fields {
			add(field)
		}
	}
	body := sha256.Sum256(m.body)
	hash.Write(body[:])
	return binary.LittleEndian.Uint64(hash.Sum(nil))
}
