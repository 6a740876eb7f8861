package leftover

import (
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
		if _, got, _ := strings.Cut(warningOf(q), ": "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if _, got, _ := strings.Cut(warningOf(q, q), ": "); got != want+"; "+want {
			t.Errorf("got %s, want %s twice", got, want)
		}
	}
}
