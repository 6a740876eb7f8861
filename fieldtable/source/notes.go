package source

import (
	"maps"
	"slices"
)

// NoteKind says what one of Status.Notes is about, so that no code depends on its wording. Most notes have no kind.
type NoteKind int

// The kinds of notes.
const (
	NoteHistory       NoteKind = iota + 1 // the history lacks messages
	NoteLake                              // the Parquet files lack messages
	NoteScan                              // why a scan has stopped
	NoteBypass                            // repeats Following.Bypass
	NoteMissed                            // repeats Copying.Missed
	NoteHeldElsewhere                     // repeats Status.HeldElsewhere
	NoteUnread                            // why waiting or new messages are not read
	NoteLeftQueue                         // a temporary queue may be left bound; the cure's shell command follows the first ": "
	NoteLeftOut                           // repeats Copying.LeftOut
	NoteSample                            // what Status.Sampling does to the messages
	NoteUntraced                          // repeats AllTraffic.Unseen
)

// AddNote appends a note of a kind. It changes nothing that s shares with its copies.
func (s *Status) AddNote(kind NoteKind, note string) {
	kinds := make(map[string]NoteKind, len(s.NoteKinds)+1)
	maps.Copy(kinds, s.NoteKinds)
	kinds[note] = kind

	s.NoteKinds = kinds
	s.Notes = append(slices.Clip(s.Notes), note)
}
