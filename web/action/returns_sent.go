package action

import (
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/journal"
	"github.com/headerglass/headerglass/web/sources"
)

// sentRecord is what a redrive remembers, to tell afterwards which dead letters are its own that have failed again.
//
// A page looks for them among the messages that the explorer stores. Everything here is therefore taken from a message
// as the explorer would store it, truncated and redacted.
type sentRecord struct {
	signatures []signature
	began      time.Time
	// causes has the ids of the causes with which the messages had failed.
	causes []string
	// elsewhere has the queues that a second failure is known to go to instead of the message's own dead-letter queue.
	elsewhere []string
	// dropped says that a second failure of some message would reach no queue.
	dropped bool
	// opaque says that redaction leaves nothing to recognize some message by.
	opaque bool
	// stayed counts the messages that a page's plan has read and not sent, by their checksums. It is nil for a command.
	stayed map[uint64]int32

	// counts has the last count of each queue, by the name of its part.
	counts map[string]queueCount
	// cameBack has the most messages that were ever seen back in each queue. After the run, a returnWatch guards it.
	cameBack map[string]int

	shadow sources.Batch
}

type queueCount struct {
	ready int
	at    time.Time
}

func newSentRecord(r *Request) *sentRecord {
	s := &sentRecord{shadow: sources.Batch{BodyLimit: r.listRules.bodyLimit, Redact: r.listRules.redaction}}
	s.counts = map[string]queueCount{}
	s.cameBack = map[string]int{}
	if r.onPage {
		s.stayed = map[uint64]int32{}
	}
	return s
}

func (s *sentRecord) alters(body []byte) bool {
	return s.shadow.Redact != nil || (s.shadow.BodyLimit != 0 && len(body) > s.shadow.BodyLimit)
}

// asStored returns a whole message as the explorer would store it.
func (s *sentRecord) asStored(m archive.Message) archive.Message {
	if s.alters(m.Body()) {
		m, _ = copyInto(&s.shadow, m) // it cannot be evicted before it is returned
	}
	return m
}

func checksumOf(stored archive.Message) uint64 {
	sum := journal.FingerprintOf(stored)
	return binary.BigEndian.Uint64(sum[:])
}

// read counts a message as staying until it is sent, and returns its checksum. s is nil unless it is a redrive.
func (s *sentRecord) read(m archive.Message) (checksum uint64) {
	if s == nil || s.stayed == nil {
		return 0
	}

	checksum = checksumOf(s.asStored(m))
	s.stayed[checksum]++
	return checksum
}

// sign returns the signature of out, which is what is published for m.
func (s *sentRecord) sign(p *preparer, m archive.Message, out *outgoing) signature {
	whole := signatureOf(out)
	if !s.alters(out.body) {
		return whole
	}

	stored, _ := s.shadow.Put(wire.Delivery{Header: out.header, BodySize: uint64(len(out.body))}, m.Received(), out.body, nil)
	shown := whole
	shown.body = shortHash(stored.Body())
	shown.redrives = redriveCount(headersOf(stored))
	if s.shadow.Redact != nil {
		redacted := p.arrivalOf(s.asStored(m))
		s.noteRedactedCause(redacted.trail)
		if redacted.id != whole.id { // all redacted ids are alike
			shown.id = 0
		}
	}

	if shown.id == 0 && shown.redrives != whole.redrives { // the rest of its body would match a stranger's
		s.opaque = true
		shown.body = 0
	}
	return shown
}

// noteRedactedCause is needed because an exception that quotes a redacted value has another cause on the page.
func (s *sentRecord) noteRedactedCause(t *trail) {
	if t.failure != nil && len(s.causes) < maxKeys {
		s.causes = appendNew(s.causes, t.failure.Cause)
	}
}

// begin is called before anything is sent from the queues. s is nil unless it is a redrive.
func (s *sentRecord) begin(queues []*queueRun) {
	if s == nil {
		return
	}

	s.began = time.Now()
	for _, q := range queues {
		s.causes = slices.AppendSeq(s.causes, maps.Keys(q.plan.causes))
	}
}

// add is called when a message has left the queue that it was redriven from.
func (s *sentRecord) add(it *item, from string) {
	s.signatures = append(s.signatures, it.signature)
	if s.stayed[it.checksum] > 1 {
		s.stayed[it.checksum]--
	} else {
		delete(s.stayed, it.checksum)
	}

	if second := it.second; second != nil && !slices.Contains(second.rests, from) {
		s.elsewhere = appendNew(s.elsewhere, second.rests...)
		s.dropped = s.dropped || second.dropped
	}
}
