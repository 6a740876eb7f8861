package management

import (
	"context"
	"crypto/sha256"
	"net/http"
	"sync"
	"time"
)

// Each refused request is a warning in the broker's log, and counts toward a lockout where LDAP checks the password.
const (
	firstRefusalPause = 4 * time.Second // ends before the next poll
	lastRefusalPause  = time.Minute

	// mostUntried requests may be in flight before the first has ended: those of one listing.
	mostUntried = 6
	// A proxy gives no reason, and may forbid single paths. So many in a row mean that it refuses the login.
	mostUnexplained = 5
)

// wholeAPI is the scope of a refused login. Any other scope is the name of a virtual host.
const wholeAPI = ""

// Backoff holds back the requests of a user whom the whole API, or one virtual host, has refused. They get the last
// refusal without being sent. After a pause, or as soon as the credentials change, one request is sent as a retry, and
// the others wait for its result. The zero value is ready, and safe for concurrent use.
type Backoff struct {
	mu          sync.Mutex
	login       [sha256.Size]byte   // a hash of the current credentials
	refusals    map[string]*refusal // by scope
	unexplained map[string]bool     // paths refused without a known reason, since a request was last accepted

	tried   bool          // a request has ended
	untried int           // requests that were sent before that
	ended   chan struct{} // closed when the next request ends; nil if none waits
}

type refusal struct {
	response response
	pause    time.Duration
	retryAt  time.Time
	retrying bool
}

// attempt is one request, as far as Backoff knows it.
type attempt struct {
	login       [sha256.Size]byte
	path, vhost string // vhost is empty if the path has none

	retries []*refusal
}

// do calls send, unless a refusal still stands. The request must have its login.
func (b *Backoff) do(req *http.Request, vhost string, send func(*http.Request) (response, error)) (response, error) {
	a := &attempt{login: sha256.Sum256([]byte(req.Header.Get("Authorization"))), path: req.URL.Path, vhost: vhost}
	if refused, err := b.await(req.Context(), a); err != nil || refused.status != 0 {
		return refused, err
	}

	resp, err := send(req)
	b.record(a, resp)
	return resp, err
}

// await returns the zero response when the request may be sent.
func (b *Backoff) await(ctx context.Context, a *attempt) (response, error) {
	b.noteLogin(a.login)
	for {
		refused, wait := b.admit(a)
		if wait == nil {
			return refused, nil
		}

		select {
		case <-wait:
		case <-ctx.Done():
			return response{}, ctx.Err()
		}
	}
}

// noteLogin keeps the pauses at their length, since a renewed token is mostly refused as the last one was.
func (b *Backoff) noteLogin(login [sha256.Size]byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if login == b.login {
		return
	}

	b.login = login
	for _, r := range b.refusals {
		r.retryAt = time.Time{}
	}
}

// admit returns the refusal that stands, or what to wait for before asking again, or neither.
func (b *Backoff) admit(a *attempt) (refused response, wait <-chan struct{}) {
	b.mu.Lock()
	defer b.mu.Unlock()

	var due []*refusal
	for scope, r := range b.refusals {
		switch {
		case scope != wholeAPI && scope != a.vhost:
		case r.retrying:
			return response{}, b.nextEnd()
		case time.Now().Before(r.retryAt):
			return r.response, nil
		default:
			due = append(due, r)
		}
	}

	if !b.tried {
		if b.untried == mostUntried {
			return response{}, b.nextEnd()
		}
		b.untried++
	}

	a.retries = due
	for _, r := range due {
		r.retrying = true
	}
	return response{}, nil
}

// nextEnd needs mu.
func (b *Backoff) nextEnd() <-chan struct{} {
	if b.ended == nil {
		b.ended = make(chan struct{})
	}
	return b.ended
}

// record is given the zero response if there was none.
func (b *Backoff) record(a *attempt, resp response) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.tried = true
	if b.ended != nil {
		close(b.ended)
		b.ended = nil
	}
	for _, r := range a.retries {
		r.retrying = false
	}
	if a.login != b.login { // it says nothing of the current credentials
		return
	}

	for _, r := range a.retries { // stands if the response decides nothing
		r.retryAt = time.Now().Add(firstRefusalPause)
	}
	if resp.status != 0 && resp.status < http.StatusInternalServerError && !resp.strayNotFound() {
		b.judge(a, resp)
	}
}

// judge needs mu.
func (b *Backoff) judge(a *attempt, resp response) {
	switch resp.cause() {
	case badLogin, notLocal, lacksManagementTag:
		b.refuse(wholeAPI, a, resp)
	case unexplained:
		if b.unexplained == nil {
			b.unexplained = map[string]bool{}
		}
		b.unexplained[a.path] = true
		if len(b.unexplained) >= mostUnexplained || b.refusals[wholeAPI] != nil {
			b.refuse(wholeAPI, a, resp)
		}
	case lacksVHost:
		b.accept(wholeAPI)
		if a.vhost != "" {
			b.refuse(a.vhost, a, resp)
		}
	case notRefused, lacksHigherTag:
		b.accept(wholeAPI)
		b.accept(a.vhost)
	}
}

func (b *Backoff) accept(scope string) {
	delete(b.refusals, scope)
	clear(b.unexplained)
}

// refuse doubles the pause only for a retry, not for each request that was in flight at the first refusal.
func (b *Backoff) refuse(scope string, a *attempt, resp response) {
	if b.refusals == nil {
		b.refusals = map[string]*refusal{}
	}

	r := b.refusals[scope]
	switch {
	case r == nil:
		r = &refusal{pause: firstRefusalPause}
		b.refusals[scope] = r
	case len(a.retries) > 0:
		r.pause = min(2*r.pause, lastRefusalPause)
	}
	r.response = resp
	r.retryAt = time.Now().Add(r.pause)
}
