package access

import (
	"net/netip"
	"slices"
	"time"
)

const (
	// A party may fail so often at once, and then once in every interval.
	allowedFailures = 20
	failureInterval = 3 * time.Second
	// maxWaiting is how many different passwords may wait for a turn.
	maxWaiting = 5
	// maxRemembered is far more old passwords than the tabs and scripts of one party repeat.
	maxRemembered = 32
)

// budget is the failures that one party has left, and the attempts that wait for them. It is guarded by limiter.mu.
type budget struct {
	// fullAt is when all failures so far are forgiven.
	fullAt time.Time
	// running checks count as failures until they end, so that a burst is no way around the limit.
	running int
	waiting []*sharedCheck
	timer   *time.Timer // nil unless it is set for the next turn
	// checks has those that run or wait.
	checks map[checkKey]*sharedCheck

	// paid are the passwords that have cost a turn against paidAgainst, the last used at the end.
	paid        []paidPassword
	paidAgainst *credentials

	// ofUser says that the name was in the user file.
	ofUser bool
	logged time.Time // when guessing was last logged
}

type checkKey struct {
	creds    *credentials
	password digest
}

func (a *loginAttempt) key() checkKey { return checkKey{a.creds, a.password} }

type paidPassword struct {
	password digest
	// isWrong is false if the check did not come to an end.
	isWrong bool
}

// wait is the time until another check may start. It is 0 or less if one may start now.
func (b *budget) wait(now time.Time) time.Duration {
	spent := max(b.fullAt.Sub(now), 0) + time.Duration(b.running)*failureInterval
	return spent - (allowedFailures-1)*failureInterval
}

func (b *budget) isFull() bool { return len(b.waiting) >= maxWaiting }

func (b *budget) hasWaiting(from netip.Prefix) bool {
	return slices.ContainsFunc(b.waiting, func(shared *sharedCheck) bool { return shared.network == from })
}

func (b *budget) charge(now time.Time) {
	b.fullAt = now.Add(max(b.fullAt.Sub(now), 0) + failureInterval)
}

// recall reports whether the attempt has cost a turn since the files last changed, and with what result.
func (b *budget) recall(a *loginAttempt) (isPaid, isWrong bool) {
	i := slices.IndexFunc(b.paid, func(p paidPassword) bool { return p.password == a.password })
	if i < 0 || b.paidAgainst != a.creds {
		return false, false
	}

	isWrong = b.paid[i].isWrong
	b.remember(a.creds, a.password, isWrong) // what a cron job repeats must outlast a guesser's passwords
	return true, isWrong
}

func (b *budget) remember(against *credentials, password digest, isWrong bool) {
	if b.paidAgainst != against {
		b.paid, b.paidAgainst = nil, against
	}

	b.paid = slices.DeleteFunc(b.paid, func(p paidPassword) bool { return p.password == password })
	if len(b.paid) == maxRemembered {
		b.paid = slices.Delete(b.paid, 0, 1)
	}
	b.paid = append(b.paid, paidPassword{password, isWrong})
}
