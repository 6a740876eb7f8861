package routing

import (
	"slices"
	"strings"
	"sync"
)

// Role says whether failures come to rest in a queue.
type Role int8

// The roles, by rising evidence.
const (
	// WorkQueue includes retry queues, whose messages move on by themselves.
	WorkQueue Role = iota
	// Ambiguous may hold failures or ordinary messages, as "payment.failed" may. Each message has to tell.
	Ambiguous
	DeadLetterQueue
)

// Roles classifies the queues of a Model by names and wiring. It knows no depths or consumers, so that its answers
// are the same in every run. It is safe for concurrent use.
type Roles struct {
	model  *Model
	index  *deadLetterIndex
	queues map[string]*classifiedQueue
	copies func() map[string]*Copies
}

type classifiedQueue struct {
	Queue
	name    queueName
	role    Role
	expires bool
	// forwards is set if its dead letters reach other queues and not itself. A policy on ".*" also gives the
	// dead-letter queue a dead-letter exchange, which only leads back there.
	forwards bool
	returns  bool // it is the waiting half of a retry loop
	receives cargo
}

// cargo is a set of the kinds of dead letter that a flow carries.
type cargo uint8

const (
	rejections cargo = 1 << iota // of a queue without a TTL
	expiries                     // of a queue with a TTL, which may be failures or a planned delay
	delays                       // of a queue that is named like a delay queue
	retries                      // on their way back to the queue that has rejected them
)

// Roles classifies every queue.
func (m *Model) Roles() *Roles { return m.roles() }

// KeepsFailures reports whether a queue is a dead-letter queue that no retry or delay queue feeds.
func (m *Model) KeepsFailures(queue string) bool {
	q := m.Roles().queues[queue]
	return q != nil && m.Complete() && q.role == DeadLetterQueue && q.receives&(delays|retries) == 0
}

func (m *Model) classifyQueues() *Roles {
	r := &Roles{model: m, index: m.deadIndex(), queues: make(map[string]*classifiedQueue, len(m.queues))}
	r.copies = sync.OnceValue(r.findCopies)
	for _, q := range m.facts.Queues {
		r.queues[q.Name] = r.describe(q)
	}

	carried := map[*deadLetterFlow]cargo{}
	for _, q := range r.queues {
		if !q.forwards {
			continue
		}

		kind := r.cargoOf(q)
		q.returns = kind == retries
		for _, flow := range r.index.from[q.Name] {
			carried[flow] |= kind
		}
	}

	for _, q := range r.queues {
		for _, flow := range r.index.to[q.Name] {
			q.receives |= carried[flow]
		}
		q.role = r.classify(q)
	}
	return r
}

// Of returns the role of a queue. One that the model lacks has only its name.
func (r *Roles) Of(queue string) Role {
	if q := r.queues[queue]; q != nil {
		return q.role
	}
	return readName(queue).role
}

// ExpiresInto returns the sorted queues that can get the expired messages of a queue. One without a TTL has such queues
// only if it is named for retries, whose messages have an expiration of their own.
func (r *Roles) ExpiresInto(queue string) (names []string) {
	q := r.queues[queue]
	if q == nil || !q.passesOn() {
		return nil
	}

	for _, flow := range r.index.from[queue] {
		for _, reached := range flow.route.Queues {
			if target := r.queues[reached.Name]; target != nil && !target.Copy {
				names = append(names, target.Name)
			}
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// RoleByName returns what a queue's name alone says of it.
func RoleByName(queue string) Role { return readName(queue).role }

// NamedForFailures reports whether a queue's name speaks for a dead-letter queue, if only ambiguously.
func NamedForFailures(queue string) bool { return readName(queue).role != WorkQueue }

// Namesake returns the work queue that an error queue is named after, such as orders for orders.error, or "".
// That queue need not exist.
func Namesake(queue string) string {
	if name := withoutSuffix(queue); NamedForFailures(queue) && !NamedForFailures(name) {
		return name
	}
	return ""
}

func (r *Roles) describe(q Queue) *classifiedQueue {
	routed := slices.ContainsFunc(r.index.from[q.Name], func(f *deadLetterFlow) bool { return len(f.route.Queues) > 0 })
	return &classifiedQueue{
		Queue:    q,
		name:     readName(q.Name),
		expires:  slices.ContainsFunc(q.DeadLettering, func(d DeadLettering) bool { return d.HasTTL }),
		forwards: routed && !r.feeds(q.Name, q.Name),
	}
}

func (r *Roles) feeds(from, to string) bool {
	return slices.ContainsFunc(r.index.from[from], func(f *deadLetterFlow) bool {
		_, listed := slices.BinarySearchFunc(f.route.Queues, Reached{Name: to}, byName)
		return listed
	})
}

func (r *Roles) cargoOf(q *classifiedQueue) cargo {
	for _, flow := range r.index.to[q.Name] {
		for _, sender := range flow.senders {
			partner := r.queues[sender.Name]
			if partner.forwards && q.signsOfWaiting() >= partner.signsOfWaiting() && r.feeds(q.Name, partner.Name) {
				return retries
			}
		}
	}

	switch {
	case q.name.retries, q.expires && q.name.role == WorkQueue && r.feeds(q.Name, withoutSuffix(q.Name)):
		return delays
	case q.expires:
		return expiries
	}
	return rejections
}

// signsOfWaiting tells the halves of a retry loop apart, which dead-letter to each other. With a tie both count as
// waiting, so that no subscriber of either exchange passes for a dead-letter queue.
func (q *classifiedQueue) signsOfWaiting() (signs int) {
	if q.name.retries || q.name.role == DeadLetterQueue {
		signs += 2
	}
	if q.expires {
		signs++
	}
	return signs
}

func (q *classifiedQueue) passesOn() bool { return q.forwards && (q.expires || q.name.retries) }

func (r *Roles) classify(q *classifiedQueue) Role {
	fed := q.receives&(rejections|expiries) != 0

	switch {
	case q.Copy, q.returns && q.passesOn():
		return WorkQueue
	case q.name.role == DeadLetterQueue && (fed || q.receives&retries == 0 || !q.forwards):
		return DeadLetterQueue
	case q.name.role != WorkQueue && q.receives&(retries|delays) != 0 && r.hasOwnKey(q):
		return Ambiguous
	case q.receives&retries != 0:
		return WorkQueue
	case q.name.role == Ambiguous:
		return r.classifyAmbiguous(q, fed)
	case !fed, q.returns, q.passesOn():
		return WorkQueue
	case q.receives&rejections == 0 && (q.forwards || r.subscribes(q)): // it is behind a delay queue
		return WorkQueue
	case r.subscribes(q):
		return Ambiguous
	}
	return DeadLetterQueue
}

func (r *Roles) classifyAmbiguous(q *classifiedQueue, fed bool) Role {
	ofMassTransit := strings.HasSuffix(q.Name, "_error") || strings.HasSuffix(q.Name, "_skipped")

	switch {
	case q.receives == delays && r.queues[withoutSuffix(q.Name)] == nil && q.name.stem != "":
		return WorkQueue
	case r.subscribes(q):
		return Ambiguous
	case fed, q.name.stem == "", ofMassTransit && r.queues[withoutSuffix(q.Name)] != nil:
		return DeadLetterQueue
	}
	return Ambiguous
}

// hasOwnKey reports whether a queue only shares an exchange with retries, and not their keys. A retry keeps the key
// that led it to its work queue, so it cannot follow a binding whose key leads to none.
func (r *Roles) hasOwnKey(q *classifiedQueue) bool {
	for _, flow := range r.index.to[q.Name] {
		if flow.route.Reaches(q.Name) == Yes {
			return false
		}
	}

	for _, b := range r.model.BindingsOf(q.Name) {
		for _, reached := range r.model.Route(Message{Exchange: b.Source, Key: b.Key}).Queues {
			if other := r.queues[reached.Name]; other != nil && other.name.role == WorkQueue && other.forwards && !other.passesOn() {
				return false
			}
		}
	}
	return true
}

// subscribes reports whether a queue is bound to an exchange that brings it no dead letters, other than its own.
func (r *Roles) subscribes(q *classifiedQueue) bool {
	ordinary := map[string]bool{}
	for _, b := range r.model.BindingsOf(q.Name) {
		if b.Source != q.Name && !r.model.exchanges[b.Source].ForRedrives {
			ordinary[b.Source] = true
		}
	}

	for _, flow := range r.index.to[q.Name] {
		for _, x := range flow.route.Exchanges {
			delete(ordinary, x.Name)
		}
	}
	return len(ordinary) > 0
}

func withoutSuffix(name string) string { return name[:max(strings.LastIndexAny(name, "._-"), 0)] }

// FedBy returns the queues whose failures may come to rest in a queue. Where the wiring shows none, that is the queue
// which a framework has named it after, such as billing for billing_error.
func (r *Roles) FedBy(queue string) (names []string) {
	for _, feeder := range r.model.Feeders(queue) {
		if q := r.queues[feeder.Name]; q.Name != queue && (q.role == WorkQueue || q.forwards) {
			names = append(names, q.Name)
		}
	}

	namesake := r.queues[withoutSuffix(queue)]
	if names == nil && namesake != nil && r.model.DropsDeadLetters(namesake.Name) != Yes {
		return []string{namesake.Name}
	}
	return names
}
