package broker

import (
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// readMethod is how a queue is read at the moment.
type readMethod uint8

const (
	byHolding  readMethod = iota // peek: keep the messages unacked
	byCopying                    // copy the bindings, and sample while that is not possible
	bySampling                   // take some messages and requeue them at once
)

// readChoice is what the user has asked for.
type readChoice uint8

const (
	choseDefault readChoice = iota
	chosePeek
	choseCopy
)

// chooseMethod is the table of how a queue is read. It does no I/O.
func chooseMethod(choice readChoice, consumers int, expires bool) readMethod {
	switch {
	case choice == choseCopy:
		return byCopying
	case consumers <= 0:
		return byHolding
	case choice == choseDefault:
		return byCopying
	case expires: // a held message would have expired by the time that its consumer could get it
		return bySampling
	}
	return byHolding
}

const (
	// repeatableTTL is the shortest lifetime of messages that are sampled again without a request.
	repeatableTTL = 2 * time.Second
	// sampledTTL is the shortest lifetime of messages that are sampled at all without a request.
	sampledTTL = time.Second
)

// whyNoRepeat says why a queue is sampled again only on request. It returns "" if samples may repeat.
func whyNoRepeat(f *preflightFacts, countRose bool, shortestTTL time.Duration) string {
	switch {
	case f.peekCounts(), countRose:
		return "each requeue counts as a delivery"
	case f.queue.MayCount:
		return "each requeue may count as a delivery"
	case f.queue.FreeRequeue && f.queue.DelaysRequeue:
		return "each requeue starts the retry delay"
	case shortestTTL < repeatableTTL:
		return "messages expire within 2 seconds"
	}
	return ""
}

func sharedQueueRisk(f *preflightFacts) source.Finding {
	if !f.holdsShared || f.browses || f.consumers <= 0 {
		return source.Finding{}
	}
	return known(source.Warn, "%s.", remedied("The consumers of queue "+strconv.Quote(f.name)+" miss every message that peek holds, "+
		"including its share of new arrivals, until it is requeued. Messages that are known to expire are requeued at once",
		f.sharedRemedy))
}
