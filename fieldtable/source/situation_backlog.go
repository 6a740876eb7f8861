package source

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/headerglass/headerglass/fieldtable/plural"
)

// This file has the causes for which messages wait in a queue, and are not stored.

const (
	labelOfRead = "Show messages"
	costOfRead  = "They stay in the queue, marked as redelivered"

	// shortScan is the depth up to which a pass is over before its progress could be read.
	shortScan = 1000
)

func (s Status) backlog(rights Rights) Situation {
	var it Situation
	f := s.Following
	switch {
	case s.asksToRead():
		it = s.askForConsent(rights)
	case f != nil && f.Waiting && s.Unread > 0:
		return s.backlogDue()
	case s.offersBacklog(), s.offersNextArrivals():
		it = s.offerBacklog()
	default:
		return Situation{}
	}

	it.Kind = BacklogUnread
	it.Heading = cmp.Or(it.Heading, s.waitingHeading())
	if s.Steady().Unread > 0 || s.Scan.Asking {
		it.Line = cmp.Or(it.Line, it.Heading+".")
	}

	rest := s
	rest.Unread = 0
	it.Why = append(it.Why, rest.CoverageWords())

	nothingElse := f != nil && !f.Worker && !s.copiesBindings()
	it.Word = onlyIf(s.Stored == 0 && (s.AwaitsConsent() || nothingElse), WordNotRead)
	return it
}

func (s Status) waitingHeading() string {
	if s.Unread == 0 {
		return "Not reading " + s.Name + " yet"
	}
	return counted(s.Unread, "message") + " " + plural.Verb(s.Unread, "is", "are") + " waiting in " + s.Name
}

// backlogDue is the wait for a worker that polls.
func (s Status) backlogDue() Situation {
	heading := counted(s.Unread, "message") + " " + plural.Verb(s.Unread, "has", "have") + " arrived in " + s.Name
	return Situation{
		Kind: BacklogDue, Heading: heading, Line: heading + ".",
		Sentence: "They appear in a few seconds, unless a worker takes them first.",
		Steps:    []Step{{Label: "Show now", Action: ShowNow, Cost: costOfRead + "."}},
		Why:      []string{"A worker that polls the queue shows only by taking a message, and " + harmOfMark + "."},
	}
}

const harmOfMark = "some frameworks count a redelivery as a failure"

// offersBacklog reports whether unread messages wait for ReadBacklog. Beyond the window they need a scan instead.
func (s Status) offersBacklog() bool {
	f := s.Following
	return f != nil && f.ReadOffered && !f.Reading && s.Steady().Unread > 0 && !s.Scan.Asking && !s.Scan.Offered
}

// offersNextArrivals reports whether a worker has left, so that only ReadBacklog would let later messages appear.
func (s Status) offersNextArrivals() bool {
	f := s.Following
	left := f != nil && f.InUse != "" && !f.Worker && s.Consumers == 0
	return left && f.ReadOffered && !f.Reading && f.NoRepeat == "" && !s.copiesBindings() && s.Kept.Messages == 0
}

func (s Status) offerBacklog() Situation {
	f := s.Following
	harm := cmp.Or(f.NoRepeat, onlyIf(s.RefreshCounts, "each uses one delivery"))
	return Situation{
		Sentence: cmp.Or(f.InUseSentence(), "headerglass reads this queue only when you ask."),
		Steps:    []Step{{Label: labelOfRead, Action: ReadBacklog, Cost: costOfRead + onlyIf(harm != "", ", and "+harm) + "."}},
		Why:      []string{f.ReadCost},
	}
}

// InUseSentence says why the queue counts as in use. It is empty for an unused one.
func (f *Following) InUseSentence() string {
	return onlyIf(f.InUse != "", "The queue is in use: "+f.InUse+".")
}

func (s Status) asksToRead() bool {
	return s.Scan.Asking || (s.Following != nil && s.Following.AsksAhead)
}

// askForConsent offers the read that the preflight check has refused.
func (s Status) askForConsent(rights Rights) Situation {
	refused := s.Preflight.Refused()
	step := Step{Label: labelOfRead, Action: s.Preflight.Consent()}
	others := slices.DeleteFunc(slices.Clone(refused), Finding.isAboutDeliveries)

	if s.Sources > 0 || len(others) > 0 { // the findings name the queues, or a risk that has no shorter words
		step.Cost = strings.Join(textsOf(refused), " ")
		it := Situation{Sentence: "headerglass asks before it reads.", Steps: []Step{s.withConsentRight(rights, step)}}
		if s.Sources > 0 {
			it.Heading = "Not every " + s.Noun() + " was read"
		}
		return it
	}

	sentence := "The broker counts each read of this queue as a delivery."
	if s.QueueType == "quorum" {
		sentence = "This is a quorum queue, so RabbitMQ counts each read as a delivery."
	}
	step.Cost = costOfRead + ", and each uses one delivery; beyond " + s.limitWords() + ", the broker drops or dead-letters it."

	it := Situation{Sentence: sentence, Steps: []Step{s.withConsentRight(rights, step)}}
	if f := s.Following; f != nil {
		holds := !f.Worker && !s.copiesBindings()
		it.Why = []string{f.InUseSentence(), onlyIf(holds, explanationOfHold)}
	}
	it.Why = append(it.Why, textsOf(refused)...)
	return it
}

const explanationOfHold = "So that a message is read only once, headerglass then holds it unacked. " +
	"It requeues all as soon as a worker subscribes, but a worker that polls gets none meanwhile."

func (f Finding) isAboutDeliveries() bool {
	return f.Risk == RiskRedeliveryCount || f.Risk == RiskUnknownLimit
}

func (s Status) limitWords() string {
	switch {
	case s.DeliveryLimit > 0:
		return "the delivery limit of " + number(s.DeliveryLimit)
	case s.Broker().AtLeast(4, 0):
		return "the delivery limit (20, unless you have set one, which headerglass cannot check)"
	}
	return "the delivery limit, which headerglass cannot check"
}

// withConsentRight leaves only advice where the user may not accept an unknown limit. Nobody may for several queues at once.
func (s Status) withConsentRight(rights Rights, step Step) Step {
	switch {
	case step.Action != AcceptUnknownLimit:
	case s.Sources > 0 && slices.ContainsFunc(s.Preflight.Refused(), func(f Finding) bool { return f.Known }):
		step.Action = AcceptCount
	case s.Sources > 0:
		return Step{Cost: step.Cost}
	case !rights.UnknownLimit:
		return Step{Cost: "Its delivery limit is unknown, so only an operator may read it. " + s.Preflight.Remedy}
	}
	return step
}

// partlyRead is what the coverage lacks, unless a step of backlog would show it.
func (s Status) partlyRead() Situation {
	words := s.Steady().CoverageWords()
	justBegun := s.Loading() && s.Stored == 0 && !s.Scan.Running
	if words == "" || justBegun || s.asksToRead() || s.offersBacklog() || s.Mode == Drain {
		return Situation{}
	}

	it := Situation{Kind: PartlyRead, Heading: "Not every message was read", Sentence: words, Line: words}
	if step := s.ScanStep(); step.Action != "" {
		it.Steps = []Step{step}
	}
	if why := s.note(NoteUnread); why != "" && s.Unread > 0 {
		it.Heading = s.waitingHeading()
		it.Sentence = why
		it.Line = words + " " + why
	}
	return it
}

// ScanStep reads the rest of a deep queue, or stops doing so. It is the zero value if neither is possible.
func (s Status) ScanStep() Step {
	cost := "Reading all takes about " + humanize.IBytes(s.Scan.BrokerBytes) + " of the broker's memory"
	if f := s.Following; f != nil && f.InUse != "" {
		cost += ", and marks the messages as redelivered although the queue is in use"
	}

	switch {
	case s.Scan.Running:
		return Step{Label: "Stop", Action: StopScan, Cost: cost + "."}
	case s.Scan.Offered:
		return Step{Label: "Scan all" + onlyIf(s.Depth > 0, " "+number(s.Depth)), Action: ScanAll, Cost: cost + "."}
	}
	return Step{}
}

// Steady returns the status without the messages that a worker or a pass is about to take, and without those that a
// worker is processing. A healthy queue has such messages all the time, so a line for them would come and go, and move
// the rows. The coverage of an answer still counts them.
func (s Status) Steady() Status {
	if s.Adaptive && s.State == Connecting && s.Error == "" { // the queue is counted before it is read
		s.Unread = 0
	}

	f := s.Following
	if f == nil {
		return s
	}
	if f.Worker {
		s.HeldElsewhere = 0
	}

	deep := s.State == WindowFull || (s.Scan.Running && s.Depth > shortScan)
	transient := f.JustArrived || f.Waiting || f.Reading
	if s.Unread == 0 || s.Scan.Asking || deep || !transient {
		return s
	}

	s.Unread = 0
	s.HeldElsewhere = 0 // the statistics lag, so these may be the same messages, returned by a worker that has left
	return s
}

func number(n uint64) string { return humanize.Comma(int64(min(n, math.MaxInt64))) }

func counted(n uint64, noun string) string { return number(n) + " " + plural.Noun(n, noun) }
