package shell

import "github.com/headerglass/headerglass/fieldtable/source"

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
		word := s.Word()
		c.badge = onlyIf(word != source.WordBlind && word != source.WordNotRead, c.badge) + onlyIf(s.Sampling != nil, ", and samples")
	case s.AllTraffic != nil:
		c.badge = "copy of all traffic"
		c.doing = "A temporary queue receives every publication while tracing is on, and otherwise what named exchanges " +
			"route to lasting queues. Publishers' confirms then wait for that queue too."
	case s.Following != nil:
		c.badge = ""
		c.doing = "No message is held. Waiting messages are read and requeued at once, which marks them as redelivered. " +
			"Where the queue's bindings allow it, arrivals are copied instead."
	}

	if (s.Following != nil || s.AllTraffic != nil) && s.Copying != nil {
		c.exit = "On exit, the temporary queue is unbound and deleted." +
			onlyIf(s.Copying.OwnTracing, " Tracing is switched off.") +
			onlyIf(s.Copying.Tracing && !s.Copying.OwnTracing, " headerglass has not switched tracing on, and leaves it on; rabbitmqctl trace_off ends it.")
	}
	if s.Sampling != nil || (s.Unseen().Shared && !s.Released) {
		c.class = "caution"
	}

	return c
}
