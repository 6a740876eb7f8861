package shell

import (
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestNotesAreToldApartByKind(t *testing.T) {
	const misleading = `Another client holds the queue "snapshot.history".`
	s := source.Status{Notes: []string{misleading}, Following: &source.Following{Bypass: &source.Bypass{}}}
	s.AddNote(source.NoteBypass, "a")
	s.AddNote(source.NoteMissed, "b")
	s.AddNote(source.NoteHeldElsewhere, "c")
	s.AddNote(source.NoteLake, "d")

	want := []statusNote{{misleading, modeTopic(s)}, {"d", "parquet"}}
	if got := notes(s, s.Situation(source.Rights{})); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
