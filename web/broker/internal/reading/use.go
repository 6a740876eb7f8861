package reading

import "time"

const (
	// visitTime is how long a consumer may stay without being taken for a worker. Another explorer's pass is shorter.
	visitTime = 3 * time.Second
	// identifyAfter is when the statistics are asked who a visitor is, so that the answer comes within visitTime.
	identifyAfter = time.Second
	// quietTime is how long a sign of use lasts at least.
	quietTime = 30 * time.Second
	// pollerTime is how far apart two gets with acks may be to show a poller.
	pollerTime = 15 * time.Minute
	// pollerGets is how many empty results of basic.get show a worker that polls: now if they came within a minute,
	// and otherwise in the past.
	pollerGets = 10
)

// client is who has given a sign of use. A later constant lasts longer.
type client uint8

const (
	nobody     client = iota
	person            // a few gets
	subscriber        // also a client that holds messages unacked
	poller
)

// use tracks whether an application uses the queue. A queue without consumers may still have a worker that polls or
// restarts, and some frameworks count a redelivery as a failure. Expiry, a purge and headerglass itself are no
// application: see falls.
type use struct {
	client client
	sign   string    // a clause on the client
	signAt time.Time // of the latest sign; it outlasts the use
	// sinceOpening is set if the client has had the chance to take a message between two counts, and everWorked if
	// any client has.
	sinceOpening, everWorked bool
	// job is the sign that a FirstMessage has given. No click ends it, since the next unasked pass would mark another job.
	job string
	// vouched is set once the user has said that nobody uses the queue.
	vouched bool
	// takenAt is when gets with acks were last reported.
	takenAt time.Time

	visit       visit
	shortVisits shortVisits
	consumerAt  time.Time // of the latest count with a consumer
	resumedAt   time.Time // of the first count after a lost connection

	latest      Statistics // that were collected
	listsWorker bool       // the latest answer has a consumer other than headerglass
	openedAt    time.Time  // of the first answer
	inAction    bool
	ownUntil    time.Time // earlier gets are of our own action, or the user has vouched for them
	ownGets     int       // of our own reads, which the statistics have yet to report
}

// visit is an unbroken series of counts with a consumer.
type visit struct {
	since       time.Time // zero: the queue has no consumer
	long        bool
	headerglass bool // the statistics have shown that it is another explorer or action
}

// reason is the sign of use as a clause, or "".
func (u *use) reason() string {
	switch {
	case u.job != "":
		return u.job
	case u.client != nobody:
		return u.sign
	case u.visit.long && u.visit.headerglass:
		return "another headerglass is reading it"
	case u.visit.long:
		return subscribedSign
	}
	return ""
}

// reasonAtRest is reason for a command on a dead-letter queue.
func (u *use) reasonAtRest() string {
	if u.job == "" && u.listsWorker && !u.visit.since.IsZero() {
		return subscribedSign
	}
	return u.job
}

const subscribedSign = "a consumer has subscribed"

// note takes in a sign of a client that is there now.
func (u *use) note(now time.Time, who client, sign string) {
	u.noteEarlier(now, who, sign)
	u.sinceOpening = true
	u.everWorked = true
}

func (u *use) noteEarlier(at time.Time, who client, sign string) {
	if who >= u.client {
		u.client = who
		u.sign = sign
	}
	u.signAt = at
}

func (u *use) end() {
	u.client = nobody
	u.sinceOpening = false
}

// overrule ends the use on the user's word.
func (u *use) overrule(now time.Time) {
	u.end()
	u.job = ""
	u.vouched = true
	u.shortVisits = shortVisits{}
	u.ownUntil = now
}

// dismiss ends the use unless a worker is still there. A poller that was just seen may be, and if it stops later, that is
// a deployment like any other.
func (u *use) dismiss(now time.Time) {
	if u.visit.since.IsZero() && !u.polledLately(now) {
		u.end()
	}
}

// lapse ends a use whose signs have stopped. A deployment looks like a stopped worker, so only a click ends the use
// of a work queue.
func (u *use) lapse(now time.Time, deadLetterQueue bool) {
	quiet := now.Sub(u.signAt)
	if quiet < quietTime || now.Sub(u.ownUntil) < quietTime { // our own action hides the gets of a poller
		return
	}
	if now.Sub(u.resumedAt) < quietTime && u.sinceOpening { // the worker may have to reconnect too
		return
	}

	if deadLetterQueue || u.client == person {
		u.end()
	}
}

func (u *use) polledLately(now time.Time) bool {
	return u.client == poller && now.Sub(u.signAt) < reportTime
}

func (u *use) acting(now time.Time, on bool) {
	u.inAction = on
	u.ownUntil = now
	u.consumers(now, 0)
}

// consumers takes in a count. A visit leaves its sign only when it ends, since until then the statistics may show that
// it is headerglass.
func (u *use) consumers(now time.Time, consumers int) {
	if consumers == 0 {
		if u.visit.long && !u.visit.headerglass {
			u.note(u.consumerAt, subscriber, subscribedSign)
		}
		u.visit = visit{}
		return
	}

	u.consumerAt = now
	if u.visit.since.IsZero() {
		u.visit.since = now
	}
	u.visit.long = now.Sub(u.visit.since) > visitTime
	u.shortVisits.counted(now, u.visit, u.listsWorker)
	if u.listsWorker {
		u.visit.headerglass = false
		u.note(now, subscriber, subscribedSign)
	}
}

// unidentified reports whether fresh statistics could keep a visit from counting as use.
func (u *use) unidentified(now time.Time, latest Statistics) bool {
	if u.visit.since.IsZero() || u.client != nobody || !latest.Answered {
		return false
	}
	due := u.visit.since.Add(identifyAfter)
	return !now.Before(due) && latest.Asked.Before(due)
}

// statistics reports whether a message was acknowledged since the answer before, other than by our own action.
func (u *use) statistics(now time.Time, s Statistics, o Options) (acked bool) {
	if !s.Answered {
		return false
	}

	u.listsWorker = len(s.WorkerNodes) > 0
	onlyHeaderglass := s.ListsHeaderglass && !u.listsWorker
	if onlyHeaderglass && !u.visit.since.IsZero() && !s.Asked.Before(u.visit.since) {
		u.visit.headerglass = true
	}

	before := u.latest
	if s.Collected {
		u.latest = s
	}
	u.shortVisits.reported(now, before, s)
	if u.openedAt.IsZero() {
		u.openedAt = now
		u.notePastPoller(now, s.EmptyGetsEver-before.EmptyGetsEver, o)
		u.atOpening(now, s, onlyHeaderglass)
		return false
	}
	if u.inAction || s.Asked.Sub(u.ownUntil) < reportTime {
		return false
	}

	gets := max(s.Gets-before.Gets, 0)
	own := min(gets, u.ownGets)
	u.ownGets -= own
	if gets > own {
		u.noteGets(now, s, s.GetIntervals > 0 && s.Acked > before.Acked)
	}
	// Without a get, the messages may be those of another explorer's pass.
	if s.Unacked > 0 && !onlyHeaderglass && u.visit.since.IsZero() && (s.GetIntervals > 0 || u.client != nobody) {
		u.noteEarlier(now, subscriber, "another client holds messages unacked")
	}
	return before.Collected && s.Acked > before.Acked
}

const (
	pollerSign     = "a worker polls it"
	pastPollerSign = "a worker has polled it before, and may only be stopped"
	fallsSign      = "messages keep leaving it"
	personSign     = "somebody has just fetched messages from it"
)

// mayBeRedrives reports whether the sign is one that redrives from a terminal or a script also leave.
func (u *use) mayBeRedrives() bool {
	return u.sign == scheduledSign || u.sign == pastPollerSign || u.sign == fallsSign
}

func showsPoller(s Statistics) bool {
	return s.EmptyGets >= pollerGets || (s.RecentAck && s.GetIntervals > 1)
}

// noteGets remembers gets with acks for longer than the statistics do, since a cron job polls once a minute at most.
func (u *use) noteGets(now time.Time, s Statistics, taken bool) {
	again := taken && now.Sub(u.takenAt) < pollerTime
	if taken {
		u.takenAt = now
	}

	if again || showsPoller(s) {
		u.note(now, poller, pollerSign)
	} else {
		u.note(now, person, personSign)
	}
}

// notePastPoller makes a reader ask before it marks the jobs of a worker that was stopped long ago. Acks would be no
// sign, since every queue that was ever consumed has them. The sign is dated to lapse at once on a dead-letter queue.
func (u *use) notePastPoller(now time.Time, emptyGets int, o Options) {
	asks := !o.SharedAccepted && (o.Style == Follow || o.Style == HoldAlone)
	if asks && emptyGets >= pollerGets && u.client == nobody {
		u.noteEarlier(now.Add(-quietTime), subscriber, pastPollerSign)
	}
}

// atOpening looks for an application in the statistics of the minute before. It ignores a basic.get whose message
// was requeued, which is how the management UI shows messages.
func (u *use) atOpening(now time.Time, s Statistics, onlyHeaderglass bool) {
	s.RecentAck = s.RecentAck && !s.OwnAction
	getAt := now.Add(-s.SinceGet)
	mayPoll := s.RecentAck && s.GetIntervals > 0
	if mayPoll {
		u.takenAt = getAt
	}

	switch {
	case showsPoller(s):
		u.note(getAt, poller, pollerSign)
	case mayPoll, s.EmptyGets > 0:
		u.noteEarlier(getAt, person, personSign)
	case s.RecentAck: // on a dead-letter queue that was a redrive, so the sign is dated to lapse at once
		u.noteEarlier(now.Add(-quietTime), subscriber, "messages were acknowledged in the minute before it was opened")
	}
	if s.Unacked > 0 && !onlyHeaderglass {
		u.noteEarlier(now, subscriber, "another client held messages unacked when it was opened")
	}
}
