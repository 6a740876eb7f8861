package archive

import "sync/atomic"

// noTimeMarks is a set of sequence numbers, with a bit for each from the first one on. It has one writer at a time.
type noTimeMarks struct {
	bits atomic.Pointer[markBits]
	last atomic.Uint64
}

type markBits struct {
	first uint64
	words []atomic.Uint64
}

const wordBits = 64

// MarkNoTime says that a stored message records no time, and had been waiting in its queue, so that the time of its
// receipt says nothing about it. Calls must come one at a time, in the order of the messages.
func (a *Archive) MarkNoTime(seq uint64) {
	marks := a.Origin().noTime
	bits := marks.bits.Load()
	if bits == nil {
		bits = &markBits{first: seq}
	}
	if seq < bits.first {
		return
	}

	offset := seq - bits.first
	if word := offset / wordBits; word >= uint64(len(bits.words)) {
		grown := &markBits{first: bits.first, words: make([]atomic.Uint64, 2*word+1)}
		for i := range bits.words {
			grown.words[i].Store(bits.words[i].Load())
		}
		bits = grown
		marks.bits.Store(bits)
	}

	bits.words[offset/wordBits].Or(1 << (offset % wordBits))
	marks.last.Store(max(seq, marks.last.Load()))
}

// NoTime reports whether [Archive.MarkNoTime] has marked a message. o may be nil.
func (o *Origin) NoTime(seq uint64) bool {
	if seq == 0 || seq > o.LastNoTime() {
		return false
	}

	bits := o.noTime.bits.Load()
	offset := seq - bits.first
	return seq >= bits.first && bits.words[offset/wordBits].Load()&(1<<(offset%wordBits)) != 0
}

// LastNoTime is the sequence number of the last message that has no time, or 0. o may be nil.
func (o *Origin) LastNoTime() uint64 {
	if o == nil || o.noTime == nil {
		return 0
	}
	return o.noTime.last.Load()
}
