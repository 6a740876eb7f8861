package source

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
)

// This file has the causes for which a copy leaves messages out, and the words for risks.

// riskyCopy asks before a copy takes bindings whose removal it would notice only after some seconds.
func (s Status) riskyCopy(rights Rights) Situation {
	it := Situation{Kind: RiskyCopy, Heading: "A copy would show new messages, but has a risk"}
	switch left := s.NotCopied(); {
	case s.Following != nil && s.Following.CopyQuestion != "":
		it.Sentence = s.Following.CopyQuestion
	case left != nil && left.Asks:
		it.Word = WordNotCopying
		it.Sentence = left.Text
		it.Why = []string{s.flagsOfCopy(rights)}
	default:
		return Situation{}
	}

	it.Line = it.Heading + "."
	it.Steps = []Step{withCopyRight(rights, Step{
		Label: "Copy anyway", Action: AcceptCopy,
		Cost: "If you remove a binding, the copy can for 10 seconds take messages that the broker would have rerouted or kept.",
	})}
	return it
}

// flagsOfCopy returns the note that names the flags, for a user who has no button.
func (s Status) flagsOfCopy(rights Rights) string {
	return onlyIf(rights.CopyRefusal != "", s.note(NoteLeftOut))
}

// withCopyRight leaves only advice for a user who may not consent to a copy.
func withCopyRight(rights Rights, step Step) Step {
	if rights.CopyRefusal != "" {
		return Step{Cost: rights.CopyRefusal}
	}
	return step
}

// partlyCopied is for the copy of an exchange, or of all traffic.
func (s Status) partlyCopied(rights Rights) Situation {
	left, offer := s.NotCopied(), s.CopyOffer
	connected := s.State.Ready() || s.State == AwaitingConsent
	saidAlready := (left != nil && left.Asks) || (offer != nil && offer.Refusal != "" && s.Error != "")
	if (left == nil && offer == nil) || !connected || saidAlready {
		return Situation{}
	}

	it := Situation{Kind: PartlyCopied, Heading: headingOfEmpty}
	if left != nil {
		it.Sentence = left.Text
		it.offerTracing(left.Tracing, rights)
	}
	if offer != nil {
		it.Sentence = cmp.Or(it.Sentence, s.whatIsCopied())
		it.Steps = copySteps(offer, rights)
		it.Why = append(textsOf(offer.Findings), s.flagsOfCopy(rights))
	}
	it.Line = it.Sentence
	if s.copiesBindings() {
		return it
	}

	it.Word = WordNotCopying
	it.Heading = "Nothing is copied from " + s.Name + " yet"
	switch {
	case offer == nil:
	case offer.ByKey:
		it.Heading = "Which routing keys do you want to see?"
		it.Sentence = keysSentence(offer)
	case offer.Listed && left != nil:
		it.Sentence = "It has only temporary subscribers, or none, so headerglass asks first."
	}
	return it
}

func (s Status) whatIsCopied() string {
	switch {
	case s.copiesBindings():
		return "Only messages with these routing keys appear here."
	case s.CopyOffer.Listed:
		return "A copy would change what the exchange can route, so headerglass asks first."
	}
	return "Without access to RabbitMQ's management plugin, headerglass cannot tell what a copy would change, so it asks first."
}

// keysSentence is empty unless the exchange is a direct one.
func keysSentence(offer *CopyOffer) string {
	switch {
	case !offer.ByKey:
		return ""
	case !offer.Listed:
		return "A direct exchange has no wildcard, and without access to RabbitMQ's management plugin its keys are unknown."
	case len(offer.Keys) == 0:
		return "A direct exchange has no wildcard, and no queue is bound to this one now."
	}
	return "A direct exchange has no wildcard, so the field has the keys that its queues use now."
}

// copySteps lists the input for binding keys first if the exchange has no wildcard, or the user has already chosen keys.
func copySteps(offer *CopyOffer, rights Rights) []Step {
	if refusal := cmp.Or(offer.Refusal, rights.CopyRefusal); refusal != "" {
		return []Step{{Cost: refusal}}
	}

	everything := Step{Label: "Copy everything", Action: WidenCopy, Copy: offer, Cost: "The broker delivers each message once more, to headerglass."}
	if slices.Contains(offer.Accepts(), RiskMandatory) {
		everything.Cost = "Meanwhile, a mandatory message that no other queue wants is not returned to its publisher."
	}
	everything.Unchecked = risksSentence(slices.DeleteFunc(slices.Clone(offer.Findings), func(f Finding) bool {
		return f.Risk == RiskMandatory || f.Verdict == Proceed || f.Accepted
	}))

	byKey := everything
	byKey.Label = "Copy these keys"
	byKey.HasKeys = true
	switch {
	case offer.ByKey:
		return []Step{byKey}
	case offer.Taken:
		return []Step{byKey, everything}
	case offer.TakesKeys:
		byKey.Alternative = true
		return []Step{everything, byKey}
	}
	return []Step{everything}
}

// uncheckedWarnings names the risks that reading runs although nobody knows whether they apply.
func (s Status) uncheckedWarnings() Situation {
	findings := s.uncheckedFindings()
	return Situation{Line: risksSentence(findings), Why: textsOf(findings)}
}

func (s Status) uncheckedFindings() []Finding {
	return slices.DeleteFunc(uncheckedOf(s.Preflight.Findings), func(f Finding) bool {
		return f.Verdict != Warn || f.Accepted || !slices.Contains(s.Notes, f.Text)
	})
}

func uncheckedOf(findings []Finding) []Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f Finding) bool { return f.Known })
}

// RisksInBrief words the findings as a situation does.
func (p Preflight) RisksInBrief() string { return risksSentence(p.Findings) }

// risksSentence has the text of each known risk, and one sentence for all that could not be checked.
func risksSentence(findings []Finding) string {
	subjects := map[Risk]string{
		RiskAlternate:       "an alternate exchange",
		RiskAtLeastOnce:     "at-least-once dead letters",
		RiskAutoDelete:      "the auto-delete flag",
		RiskCopyDeadLetters: "a dead-letter policy",
		RiskExchangeType:    "an exchange that picks one queue",
		RiskMandatory:       "mandatory messages",
		RiskUnknownLimit:    "a delivery limit",
	}

	var sentences, unchecked []string
	for _, f := range findings {
		if subject, worded := subjects[f.Risk]; worded && !f.Known {
			unchecked = append(unchecked, subject)
		} else {
			sentences = append(sentences, f.Text)
		}
	}
	if len(unchecked) > 0 {
		sentences = append(sentences, "headerglass could not check for "+english.WordSeries(unchecked, "or")+
			", with which messages could be lost or diverted.")
	}
	return strings.Join(sentences, " ")
}

func textsOf(findings []Finding) (texts []string) {
	for _, f := range findings {
		texts = append(texts, f.Text)
	}
	return texts
}
