package reading

import "time"

// Subscribers are a queue's consumers at one moment, without those of the plan that holds it.
type Subscribers struct {
	// Others is the queue's own count.
	Others int
	// Listed is set if the management API has answered. Its statistics lag, and tell Applications from the Readers of headerglass.
	Listed                bool
	Applications, Readers int
}

// Newcomers decides whether an application has subscribed to a queue while a plan holds it.
type Newcomers struct {
	earlier int       // the consumers that were there before, and have stayed
	since   time.Time // zero while there are no others
}

// NewNewcomers is given how many consumers the queue had when it was read.
func NewNewcomers(earlier int) *Newcomers { return &Newcomers{earlier: earlier} }

// Any reports whether so many consumers include a new one. Only then do the statistics matter.
func (n *Newcomers) Any(others int) bool { return others > n.earlier }

// ShowWorker takes in a count. A consumer that the statistics do not name is a worker once it has stayed for longer
// than another reader would.
func (n *Newcomers) ShowWorker(now time.Time, s Subscribers) bool {
	if !n.Any(s.Others) {
		n.earlier = s.Others
		n.since = time.Time{}
		return false
	}
	if n.since.IsZero() {
		n.since = now
	}

	switch {
	case !s.Listed:
		return now.Sub(n.since) > visitTime
	case s.Applications > n.earlier:
		return true
	case s.Readers >= s.Others-n.earlier:
		n.since = now
		return false
	}
	return now.Sub(n.since) > identifyTime
}
