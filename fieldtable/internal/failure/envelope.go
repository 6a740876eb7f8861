package failure

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable/internal/jsonpath"
)

// readEnvelope reads a JSON body that has an error beside the original message, or a member that speaks of dead
// letters. inHeaders says that the headers record a failure too.
func (r *Reader) readEnvelope(headers *record, inHeaders bool) bool {
	var body record
	r.collectObject(&body, r.body(), scope{})

	// A message that has failed by another record may well have an error and a payload of its own.
	found := body.isEnvelope() || (!inHeaders && !isRejection(r.failure.Reason) && body.resemblesEnvelope())
	r.noteTruncated(found || (!inHeaders && body.has(roleOriginal, direct)))
	if !found {
		return false
	}

	if body.has(roleTime, vague) { // an envelope is made at the time of the failure
		body.entries[roleTime].clarity = telling
	}
	for _, e := range headers.entries {
		body.add(e, scope{})
	}
	r.setRecord(&body)
	return true
}

// addOriginal grades a member that may hold the failed message. Replies have an error beside data, and log lines have
// one beside a message in words, so those are vague.
func (c *record) addOriginal(e entry, v jsonpath.Value) {
	structured := hasPrefix(v, "{") || hasPrefix(v, "[") || hasPrefix(v, `"{`)
	switch {
	case !structured && !hasPrefix(v, `"`):
		return
	case e.clarity == telling && structured && e.words.any(wordText|wordPayload):
		e.clarity = explicit
	case e.clarity == telling:
		e.clarity = direct
	case e.words.only(wordPayload|wordText) && (structured || e.words.any(wordPayload)):
		e.clarity = telling
	case !structured:
		return
	}

	if e.clarity > c.entries[roleOriginal].clarity {
		c.entries[roleOriginal] = e
	}
}

func (c *record) isEnvelope() bool {
	if c.has(roleMessage, vague) && (c.flagged || c.has(roleOriginal, explicit)) {
		return true
	}
	return c.deadLetter || (c.hasError() && (c.has(roleOriginal, direct) || c.has(roleQueue, telling)))
}

func (c *record) resemblesEnvelope() bool {
	if c.has(roleOriginal, telling) && c.has(roleMessage, direct) {
		return true
	}

	hasError := c.hasClearError() || (c.hasError() && c.has(roleTime, telling))
	return c.has(roleOriginal, vague) && hasError && (c.hasCircumstances() || c.has(roleQueue, vague) || c.has(roleStack, vague))
}

// envelopeMargin is how many bytes at each end of a body are searched. An envelope's own members surround the original.
const envelopeMargin = 384

type margin [envelopeMargin]byte

// mayBeEnvelope spares healthy bodies a parse: it only searches for words.
func (r *Reader) mayBeEnvelope() bool {
	body := bytes.TrimLeft(r.body(), " \t\r\n")
	if !hasPrefix(body, "{") {
		return false
	}

	s := &r.search
	if s.used == 0 {
		s.ofFailure = s.add("error", `"err"`, "excep", "fail", "dlq", "dlx", "dead", "original")
		s.ofHolder = s.add(`"payload"`, `"body"`, `"message"`)
	}
	if len(body) <= 2*envelopeMargin {
		return s.find(body)&s.ofFailure != 0
	}

	found := s.findInBoth((*margin)(body), (*margin)(body[len(body)-envelopeMargin:]))
	// A long payload and then a long stack leave the error's name in the middle.
	return found&s.ofFailure != 0 || (found&s.ofHolder != 0 && containsAny(body, "rror", "xception"))
}

// wordSearch finds several words in one pass and in either case, by the Shift-And algorithm: each byte of each word
// has one of 64 bits. Only the low five bits of a byte are compared, which can find too much but never too little.
type wordSearch struct {
	positions           [32]uint64
	starts              uint64
	used                int
	ofFailure, ofHolder uint64
}

// add returns the bits that find sets for these words.
func (s *wordSearch) add(list ...string) (ends uint64) {
	for _, word := range list {
		s.starts |= 1 << s.used
		for i := range len(word) {
			s.positions[word[i]%32] |= 1 << s.used
			s.used++
		}
		ends |= 1 << (s.used - 1)
	}
	return ends
}

func (s *wordSearch) find(text []byte) (found uint64) {
	var state uint64
	for _, c := range text {
		state = (state<<1 | s.starts) & s.positions[c%32]
		found |= state
	}
	return found
}

// findInBoth is find for two texts. Each step of a search waits for the one before, so two take hardly longer than one.
func (s *wordSearch) findInBoth(head, tail *margin) (found uint64) {
	var inHead, inTail uint64
	starts := s.starts
	for i := range head {
		inHead = (inHead<<1 | starts) & s.positions[head[i]%32]
		inTail = (inTail<<1 | starts) & s.positions[tail[i]%32]
		found |= inHead | inTail
	}
	return found
}
