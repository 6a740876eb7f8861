package source

import "time"

// AllTrafficName is what pages call the copy of a whole virtual host.
const AllTrafficName = "All traffic"

// KindThrottling says that the copy of all traffic has stopped because it slowed the broker. AcceptCopy starts it again.
const KindThrottling ErrorKind = "throttling"

// AllTraffic describes a source that shows what is published in one virtual host. A publication that came through
// the firehose is stored as its wrapper, and a copied one as it is.
type AllTraffic struct {
	// TracedSince is when the firehose began to bring every publication, and has done so without a gap. It is zero
	// while tracing is off, and in a cluster, whose nodes can differ.
	TracedSince time.Time
	// Unseen says in whole sentences what passes unseen even then. It is empty while TracedSince is zero.
	Unseen string
}

// IsAllTraffic reports whether p is a whole virtual host. That has the place of the default exchange, which no copy
// can bind to.
func (p Place) IsAllTraffic() bool { return p.Exchange && p.Name == "" }

// Title is the name that people read.
func (p Place) Title() string {
	if p.IsAllTraffic() {
		return AllTrafficName
	}
	return p.Name
}

// LeftOut is what a copy misses because it must not change routing.
type LeftOut struct {
	// Text says in whole sentences which messages those are.
	Text string
	// Asks is set while nothing is bound before AcceptCopy. Text then names the risk.
	Asks bool
	// Tracing says how the firehose would show them, or why not. It is nil for the copy of one exchange.
	Tracing *TraceOffer
}

// NotCopied returns what the source leaves out now, or nil.
func (s Status) NotCopied() *LeftOut {
	if s.Copying == nil {
		return nil
	}
	return s.Copying.LeftOut
}
