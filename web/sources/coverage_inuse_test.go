package sources_test

import (
	"testing"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

func TestCoverageOfAQueueInUse(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		status source.Status
		want   sources.Shortfall
	}{
		"healthy copy":    {source.Status{Mode: source.Copy, Copying: &source.Copying{}}, ""},
		"unread backlog":  {source.Status{Mode: source.Copy, Copying: &source.Copying{}, Unread: 1}, sources.ShortWindow},
		"overflowed":      {source.Status{Mode: source.Copy, Copying: &source.Copying{Overflowed: true}}, sources.ShortGap},
		"outrun":          {source.Status{Mode: source.Copy, Copying: &source.Copying{Missed: 1}}, sources.ShortGap},
		"skipped binding": {source.Status{Mode: source.Copy, Copying: &source.Copying{Skipped: 1}}, sources.ShortGap},
		"sample":          {source.Status{Mode: source.Peek, Sampling: &source.Sampling{}}, sources.ShortSample},
	} {
		c.status.State = source.Consuming
		if got := sources.CoverageOfReading(c.status).Why; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
