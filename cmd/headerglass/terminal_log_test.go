package main

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestATerminalGetsWarningsAfterTheURL(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	screen := &terminal{out: &out}
	log := slog.New(terminalLog{to: screen}).With("source", "orders")

	log.Info("connecting")
	log.Warn("the broker has blocked the connection", "reason", "low on \x1b[2Jmemory")
	if out.Len() > 0 {
		t.Errorf("got %q before the URL, want nothing", out.String())
	}

	screen.release()
	got := out.String()
	if !strings.HasPrefix(got, "Warning: the broker has blocked the connection (reason: low on ") || !strings.HasSuffix(got, "memory; source: orders).\n") ||
		strings.Count(got, "\n") != 1 || strings.Contains(got, "\x1b") {
		t.Errorf("got %q, want only the warning, without its control character", got)
	}
}

func TestATerminalGetsEachSituationOnce(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	screen := &terminal{out: &out, released: true}
	s := source.Status{
		Name: "hello", Mode: source.Peek, State: source.Consuming, Notes: []string{"It is federated."},
		Following: &source.Following{ReadOffered: true, InUse: "a worker polls it", Worker: true},
	}

	var last printed
	for _, unread := range []uint64{2, 2, 30} {
		s.Unread = unread
		last = screen.printNews(s, source.Rights{}, last, true)
	}
	s.Unread = 0
	s.Kept.Messages = 30
	screen.printNews(s, source.Rights{}, last, true)

	const want = "2 messages are waiting in hello. The queue is in use: a worker polls it. The page offers: Show messages.\n" +
		"Warning: It is federated.\n" +
		"Showing the messages of hello.\n"
	if got := out.String(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
