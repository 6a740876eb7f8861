package answer

import (
	"testing"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

func TestCoverageAtEndBlamesTheWindowOnlyForReadyMessages(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		consumers, unread, ready uint64
		end                      source.PassEnd
		want                     sources.Shortfall
	}{
		"a worker holds the rest":        {1, 0, 0, source.PassWhole, sources.ShortHeld},
		"a worker took counted messages": {1, 5, 0, source.PassSilence, sources.ShortHeld},
		"a backlog beside a worker":      {1, 5, 5, source.PassWindow, sources.ShortWindow},
		"a second query has subscribed":  {1, 5, 3, source.PassConsumer, sources.ShortHeld},
		"it holds all beyond the window": {1, 5, 0, source.PassWindow, sources.ShortHeld},
		"silence without a worker":       {0, 5, 0, source.PassSilence, sources.ShortWindow},
		"everything":                     {0, 0, 0, source.PassWhole, ""},
	} {
		const read = 60
		status := source.Status{
			Mode: source.Peek, ObservedAt: time.Unix(1, 0), Consumers: c.consumers,
			Stored: read, Depth: read + c.unread, Unread: c.unread, Ready: c.ready,
			Pass: source.Pass{Read: read, Unread: c.unread, End: c.end},
		}

		if got := coverageAtEnd(status).Why; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
