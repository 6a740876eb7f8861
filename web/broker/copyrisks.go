package broker

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// copyRiskRules is the table of risks for the copy of a queue, which never widens routing, or of an exchange.
func copyRiskRules(ofQueue bool) []riskRule {
	copies := []source.Mode{source.Copy}
	if ofQueue {
		return []riskRule{
			{source.RiskAlternate, copies, queueAlternateRisk},
			{source.RiskAtLeastOnce, copies, queueAtLeastOnceRisk},
			{source.RiskCopyDeadLetters, copies, copyDeadLettersRisk},
		}
	}
	return []riskRule{
		{source.RiskExchangeType, copies, exchangeTypeRisk},
		{source.RiskAlternate, copies, alternateRisk},
		{source.RiskAtLeastOnce, copies, atLeastOnceRisk},
		{source.RiskAutoDelete, copies, autoDeleteExchangeRisk},
		{source.RiskCopyDeadLetters, copies, copyDeadLettersRisk},
		{source.RiskNoMatch, copies, noMatchRisk},
		{source.RiskMandatory, copies, mandatoryRisk},
	}
}

// What a copy does between the removal of an application's binding and its next check.
const (
	alternateWindow   = "the copy takes the alternate exchange's messages for up to 10 seconds, until it notices and unbinds."
	atLeastOnceWindow = "the copy takes dead letters that would wait for a route, for up to 10 seconds, until it notices and unbinds."
)

// windowVerdict lets only a copy that the user has chosen run that risk.
func (f *preflightFacts) windowVerdict() source.Verdict {
	if f.copiesUnasked {
		return source.Refuse
	}
	return source.Warn
}

func queueAlternateRisk(f *preflightFacts) source.Finding {
	switch f.exchange.Alternate {
	case no:
		return source.Finding{}
	case unknown:
		return unchecked(f.windowVerdict(), "whether an exchange that feeds queue %q has an alternate exchange. "+
			"If one has, and the queue's binding is removed, %s", f.name, alternateWindow)
	}
	return known(f.windowVerdict(), "Exchange %q, which feeds queue %q, has an alternate exchange. "+
		"If the queue's binding is removed, %s", f.exchange.AlternateOf, f.name, alternateWindow)
}

func queueAtLeastOnceRisk(f *preflightFacts) source.Finding {
	switch f.exchange.AtLeastOnce.answer {
	case no:
		return source.Finding{}
	case unknown:
		return unchecked(f.windowVerdict(), "whether queue %q receives at-least-once dead letters. "+
			"If it does, and its binding is removed, %s", f.name, atLeastOnceWindow)
	}
	return known(f.windowVerdict(), "Queue %q can receive at-least-once dead letters from queue %q. "+
		"If its binding is removed, %s", f.name, f.exchange.AtLeastOnce.name, atLeastOnceWindow)
}

func atLeastOnceRisk(f *preflightFacts) source.Finding {
	from := f.exchange.AtLeastOnce
	switch {
	case from.answer == yes && f.sharesBinding():
		return known(source.Warn, "Exchange %q receives at-least-once dead letters from queue %q. "+
			"If its other bindings are removed, %s", f.name, from.name, atLeastOnceWindow)
	case from.answer == no, !f.widensRouting():
		return source.Finding{}
	case from.answer == unknown:
		return unchecked(source.Warn, "whether exchange %q receives at-least-once dead letters. "+
			"If it does, the copy takes for good those that would wait for a route.", f.name)
	}
	return known(source.Refuse, "Exchange %q receives at-least-once dead letters from queue %q. Those without a route "+
		"wait in that queue, and the copy would take them for good.%s", f.name, from.name, f.exchange.offerKeys())
}

func autoDeleteExchangeRisk(f *preflightFacts) source.Finding {
	switch x := f.exchange; {
	case x.AutoDelete == no:
		return source.Finding{}
	case x.AutoDelete == unknown:
		return unchecked(source.Warn, "whether exchange %q is auto-delete. If it is, and has no other binding, "+
			"the broker deletes it when the copy ends.", f.name)
	case x.Bound == no:
		return known(source.Refuse, "Exchange %q is auto-delete and has no other binding: "+
			"the broker deletes it when the copy ends.", f.name)
	}
	return known(source.Warn, "Exchange %q is auto-delete. If it has no other binding when the copy ends, "+
		"the broker deletes it.", f.name)
}

// sharesBinding reports whether the copy matches messages, but only those that another queue receives too.
func (f *preflightFacts) sharesBinding() bool {
	inUse := func(key string) bool { return slices.Contains(f.exchange.Keys, key) }
	return !f.widensRouting() && (f.exchange.Type != "direct" || slices.ContainsFunc(f.bindings, inUse))
}

// routesToOneQueue reports whether an exchange of this type picks one queue for each message.
func routesToOneQueue(kind string) answer {
	switch kind {
	case "direct", "fanout", "topic", "headers", jmsTopicExchange, "x-recent-history", "x-lvc", "x-message-deduplication":
		return no
	case "x-consistent-hash", "x-random", "x-local-random", "x-modulus-hash":
		return yes
	}
	return unknown
}

func exchangeTypeRisk(f *preflightFacts) source.Finding {
	switch kind := f.exchange.Type; {
	case routesToOneQueue(kind) == no:
		return source.Finding{}
	case routesToOneQueue(kind) == yes:
		return known(source.Refuse, "Exchange %q (%s) routes each message to only one of its queues, "+
			"so a copy would take messages away from their consumers.", f.name, kind)
	case kind == "":
		return unchecked(source.Warn, "the type of exchange %q. If it routes each message to only one queue, "+
			"as a consistent-hash exchange does, the copy takes messages away from their consumers.", f.name)
	}
	return unchecked(source.Warn, "whether exchange type %q routes each message to only one queue. "+
		"If it does, the copy takes messages away from their consumers.", f.exchange.Type)
}

func alternateRisk(f *preflightFacts) source.Finding {
	switch {
	case f.exchange.Alternate == yes && f.sharesBinding():
		return known(source.Warn, "Exchange %q has an alternate exchange. If its other bindings are removed, %s", f.name, alternateWindow)
	case f.exchange.Alternate == no, !f.widensRouting():
		return source.Finding{}
	case f.exchange.Alternate == unknown:
		return unchecked(source.Warn, "whether exchange %q has an alternate exchange. "+
			"If it has, messages that match only the copy's binding no longer reach the alternate exchange.", f.name)
	}
	return known(source.Refuse, "Exchange %q has an alternate exchange. Messages that match only the copy's binding "+
		"would no longer reach it, and would be lost.%s", f.name, f.exchange.offerKeys())
}

func copyDeadLettersRisk(f *preflightFacts) source.Finding {
	switch f.exchange.CopyDeadLetters {
	case no:
		return source.Finding{}
	case unknown:
		return unchecked(source.Warn, "whether a policy gives the queue that copies %q a dead-letter exchange. "+
			"If one does, copies that expire or overflow are dead-lettered there.", f.name)
	}
	return known(source.Refuse, "A policy gives the queue that copies %q a dead-letter exchange, and this user may not "+
		"override it. Copies that expire or overflow would be dead-lettered there.", f.name)
}

func noMatchRisk(f *preflightFacts) source.Finding {
	if f.exchange.Type != "direct" || !slices.ContainsFunc(f.bindings, isWildcard) {
		return source.Finding{}
	}
	return known(source.Warn, "Exchange %q is a direct exchange, which has no wildcards: the binding key %q matches "+
		"only that exact routing key.%s", f.name, f.bindings[slices.IndexFunc(f.bindings, isWildcard)],
		f.exchange.offerKeys())
}

func isWildcard(key string) bool { return strings.ContainsAny(key, "#*") }

func mandatoryRisk(f *preflightFacts) source.Finding {
	// An alternate exchange gets unroutable messages first, and has its own finding.
	if !f.widensRouting() || f.exchange.Alternate == yes {
		return source.Finding{}
	}
	return unchecked(source.Warn, "whether publishers to exchange %q use the mandatory flag. While the copy is bound, "+
		"a message that matches only its binding is confirmed instead of returned.", f.name)
}

// widensRouting reports whether the copy's bindings may match a message that no queue receives now.
func (f *preflightFacts) widensRouting() bool {
	x := f.exchange
	return slices.ContainsFunc(f.bindings, func(key string) bool {
		return !routing.Covers(x.Type, x.Keys, key) && (x.Type != "direct" || !isWildcard(key))
	})
}

// offerKeys lists the keys that can be bound without changing what is routable.
func (x exchangeFacts) offerKeys() string {
	const most = 10
	if len(x.Keys) == 0 || (x.Type != "direct" && x.Type != "topic") {
		return ""
	}
	var quoted []string
	for _, key := range x.Keys[:min(len(x.Keys), most)] {
		quoted = append(quoted, strconv.Quote(key))
	}
	if more := len(x.Keys) - most; more > 0 {
		quoted = append(quoted, fmt.Sprintf("and %d more", more))
	}
	return " Binding keys already in use: " + strings.Join(quoted, ", ") + "."
}
