package leftover

import (
	"strconv"
	"strings"
	"testing"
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
