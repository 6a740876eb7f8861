package history

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// unremovedState lists the stored messages that their queue may still have. It consists of uvarints: the last sequence
// number that it describes, and then the distance of each such message from the one before.
const unremovedState = "unremoved"

// SaveUnremoved stores that a drain has removed the messages up to last from their queue, except perhaps those in seqs,
// which it sorts. It writes nothing if that is known.
func (s *History) SaveUnremoved(seqs []uint64, last uint64) error {
	slices.Sort(seqs)
	data := binary.AppendUvarint(nil, last)
	var previous uint64
	for _, seq := range seqs {
		data = binary.AppendUvarint(data, seq-previous)
		previous = seq
	}

	s.saving.Lock()
	known := bytes.Equal(s.saved[statePrefix+unremovedState], data)
	s.saving.Unlock()
	if known {
		return nil
	}
	return s.SaveState(unremovedState, data)
}

// Unremoved returns a test for whether the queue may still have a message that Load has found. If the state cannot be
// read, the answer is no, because a drain then stores a message twice at worst.
func (s *History) Unremoved() func(seq uint64) bool {
	data, err := s.State(unremovedState)
	if data == nil && err == nil { // an older release has left only the mark of an orderly end
		return func(seq uint64) bool { return !s.foundClosed || seq >= s.firstUndrained }
	}

	last, n := binary.Uvarint(data)
	if err != nil || n <= 0 {
		return func(uint64) bool { return false }
	}

	listed := map[uint64]bool{}
	var seq uint64
	for rest := data[n:]; len(rest) > 0; rest = rest[n:] {
		var distance uint64
		if distance, n = binary.Uvarint(rest); n <= 0 {
			break
		}
		seq += distance
		listed[seq] = true
	}
	return func(seq uint64) bool { return seq > last || listed[seq] }
}
