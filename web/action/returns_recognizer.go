package action

import "github.com/headerglass/headerglass/web/action/internal/framework"

// kinship is what an arrival is to a redrive.
type kinship uint8

const (
	stranger kinship = iota
	doubtful         // it may be one of the redrive's messages
	returned
)

// recognizer finds the messages of a redrive among arrivals, each at most once.
//
// It starts from the rule of a trial. A trial may take a stranger with the same id for its own, since that only keeps
// the rest from being sent. Here it would be a wrong count, so such an arrival needs a second sign, or stays in doubt.
type recognizer struct {
	sent *sentRecord
	// restored says that the originals were put back. They have the ids and bodies of what was sent.
	restored bool

	// alike has indexes of the signatures, and found says which of those have come back.
	alike map[likeness][]int32
	found []bool
	// missing counts those that have not, by their signatures without id and body.
	missing map[signature]int
}

// likeness is what some signatures share: an id, a body or both, and all else that compare looks at. An arrival is
// compared with only one of each, so that 40,000 messages with the body {} do not take 40,000 comparisons each.
type likeness struct {
	signature
	hasID bool
}

// likenesses returns those by which an arrival can resemble a signature of a kind, the closest first.
func likenesses(id, body uint64, kind signature) [4]likeness {
	with := func(id, body uint64, hasID bool) likeness {
		return likeness{signature{id, body, kind.redrives, kind.reencoded}, hasID}
	}
	return [...]likeness{with(id, body, id != 0), with(id, 0, true), with(0, body, true), with(0, body, false)}
}

func newRecognizer(sent *sentRecord) *recognizer {
	return &recognizer{sent: sent, alike: map[likeness][]int32{}, missing: map[signature]int{}}
}

// index is put off until something arrives, which after most redrives is never.
func (r *recognizer) index() {
	for i := len(r.found); i < len(r.sent.signatures); i++ {
		s := r.sent.signatures[i]
		all := likenesses(s.id, s.body, s)
		own := all[:3]
		if s.id == 0 {
			own = all[:1]
		}
		for _, like := range own {
			r.alike[like] = append(r.alike[like], int32(i)) // #nosec G115 -- a number of messages
		}

		r.found = append(r.found, false)
		r.missing[s.anonymous()]++
	}
}

func (sent signature) anonymous() signature {
	return signature{redrives: sent.redrives, reencoded: sent.reencoded}
}

// take is judge, and keeps a message that has returned from being found again.
func (r *recognizer) take(a *arrival) kinship {
	is, i := r.judge(a)
	if is == returned {
		r.found[i] = true
		r.missing[r.sent.signatures[i].anonymous()]--
	}
	return is
}

// judge also returns the index of a message that has returned.
func (r *recognizer) judge(a *arrival) (is kinship, index int) {
	r.index()
	index = -1
	closest := 0
	for kind := range r.missing {
		for distance, like := range likenesses(a.id, a.body, kind) {
			i, ok := r.firstMissing(like)
			if !ok {
				continue
			}

			this := r.compare(r.sent.signatures[i], a)
			is = max(is, this)
			if this == returned && (index < 0 || distance < closest || (distance == closest && i < index)) {
				index = i
				closest = distance
			}
		}
	}
	if is == returned {
		return is, index
	}

	if r.mayBeEncodedAnew(a) {
		return doubtful, 0
	}
	return is, 0
}

// firstMissing drops those at the front that were found, so that many equal messages take linear time.
func (r *recognizer) firstMissing(like likeness) (index int, ok bool) {
	for len(r.alike[like]) > 0 {
		if first := r.alike[like][0]; !r.found[first] {
			return int(first), true
		}
		r.alike[like] = r.alike[like][1:]
	}
	return 0, false
}

// compare is for an arrival that has the id or the body of a message that was sent.
func (r *recognizer) compare(sent signature, a *arrival) kinship {
	counted := sent.redrives != 0 && sent.redrives == a.redrives
	switch {
	case counted && sent.matches(a.signature):
		return returned
	case counted: // its consumer may have given it a new id
		return doubtful
	case r.restored, a.redrives != 0 && sent.redrives != 0 && !sent.reencoded:
		return stranger
	case sent.plausible(a.signature) && sent.matches(a.signature):
		return returned
	case sent.sameID(a.signature) && sent.body == a.body && !a.keepsHeaders():
		return returned
	case sent.sameID(a.signature), a.id == 0 && a.homeMade():
		return doubtful
	}
	return stranger
}

// homeMade reports whether the application's own code has parked it, which may have dropped its id and headers.
func (a *arrival) homeMade() bool {
	return a.trail.failure == nil || framework.Named(a.trail.failure.Convention).HomeMade
}

func (r *recognizer) mayBeEncodedAnew(a *arrival) bool {
	if r.restored && a.redrives == 0 {
		return false
	}
	if a.unreadable || r.sent.opaque {
		return true
	}

	for sent, missing := range r.missing {
		if missing > 0 && a.id == 0 && sent.plausible(a.signature) {
			return true
		}
	}
	return false
}
