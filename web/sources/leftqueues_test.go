package sources

import (
	"slices"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestSummaryHasEachLeftQueueOnce(t *testing.T) {
	all := make([]Named, 3)
	for i, note := range []string{"first vhost", "first vhost", "second vhost"} {
		all[i].AddNote(source.NoteLeftQueue, note)
		all[i].AddNote(source.NoteScan, "only for the source's own page")
	}

	sum := together(all)
	if want := []string{"first vhost", "second vhost"}; !slices.Equal(sum.Notes, want) || sum.NoteKinds[want[1]] != source.NoteLeftQueue {
		t.Errorf("got %q of the kinds %v, want %q", sum.Notes, sum.NoteKinds, want)
	}
}
