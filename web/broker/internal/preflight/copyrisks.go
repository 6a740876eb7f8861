package preflight

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

const JMSTopicExchange = "x-jms-topic"

// copyRiskRules is the table of risks for each kind of copy. Only that of an exchange with keys of its own widens routing.
func copyRiskRules(f *Facts) []riskRule {
	copies := []source.Mode{source.Copy}
	switch {
	case f.AllTraffic:
		return []riskRule{{source.RiskCopyDeadLetters, copies, copyDeadLettersRisk}}
	case f.Routed:
		return []riskRule{
			{source.RiskAlternate, copies, routedAlternateRisk},
			{source.RiskAtLeastOnce, copies, routedAtLeastOnceRisk},
			{source.RiskCopyDeadLetters, copies, copyDeadLettersRisk},
		}
	case f.CopiesQueue:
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
func (f *Facts) windowVerdict() source.Verdict {
	if f.CopiesUnasked {
		return source.Refuse
	}
	return source.Warn
}

func queueAlternateRisk(f *Facts) source.Finding {
	switch f.Exchange.Alternate {
	case routing.No:
		return source.Finding{}
	case routing.Unknown:
		return unchecked(f.windowVerdict(), "whether an exchange that feeds queue %q has an alternate exchange. "+
			"If one has, and the queue's binding is removed, %s", f.Name, alternateWindow)
	}
	return known(f.windowVerdict(), "Exchange %q, which feeds queue %q, has an alternate exchange. "+
		"If the queue's binding is removed, %s", f.Exchange.AlternateOf, f.Name, alternateWindow)
}

func queueAtLeastOnceRisk(f *Facts) source.Finding {
	switch f.Exchange.AtLeastOnce.Answer {
	case routing.No:
		return source.Finding{}
	case routing.Unknown:
		return unchecked(f.windowVerdict(), "whether queue %q receives at-least-once dead letters. "+
			"If it does, and its binding is removed, %s", f.Name, atLeastOnceWindow)
	}
	return known(f.windowVerdict(), "Queue %q can receive at-least-once dead letters from queue %q. "+
		"If its binding is removed, %s", f.Name, f.Exchange.AtLeastOnce.Name, atLeastOnceWindow)
}

func routedAlternateRisk(f *Facts) source.Finding {
	switch f.Exchange.Alternate {
	case routing.No:
		return source.Finding{}
	case routing.Unknown:
		return unchecked(source.Refuse, "whether exchange %q has an alternate exchange. "+
			"If it has, and a binding is removed, %s", f.Name, alternateWindow)
	}
	return known(source.Refuse, "Exchange %q has an alternate exchange. If a binding is removed, %s", f.Exchange.AlternateOf, alternateWindow)
}

func routedAtLeastOnceRisk(f *Facts) source.Finding {
	switch from := f.Exchange.AtLeastOnce; from.Answer {
	case routing.Yes:
		return known(source.Refuse, "Exchange %q receives at-least-once dead letters from queue %q. "+
			"If a binding is removed, %s", f.Name, from.Name, atLeastOnceWindow)
	case routing.Unknown:
		return unchecked(source.Refuse, "whether exchange %q receives at-least-once dead letters. "+
			"If it does, and a binding is removed, %s", f.Name, atLeastOnceWindow)
	}
	return source.Finding{}
}

func atLeastOnceRisk(f *Facts) source.Finding {
	from := f.Exchange.AtLeastOnce
	switch {
	case from.Answer == routing.Yes && f.sharesBinding():
		return known(source.Warn, "Exchange %q receives at-least-once dead letters from queue %q. "+
			"If its other bindings are removed, %s", f.Name, from.Name, atLeastOnceWindow)
	case from.Answer == routing.No, !f.WidensRouting():
		return source.Finding{}
	case from.Answer == routing.Unknown:
		return unchecked(source.Warn, "whether exchange %q receives at-least-once dead letters. "+
			"If it does, the copy takes for good those that would wait for a route.", f.Name)
	}
	return known(source.Refuse, "Exchange %q receives at-least-once dead letters from queue %q. Those without a route "+
		"wait in that queue, and the copy would take them for good.%s", f.Name, from.Name, f.Exchange.offerKeys())
}

func autoDeleteExchangeRisk(f *Facts) source.Finding {
	switch x := f.Exchange; {
	case x.AutoDelete == routing.No:
		return source.Finding{}
	case x.AutoDelete == routing.Unknown:
		return unchecked(source.Warn, "whether exchange %q is auto-delete. If it is, and has no other binding, "+
			"the broker deletes it when the copy ends.", f.Name)
	case x.Bound == routing.No:
		return known(source.Refuse, "Exchange %q is auto-delete and has no other binding: "+
			"the broker deletes it when the copy ends.", f.Name)
	case x.Bound == routing.Unknown && f.Requested:
		return known(source.Refuse, "Exchange %q is auto-delete. Unless it has another binding, which only the management API "+
			"can tell, the broker deletes it when the copy ends.", f.Name)
	}
	return known(source.Warn, "Exchange %q is auto-delete. If it has no other binding when the copy ends, "+
		"the broker deletes it.", f.Name)
}

// sharesBinding reports whether the copy matches messages, but only those that another queue receives too.
func (f *Facts) sharesBinding() bool {
	inUse := func(key string) bool { return slices.Contains(f.Exchange.Keys, key) }
	return !f.WidensRouting() && (f.Exchange.Type != "direct" || slices.ContainsFunc(f.Bindings, inUse))
}

// RoutesToOneQueue reports whether an exchange of this type picks one queue for each message.
func RoutesToOneQueue(kind string) routing.Answer {
	switch kind {
	case "direct", "fanout", "topic", "headers", JMSTopicExchange, "x-recent-history", "x-lvc", "x-message-deduplication":
		return routing.No
	case "x-consistent-hash", "x-random", "x-local-random", "x-modulus-hash":
		return routing.Yes
	}
	return routing.Unknown
}

func exchangeTypeRisk(f *Facts) source.Finding {
	switch kind := f.Exchange.Type; {
	case RoutesToOneQueue(kind) == routing.No:
		return source.Finding{}
	case RoutesToOneQueue(kind) == routing.Yes:
		return known(source.Refuse, "Exchange %q (%s) routes each message to only one of its queues, "+
			"so a copy would take messages away from their consumers.", f.Name, kind)
	case kind == "":
		return unchecked(source.Warn, "the type of exchange %q. If it routes each message to only one queue, "+
			"as a consistent-hash exchange does, the copy takes messages away from their consumers.", f.Name)
	}
	return unchecked(source.Warn, "whether exchange type %q routes each message to only one queue. "+
		"If it does, the copy takes messages away from their consumers.", f.Exchange.Type)
}

func alternateRisk(f *Facts) source.Finding {
	switch {
	case f.Exchange.Alternate == routing.Yes && f.sharesBinding():
		return known(source.Warn, "Exchange %q has an alternate exchange. If its other bindings are removed, %s", f.Name, alternateWindow)
	case f.Exchange.Alternate == routing.No, !f.WidensRouting():
		return source.Finding{}
	case f.Exchange.Alternate == routing.Unknown:
		return unchecked(source.Refuse, "whether exchange %q has an alternate exchange. "+
			"If it has, messages that match only the copy's binding no longer reach the alternate exchange.", f.Name)
	}
	return known(source.Refuse, "Exchange %q has an alternate exchange. Messages that match only the copy's binding "+
		"would no longer reach it, and would be lost.%s", f.Name, f.Exchange.offerKeys())
}

func copyDeadLettersRisk(f *Facts) source.Finding {
	switch f.Exchange.CopyDeadLetters {
	case routing.No:
		return source.Finding{}
	case routing.Unknown:
		return unchecked(source.Warn, "whether a policy gives the temporary queue for %q a dead-letter exchange. "+
			"If one does, copies that expire or overflow are dead-lettered there.", f.Name)
	}
	return known(source.Refuse, "A policy gives the temporary queue for %q a dead-letter exchange, and this user may not "+
		"override it. Copies that expire or overflow would be dead-lettered there.", f.Name)
}

func noMatchRisk(f *Facts) source.Finding {
	if f.Exchange.Type != "direct" || !slices.ContainsFunc(f.Bindings, isWildcard) {
		return source.Finding{}
	}
	return known(source.Warn, "Exchange %q is a direct exchange, which has no wildcards: the binding key %q matches "+
		"only that exact routing key.%s", f.Name, f.Bindings[slices.IndexFunc(f.Bindings, isWildcard)],
		f.Exchange.offerKeys())
}

func isWildcard(key string) bool { return strings.ContainsAny(key, "#*") }

func mandatoryRisk(f *Facts) source.Finding {
	// An alternate exchange gets unroutable messages first, and has its own finding.
	if !f.WidensRouting() || f.Exchange.Alternate == routing.Yes {
		return source.Finding{}
	}
	return unchecked(source.Refuse, "whether publishers to exchange %q use the mandatory flag. While the copy is bound, "+
		"a message that matches only its binding is confirmed instead of returned.%s", f.Name, f.Exchange.offerKeys())
}

// WidensRouting reports whether the copy's bindings may match a message that no queue receives now.
func (f *Facts) WidensRouting() bool {
	x := f.Exchange
	if FedByBroker(f.Name) {
		return false
	}
	return slices.ContainsFunc(f.Bindings, func(key string) bool {
		return !routing.Covers(x.Type, x.Keys, key) && (x.Type != "direct" || !isWildcard(key))
	})
}

// FedByBroker reports whether an exchange is the firehose, or another to which only RabbitMQ itself publishes.
func FedByBroker(exchange string) bool { return strings.HasPrefix(exchange, "amq.rabbitmq.") }

// offerKeys lists the keys that can be bound without changing what is routable.
func (x Exchange) offerKeys() string {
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

// StandardExchange reports whether AMQP itself defines the exchange type.
func StandardExchange(kind string) bool {
	switch kind {
	case amqp.ExchangeDirect, amqp.ExchangeFanout, amqp.ExchangeTopic, amqp.ExchangeHeaders:
		return true
	}
	return false
}
