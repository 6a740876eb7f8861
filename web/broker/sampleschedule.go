package broker

import "time"

// sampleSchedule keeps samples within what a peek takes: one window of deliveries in each cycle of Hold and Pause,
// and no message twice in a cycle.
//
// A cycle's first sample reads the head of the queue. If it leaves some of the window, later ones follow a Pause
// apart, but only while no message is ready, so that they get new arrivals.
type sampleSchedule struct {
	cycleEnds time.Time   // zero before the first cycle
	left      int         // deliveries that this cycle may still take
	fresh     bool        // this cycle has had no sample yet
	last      time.Time   // when the latest sample was requeued
	previous  sampleTally // of that sample
}

func (s *sampleSchedule) beginCycle(now time.Time, cfg *Config) {
	s.cycleEnds = now.Add(cfg.Hold + cfg.Pause)
	s.left = min(cfg.Window, DefaultWindow)
	s.fresh = true
}

// endCycle gives up the rest of the window.
func (s *sampleSchedule) endCycle() {
	s.left = 0
	s.fresh = false
}

// due reports whether the current cycle allows a sample now.
func (s *sampleSchedule) due(now time.Time, cfg *Config, ready int) bool {
	return s.left > 0 && (s.fresh || (ready == 0 && now.Sub(s.last) >= cfg.Pause))
}

func (s *sampleSchedule) took(now time.Time, cfg *Config, deliveries int) {
	if s.fresh { // as peek's hold, a cycle counts from its first message
		s.cycleEnds = now.Add(cfg.Hold + cfg.Pause)
	}
	s.left -= deliveries
	s.fresh = false
	s.last = now
}
