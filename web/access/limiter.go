package access

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	maxLimited = 4096
	// maxWaitingRequests is for one address. The server admits 128 requests from it, and the waiting ones must leave
	// room for tokens, cookies and other names.
	maxWaitingRequests = 96
	ipv6PrefixBits     = 64 // a network, since whoever has one has all its addresses
)

// errAbandoned ends a check that no request waited for any more. A request that has joined it since tries again.
var errAbandoned = errors.New("access: the login was abandoned")

// limiter bounds how many different passwords are tested for each party.
//
// Every comparison is a test, also the cheap one with the cached password. If that came first, a guesser would drop each
// request that is not answered at once, and guess at full speed. So beyond the budget every attempt waits for its turn,
// and keeps that turn when its request is gone.
//
// Equal attempts share one check, or 50 parallel requests of one script would fill the wait queue. But a full queue
// refuses without looking at the password. Otherwise the one guess that is not refused would be the password that
// somebody else is waiting with.
type limiter struct {
	now func() time.Time
	// check compares a password with the current credentials, which it returns. Its error is ErrLogin for a wrong one.
	check func(context.Context, *loginAttempt) (Identity, *credentials, error)
	log   *guessLog

	mu      sync.Mutex
	budgets map[party]*budget // at most maxLimited
	// waitingRequests has no zeros.
	waitingRequests map[netip.Prefix]int
}

// party is whose failures are counted together. Many people may share an address, and many addresses may try one
// name, so neither alone may lock anybody out.
type party struct {
	// network is unset for the browsers that have the name's cookie.
	network   netip.Prefix
	hasCookie bool
	// name is a keyed hash, because people type passwords into the wrong field.
	name uint64
}

// loginAttempt is a name with a password, or a token that is not known.
type loginAttempt struct {
	presented

	who     party
	remote  string
	network netip.Prefix // of remote
	creds   *credentials
	// password is the digest of name and secret.
	password digest
}

// sharedCheck is the one check of all equal attempts.
type sharedCheck struct {
	loginAttempt

	// Guarded by limiter.mu:
	requests int
	cancel   context.CancelFunc // nil until it starts
	waited   bool

	done chan struct{} // closed when id and err are set
	id   Identity
	err  error
}

// submit returns the verdict on an attempt, once that has had its turn.
func (l *limiter) submit(ctx context.Context, a *loginAttempt) (Identity, error) {
	l.mu.Lock()
	id, shared, err := l.admit(a)
	if shared == nil {
		l.mu.Unlock()
		return id, err
	}

	shared.requests++
	waits := shared.waited
	if waits {
		l.waitingRequests[a.network]++
	}
	l.mu.Unlock()
	defer l.leave(shared, a.network, waits)

	select {
	case <-shared.done:
		return shared.id, shared.err
	case <-ctx.Done():
		return Identity{}, ErrBusy
	}
}

func (l *limiter) leave(shared *sharedCheck, network netip.Prefix, waited bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if waited {
		l.waitingRequests[network]--
	}
	if l.waitingRequests[network] == 0 {
		delete(l.waitingRequests, network)
	}

	shared.requests--
	if shared.requests == 0 && shared.cancel != nil {
		shared.cancel()
	}
}

// admit returns either a verdict, or the check to wait for. It needs l.mu.
func (l *limiter) admit(a *loginAttempt) (Identity, *sharedCheck, error) {
	now := l.now()
	b := l.budgets[a.who]

	// Whoever has stolen a cookie must not lock out its user everywhere. A guesser gains nothing by this, since
	// dropping the cookie leads to the same budget.
	if a.who.hasCookie && b != nil && b.isFull() && !b.hasWaiting(a.network) {
		a.who = party{network: a.network, name: a.who.name}
		b = l.budgets[a.who]
	}

	hasTurn := b == nil || (len(b.waiting) == 0 && b.wait(now) <= 0)
	if hasTurn {
		if id, cached := a.creds.cached(a.user, a.password); cached {
			return id, nil, nil
		}
	}
	if b == nil {
		b = l.addBudget(a, now)
	}

	if b.isFull() || (!hasTurn && l.waitingRequests[a.network] >= maxWaitingRequests) {
		return Identity{}, nil, l.refuse(b, a, now)
	}
	if shared := b.checks[a.key()]; shared != nil {
		return Identity{}, shared, nil
	}

	isPaid, isWrong := b.recall(a)
	if isWrong {
		return Identity{}, nil, ErrLogin
	}
	if !hasTurn && !isPaid && !a.creds.hasPasswords(a.user) { // waiting cannot make it right
		return Identity{}, nil, l.refuse(b, a, now)
	}

	shared := &sharedCheck{loginAttempt: *a, done: make(chan struct{})}
	b.checks[a.key()] = shared
	if hasTurn || isPaid {
		l.start(b, shared, !isPaid)
		return Identity{}, shared, nil
	}

	l.log.throttled(b, a, now)
	shared.waited = true
	b.waiting = append(b.waiting, shared)
	l.awaitTurn(b, now)
	return Identity{}, shared, nil
}

func (l *limiter) refuse(b *budget, a *loginAttempt, now time.Time) error {
	l.log.throttled(b, a, now)
	return &LimitError{Wait: max(b.wait(now), time.Second)}
}

// giveTurns starts the waiting checks that the budget allows, and sets the timer for the next.
func (l *limiter) giveTurns(b *budget) {
	now := l.now()
	for len(b.waiting) > 0 && b.wait(now) <= 0 {
		l.start(b, b.waiting[0], true)
		b.waiting[0] = nil
		b.waiting = b.waiting[1:]
	}
	l.awaitTurn(b, now)
}

func (l *limiter) awaitTurn(b *budget, now time.Time) {
	if len(b.waiting) == 0 || b.running >= allowedFailures || b.timer != nil {
		return
	}

	// The timer is right even if Config.Now stands still.
	wait := b.wait(now)
	due := now.Add(wait)
	b.timer = time.AfterFunc(wait, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		b.timer = nil
		b.fullAt = b.fullAt.Add(-max(due.Sub(l.now()), 0))
		l.giveTurns(b)
	})
}

// start runs a check apart from its requests, since the first of them may leave while others wait.
func (l *limiter) start(b *budget, shared *sharedCheck, takesTurn bool) {
	ctx, cancel := context.WithCancel(context.Background())
	shared.cancel = cancel
	if shared.waited && shared.requests == 0 {
		cancel()
	}
	if takesTurn {
		b.running++
	}

	go func() {
		defer cancel()
		id, creds, err := l.check(ctx, &shared.loginAttempt)
		if errors.Is(err, ErrBusy) && ctx.Err() != nil {
			err = errAbandoned
		}
		l.finish(b, shared, takesTurn, creds, err)

		if shared.waited && errors.Is(err, ErrLogin) {
			err = &LimitError{Wait: failureInterval}
		}
		shared.id, shared.err = id, err
		close(shared.done)
	}()
}

// finish charges the turn, unless the password was right. An unfinished check is charged too: it has seen the cache.
func (l *limiter) finish(b *budget, shared *sharedCheck, tookTurn bool, creds *credentials, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	delete(b.checks, shared.key())
	if err != nil {
		b.remember(creds, shared.password, errors.Is(err, ErrLogin))
	}
	if !tookTurn {
		return
	}

	b.running--
	if err != nil {
		b.charge(l.now())
		l.log.failed(&shared.loginAttempt, err, l.now())
	}
	l.giveTurns(b)
}

func (l *limiter) addBudget(a *loginAttempt, now time.Time) *budget {
	if len(l.budgets) >= maxLimited {
		delete(l.budgets, l.leastNeeded(now))
	}

	b := &budget{checks: map[checkKey]*sharedCheck{}, ofUser: a.creds.users[a.user] != nil}
	l.budgets[a.who] = b
	return b
}

// leastNeeded returns the party to forget. Made-up names go first, or trying many would renew the budget of a real one.
func (l *limiter) leastNeeded(now time.Time) (least party) {
	var earliest time.Time
	for who, b := range l.budgets {
		if !b.ofUser || (len(b.checks) == 0 && !b.fullAt.After(now)) {
			return who
		}
		if fullAt := now.Add(b.wait(now)); earliest.IsZero() || fullAt.Before(earliest) {
			least, earliest = who, fullAt
		}
	}
	return least
}

// Network is the part of a remote address that one party has for itself.
// Addresses that cannot be read share one.
func Network(remote string) netip.Prefix {
	host, _, err := net.SplitHostPort(remote)
	if err != nil {
		host = remote
	}
	ip, err := netip.ParseAddr(host)
	if err != nil {
		return netip.Prefix{}
	}
	ip = ip.Unmap().WithZone("")
	bits := ip.BitLen()
	if ip.Is6() {
		bits = ipv6PrefixBits
	}
	p, err := ip.Prefix(bits)
	if err != nil {
		return netip.Prefix{}
	}
	return p
}
