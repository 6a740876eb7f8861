package broker

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
)

// riskRule is one entry of the table of risks. check returns the zero Finding if the facts rule
// the risk out.
type riskRule struct {
	risk  source.Risk
	modes []source.Mode
	check func(f *preflightFacts) source.Finding
}

func riskRules() []riskRule {
	var (
		peek    = []source.Mode{source.Peek}
		consume = []source.Mode{source.Peek, source.Drain}
		copies  = []source.Mode{source.Copy}
	)
	return []riskRule{
		{source.RiskAutoDelete, consume, autoDeleteRisk},
		{source.RiskRedeliveryCount, peek, redeliveryCountRisk},
		{source.RiskUnknownLimit, peek, unknownLimitRisk},
		{source.RiskLowLimit, peek, lowLimitRisk},
		{source.RiskUndeliverable, consume, undeliverableRisk},
		{source.RiskDelayQueue, peek, delayQueueRisk},
		{source.RiskDelayedRetry, peek, delayedRetryRisk},
		{source.RiskFederated, consume, federatedRisk},
		{source.RiskSingleActive, consume, singleActiveRisk},
		{source.RiskSharedQueue, peek, sharedQueueRisk},
		{source.RiskExchangeType, copies, exchangeTypeRisk},
		{source.RiskAlternate, copies, alternateRisk},
		{source.RiskCopyDeadLetters, copies, copyDeadLettersRisk},
		{source.RiskNoMatch, copies, noMatchRisk},
		{source.RiskMandatory, copies, mandatoryRisk},
	}
}

func known(v source.Verdict, format string, args ...any) source.Finding {
	return source.Finding{Verdict: v, Known: true, Text: fmt.Sprintf(format, args...)}
}

func unchecked(v source.Verdict, format string, args ...any) source.Finding {
	return source.Finding{Verdict: v, Text: "Could not check " + fmt.Sprintf(format, args...)}
}

func autoDeleteRisk(f *preflightFacts) source.Finding {
	switch {
	case f.byGet:
		return source.Finding{}
	case f.queue.AutoDelete == unknown:
		return unchecked(source.Warn, "whether queue %q is auto-delete. If it is, and has no other consumer, "+
			"the broker deletes it with its messages when reading stops.", f.name)
	case f.queue.AutoDelete == no:
		return source.Finding{}
	case f.consumers > 0: // their leaving deletes the queue with or without this consumer
		return known(source.Warn, "Queue %q is auto-delete. If its other consumers leave, "+
			"the broker deletes it with its messages when reading stops.", f.name)
	}
	return known(source.Refuse, "Queue %q is auto-delete and has no other consumer: "+
		"the broker deletes it with all remaining messages when reading stops.", f.name)
}

func redeliveryCountRisk(f *preflightFacts) source.Finding {
	q := f.queue
	if !f.peekCounts() {
		return source.Finding{}
	}
	is := "is a quorum queue"
	if q.Type != "quorum" {
		is = "counts deliveries"
	}
	switch q.DeliveryLimit {
	case noLimit:
		return known(source.Refuse, "Queue %q %s. It has no delivery limit now, but each peek raises the delivery count "+
			"of its messages, and a limit set later applies to that count.", f.name, is)
	case unknownLimit:
		return known(source.Refuse, "Queue %q %s. Each peek counts toward its delivery limit, "+
			"beyond which a message is dropped or dead-lettered.", f.name, is)
	}
	return known(source.Refuse, "Queue %q %s. Each peek counts toward its delivery limit of %d, "+
		"beyond which a message is dropped or dead-lettered.", f.name, is, q.DeliveryLimit)
}

func unknownLimitRisk(f *preflightFacts) source.Finding {
	if f.queue.MayCount && !f.queue.counts() && !f.browses {
		return unchecked(source.Warn, "whether queue %q has a delivery limit at this broker. If it has, each peek counts toward it, "+
			"and beyond it a message is dropped or dead-lettered.", f.name)
	}
	if !f.peekCounts() || f.queue.DeliveryLimit != unknownLimit {
		return source.Finding{}
	}
	return unchecked(source.Refuse, "the delivery limit of queue %q.", f.name)
}

// leastLimit is the lowest delivery limit that peek reads under. It stops at half of the limit.
const leastLimit = 10

func lowLimitRisk(f *preflightFacts) source.Finding {
	q := f.queue
	low := q.DeliveryLimit >= 0 && q.DeliveryLimit < leastLimit
	switch {
	case low && q.FreeRequeue:
		return known(source.Warn, "Queue %q has a delivery limit of %d. Requeueing does not count toward it, "+
			"but a crash or a lost connection does.", f.name, q.DeliveryLimit)
	case !f.peekCounts():
	case low:
		return known(source.Refuse, "A delivery limit of %d is too low to peek at queue %q safely; the minimum is %d.",
			q.DeliveryLimit, f.name, leastLimit)
	case q.DeliveryLimit > 0 && q.near(f.deliveryCount):
		return known(source.Refuse, "A message in queue %q has been requeued %s, and peek stops at half of the limit "+
			"of %d. Each further start requeues the first message once more.",
			f.name, plural.Of(f.deliveryCount, "time"), q.DeliveryLimit)
	}
	return source.Finding{}
}

func undeliverableRisk(f *preflightFacts) source.Finding {
	if !f.stoppedBefore {
		return source.Finding{}
	}
	return known(source.Refuse, "An earlier run stopped because the broker fails while delivering the first message of "+
		"queue %q, and the queue has not shrunk since. Each attempt counts toward the delivery limit and can drop that "+
		"message. Take it out with a client of the protocol it was published with, such as AMQP 1.0.", f.name)
}

func delayQueueRisk(f *preflightFacts) source.Finding {
	switch q := f.queue; {
	case f.browses:
	case q.Delays == yes && f.consumers <= 0:
		return known(source.Warn, "Queue %q looks like a delay queue (message TTL and dead-letter exchange). "+
			"Unacked messages do not expire, so their retries wait while peek holds them.", f.name)
	case q.Delays == unknown:
		return unchecked(source.Proceed, "whether queue %q is a delay queue.", f.name)
	}
	return source.Finding{}
}

func delayedRetryRisk(f *preflightFacts) source.Finding {
	switch q := f.queue; {
	case !q.FreeRequeue:
	case q.DelaysRequeue:
		return known(source.Warn, "Queue %q uses delayed retry: messages that peek requeues are hidden from consumers "+
			"for the retry delay, and messages that wait for a retry can be neither read nor counted.", f.name)
	case q.DelayedRetry == yes:
		return known(source.Warn, "Queue %q uses delayed retry: "+
			"messages that wait for a retry can be neither read nor counted.", f.name)
	case q.DelayedRetry == unknown:
		return unchecked(source.Proceed, "whether queue %q uses delayed retry.", f.name)
	}
	return source.Finding{}
}

func federatedRisk(f *preflightFacts) source.Finding {
	switch f.queue.Federated {
	case yes:
		if f.mode == source.Peek {
			return known(source.Warn, "Queue %q is federated: a consumer moves the messages of its upstream queues here "+
				"for good. Peek leaves them upstream and unread, except on a quorum queue before RabbitMQ 3.12.", f.name)
		}
		return known(source.Warn, "Queue %q is federated: draining it also removes the messages of its upstream queues.", f.name)
	case unknown:
		return unchecked(source.Proceed, "whether queue %q is federated.", f.name)
	}
	return source.Finding{}
}

func singleActiveRisk(f *preflightFacts) source.Finding {
	if !f.queue.SingleActive {
		return source.Finding{}
	}
	return known(source.Warn, "Queue %q serves one consumer at a time (x-single-active-consumer). "+
		"Other consumers wait while headerglass is active, and it receives nothing while another one is.", f.name)
}

func exchangeTypeRisk(f *preflightFacts) source.Finding {
	switch kind := f.exchange.Type; kind {
	case "direct", "fanout", "topic", "headers", "x-jms-topic", "x-recent-history", "x-lvc", "x-message-deduplication":
		return source.Finding{}
	case "x-consistent-hash", "x-random", "x-local-random", "x-modulus-hash":
		return known(source.Refuse, "Exchange %q (%s) routes each message to only one of its queues, "+
			"so a copy would take messages away from their consumers.", f.name, kind)
	case "":
		return unchecked(source.Warn, "the type of exchange %q. If it routes each message to only one queue, "+
			"as a consistent-hash exchange does, the copy takes messages away from their consumers.", f.name)
	}
	return unchecked(source.Warn, "whether exchange type %q routes each message to only one queue. "+
		"If it does, the copy takes messages away from their consumers.", f.exchange.Type)
}

func alternateRisk(f *preflightFacts) source.Finding {
	switch {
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
	if x.Type == "fanout" && len(x.Keys) > 0 || x.Type == "topic" && slices.Contains(x.Keys, "#") {
		return false
	}
	if x.Type != "direct" && x.Type != "topic" {
		return true
	}
	return slices.ContainsFunc(f.bindings, func(key string) bool {
		return !slices.Contains(x.Keys, key) && (x.Type != "direct" || !isWildcard(key))
	})
}

// offerKeys lists the keys that can be bound without changing what is routable.
func (x exchangeFacts) offerKeys() string {
	const most = 10
	if len(x.Keys) == 0 || x.Type != "direct" && x.Type != "topic" {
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
