package shell

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/views/kit"
)

// StatusClass is how a status looks: good, wait, bad or quiet.
func StatusClass(s source.Status) string {
	switch s.Word() {
	case source.WordLive:
		return "good"
	case source.WordRead:
		if !s.Unseen().Any() {
			return "good"
		}
		return "wait"
	case source.WordPartial, source.WordSampled, source.WordReading, source.WordNotRead, source.WordNotCopying, source.WordBlind, source.WordWaiting:
		return "wait"
	case source.WordStopped, source.WordDeleted:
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
		onlyIf(s.HeldByWorkers() > 0, kit.Num(s.HeldByWorkers())+" held by workers"),
	)
}

// showsRate reports whether messages can arrive now, so that their rate says something.
func showsRate(s source.Status) bool {
	switch s.Word() {
	case source.WordLive, source.WordSampled, source.WordReading:
		return !isBacklog(s)
	case source.WordPartial, source.WordRead: // of a summary, some sources may still read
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
