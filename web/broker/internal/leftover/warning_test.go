package leftover

import (
	"html"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/shell"
)

func TestWarningOf_Commands(t *testing.T) {
	for vhost, want := range map[string]string{
		"/":           `-p / q`,
		"a: $(b) `c`": "-p 'a: $(b) `c`' q",
		"it's; x":     `-p 'it'"'"'s; x' q`,
		"-n":          `--vhost='-n' q`,
	} {
		q := &removal{Queue: Queue{Name: "q", VHost: vhost}}
		want = "rabbitmqctl delete_queue " + want
		if _, got, _ := strings.Cut(warningOf([]*removal{q}, (*removal).command), ": "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if _, got, _ := strings.Cut(warningOf([]*removal{q, q}, (*removal).command), ": "); got != want+"; "+want {
			t.Errorf("got %s, want %s twice", got, want)
		}
	}
}

func TestLoggedCommand_SurvivesTheLogsQuoting(t *testing.T) {
	for _, vhost := range []string{"/", "a b", "it's $(x)", `a"b`, `a\b`, "é", "a\nb"} {
		command := (&removal{Queue: Queue{Name: "q", VHost: vhost}}).loggedCommand()
		if quoted := strconv.Quote(command); quoted != `"`+command+`"` {
			t.Errorf("the log turns %s into %s", command, quoted)
		}
	}
}

// A colon in the warning's words would put a part of them into the command that the user copies.
func TestTheBannerFindsTheCommandOfAWarning(t *testing.T) {
	q := &removal{Queue: Queue{Name: "copy", VHost: "shop: north"}}

	for want, queues := range map[string][]*removal{
		q.command():                      {q},
		q.command() + "; " + q.command(): {q, q},
	} {
		var status source.Status
		status.AddNote(source.NoteLeftQueue, warningOf(queues, (*removal).command))

		var page strings.Builder
		if err := shell.StatusStrip(shell.Frame{Broker: status, Now: time.Time{}}).Render(t.Context(), &page); err != nil {
			t.Fatal(err)
		}
		if got := html.UnescapeString(page.String()); !strings.Contains(got, "<span hidden>"+want+"</span>") {
			t.Errorf("got %s\nwant the command %s to copy", got, want)
		}
	}
}
