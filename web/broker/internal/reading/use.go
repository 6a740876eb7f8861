package reading

import "time"

const (
	// visitTime is how long a consumer may stay without being taken for a worker. Another explorer's pass is shorter.
	visitTime = 3 * time.Second
	// fallWindow is the time in which two falls of the depth show a worker.
	fallWindow = time.Minute
	// forgetTime is how long a sign of use lasts where nobody can be asked.
	forgetTime = 15 * time.Minute
	// pollerGets is how many empty results of basic.get in a minute show a worker that polls.
	pollerGets = 3
)

// use collects the signs that an application uses the queue. A queue without consumers may still have a worker that
// polls or restarts, and some frameworks count a redelivery as a failure.
type use struct {
	sign   string // a clause; empty while the queue counts as unused
	signAt time.Time
	ever   bool // somebody else has used it, or removed a message

	polled, mayBePolled bool
	replaced            bool // a message was acknowledged that no count has missed

	consumerSince, consumerAt time.Time // the start of the current visit, and the latest count with a consumer
	fellAt                    time.Time

	latest    Statistics // that were collected
	workers   bool       // the statistics list a consumer other than headerglass
	opened    time.Time
	actionEnd time.Time // of our own latest action, or of the time that the user has vouched for
	inAction  bool
}

func (u *use) note(now time.Time, sign string) {
	u.sign = sign
	u.signAt = now
	u.ever = true
}

func (u *use) forget(now time.Time) {
	u.sign = ""
	u.polled = false
	u.mayBePolled = false
	u.fellAt = time.Time{}
	u.actionEnd = now
}

func (u *use) acting(now time.Time, on bool) {
	u.inAction = on
	u.actionEnd = now
	u.consumerSince = time.Time{}
}

func (u *use) consumers(now time.Time, consumers int, asks bool) {
	if consumers == 0 {
		u.consumerSince = time.Time{}
		if !asks && u.sign != "" && now.Sub(u.signAt) >= forgetTime {
			u.forget(now)
		}
		return
	}

	u.consumerAt = now
	if u.consumerSince.IsZero() {
		u.consumerSince = now
	}
	if u.workers || now.Sub(u.consumerSince) > visitTime {
		u.note(now, "a consumer has subscribed")
	}
}

func (u *use) fall(now time.Time) {
	if now.Sub(u.fellAt) < fallWindow && now.Sub(u.consumerAt) > visitTime {
		u.note(now, "messages keep leaving it")
		u.polled = true
	}
	u.fellAt = now
	u.ever = true
}

func (u *use) statistics(now time.Time, s Statistics) {
	u.workers = len(s.WorkerNodes) > 0
	if u.opened.IsZero() && s.Answered {
		u.opened = now
		u.atOpening(now, s)
	}
	if !s.Collected {
		return
	}

	before := u.latest
	u.latest = s
	if u.inAction || now.Sub(u.actionEnd) < statisticsLag {
		return
	}
	if s.EmptyGets >= pollerGets && (s.EmptyGets > before.EmptyGets || u.polled) {
		u.note(now, "a worker polls it")
		u.polled = true
	}

	// A worker can take a message between two counts. Earlier acks may still be on their way into the statistics.
	explained := now.Sub(u.opened) < statisticsLag || now.Sub(u.fellAt) < statisticsLag
	if before.Collected && s.Acked > before.Acked && !explained {
		u.replaced = true
		u.fall(now)
	}
}

func (u *use) atOpening(now time.Time, s Statistics) {
	// A person who fetches a few messages looks like a worker that has only just begun to poll.
	u.mayBePolled = s.RecentAck && s.GetIntervals > 0
	u.polled = s.RecentAck && s.GetIntervals > 1

	switch {
	case s.RecentAck:
		u.note(now, "messages were acknowledged in the minute before it was opened")
	case s.Unacked > 0:
		u.note(now, "another client held messages unacked when it was opened")
	}
}
