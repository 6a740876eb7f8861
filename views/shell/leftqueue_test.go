package shell

import (
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Another note's "1000 queues" would get a comma, which must not happen to a command.
func TestLeftQueueHasOneBannerWithItsCommand(t *testing.T) {
	const command = "rabbitmqctl delete_queue -p a: 1000 queues q"
	var s source.Status
	s.AddNote(source.NoteLeftQueue, "To end that, run: "+command)

	var page strings.Builder
	if err := StatusStrip(Frame{Broker: s, Now: time.Time{}}).Render(t.Context(), &page); err != nil {
		t.Fatal(err)
	}
	if got := page.String(); strings.Count(got, "To end that") != 1 || !strings.Contains(got, command+"</code>") {
		t.Errorf("got %s\nwant one banner with the command %s", got, command)
	}
}
