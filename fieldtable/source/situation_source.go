package source

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file has the causes that any source can have.

const headingOfEmpty = "No messages yet"

func (s Status) noSource() Situation {
	if s.Unseen().Unlisted {
		return Situation{
			Kind: NoSource, Heading: "No queue was read yet", Line: s.CoverageWords(),
			Sentence: "headerglass keeps searching for the queues, and shows their messages once it has read them.",
		}
	}
	return Situation{Kind: NoSource, Heading: "No queue is open", Sentence: "Choose a queue to see its messages."}
}

func (s Status) nameMissing(rights Rights) Situation {
	heading := "Waiting for the exchange " + s.Name
	if s.OfQueue {
		heading = "Waiting for the queue " + s.Name
	}

	it := Situation{Kind: NameMissing, Word: WordWaiting, Heading: heading, Sentence: capitalized(WithFullStop(s.Error))}
	it.Line = heading + ". " + it.Sentence
	it.Why = []string{"A program declares it, usually when it starts. It then opens here by itself."}
	if s.CopyOffer == nil {
		return it
	}

	it.Heading = s.Name + " is an exchange"
	if rights.Open { // otherwise the error names the flag
		const noQueue = "There is no queue of that name, and if one is declared, it opens here."
		it.Sentence = cmp.Or(keysSentence(s.CopyOffer), noQueue) // a field for keys needs its reason
		it.Line = it.Heading + ", and no queue has that name."
		it.Why = append([]string{onlyIf(s.CopyOffer.ByKey, noQueue)}, textsOf(s.CopyOffer.Findings)...)
		it.Steps = copySteps(s.CopyOffer, rights)
	}
	return it
}

// trouble is an error, or a refusal that no button lifts.
func (s Status) trouble(rights Rights) Situation {
	refused := s.Error == s.Preflight.Refusal
	hasButton := s.CopyOffer != nil && s.CopyOffer.Refusal == "" && rights.CopyRefusal == ""
	if s.Error == "" || (refused && hasButton) {
		return Situation{}
	}

	it := Situation{Kind: Failing, Heading: "Cannot read " + cmp.Or(s.Name, "the "+s.Noun()), Sentence: s.Error, Line: s.Error}
	switch {
	case s.Sources > 1:
		it.Heading = "Not every " + s.Noun() + " is being read"
	case s.Kind == KindThrottling:
		it.Steps = []Step{withCopyRight(rights, Step{
			Label: "Start again", Action: AcceptCopy, Cost: "Copies all traffic again, until that slows the broker.",
		})}
	case refused:
		it.Kind = Forbidden
		it.Heading = "Waiting for your consent"
		it.Sentence = risksSentence(s.Preflight.Refused())
		it.Line = it.Sentence
		it.Steps = []Step{{Cost: s.Preflight.Remedy + " That needs a restart of headerglass."}}
		it.Why = textsOf(uncheckedOf(s.Preflight.Refused()))
	case s.State == Ended, s.TimedOut():
	case s.State == Stopped, s.State == "", s.State == AwaitingConsent:
		it.Steps = []Step{{Cost: "Fix the error and restart headerglass."}}
	default:
		it.Steps = []Step{{Cost: "headerglass keeps retrying."}}
	}
	return it
}

func (s Status) readingEnded() Situation {
	it := Situation{Kind: ReadingEnded, Heading: "Nothing was found", Sentence: "Reading ended without any messages."}
	switch {
	case s.Deleted && s.Error == "":
		it.Word = WordDeleted
		it.Heading = "The queue " + s.Name + " was deleted"
	case s.TimedOut():
		it.Word = WordStopped
	case s.State != Ended && s.State != Replayed && !s.Released && !s.Resumable:
		return Situation{}
	}

	if step := s.RereadStep(); step.Action != "" {
		it.Steps = []Step{step}
	}
	return it
}

// RereadStep reads a released or stopped queue again, or raises the peek window. It is the zero value if neither is possible.
func (s Status) RereadStep() Step {
	step := Step{Label: "Refresh", Action: ReadMore, Cost: "Reads again, adds what is new, and marks what has left."}
	if s.TimedOut() {
		step.Label = "Start again"
		step.Cost = "Reads again, and shows what arrives from now on."
	}

	switch {
	case s.Refreshable() && s.RefreshCounts:
		step.Label += " (uses a delivery)"
		step.Action = Refresh
		step.Cost = "Reading again counts as one more delivery of each message in a quorum queue."
	case s.Refreshable():
	case s.More > 0:
		return Step{Label: "Read " + number(s.More) + " more", Action: ReadMore, Cost: "Reads further into the queue."}
	default:
		return Step{}
	}
	return step
}

// TimedOut reports whether the time of the source has run out, or that of every source of a summary.
func (s Status) TimedOut() bool {
	if s.Sources > 0 {
		return s.SourcesStopped == s.Sources
	}
	return s.Resumable
}

func (s Status) inProgress() Situation {
	switch {
	case s.Error != "":
	case s.State == Idle, s.State == Connecting, s.State == Reconnecting:
		return Situation{Kind: InProgress, Heading: "Opening " + s.Name, Sentence: "headerglass is connecting to the broker."}
	case s.Loading():
		return Situation{Kind: InProgress, Heading: "Reading " + s.Name, Sentence: "What it finds appears here."}
	case s.State == Stopped, s.State == "":
		return Situation{Kind: ReadingEnded, Heading: "Not reading " + s.Name, Sentence: "Restart headerglass to read it again."}
	}
	return Situation{}
}

// allWell is the situation without a cause. Its sentence promises only the messages that will appear.
func (s Status) allWell() Situation {
	it := Situation{Kind: AllWell, Heading: headingOfEmpty, Sentence: "Messages that arrive in " + s.Name + " appear here."}
	if s.Kept.Messages > 0 {
		it.Heading = "Showing the messages of " + s.Name
	}

	f := s.Following
	switch {
	case s.Sources > 1:
		it.Sentence = "Choose a " + s.Noun() + " to see how it is read."
	case s.AllTraffic != nil:
		it.Sentence = "Messages that are published in this virtual host appear here."
	case f == nil, f.ReadOffered && f.InUse == "" && f.NoRepeat == "":
	case f.Worker && s.Copying != nil && s.Copying.Tracing:
		it.Sentence = "Messages that the worker of " + s.Name + " gets appear here."
	case s.copiesBindings():
		it.Sentence = "Messages that reach " + s.Name + " through its bindings appear here."
	default:
		it.Sentence = cmp.Or(s.note(NoteUnread), "New messages of "+s.Name+" are not read now.")
	}
	return it
}

// WithFullStop ends an error or a heading as a sentence, unless it is a question.
func WithFullStop(text string) string {
	if strings.HasSuffix(text, "?") {
		return text
	}
	return strings.TrimSuffix(text, ".") + "."
}

func capitalized(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	return onlyIf(size > 0, string(unicode.ToUpper(first))+text[size:])
}
