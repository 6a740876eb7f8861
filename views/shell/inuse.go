package shell

import (
	"math"
	"slices"
	"strings"
	"time"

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
		c.badge = onlyIf(!seesNoArrivals(s) && !onlyBacklog(s), c.badge) + onlyIf(s.Sampling != nil, ", and samples")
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

const (
	// shortScan is the depth up to which a pass is over before its progress could be read.
	shortScan = 1000
	// inFlightTime is how long the broker's statistics may go on counting a quick worker's message as unacked.
	inFlightTime = 15 * time.Second
)

// withoutTransients returns the status that the top bar shows. It leaves out the messages that a worker or a pass is
// about to take, and those that a worker is processing. A healthy queue has such messages all the time, so a banner
// for them would come and go, and move the rows. The coverage of an answer still counts them.
func withoutTransients(s source.Status) source.Status {
	if s.Adaptive && s.State == source.Connecting && s.Error == "" { // the queue is counted before it is read
		s.Unread = 0
	}

	f := s.Following
	if f == nil {
		return s
	}
	if f.Worker {
		s.HeldElsewhere = 0
	}

	deep := s.State == source.WindowFull || (s.Scan.Running && s.Depth > shortScan)
	transient := f.JustArrived || f.Waiting || f.Reading
	if s.Unread == 0 || s.Scan.Asking || deep || !transient {
		return s
	}

	s.Unread = 0
	s.HeldElsewhere = 0 // the statistics lag, so these may be the same messages, returned by a worker that has left
	return s
}

// heldByWorkers counts the messages that workers have unacked and that are not stored. The status shows the count.
func heldByWorkers(s source.Status) uint64 {
	if s.Following == nil || !s.Following.Worker {
		return 0
	}
	return s.HeldElsewhere
}

// stuckAtWorkers reports whether workers still hold unseen messages, long after those in flight at the opening have gone.
func stuckAtWorkers(s source.Status) bool {
	return heldByWorkers(s) > 0 && s.ObservedAt.Sub(s.Since) > inFlightTime
}

// offersBacklog reports whether unread messages wait for ReadBacklog. Beyond the window they need a scan instead.
func offersBacklog(s source.Status) bool {
	s = withoutTransients(s)
	f := s.Following
	return f != nil && f.ReadOffered && !f.Reading && s.Unread > 0 && !s.Scan.Asking && !s.Scan.Offered
}

// asksForBacklog reports whether the unread messages of a queue in use wait for AcceptCount.
func asksForBacklog(s source.Status) bool {
	return s.Following != nil && s.Scan.Asking && s.CopiesQueue() && s.Unread > 0
}

// onlyBacklog reports whether nothing appears before ReadBacklog: no binding is copied, and no worker can be traced.
func onlyBacklog(s source.Status) bool {
	return (offersBacklog(s) || asksForBacklog(s)) && !s.Following.Worker && (s.Copying == nil || s.Copying.Bindings == 0)
}

// offersSample reports whether a sample may be taken. With no worker, ReadBacklog shows more for the same cost.
func offersSample(s source.Status) bool {
	return s.Scan.SampleOffered && ((!offersBacklog(s) && !asksForBacklog(s)) || s.Following.Worker)
}

func backlogHeading(s source.Status) string {
	return kit.Plural(s.Unread, "message") + " " + plural.Verb(s.Unread, "is", "are") + " waiting."
}

// whyBacklog has the sentences behind "Why?".
func whyBacklog(s source.Status) string {
	rest := s
	rest.Unread = 0
	why := whyUnread(s.Following)
	for _, note := range s.Notes {
		if s.NoteKinds[note] == source.NoteUnread { // it also names the remedy
			why = note
		}
	}
	return strings.Join(nonEmpty(why, readCost(s.Following), CoverageWords(rest)), " ")
}

func readCost(f *source.Following) string { return "If you read it now: " + f.ReadCost }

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

// withoutRepeats leaves out the notes that tell the log and the API what the page has its own place for.
func withoutRepeats(s source.Status) []string {
	shown := map[source.NoteKind]bool{
		source.NoteLeftOut:       s.NotCopied() != nil,
		source.NoteBypass:        s.Bypass() != nil,
		source.NoteMissed:        s.Bypass() != nil || s.MissedEarlier() > 0,
		source.NoteUnread:        offersBacklog(s),
		source.NoteHeldElsewhere: s.Following != nil && (!s.Scan.Asking || heldByWorkers(s) > 0),
	}
	return slices.DeleteFunc(slices.Clone(s.Notes), func(note string) bool { return shown[s.NoteKinds[note]] })
}
