package shell

import (
	"strings"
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
)

// StatusWord says how current the stored messages are. It is "Live" unless arrivals are known to be left out now.
func StatusWord(s source.Status) string {
	stuck := stuckAtWorkers(s)
	s = withoutTransients(s)
	u := s.Unseen()
	reads := s.State == source.Consuming || s.State == source.WindowFull
	rests := s.State == source.Paused || s.State == source.Ended

	switch {
	case (s.AwaitsConsent() || (reads && onlyBacklog(s))) && s.Stored == 0:
		return wordNotRead
	case s.State == source.Stopped && s.Preflight.Verdict == source.Refuse:
		return "Refused"
	case s.State == source.Replaying, s.Loading() && !s.Rereading() && (reads || s.Stored > 0):
		return wordReading
	case s.State == source.Replayed, (rests || reads) && !s.ReadAt.IsZero():
		return wordRead
	case !reads:
		state := s.State.String()
		return strings.ToUpper(state[:1]) + state[1:]
	case s.OnlySamples():
		return wordSampled
	case seesNoArrivals(s):
		return wordBlind
	case u.Shared, u.Sampled, u.Bypassed, u.Unlisted, s.PartialCopy() && missedEarlier(s) == 0, u.HeldElsewhere > 0,
		u.Queued > 0 && s.Mode == source.Peek, onlyBacklog(s), stuck:
		return wordPartial
	}
	return wordLive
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
	}
	if allRead(s) {
		return "good"
	}
	return StateClass(s.State)
}

// statusDetails follow the word and the time of a status.
func statusDetails(p Frame) []string {
	s := p.Broker
	u := s.Unseen()
	change := changeWords(u.Change)
	u.Change = source.Change{}

	counted := s.Mode == source.Peek && s.DeliveryLimit > 0 && readsQueueItself(s)
	return nonEmpty(
		onlyIf(s.State != source.Ended, conductOf(s).badge),
		fileProgress(s),
		change,
		onlyIf(s.Deleted, "queue deleted"),
		onlyIf(StatusWord(s) == wordRead && u.Any(), "partial"),
		onlyIf(counted, "delivery "+kit.Num(s.DeliveryCount+1)+" of "+kit.Num(s.DeliveryLimit)),
		onlyIf(s.Consumers > 0 && s.Mode.Shared() && !s.OnlySamples() && s.Following == nil,
			"shared with "+kit.Plural(s.Consumers, "other consumer")),
		onlyIf(heldByWorkers(s) > 0, kit.Num(heldByWorkers(s))+" held by workers"),
		onlyIf(evictsRoutinely(p), "oldest evicted"),
		onlyIf(offersLeft(p), kit.Num(s.Left)+" left the queue"),
	)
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
	return at.Format("2 Jan 15:04")
}
