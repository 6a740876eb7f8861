package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// The plan lists so many routing keys, and so many messages for each caveat.
const (
	plannedKeys     = 10
	plannedExamples = 3
)

// plan says what is going to be published, and what may come of it. notes are about the files. Of a single
// message it says only the target and the warnings, unless the plan is all that was asked for.
func (c *publishCmd) plan(target *publishTarget, notes []string) []string {
	parcels := target.parcels
	counts, examples := map[string]int{}, map[string][]string{}
	var caveats []string
	for i, p := range parcels {
		texts := target.caveats(i)
		switch {
		case p.bodyRedacted:
			texts = []string{"with a redacted body, which cannot be published"}
		case p.redacted:
			texts = append(texts, c.redactedCaveat())
		}
		if p.reconstructed {
			texts = append(texts, "reconstructed from another tool's JSON, so the types of their headers are guesses")
		}
		if p.timestampCut {
			texts = append(texts, "with a timestamp that the firehose may have cut to 32 bits")
		}
		if p.edited {
			texts = append(texts, "edited, and so not as the broker delivered them")
		}
		for _, text := range texts {
			counts[text]++
			if counts[text] == 1 {
				caveats = append(caveats, text)
			}
			if counts[text] <= plannedExamples {
				examples[text] = append(examples[text], p.String())
			}
		}
	}

	brief := len(parcels) == 1 && !c.DryRun
	lines := slices.Concat(planHeading(target), target.notes, notes)
	if brief {
		heading := fmt.Sprintf("1 message to %s, with routing key %q", target.name, parcels[0].RoutingKey)
		lines = slices.Concat([]string{heading}, target.remarks, notes)
	}
	for _, text := range caveats {
		lines = append(lines, plural.Of(counts[text], "message")+" "+text+".")
		if brief {
			continue
		}
		lines = append(lines, "  "+strings.Join(examples[text], "\n  "))
		if more := counts[text] - plannedExamples; more > 0 {
			lines = append(lines, fmt.Sprintf("  and %d more", more))
		}
	}
	if target.mayDouble() {
		lines = append(lines, "The messages were saved from this queue, and any that it still has will be there twice: "+c.consentTo(source.RiskDuplicates)+".")
	}
	if c.To != nil {
		return lines
	}

	lines = append(lines, target.room.Warnings()...)
	if len(target.room.Exceeded) > 0 && !c.accepts(source.RiskLoss) {
		lines = append(lines, "To exceed a limit, --yes needs --accept loss.")
	}
	if *c.Exchange != "" && !brief {
		lines = append(lines, "If the exchange has an alternate exchange, a message that only that one routes is confirmed too.")
	}
	return lines
}

// planHeading counts the messages, also by their routing keys.
func planHeading(target *publishTarget) []string {
	files := map[string]bool{}
	keys := map[string]int{}
	for _, p := range target.parcels {
		files[p.file] = true
		keys[string(p.RoutingKey)]++
	}

	lines := []string{fmt.Sprintf("%s of %s, to %s",
		plural.Of(len(target.parcels), "message"), plural.Of(len(files), "file"), target.name)}
	for i, key := range slices.Sorted(maps.Keys(keys)) {
		if i == plannedKeys {
			lines = append(lines, fmt.Sprintf("  and %s more", plural.Of(len(keys)-plannedKeys, "routing key")))
			break
		}
		lines = append(lines, fmt.Sprintf("  %s with routing key %q", plural.Of(keys[key], "message"), key))
	}
	return lines
}

func (c *publishCmd) redactedCaveat() string {
	return "with redacted values, in whose place consumers would get zeros and asterisks: " + c.consentTo(source.RiskRedacted)
}

func (c *publishCmd) consentTo(risk source.Risk) string {
	if c.accepts(risk) {
		return "accepted"
	}
	return "nothing is published without --accept " + string(risk)
}
