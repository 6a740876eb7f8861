package shell

import (
	"math"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// withoutHolding corrects the words of a mode for a queue that is followed or sampled.
func (c conduct) withoutHolding(s source.Status) conduct {
	const requeued = " They are marked as redelivered, and may reach their consumer in another order."

	switch {
	case s.OnlySamples():
		c.badge = "requeues at once"
		c.doing = "Some of the queue's messages are read and requeued at once." + requeued
	case s.CopiesQueue():
		c.doing = "A temporary queue receives a copy of what named exchanges route to the queue and, " +
			"while tracing is on, of every delivery."
		if s.GivenBack > 0 {
			c.doing += " Some messages were also read from the queue itself, and requeued." + requeued
		}
		c.badge = onlyIf(!seesNoArrivals(s), c.badge) + onlyIf(s.Sampling != nil, ", and samples")
	case s.Following != nil:
		c.badge = ""
		c.doing = "No message is held. Waiting messages are read and requeued at once, which marks them as redelivered. " +
			"Where the queue's bindings allow it, arrivals are copied instead."
	}

	if s.Following != nil && s.Copying != nil {
		c.exit = "On exit, the temporary queue is unbound and deleted."
	}
	if s.Sampling != nil || (s.Unseen().Shared && !s.Released) {
		c.class = "caution"
	}

	return c
}

// seesNoArrivals reports whether traffic passes unseen, and neither a copy nor a sample shows a part of it.
func seesNoArrivals(s source.Status) bool {
	copiesSome := s.Copying != nil && s.Copying.Bindings > 0 && s.Stored > 0
	return s.Bypass() != nil && s.Sampling == nil && !copiesSome
}

func bypassHeading(b *source.Bypass) string {
	switch rate := int(math.Round(b.Rate)); {
	case rate > 0:
		return "About " + kit.Plural(rate, "message") + " a second " + plural.Verb(rate, "passes", "pass") + " unseen"
	case b.Rate > 0:
		return "Messages pass unseen"
	}
	return "Messages can pass unseen"
}

// offersBacklog reports whether unread messages wait for ReadBacklog. Beyond the window they need a scan instead.
func offersBacklog(s source.Status) bool {
	f := s.Following
	return f != nil && f.ReadOffered && !f.Reading && s.Unread > 0 && !s.Scan.Asking && !s.Scan.Offered
}

// whyUnread says why a followed queue is not read unasked.
func whyUnread(f *source.Following) string {
	if f.InUse != "" {
		return "The queue is in use: " + f.InUse + "."
	}
	return onlyIf(f.Waiting, "Reading starts in a few seconds, unless a worker takes a message.")
}

// copyRisk is empty unless the source waits for AcceptCopy.
func copyRisk(s source.Status) string {
	if s.Following == nil {
		return ""
	}
	return s.Following.CopyQuestion
}

// withoutOffers leaves out the notes that repeat the page's offers for the log and the API.
func withoutOffers(s source.Status) []string {
	risk, bypass := copyRisk(s), s.Bypass()
	return slices.DeleteFunc(slices.Clone(s.Notes), func(note string) bool {
		return (risk != "" && strings.Contains(note, risk)) || (bypass != nil && strings.HasPrefix(note, bypass.Reason))
	})
}
