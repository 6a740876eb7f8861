package reading

import "time"

const (
	// traceWait is how long traces get to show up before the first unasked sample.
	traceWait = time.Second
	// emptyPause spaces the samples that got nothing, which on a queue with a TTL do not wait for a message.
	emptyPause = 2 * time.Second
)

// sampling keeps samples within a budget of deliveries in each cycle, and takes no message twice in a cycle.
//
// A cycle's first sample reads the head of the queue. Later ones follow only while no message is ready, so that they
// get new arrivals.
type sampling struct {
	requested, stopped bool // by the user

	cycleEnds time.Time
	left      int       // deliveries that this cycle may still take
	fresh     bool      // this cycle has had none yet
	last      time.Time // when the latest sample was requeued
	next      time.Time
}

func (s *sampling) beginCycle(now time.Time, o Options) {
	s.cycleEnds = now.Add(o.Cycle)
	s.left = o.SampleBudget
	s.fresh = true
}

func (s *sampling) endCycle() {
	s.left = 0
	s.fresh = false
	s.requested = false
}

func (s *sampling) request(now time.Time, o Options) {
	s.beginCycle(now, o)
	s.requested = true
	s.stopped = false
	s.next = now
}

func (s *sampling) stop() {
	s.endCycle()
	s.stopped = true
}

// samplesUnasked reports whether samples are the only way to serve a user who has consented, and has no button for them.
func (m *Machine) samplesUnasked(now time.Time) bool {
	if m.sampling.stopped || m.count.Consumers == 0 || m.facts.Refused || m.options.Style == CopyOnly {
		return false
	}

	// Otherwise, opening one queue too many would mark the messages of another's workers.
	uncopyable := m.arrivals.Copies == 0 && !m.arrivals.OverQuota
	return m.options.Style == Peek || (m.options.Prints && m.options.SharedAccepted && uncopyable && m.bypassed(now))
}

func (m *Machine) planSamples(now time.Time) {
	s := &m.sampling
	over := !now.Before(s.cycleEnds) && !s.fresh
	traced := !s.fresh && m.tracing.lastAt.After(s.last) && !m.bypassed(now)

	switch {
	case s.requested && !over && !traced:
	case s.requested:
		s.endCycle()
	case over && m.samplesUnasked(now) && m.noRepeat() == "":
		if m.arrivals.Traceable && s.cycleEnds.IsZero() {
			s.next = now.Add(traceWait)
		}
		s.beginCycle(now, m.options)
	}
}

func (m *Machine) sampleDue(now time.Time) bool {
	s := &m.sampling
	if m.facts.Refused || s.left <= 0 || now.Before(s.next) || (!s.requested && !m.samplesUnasked(now)) {
		return false
	}
	return s.fresh || (m.count.Ready == 0 && m.count.Consumers > 0)
}

// sampled counts a read against the budget. Any read of the head is as good as a cycle's first sample.
func (m *Machine) sampled(now time.Time, did Verb, deliveries int) {
	s := &m.sampling
	switch {
	case did == Hold && deliveries > 0:
		s.endCycle()
		s.cycleEnds = now.Add(m.options.SamplePause)
	case did == Sample && deliveries == 0:
		s.next = now.Add(emptyPause)
	case deliveries > 0 && (did == Sample || s.left > 0):
		if s.fresh { // a cycle counts from its first message
			s.cycleEnds = now.Add(m.options.Cycle)
		}
		s.left -= deliveries
		s.fresh = false
		s.last = now
		s.next = now.Add(m.options.SamplePause)
		if s.left <= 0 || m.noRepeat() != "" {
			s.endCycle()
		}
	}
}
