package sources

import (
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// summarizeState sets the name, the state and the trouble of several sources. One that was refused or waits for an
// answer is named, and does not make the others look stopped.
func summarizeState(sum *source.Status, all []Named) {
	active := slices.DeleteFunc(slices.Clone(all), func(one Named) bool {
		return one.AwaitsConsent() || one.Refused()
	})
	sum.OfQueue = !slices.ContainsFunc(all, func(one Named) bool { return !one.OfQueue })
	sum.Name = plural.Of(len(all), sum.Noun())
	sum.State = source.Idle
	sum.Sources = len(all)
	if len(active) == 0 {
		active = all
	} else if len(active) < len(all) {
		sum.Name = strconv.Itoa(len(active)) + " of " + sum.Name
	}
	for i, one := range active {
		if i == 0 || attention(one.State) > attention(sum.State) {
			sum.State = one.State
			sum.Since = one.Since
			sum.NextAttempt = one.NextAttempt
		}
		if one.Loading() {
			sum.SourcesLoading++
		}
		sum.Released = one.Released && (i == 0 || sum.Released)
	}
	sum.Error = troubleOf(all)
	sum.Preflight.Findings = questionOf(all)
	sum.Scan.Asking = len(sum.Preflight.Findings) > 0
}

// troubleOf has the error of each source, and of those that were refused for the same risk only the first.
func troubleOf(all []Named) string {
	var sentences []string
	likewise := map[int][]string{} // by the index of the sentence
	first := map[source.Risk]int{}
	for _, one := range all {
		if one.Error == "" {
			continue
		}
		if i := slices.IndexFunc(one.Preflight.Findings, func(f source.Finding) bool { return f.Verdict == source.Refuse }); i >= 0 {
			risk := one.Preflight.Findings[i].Risk
			if at, ok := first[risk]; ok {
				likewise[at] = append(likewise[at], one.shown())
				continue
			}
			first[risk] = len(sentences)
		}
		sentences = append(sentences, one.shown()+": "+one.Error)
	}
	for at, names := range likewise {
		sentences[at] += " Refused likewise: " + strings.Join(names, ", ") + "."
	}
	return strings.Join(sentences, " ")
}

// questionOf asks once for all sources that wait to be told that a peek may count as a delivery. Any other question is
// put in its source's own words.
func questionOf(all []Named) (findings []source.Finding) {
	var names []string
	for _, one := range all {
		if !one.Scan.Asking {
			continue
		}
		if one.Preflight.Consent() == source.AcceptUnknownLimit {
			findings = append(findings, source.Finding{
				Risk: source.RiskUnknownLimit, Verdict: source.Refuse,
				Text: "The delivery limit of " + one.shown() + " is unknown, so only its own page offers to read it.",
			})
			continue
		}
		others := slices.DeleteFunc(one.Preflight.Refused(), func(f source.Finding) bool { return f.Risk == source.RiskRedeliveryCount })
		findings = append(findings, others...)
		if len(others) > 0 {
			continue
		}
		name := one.shown()
		if one.DeliveryLimit > 0 {
			name += " (limit " + strconv.FormatUint(one.DeliveryLimit, 10) + ")"
		}
		names = append(names, name)
	}
	if len(names) == 0 {
		return findings
	}
	return append(findings, source.Finding{
		Risk: source.RiskRedeliveryCount, Verdict: source.Refuse, Known: true,
		Text: "Not read yet, because a read uses one delivery of each message: " + strings.Join(names, ", ") + ".",
	})
}

// summarizeTraffic keeps a summary from looking complete or harmless while one of its sources is not.
func summarizeTraffic(sum *source.Status, all []Named) {
	var sampled, partial, bypassed []string
	var copies source.Copying

	for _, one := range all {
		if one.Mode == source.Peek && !one.Browsing && one.Following == nil {
			sum.Consumers += one.Consumers
		}
		if one.OnlySamples() {
			sampled = append(sampled, one.shown())
		} else if one.Unseen().Bypassed && !one.PartialCopy() {
			bypassed = append(bypassed, one.shown())
		}
		if one.PartialCopy() && one.StillMisses() {
			partial = append(partial, one.shown())
		}
		if one.PartialCopy() {
			sum.Copying = &copies
			copies.Skipped += one.Copying.Skipped
			copies.Missed += one.Copying.Missed
			copies.EverLeftOut = copies.EverLeftOut || one.Copying.EverLeftOut
			copies.Overflowed = copies.Overflowed || one.Copying.Overflowed
		}
	}

	sum.OnlyMissedEarlier = !slices.ContainsFunc(all, func(one Named) bool { return one.StillMisses() })

	if len(sampled) > 0 {
		sum.Notes = append(sum.Notes, "Only a sample is shown of: "+strings.Join(sampled, ", ")+".")
		if len(sampled) == len(all) {
			sum.Sampling = &source.Sampling{}
		}
	}
	if len(bypassed) > 0 {
		sum.Notes = append(sum.Notes, "Messages pass unseen in: "+strings.Join(bypassed, ", ")+". Choose a "+sum.Noun()+" to see what would show them.")
	}
	if len(partial) > 0 {
		sum.Notes = append(sum.Notes, "Only a part of the traffic is copied of: "+strings.Join(partial, ", ")+".")
	}
}
