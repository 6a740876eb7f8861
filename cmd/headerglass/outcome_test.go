package main

import (
	"strings"
	"testing"

	"github.com/headerglass/headerglass/web/sources"
)

func TestIncompleteAdvisesWhatHelps(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		covered   sources.Coverage
		want, not string
	}{
		{sources.Coverage{Why: sources.ShortHeld, Shared: true}, "a second headerglass) held the rest", "window"},
		{sources.Coverage{Why: sources.ShortHeld, Shared: true}, "use query --follow", "window"},
		{sources.Coverage{Why: sources.ShortWindow, Shared: true}, "another consumer", "beyond"},
		{sources.Coverage{Why: sources.ShortWindow}, "beyond --window", "consumer"},
		{sources.Coverage{Why: sources.ShortWindow, Shared: true}, "--window", "--follow"},
		{sources.Coverage{Why: sources.ShortWindow, Total: 19}, "may serve one consumer at a time", "--window"},
		{sources.Coverage{Why: sources.ShortHeld}, "another client holds the rest", "--follow"},
	} {
		var said strings.Builder
		err := incomplete(t.Context(), &said, c.covered, brokerAdvice(c.covered))

		if got := said.String(); err == nil || !strings.Contains(got, c.want) || strings.Contains(got, c.not) {
			t.Errorf("%+v: got %v and %q, want %q and no %q", c.covered, err, got, c.want, c.not)
		}
	}
}

func TestAnExplorersAdviceNamesNoButtonThatItMayLack(t *testing.T) {
	t.Parallel()
	var said strings.Builder
	err := incomplete(t.Context(), &said, sources.Coverage{Why: sources.ShortWindow}, explorerAdvice())

	if got := said.String(); err == nil || !strings.Contains(got, "status on its page") || strings.Contains(got, "Scan all") {
		t.Errorf("got %v and %q, want the status, which knows whether the queue has a worker", err, got)
	}
}
