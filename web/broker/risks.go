package broker

import (
	"fmt"
	"strconv"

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
	case q.Delays == yes && f.consumers <= 0 && f.follows && !f.peekCounts():
		return known(source.Proceed, "Queue %q looks like a delay queue, so it is not scanned unasked.", f.name)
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
	if !f.queue.SingleActive || (f.follows && !f.peekCounts()) {
		return source.Finding{}
	}
	return known(source.Warn, "Queue %q serves one consumer at a time (x-single-active-consumer). "+
		"Other consumers wait while headerglass is active, and it receives nothing while another one is.", f.name)
}

func sharedQueueRisk(f *preflightFacts) source.Finding {
	if !f.holdsShared || f.browses || f.consumers <= 0 {
		return source.Finding{}
	}
	return known(source.Warn, "%s.", remedied("The consumers of queue "+strconv.Quote(f.name)+" miss every message that peek holds, "+
		"including its share of new arrivals, until it is requeued. Messages that are known to expire are requeued at once",
		f.sharedRemedy))
}
