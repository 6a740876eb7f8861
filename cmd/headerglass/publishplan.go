package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
)

// The plan lists so many routing keys, and so many messages for each caveat.
const (
	plannedKeys     = 10
	plannedExamples = 3
)

// plan says what is going to be published, and what may come of it. notes are about the files.
func (c *publishCmd) plan(target *publishTarget, notes []string) []string {
	parcels := target.parcels
	files := map[string]bool{}
	keys := map[string]int{}
	counts, examples := map[string]int{}, map[string][]string{}
	var caveats []string
	for i, p := range parcels {
		files[p.file] = true
		keys[string(p.RoutingKey)]++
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
	lines := []string{fmt.Sprintf("%s of %s, to %s",
		plural.Of(len(parcels), "message"), plural.Of(len(files), "file"), target.name)}
	for i, key := range slices.Sorted(maps.Keys(keys)) {
		if i == plannedKeys {
			lines = append(lines, fmt.Sprintf("  and %s more", plural.Of(len(keys)-plannedKeys, "routing key")))
			break
		}
		lines = append(lines, fmt.Sprintf("  %s with routing key %q", plural.Of(keys[key], "message"), key))
	}
	lines = slices.Concat(lines, target.notes, notes)
	for _, text := range caveats {
		lines = append(lines, plural.Of(counts[text], "message")+" "+text+".")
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
	return append(lines, c.exchangeRisks(target.room)...)
}

func (c *publishCmd) exchangeRisks(room action.ExchangeRoom) []string {
	lines := slices.Clone(room.Exceeded)
	if len(lines) > 0 && !c.accepts(source.RiskLoss) {
		lines = append(lines, "To exceed a limit, --yes needs --accept loss.")
	}
	if !room.Complete {
		lines = append(lines, "Not checked: routes and length limits that the management API has not shown. "+
			"A queue at its limit drops its oldest message for each new one, by default.")
	}
	if *c.Exchange != "" {
		lines = append(lines, "If the exchange has an alternate exchange, a message that only that one routes is confirmed too.")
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
