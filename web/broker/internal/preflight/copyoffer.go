package preflight

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// ClickAccepts reports whether a page's button may accept a finding. No check can tell whether publishers set
// mandatory, and only the management API shows an alternate exchange that a policy sets.
func ClickAccepts(f source.Finding) bool {
	return !f.Known && (f.Risk == source.RiskMandatory || f.Risk == source.RiskAlternate)
}

// OfferCopy returns the step that copies everything of an exchange, or any keys of a direct one. It disregards the
// bindings of other queues, because the consent has to last after a subscriber has left.
func OfferCopy(name string, x Exchange, accepted []source.Risk, remedyFor func(source.Risk) string) *source.CopyOffer {
	offer := &source.CopyOffer{
		Exchange: name, ByKey: x.Type == routing.Direct, TakesKeys: x.Type != routing.Fanout && x.Type != routing.Headers,
		Listed: x.Bound != routing.Unknown, Keys: x.Keys,
	}

	var widest source.CopyRequest
	if offer.ByKey {
		widest.Keys = []string{"any"}
	}
	x.Keys = nil
	checked := DecideRequest(name, x, &widest, accepted, remedyFor)

	offer.Findings = checked.Findings
	if slices.ContainsFunc(checked.Refused(), func(f source.Finding) bool { return !ClickAccepts(f) }) {
		offer.Refusal = checked.Refusal
	}
	return offer
}

// DecideRequest is Decide for what a page asks to copy. Of the request's risks it accepts only those that a button may.
func DecideRequest(
	name string, x Exchange, r *source.CopyRequest, accepted []source.Risk, remedyFor func(source.Risk) string,
) source.Preflight {
	facts := &Facts{Mode: source.Copy, Name: name, Exchange: x, Bindings: r.Bindings(), Requested: true}
	for _, f := range Decide(facts, accepted, remedyFor).Refused() {
		if ClickAccepts(f) && slices.Contains(r.Accept, f.Risk) {
			accepted = append(slices.Clip(accepted), f.Risk)
		}
	}
	return Decide(facts, accepted, remedyFor)
}
