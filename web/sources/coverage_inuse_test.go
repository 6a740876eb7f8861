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

		"followed":        {source.Status{Mode: source.Copy, Consumers: 1, Following: &source.Following{}}, ""},
		"unverified":      {source.Status{Following: &source.Following{Unverified: "No statistics."}}, sources.ShortGap},
		"bypassed":        {source.Status{Following: &source.Following{Bypass: &source.Bypass{}}}, sources.ShortGap},
		"pass due":        {source.Status{Following: &source.Following{Reading: true}}, sources.ShortWindow},
		"stuck worker":    {source.Status{Consumers: 1, HeldElsewhere: 60, Following: &source.Following{}}, sources.ShortHeld},
		"short visit":     {source.Status{Mode: source.Peek, Consumers: 1, Following: &source.Following{}}, sources.ShortGap},
		"shared browsing": {source.Status{Mode: source.Peek, Browsing: true, Consumers: 1}, sources.ShortGap},
		"whole pass":      {source.Status{Pass: source.Pass{End: source.PassWhole}}, ""},
		"silence":         {source.Status{Pass: source.Pass{End: source.PassSilence}}, sources.ShortWindow},
		"consumer":        {source.Status{Pass: source.Pass{End: source.PassConsumer}}, sources.ShortWindow},
		"stopped":         {source.Status{Pass: source.Pass{End: source.PassStopped}}, sources.ShortWindow},
	} {
		c.status.State = source.Consuming
		if got := sources.CoverageOfReading(c.status).Why; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyAnotherConsumerMakesAReadStandBy(t *testing.T) {
	t.Parallel()
	singleActive := source.Preflight{Findings: []source.Finding{{Risk: source.RiskSingleActive, Known: true}}}
	for name, c := range map[string]struct {
		status source.Status
		want   bool
	}{
		"behind a worker":     {source.Status{Unread: 19, Consumers: 1, Preflight: singleActive}, true},
		"uncounted worker":    {source.Status{Unread: 19, Preflight: singleActive}, true},
		"held with basic.get": {source.Status{HeldElsewhere: 20, Preflight: singleActive}, false},
		"competing consumers": {source.Status{Unread: 19, Consumers: 1}, false},
	} {
		if got := sources.CoverageOfReading(c.status).Standby; got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
