package preflight

import (
	"fmt"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// riskRule is one entry of the table of risks. check returns the zero Finding if the facts rule
// the risk out.
type riskRule struct {
	risk  source.Risk
	modes []source.Mode
	check func(f *Facts) source.Finding
}

func riskRules() []riskRule {
	var (
		peek    = []source.Mode{source.Peek}
		consume = []source.Mode{source.Peek, source.Drain}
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
	}
}

func known(v source.Verdict, format string, args ...any) source.Finding {
	return source.Finding{Verdict: v, Known: true, Text: fmt.Sprintf(format, args...)}
}

func unchecked(v source.Verdict, format string, args ...any) source.Finding {
	return source.Finding{Verdict: v, Text: "Could not check " + fmt.Sprintf(format, args...)}
}

func autoDeleteRisk(f *Facts) source.Finding {
	switch {
	case f.ByGet():
		return source.Finding{}
	case f.Queue.AutoDelete == routing.Unknown && f.Mode == source.Peek && !f.Browses: // beside other consumers
		return source.Finding{}
	case f.Queue.AutoDelete == routing.Unknown:
		return unchecked(source.Warn, "whether queue %q is auto-delete. If it is, and has no other consumer, "+
			"the broker deletes it with its messages when reading stops.", f.Name)
	case f.Queue.AutoDelete == routing.No:
		return source.Finding{}
	case f.Consumers > 0: // their leaving deletes the queue with or without this consumer
		return known(source.Warn, "Queue %q is auto-delete. If its other consumers leave, "+
			"the broker deletes it with its messages when reading stops.", f.Name)
	}
	return known(source.Refuse, "Queue %q is auto-delete and has no other consumer: "+
		"the broker deletes it with all remaining messages when reading stops.", f.Name)
}

func redeliveryCountRisk(f *Facts) source.Finding {
	q := f.Queue
	if !f.PeekCounts() {
		return source.Finding{}
	}
	is := "is a quorum queue"
	if q.Type != "quorum" {
		is = "counts deliveries"
	}
	switch q.DeliveryLimit {
	case NoLimit:
		return known(source.Warn, "Queue %q %s. It has no delivery limit now, but each read raises the delivery count "+
			"of its messages, and a limit set later applies to that count.", f.Name, is)
	case UnknownLimit:
		return known(source.Refuse, "Queue %q %s. Each read counts toward its delivery limit, "+
			"beyond which a message is dropped or dead-lettered.", f.Name, is)
	}
	return known(source.Refuse, "Queue %q %s. Each read counts toward its delivery limit of %d, "+
		"beyond which a message is dropped or dead-lettered.", f.Name, is, q.DeliveryLimit)
}

func unknownLimitRisk(f *Facts) source.Finding {
	if f.Queue.MayCount && !f.Queue.Counts() && !f.Browses {
		return unchecked(source.Warn, "whether queue %q has a delivery limit at this broker. If it has, each read counts toward it, "+
			"and beyond it a message is dropped or dead-lettered.", f.Name)
	}
	if !f.PeekCounts() || f.Queue.DeliveryLimit != UnknownLimit {
		return source.Finding{}
	}
	if f.APIFailure != nil {
		return unchecked(source.Refuse, "the delivery limit of queue %q: %v.", f.Name, f.APIFailure)
	}
	return unchecked(source.Refuse, "the delivery limit of queue %q.", f.Name)
}

// leastLimit is the lowest delivery limit that peek reads under. It stops at half of the limit.
const leastLimit = 10

func lowLimitRisk(f *Facts) source.Finding {
	q := f.Queue
	low := q.DeliveryLimit >= 0 && q.DeliveryLimit < leastLimit
	switch {
	case low && q.FreeRequeue:
		return known(source.Warn, "Queue %q has a delivery limit of %d. Requeueing does not count toward it, "+
			"but a crash or a lost connection does.", f.Name, q.DeliveryLimit)
	case !f.PeekCounts():
	case low:
		return known(source.Refuse, "A delivery limit of %d is too low to read queue %q safely; the minimum is %d.",
			q.DeliveryLimit, f.Name, leastLimit)
	case f.RefusedAt > 0:
		earlier := "An earlier run"
		if f.RefusedHere {
			earlier = "The last read"
		}
		return known(source.Refuse, "%s stopped at a message in queue %q that has been requeued %s, which is over half of "+
			"its delivery limit. The queue has not shrunk since, so it was not read.", earlier, f.Name, plural.Of(f.RefusedAt, "time"))
	case f.GuardedLimit() > 0 && f.DeliveryCount >= f.GuardedLimit()/2:
		limit := "limit"
		if !q.LimitKnown() {
			limit = "default limit"
		}
		return known(source.Refuse, "A message in queue %q has been requeued %s, and reading stops at half of the %s "+
			"of %d. Finding that out has requeued it once more.",
			f.Name, plural.Of(f.DeliveryCount, "time"), limit, f.GuardedLimit())
	}
	return source.Finding{}
}

func undeliverableRisk(f *Facts) source.Finding {
	if !f.StoppedBefore {
		return source.Finding{}
	}
	return known(source.Refuse, "An earlier run stopped because the broker fails while delivering the first message of "+
		"queue %q, and the queue has not shrunk since. Each attempt counts toward the delivery limit and can drop that "+
		"message. Take it out with a client of the protocol it was published with, such as AMQP 1.0.", f.Name)
}

func delayQueueRisk(f *Facts) source.Finding {
	switch q := f.Queue; {
	case f.Browses:
	case q.Delays == routing.Yes && f.Consumers <= 0 && f.Follows && !f.PeekCounts():
		return known(source.Proceed, "Queue %q looks like a delay queue, so it is not scanned unasked.", f.Name)
	case q.Delays == routing.Yes && f.Consumers <= 0:
		return known(source.Warn, "Queue %q looks like a delay queue (message TTL and dead-letter exchange). "+
			"Unacked messages do not expire, so their retries wait while peek holds them.", f.Name)
	case q.Delays == routing.Unknown:
		return unchecked(source.Proceed, "whether queue %q is a delay queue.", f.Name)
	}
	return source.Finding{}
}

func delayedRetryRisk(f *Facts) source.Finding {
	switch q := f.Queue; {
	case !q.CanDelay():
	case q.DelayInferred && f.DelayNeedsConsent:
		return known(source.Refuse, "Queue %q seems to use delayed retry: a message that headerglass requeued has stayed away. "+
			"A read would hide the other waiting messages from consumers too, for the retry delay.", f.Name)
	case q.DelaysRequeue && f.DelayNeedsConsent:
		return known(source.Refuse, "Queue %q uses delayed retry: a read hides its waiting messages from consumers "+
			"for the retry delay.", f.Name)
	case q.DelaysRequeue:
		return known(source.Warn, "Queue %q uses delayed retry: messages that peek requeues are hidden from consumers "+
			"for the retry delay, and messages that wait for a retry can be neither read nor counted.", f.Name)
	case q.DelayedRetry == routing.Yes:
		return known(source.Warn, "Queue %q uses delayed retry: "+
			"messages that wait for a retry can be neither read nor counted.", f.Name)
	case q.DelayedRetry == routing.Unknown:
		return unchecked(source.Proceed, "whether queue %q uses delayed retry.", f.Name)
	}
	return source.Finding{}
}

func federatedRisk(f *Facts) source.Finding {
	switch f.Queue.Federated {
	case routing.Yes:
		if f.Mode == source.Peek {
			return known(source.Warn, "Queue %q is federated: a consumer moves the messages of its upstream queues here "+
				"for good. Peek leaves them upstream and unread, except on a quorum queue before RabbitMQ 3.12.", f.Name)
		}
		return known(source.Warn, "Queue %q is federated: draining it also removes the messages of its upstream queues.", f.Name)
	case routing.Unknown:
		return unchecked(source.Proceed, "whether queue %q is federated.", f.Name)
	}
	return source.Finding{}
}

func singleActiveRisk(f *Facts) source.Finding {
	if !f.Queue.SingleActive || (f.Follows && !f.PeekCounts()) {
		return source.Finding{}
	}
	return known(source.Warn, "Queue %q serves one consumer at a time (x-single-active-consumer). "+
		"Other consumers wait while headerglass is active, and it receives nothing while another one is.", f.Name)
}

// InUseText says in whole sentences why the waiting messages of a queue are not read without consent.
func InUseText(queue, sign string, firstMarked bool) string {
	const harm = "as redelivered, which some frameworks count as a failure."
	if firstMarked {
		return fmt.Sprintf("Queue %q counts as in use: %s. Only that one message was read, and it is now marked %s", queue, sign, harm)
	}
	return fmt.Sprintf("Queue %q is in use: %s. A read marks its waiting messages %s", queue, sign, harm)
}

func sharedQueueRisk(f *Facts) source.Finding {
	if f.InUse != "" {
		return known(source.Refuse, "%s", InUseText(f.Name, f.InUse, f.FirstMarked))
	}
	if !f.HoldsShared || f.Browses || f.Consumers <= 0 {
		return source.Finding{}
	}
	return known(source.Warn, "The consumers of queue %q miss every message that peek holds, including its share of new arrivals, "+
		"until it is requeued. Messages that are known to expire are requeued at once%s.", f.Name, f.SharedRemedy)
}
