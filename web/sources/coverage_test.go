package sources

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
)

func TestHiddenMessagesAreMissing(t *testing.T) {
	for hidden, want := range map[source.Hidden]string{
		{}:            "",
		{Unrouted: 6}: "incomplete (hidden): searched 3 of 9 messages",
		{Delayed: 2}:  "incomplete (hidden): searched 3 of 5 messages",
	} {
		s := source.Status{Mode: source.Peek, State: source.Consuming, Stored: 3, Hidden: hidden}
		if got := CoverageOfReading(s).Remark(); got != want {
			t.Errorf("%+v: got %q, want %q", hidden, got, want)
		}
	}
}
