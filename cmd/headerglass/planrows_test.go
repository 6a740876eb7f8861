//go:build unix

package main

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"
	amqp "github.com/rabbitmq/amqp091-go"
)

func TestNodePlanShowsItsRowsOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	a := startActing(t, sharedNode.Node(t))
	a.put("", "q", 100, 114, func(m *amqp.Publishing) {
		m.Headers["token"] = "\x1b[2Jsecret-" + string(m.Body)
		m.Body = append([]byte("body-"), m.Body...)
	})

	screenOf := func(env string, args ...string) string {
		cmd := childCommand(t.Context(), args...)
		cmd.Env = append(cmd.Env, "NO_COLOR=1", env)
		terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 80})
		noError(t, err)
		screen, _ := io.ReadAll(terminal) // on Linux it ends with EIO
		noError(t, cmd.Wait())
		noError(t, terminal.Close())
		return string(screen)
	}
	expectRows := func(what, screen string) {
		t.Helper()
		for text, want := range map[string]bool{
			"body-100": false, "body-101": true, "body-110": true, "body-111": false, "and 3 more": true, "\x1b[2J": false,
		} {
			if strings.Contains(screen, text) != want {
				t.Errorf("%s: %q is shown: %v, want %v in\n%s", what, text, !want, want, screen)
			}
		}
	}

	a.untilWaiting(t, "q", 14)
	del := a.args("delete", "--queue", "q", "--q", "i > 100 AND EXISTS(token)")
	dryRun := slices.Concat(del, []string{"--dry-run"})
	if piped, err := childCommand(t.Context(), dryRun...).Output(); err != nil || !strings.HasPrefix(string(piped), "Queue ") {
		t.Errorf("piped output: %v\n%s", err, piped)
	}

	a.untilWaiting(t, "q", 14)
	screen := screenOf("HEADERGLASS_REDACT=token", dryRun...)
	expectRows("dry run", screen)
	if strings.Contains(screen, "secret") || !strings.Contains(screen, "(redact") {
		t.Errorf("the token is not redacted:\n%s", screen)
	}

	a.untilWaiting(t, "q", 14)
	screen = screenOf("HEADERGLASS_REDACT=", append(del, "--yes")...)
	expectRows("delete", screen)
	a.untilWaiting(t, "q", 1)

	expectRows("restore", screenOf("HEADERGLASS_REDACT=", a.args("restore", "last", "--yes")...))
	a.untilWaiting(t, "q", 14)
}
