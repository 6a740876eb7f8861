// Package preflight has the risks of each way of reading. Facts go in and findings come out; it does no I/O.
package preflight

import (
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Decide is the preflight check. It does no I/O.
func Decide(f *Facts, accepted []source.Risk, remedyFor func(source.Risk) string) source.Preflight {
	result := source.Preflight{Verdict: source.Proceed}
	var reasons, steps []string
	for _, rule := range slices.Concat(riskRules(), copyRiskRules(f)) {
		if !slices.Contains(rule.modes, f.Mode) {
			continue
		}
		finding := rule.check(f)
		if finding.Verdict == "" {
			continue
		}
		finding.Risk, finding.Accepted = rule.risk, slices.Contains(accepted, rule.risk)
		if finding.Accepted && finding.Verdict == source.Refuse {
			finding.Verdict = source.Warn
		}
		result.Findings = append(result.Findings, finding)
		switch {
		case finding.Verdict == source.Refuse:
			result.Verdict = source.Refuse
			reasons = append(reasons, finding.Text)
			if step := remedyFor(rule.risk); step != "" {
				steps = append(steps, step)
			}
		case finding.Verdict == source.Warn && result.Verdict == source.Proceed:
			result.Verdict = source.Warn
		}
	}

	var remedies []string
	if f.Queue.Type == "quorum" && slices.ContainsFunc(result.Findings, refusedForLimit) {
		remedies = append(remedies, liftLimit)
	}
	if len(steps) > 0 {
		remedies = append(remedies, fmt.Sprintf("To continue, %s.", strings.Join(steps, ", and ")))
	}
	result.Remedy = strings.Join(remedies, " ")
	result.Refusal = strings.Join(append(reasons, remedies...), " ")
	return result
}

// liftLimit names the version, because an older broker takes -1 for a limit that the first requeue exceeds.
const liftLimit = "From RabbitMQ 4.0 on, a policy with delivery-limit -1 lifts the limit, unless a queue argument sets it. Do not use -1 before 4.0."

func refusedForLimit(f source.Finding) bool {
	return f.Verdict == source.Refuse && (f.Risk == source.RiskRedeliveryCount || f.Risk == source.RiskLowLimit)
}
