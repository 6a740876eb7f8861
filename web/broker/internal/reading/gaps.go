package reading

import "time"

// untouched tracks for how long after the opening no client can have taken a message.
//
// A pass finds what has arrived in a gap and is still there. It cannot find what a short visit has taken, and neither
// can the audit, which begins again after an outage. So only the queue's own counters can rule that out.
type untouched struct {
	until time.Time

	latest Statistics // that were collected
	// based is set once latest can be compared with. After an early outage that is the zero value, because the first
	// statistics may already have the acks of that outage.
	based bool
	ended bool
}

func (u *untouched) observe(s Statistics) {
	if !s.Collected {
		return
	}

	taken := s.Acked != u.latest.Acked || s.Gets != u.latest.Gets
	reset := s.Published < u.latest.Published || s.FirstDelivered < u.latest.FirstDelivered // which forgets the acks
	u.ended = u.ended || (u.based && (taken || reset))
	u.latest = s
	u.based = true
	if !u.ended {
		u.until = s.Asked.Add(-statisticsLag)
	}
}

// gapsClosed is View.GapsClosed. A worker that shows after a pass makes the answer one about taken messages too, also
// about those of the gaps that the pass had closed.
func (m *Machine) gapsClosed() time.Time {
	aboutTraffic := m.owesTraffic() || (m.shared() && m.inUse())
	if aboutTraffic && m.untouched.until.Before(m.wholeAt) {
		return m.untouched.until
	}
	return m.wholeAt
}
