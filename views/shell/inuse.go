package shell

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// besideConsumers corrects the words of a mode for a queue that is in use.
func (c conduct) besideConsumers(s source.Status) conduct {
	const requeued = " They are marked as redelivered, and may reach their consumer in another order."

	switch {
	case s.AwaitsConsent():
		return c
	case s.OnlySamples():
		c.badge = "requeues at once"
		c.doing = "Some of the queue's messages are read and requeued at once." + requeued
	case s.CopiesQueue():
		c.doing = "A temporary queue with the same bindings receives a copy of each arrival. " +
			"It cannot see the default exchange, or an exchange that routes each message to one queue only."
		c.exit = "On exit, the temporary queue is unbound and deleted."
		if s.GivenBack > 0 {
			c.doing += " Some messages were also read from the queue itself, and requeued." + requeued
		}
		if s.Sampling != nil {
			c.badge += ", and samples"
		}
	}

	if s.Sampling != nil || (s.Unseen().Shared && !s.Released) {
		c.class = "caution"
	}

	return c
}

// urgesSample reports whether a sample is the way to see more. Beside a healthy copy it would only disturb.
func urgesSample(s source.Status) bool { return s.Sampling != nil || s.PartialCopy() }

// withoutCopyQuestion leaves out the note that repeats the question for the log and the API.
func withoutCopyQuestion(s source.Status) []string {
	if s.Sampling == nil || s.Sampling.CopyQuestion == "" {
		return s.Notes
	}

	return slices.DeleteFunc(slices.Clone(s.Notes), func(note string) bool { return strings.Contains(note, s.Sampling.CopyQuestion) })
}
