package shell

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// The first words of a status that are not the name of a state.
const (
	wordLive    = "Live"
	wordPartial = "Partial"
	wordSampled = "Sampled"
	wordReading = "Reading"
	wordRead    = "Read"
	wordNotRead = "Not read yet"
	wordBlind   = "Not seeing arrivals"
	wordStopped = "Stopped"
	wordDeleted = "Queue deleted"
)

// StatusWord says how current the stored messages are. It is "Live" unless messages are known to be left out now.
func StatusWord(s source.Status) string {
	stuck := stuckAtWorkers(s)
	s = withoutTransients(s)
	reads := s.State == source.Consuming || s.State == source.WindowFull
	rests := s.State == source.Paused || s.State == source.Ended || s.State == source.AwaitingConsent

	switch {
	case s.Deleted && s.Error == "":
		return wordDeleted
	case isStopped(s):
		return wordStopped
	case (s.AwaitsConsent() || (reads && onlyBacklog(s))) && s.Stored == 0:
		return wordNotRead
	case s.State == source.Stopped && s.Preflight.Verdict == source.Refuse:
		return "Refused"
	case s.State == source.Replaying, s.Loading() && !s.Rereading() && (reads || s.Stored > 0):
		return wordReading
	case s.State == source.Replayed, (rests || reads) && !s.ReadAt.IsZero():
		return wordOfFinishedRead(s)
	case !reads:
		return capitalized(s.State.String())
	case s.OnlySamples():
		return wordSampled
	case seesNoArrivals(s):
		return wordBlind
	case stuck, leavesOut(s):
		return wordPartial
	}
	return wordLive
}

// isStopped reports whether the time of the source has run out, or that of every source of a summary.
func isStopped(s source.Status) bool {
	if s.Sources > 0 {
		return s.SourcesStopped == s.Sources
	}
	return s.Resumable
}

// wordOfFinishedRead is for a source that has stopped reading, or a summary in which some have.
func wordOfFinishedRead(s source.Status) string {
	lacking := s.Unseen()
	lacking.Change = source.Change{} // the time of the read says that
	if lacking.Any() || s.SourcesStopped > 0 {
		return wordPartial
	}
	return wordRead
}

// leavesOut reports whether a source that reads is known to lack messages. Old losses do not count: the oldest
// messages of live traffic, a gap after its first minute, and what passed before tracing was on. Nothing that the user
// does would bring them back, so the status could never be "Live" again. The details name them.
func leavesOut(s source.Status) bool {
	u := s.Unseen()
	u.Change.Removed = 0                                 // the list then has too many messages, and not too few
	if s.Mode == source.Drain && u.Queued <= shortScan { // these are about to be taken
		u.Queued = 0
	}

	unread := u.Queued > 0 || u.HeldElsewhere > 0 || u.TakenMeanwhile || u.Shared || u.Sampled || u.Delayed || u.Unlisted || u.Change.Any()
	unread = unread || u.Hidden.Count() > 0
	missed := u.Bypassed || u.Undecoded || s.RecentGap || s.StillMisses()
	return unread || missed || (u.Evicted > 0 && s.Mode == source.Peek)
}

// StatusClass is how a status looks: good, wait, bad or quiet.
func StatusClass(s source.Status) string {
	switch StatusWord(s) {
	case wordLive:
		return "good"
	case wordRead:
		if !s.Unseen().Any() {
			return "good"
		}
		return "wait"
	case wordPartial, wordSampled, wordReading, wordNotRead, wordBlind:
		return "wait"
	case wordStopped, wordDeleted:
		return "quiet"
	}
	if allRead(s) {
		return "good"
	}
	return StateClass(s.State)
}

// statusCosts are what reading costs the queue. They follow the word of a status.
func statusCosts(s source.Status) []string {
	free := s.Product == source.RabbitMQ && s.Broker().AtLeast(4, 3) && !s.RefreshCounts
	counted := s.Mode == source.Peek && s.DeliveryLimit > 0 && readsQueueItself(s) && !free
	c := conductOf(s)
	someHold := s.Sources > 1 && !c.costs && s.Held > 0 && offersRelease(s) // a summary of several modes has no conduct
	return nonEmpty(
		onlyIf(c.costs && s.State != source.Ended, c.badge),
		onlyIf(someHold, "holding "+kit.Num(s.Held)),
		onlyIf(counted, "delivery "+kit.Num(s.DeliveryCount+1)+" of "+kit.Num(s.DeliveryLimit)),
	)
}

func offersRelease(s source.Status) bool { return s.Scan.Releasable && s.Following == nil }

// statusDetails are the clauses at the top of a status's dialog.
func statusDetails(p Frame) []string {
	s := p.Broker
	return nonEmpty(
		onlyIf(s.State != source.Ended, conductOf(s).badge),
		fileProgress(s),
		changeWords(s.Unseen().Change),
		onlyIf(s.SourcesStopped > 0, kit.Num(s.SourcesStopped)+" of "+kit.Plural(s.Sources, s.Noun())+" stopped"),
		onlyIf(s.Consumers > 0 && s.Mode.Shared() && !s.OnlySamples() && s.Following == nil,
			"shared with "+kit.Plural(s.Consumers, "other consumer")),
		onlyIf(heldByWorkers(s) > 0, kit.Num(heldByWorkers(s))+" held by workers"),
	)
}

// showsRate reports whether messages can arrive now, so that their rate says something.
func showsRate(s source.Status) bool {
	switch StatusWord(s) {
	case wordLive, wordSampled, wordReading:
		return !isBacklog(s)
	case wordPartial, wordRead: // of a summary, some sources may still read
		return !isBacklog(s) && (s.ReadAt.IsZero() || s.Kept.Rate > 0)
	}
	return false
}

// readsQueueItself reports whether the queue has delivered a message to us. Those of a followed queue may all be copies.
func readsQueueItself(s source.Status) bool {
	if s.Following != nil || s.Adaptive {
		return s.Held+s.GivenBack > 0
	}
	return s.Stored+s.Known > 0
}

func fileProgress(s source.Status) string {
	if s.State != source.Replaying || s.FileSize <= 0 || s.FileRead < 0 {
		return ""
	}
	return kit.Percent(uint64(s.FileRead), uint64(s.FileSize)) + " of " + kit.Size(s.FileSize) // #nosec G115 -- not negative
}

// readToday reports whether the time of day is enough to say when the source was read.
func (p Frame) readToday() bool {
	zone := p.Links.State.Location()
	return p.Broker.ReadAt.In(zone).Format(time.DateOnly) == p.Now.In(zone).Format(time.DateOnly)
}

func (p Frame) readAt() string {
	at := p.Broker.ReadAt.In(p.Links.State.Location())
	if p.readToday() {
		return at.Format("15:04")
	}
	return at.Format(time.DateOnly) // the top bar has no room for a time with its offset, which the tooltip has
}

func allRead(s source.Status) bool {
	u := s.Unseen()
	finished := s.State == source.WindowFull || (s.Released && s.State == source.Paused)
	return finished && s.Error == "" && u.Queued == 0 && !u.Shared && !u.Change.Any()
}
