package quota

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// staleListing is how long the list of a large virtual host may still show a deleted queue.
const staleListing = 2 * time.Minute

// Priority orders the copies that compete for temporary queues.
type Priority int

// The priorities, in rising order.
const (
	Unused    Priority = iota // a pass can read its arrivals instead
	InUse                     // only a copy shows them
	Requested                 // the user has asked for a copy
)

// Queues decides which copies get a temporary queue under the virtual host's max-queues. Together they take at most
// half of what the applications have left free, so that an application's next declare succeeds. The zero value is
// ready, and has no limit.
type Queues struct {
	mu      sync.Mutex
	claims  []*QueueClaim // the oldest first
	limited bool
	allowed int64
	// private has the names of our own queues, each with the time of its deletion. That is zero while it exists.
	private map[string]time.Time
}

// QueueClaim is one copy's wish for a temporary queue. Its fields are guarded by the Queues.
type QueueClaim struct {
	of       *Queues
	priority Priority
	revoke   func()   // nil unless it has the right to a queue
	names    []string // of its queues
	guarded  bool     // it has the right to a second queue
}

// Answer is the result of Acquire.
type Answer int

// The answers.
const (
	Denied  Answer = iota
	Soon           // another copy has been told to make way
	Granted        // until Return
)

// Claim adds a copy.
func (q *Queues) Claim(priority Priority) *QueueClaim {
	q.mu.Lock()
	defer q.mu.Unlock()
	claim := &QueueClaim{of: q, priority: priority}
	q.claims = append(q.claims, claim)
	return claim
}

// SetLimit takes in max-queues and the names of all queues of the virtual host.
func (q *Queues) SetLimit(limit int64, listed []string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	maps.DeleteFunc(q.private, func(_ string, deleted time.Time) bool {
		return !deleted.IsZero() && time.Since(deleted) > staleListing
	})

	free := limit
	for _, name := range listed {
		if _, own := q.private[name]; !own {
			free--
		}
	}

	q.limited = limit != management.Unlimited
	q.allowed = max(free/2, 0)
	q.revokeSurplus()
}

// entitled returns the claims that should have a queue. Among equals, a running copy is not disturbed.
func (q *Queues) entitled() []*QueueClaim {
	if !q.limited || int64(len(q.claims)) <= q.room() {
		return q.claims
	}

	ranked := slices.Clone(q.claims)
	slices.SortStableFunc(ranked, func(a, b *QueueClaim) int { return cmp.Compare(b.rank(), a.rank()) })
	return ranked[:q.room()]
}

func (claim *QueueClaim) rank() Priority {
	if claim.revoke != nil {
		return 2*claim.priority + 1
	}
	return 2 * claim.priority
}

// revokeSurplus returns how many copies have a queue, including those that are giving it up.
func (q *Queues) revokeSurplus() (holders int64) {
	entitled := q.entitled()
	for _, claim := range q.claims {
		if claim.revoke == nil {
			continue
		}
		holders++
		if !slices.Contains(entitled, claim) {
			claim.revoke()
		}
	}
	return holders
}

func (q *Queues) guards() (guards int64) {
	for _, claim := range q.claims {
		if claim.guarded {
			guards++
		}
	}
	return guards
}

// room is how many copies may have a queue.
func (q *Queues) room() int64 { return max(q.allowed-q.guards(), 0) }

// SetPriority takes effect when a copy next asks for a queue.
func (claim *QueueClaim) SetPriority(priority Priority) {
	claim.of.mu.Lock()
	defer claim.of.mu.Unlock()
	claim.priority = priority
}

// Acquire asks for the right to declare a temporary queue. revoke is called when the queue has to be deleted, perhaps
// more than once. It must not block.
func (claim *QueueClaim) Acquire(revoke func()) Answer {
	q := claim.of
	q.mu.Lock()
	defer q.mu.Unlock()
	if !slices.Contains(q.entitled(), claim) {
		return Denied
	}
	if holders := q.revokeSurplus(); q.limited && holders >= q.room() {
		return Soon
	}

	claim.revoke = revoke
	return Granted
}

// AcquireGuard asks for the right to a second queue of this name, after Acquire. A copy cannot give up its guard
// without a gap, so guards get only a quarter of the room, and none that a claim is waiting for.
func (claim *QueueClaim) AcquireGuard(name string) (granted bool) {
	q := claim.of
	q.mu.Lock()
	defer q.mu.Unlock()
	const share = 4
	claim.guarded = !q.limited || (q.guards() < q.allowed/share && int64(len(q.claims)) < q.room())
	if claim.guarded {
		claim.own(name)
	}
	return claim.guarded
}

// Declared names the temporary queue, so that it does not count as an application's.
func (claim *QueueClaim) Declared(name string) {
	claim.of.mu.Lock()
	defer claim.of.mu.Unlock()
	claim.own(name)
}

// own needs the mu of the Queues.
func (claim *QueueClaim) own(name string) {
	q := claim.of
	if q.private == nil {
		q.private = map[string]time.Time{}
	}
	claim.names = append(claim.names, name)
	q.private[name] = time.Time{}
}

// Return says that the temporary queue is gone. The claim keeps its place.
func (claim *QueueClaim) Return() {
	q := claim.of
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, name := range claim.names {
		q.private[name] = time.Now()
	}
	claim.names = nil
	claim.guarded = false
	claim.revoke = nil
}

// Release removes the claim, which has no queue. It may be called more than once.
func (claim *QueueClaim) Release() {
	q := claim.of
	q.mu.Lock()
	defer q.mu.Unlock()
	q.claims = slices.DeleteFunc(q.claims, func(other *QueueClaim) bool { return other == claim })
}
