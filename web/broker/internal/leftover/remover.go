// Package leftover removes the temporary queue of a copy that has ended without deleting it.
//
// From RabbitMQ 4.2 on, a cluster with Khepri keeps the queues of a dead node, and their bindings. Every message that
// is routed to such a queue is nacked, although the application's own queues get it. Unbinding ends that, and works
// even where the queue cannot be deleted. An exclusive queue refuses both, so only an operator can remove it.
package leftover

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/copyplan"
)

const (
	retryEvery = time.Second
	warnAfter  = 5 * time.Second
	// Each refusal is an error in the broker's log. A refused login may also count toward a lockout.
	refusedEvery = 5 * time.Second
	loginEvery   = 30 * time.Second
	// An unbound queue harms nobody, and expires once its node is back. Each failed delete is a crash report in the
	// broker's log, so the pause doubles from the first to the last of these.
	firstDeletePause = 5 * time.Second
	lastDeletePause  = 40 * time.Second
	// exitTimeout bounds how long the last reader waits for a removal that makes no progress.
	exitTimeout = 10 * time.Second
)

// The errors that a Remover tells apart.
var (
	ErrLocked  = errors.New("the queue is exclusive")
	ErrRefused = errors.New("the broker has refused the request")
	ErrLogin   = errors.New("the broker has refused the login")
	ErrNoVHost = errors.New("the virtual host does not exist")
)

// Conn is a connection to any node. After another error than ErrLocked or ErrRefused it is only closed.
type Conn interface {
	// Unbind returns nil if the queue or the binding does not exist.
	Unbind(ctx context.Context, queue string, b copyplan.Binding) error
	// Delete returns nil if the queue does not exist. A guarded one goes with its guard and exchanges.
	Delete(ctx context.Context, queue string, guarded bool) error
	Close()
}

// Queue is a temporary queue that may still exist.
type Queue struct {
	Name, VHost string
	Guarded     bool
	Bindings    []copyplan.Binding // all that it may have
	Dial        func(context.Context) (Conn, error)
	Log         *slog.Logger
}

// Remover removes the queues of one virtual host, on one connection at a time. The zero value is ready, and safe for
// concurrent use. It has a goroutine only while it has a queue.
type Remover struct {
	mu      sync.Mutex
	queues  []*removal
	readers int
	worker  *worker // nil while there is no queue
}

// removal is guarded by the Remover. The worker may read its Queue without that, except for Bindings.
type removal struct {
	Queue
	since       time.Time
	triedAt     time.Time // when the last attempt that has ended began
	due         time.Time
	deletePause time.Duration
	warning     *time.Timer
	warnedAt    time.Time
}

func (q *removal) bound() bool { return len(q.Bindings) > 0 }

// Add starts to remove a queue, and returns at once.
func (r *Remover) Add(q Queue) {
	r.mu.Lock()
	defer r.mu.Unlock()
	added := &removal{Queue: q, since: time.Now()}
	added.warning = time.AfterFunc(warnAfter, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		if added.warnedAt.IsZero() { // an exit may have come first
			added.warn()
		}
	})

	r.queues = append(r.queues, added)
	r.hurry()
}

// MarkUnbound ends the warning about a queue that another connection has unbound. The queue is still deleted.
func (r *Remover) MarkUnbound(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, q := range r.queues {
		if q.Name == name {
			q.unbound()
		}
	}
}

// Warning returns what an operator must do about the queues that are still bound after warnAfter, or "".
func (r *Remover) Warning() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var overdue []*removal
	for _, q := range r.queues {
		if q.bound() && time.Since(q.since) >= warnAfter {
			overdue = append(overdue, q)
		}
	}
	return warningOf(overdue, (*removal).command)
}

// Enter counts a reader of the virtual host. The process may exit after the last one, so its leave waits for the
// removal, and repeats the warnings. With goesOn the removal continues after that.
func (r *Remover) Enter(goesOn bool) (leave func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.readers++
	if len(r.queues) > 0 {
		r.hurry()
	}

	return func() {
		r.mu.Lock()
		r.readers--
		waits := r.readers == 0 && len(r.queues) > 0
		r.mu.Unlock()
		if !waits {
			return
		}

		began := time.Now()
		r.awaitLastTry(began)
		if !goesOn {
			r.stop()
		}

		r.mu.Lock()
		defer r.mu.Unlock()
		for _, q := range r.queues {
			q.warning.Stop()
			if q.warnedAt.Before(began) {
				q.warn()
			}
		}
	}
}

// awaitLastTry has every queue tried once more, and a bound one until its warning is due.
func (r *Remover) awaitLastTry(began time.Time) {
	const poll = 10 * time.Millisecond
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hurry()
	r.worker.retryBefore = began

	pending := func(q *removal) bool {
		return q.triedAt.Before(began) || (q.bound() && time.Since(q.since) < warnAfter)
	}
	progressAt := began
	for slices.ContainsFunc(r.queues, pending) && time.Since(progressAt) < exitTimeout {
		before := r.countBindings()
		r.mu.Unlock()
		time.Sleep(poll)
		r.mu.Lock()
		if r.countBindings() < before {
			progressAt = time.Now()
		}
	}
}

// countBindings needs mu.
func (r *Remover) countBindings() (count int) {
	for _, q := range r.queues {
		count += len(q.Bindings)
	}
	return count
}

// forgetBinding notes a confirmed unbind, so that the next attempt does not repeat it.
func (r *Remover) forgetBinding(q *removal, id copyplan.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	left := slices.DeleteFunc(q.Bindings, func(b copyplan.Binding) bool { return b.ID == id })
	if len(left) == 0 {
		q.unbound()
	}
	q.Bindings = left
}

// stop keeps the queues for the next reader.
func (r *Remover) stop() {
	r.mu.Lock()
	w := r.worker
	r.worker = nil
	r.mu.Unlock()

	if w != nil {
		w.cancel()
		<-w.done
	}
}

// record notes the end of an attempt that began at a time.
func (r *Remover) record(q *removal, began time.Time, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q.triedAt = began

	pause := retryEvery
	switch {
	case err == nil, errors.Is(err, ErrNoVHost), !q.bound() && q.deletePause == lastDeletePause:
		q.unbound()
		q.warning.Stop()
		r.queues = slices.DeleteFunc(r.queues, func(other *removal) bool { return other == q })
	case !q.bound():
		q.deletePause = max(2*q.deletePause, firstDeletePause)
		pause = q.deletePause
	case errors.Is(err, ErrLogin):
		pause = loginEvery
	case isRefusal(err) && time.Since(q.since) >= warnAfter:
		pause = refusedEvery
	}
	q.due = began.Add(pause)
}

// unbound needs the Remover's mu.
func (q *removal) unbound() {
	if q.bound() && time.Since(q.since) >= warnAfter {
		q.Log.Info("the temporary queue is no longer bound", "queue", q.Name)
	}
	q.Bindings = nil
}

func isRefusal(err error) bool { return errors.Is(err, ErrLocked) || errors.Is(err, ErrRefused) }
