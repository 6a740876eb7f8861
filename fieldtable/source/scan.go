package source

// Scan is what a user can do about a queue that is deeper than the peek window.
type Scan struct {
	// Offered says that ScanAll would read further. Running says that it is doing so.
	Offered, Running bool
	// Releasable says that Release would requeue something.
	Releasable bool
	// Asking says that peek reads nothing until Preflight.Consent is requested.
	Asking bool
	// SampleOffered says that TakeSample would read the queue.
	SampleOffered bool
	// BrokerBytes estimates the broker's memory for holding the whole queue unacked.
	BrokerBytes uint64
}

// PeekAction is a request to a source that peeks.
type PeekAction string

// The requests that a Scan offers.
const (
	ScanAll  PeekAction = "scan"    // read the whole queue
	StopScan PeekAction = "stop"    // read no further
	Release  PeekAction = "release" // requeue everything, and read again only on request
	// Yield is Release, also if nothing is held at the moment.
	Yield PeekAction = "yield"
	// AcceptCount accepts RiskRedeliveryCount.
	AcceptCount PeekAction = "accept"
	// AcceptUnknownLimit accepts RiskUnknownLimit too.
	AcceptUnknownLimit PeekAction = "accept-unknown-limit"
	// ReadMore raises the peek window, or reads again where that counts as no delivery.
	ReadMore PeekAction = "more"
	// AcceptCopy answers the CopyQuestion of Following with yes, or a LeftOut that Asks.
	AcceptCopy PeekAction = "copy"
	// WidenCopy takes the step of a CopyOffer, with a CopyRequest.
	WidenCopy PeekAction = "copy-all"
	// Refresh reads again what is Refreshable, also where that counts as a delivery.
	Refresh PeekAction = "refresh"
	// TakeSample samples the queue now.
	TakeSample PeekAction = "sample"
)

// Loading reports whether messages that already exist are still being read, so that an answer about
// them is about to change.
func (s Status) Loading() bool {
	if s.Sources > 0 {
		return s.SourcesLoading > 0
	}
	switch s.State {
	case Idle, Connecting, Replaying:
		return s.Error == ""
	case Consuming, WindowFull:
		if s.Following != nil {
			return s.Following.Reading || s.Scan.Running
		}
		filling := s.State == Consuming && s.Unread > 0 && s.Consumers == 0
		return s.Behind || s.Scan.Running || (s.Mode == Peek && filling)
	}
	return false
}
