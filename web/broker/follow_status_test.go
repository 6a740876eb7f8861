package broker

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

func TestMissedNoteNamesTheLikelyCause(t *testing.T) {
	s := source.Status{Copying: &source.Copying{Missed: 3}}
	for _, causes := range []reading.Causes{{Uncopied: true}, {Outage: true}, {NewBinding: true}, {Outage: true, Uncopied: true}} {
		note := missedNote(&s, causes)
		named := reading.Causes{
			Outage:     strings.Contains(note, "no temporary queue"),
			NewBinding: strings.Contains(note, "new binding"),
			Uncopied:   strings.Contains(note, "default exchange"),
		}
		if named != causes {
			t.Errorf("got %q, want the causes %+v", note, causes)
		}
	}

	s.Copying.Skipped = 1
	if note := missedNote(&s, reading.Causes{Uncopied: true}); !strings.Contains(note, "binding that is not copied") {
		t.Errorf("got %q, want the skipped binding as the cause", note)
	}
}
