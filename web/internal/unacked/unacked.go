// Package unacked settles the deliveries that an action holds: it acknowledges any subset of them,
// proves that the queue has applied that, and requeues the rest in their order.
//
// The obvious way, one channel and one basic.ack for each message, fails twice. For each acknowledgement
// RabbitMQ walks the channel's unsettled deliveries before it, so a scattered fifth of 20,000 keeps a
// classic queue busy for half a minute. The deliveries that stay are therefore requeued in blocks, as the
// acknowledgements pass them. Where a nack would reorder a quorum queue, they are spread over channels instead. After
// basic.get, each block is fetched again: see Fetcher.
//
// And a channel that has 32 commands outstanding at a quorum queue keeps further ones to itself, and drops
// them when it closes (rabbit_fifo_client.erl). Acknowledgements are therefore followed by a barrier: commands
// that the channel itself waits for, and that the queue applies after all earlier ones.
package unacked

import (
	"fmt"
	"slices"
	"sort"
	"time"
)

// Channel is an AMQP channel on the queue.
type Channel interface {
	Ack(tag uint64, multiple bool) error
	// RequeueAll sends one basic.nack for everything that is unsettled.
	RequeueAll() error
	// RequeueThrough sends one for the n unsettled deliveries that end with this tag. Later acknowledgements do not overtake it.
	RequeueThrough(tag uint64, n int) error
	// Ping returns when the channel has handled all earlier methods.
	Ping() error
	// Subscribe consumes with a prefetch count of 1.
	Subscribe(consumerTag string) error
	Cancel(consumerTag string) error
	// CancelNoWait takes effect before any later method of the channel.
	CancelNoWait(consumerTag string) error
	// Consumers returns how many the queue counts.
	Consumers() (int, error)
	// AwaitAcks returns when a classic queue has worked off n of the acknowledgements that wait for it.
	AwaitAcks(n int) error
	Close() error
}

// Kind is how a queue treats acknowledged and requeued messages.
type Kind uint8

// The kinds of queue.
const (
	// Classic puts a requeued message back in its place.
	Classic Kind = iota
	// Quorum lines requeued messages up in the order in which they come back. A nack can send them to the
	// tail instead, so their channel is closed.
	Quorum
	// QuorumFreeNack is a quorum queue from RabbitMQ 4.3 on, where closing counts as a failed delivery and a
	// nack does not.
	QuorumFreeNack
)

// maxCommands leaves room below RabbitMQ's default quorum_commands_soft_limit of 32.
const maxCommands = 30

// A channel passes acknowledgements to a classic queue much faster than the queue can find their messages. Unchecked,
// minutes of work pile up there, and publishers, cancels and the requeue wait behind it.
const (
	// slowAckDepth is how far after the first unsettled delivery an acknowledgement takes about a millisecond.
	slowAckDepth = 1000
	// maxSlowAcks is how many of those a channel sends before it waits for the queue.
	maxSlowAcks = 64
)

// Set is the unacked deliveries of one queue, numbered from 1 across channels. It is not safe for
// concurrent use.
type Set struct {
	kind  Kind
	lanes []*lane
	total uint64

	block    int    // 0: nothing is requeued before Requeue
	pending  uint64 // see KeepFrom
	requeued int

	fetcher    Fetcher // nil: what is requeued stays in the queue
	fetchAfter int     // passing acknowledgements
}

// lane is one channel with its deliveries.
type lane struct {
	Channel
	base    uint64 // the number of a delivery is base plus its tag
	settled []bool // by tag, from 1
	// settledThrough is the highest tag up to which every delivery is acknowledged or requeued.
	settledThrough int
	subscriptions  []*subscription
	// unproven counts the commands that were sent since the last barrier.
	unproven int
	// slowAcks counts those that a classic queue may not have worked off.
	slowAcks int
	// passingAcks counts the acknowledgements that had an unsettled delivery before them, since the last refetch.
	passingAcks int
	// keepSubscribed says that a subscription is cancelled only from an acknowledgement to its barrier.
	keepSubscribed bool
}

// subscription is a run of a lane's deliveries that came with one consumer tag.
type subscription struct {
	tag       string
	lastTag   int
	unsettled int
	active    bool // not cancelled; its prefetch count is used up
	unproven  bool // it has acknowledgements since the last barrier
}

// NewSet returns a set whose first deliveries arrive on ch.
func NewSet(kind Kind, ch Channel) *Set {
	return &Set{kind: kind, lanes: []*lane{{Channel: ch}}}
}

// Extend says that further deliveries of a quorum queue arrive on ch.
func (s *Set) Extend(ch Channel) { s.lanes = append(s.lanes, &lane{Channel: ch, base: s.total}) }

// Add records n deliveries on the latest channel. The consumer tag is empty for basic.get. An active
// subscription is cancelled before an acknowledgement would let it receive more.
func (s *Set) Add(consumerTag string, n int, active bool) {
	l := s.lanes[len(s.lanes)-1]
	l.settled = append(l.settled, make([]bool, n)...)
	l.subscriptions = append(l.subscriptions, &subscription{tag: consumerTag, lastTag: len(l.settled), unsettled: n, active: active})
	s.total += uint64(n) // #nosec G115 -- a count
}

// CancelActive cancels the subscriptions that are still active.
func (s *Set) CancelActive() error {
	for _, l := range s.lanes {
		for _, sub := range l.subscriptions {
			if err := l.cancel(sub); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *lane) cancel(sub *subscription) error {
	if !sub.active {
		return nil
	}
	sub.active = false
	return l.CancelNoWait(sub.tag)
}

// KeepSubscribed makes every subscription with unsettled messages active, now and after each barrier. Before
// RabbitMQ 4.3, a quorum queue does not requeue a cancelled consumer's messages when that consumer's node dies.
func (s *Set) KeepSubscribed() error {
	if err := s.Sync(); err != nil {
		return err
	}

	for _, l := range s.lanes {
		l.keepSubscribed = true
		if _, err := l.resubscribe(); err != nil {
			return err
		}
	}
	return nil
}

// resubscribe revives the subscriptions that are to be kept, and reports whether there were any.
func (l *lane) resubscribe() (revived bool, err error) {
	for _, sub := range l.subscriptions {
		if l.keepSubscribed && !sub.active && sub.revivable() {
			if err := l.Subscribe(sub.tag); err != nil {
				return false, err
			}
			sub.active = true
			revived = true
		}
	}
	return revived, nil
}

// Consumers returns how many of the queue's consumers are this set's. A quorum queue counts a cancelled one
// until its messages are settled.
func (s *Set) Consumers() (n int) {
	for _, l := range s.lanes {
		n += l.consumers(s.kind)
	}
	return n
}

func (l *lane) consumers(kind Kind) (n int) {
	for _, sub := range l.subscriptions {
		if sub.active || (kind != Classic && sub.unsettled > 0) {
			n++
		}
	}
	return n
}

// Ack acknowledges deliveries by their numbers.
func (s *Set) Ack(numbers []uint64) error {
	numbers = slices.Sorted(slices.Values(numbers))
	for len(numbers) > 0 {
		if n := numbers[0]; n == 0 || n > s.total {
			return fmt.Errorf("delivery %d is not held", n)
		}
		if err := s.requeueBefore(min(numbers[0], s.pending)); err != nil {
			return err
		}

		l := s.lanes[sort.Search(len(s.lanes), func(i int) bool { return s.lanes[i].base >= numbers[0] })-1]
		n, err := l.ackNext(s.kind, numbers)
		if err != nil {
			return err
		}
		numbers = numbers[n:]
	}
	return nil
}

// ackNext sends one frame for as many of numbers as it can cover, and returns how many those are. The frame
// stays within one subscription, so that it is one command to a quorum queue.
func (l *lane) ackNext(kind Kind, numbers []uint64) (n int, err error) {
	first := int(numbers[0] - l.base) // #nosec G115 -- within the lane
	if l.settled[first-1] {
		return 0, fmt.Errorf("delivery %d was settled before", numbers[0])
	}
	sub := l.subscriptionOf(first)
	// Beyond the limit the channel keeps acknowledgements, and sends them in the middle of the next barrier. That
	// barrier then needs a consumer to which they give no credit.
	if kind != Classic && l.unproven >= maxCommands && l.smallest(func(other *subscription) bool { return other != sub && !other.unproven }) == nil {
		if err := l.prove(kind); err != nil {
			return 0, err
		}
	}
	if err := l.cancel(sub); err != nil {
		return 0, err
	}
	if kind == Classic && first-l.settledThrough > slowAckDepth {
		if err := l.admitSlowAck(); err != nil {
			return 0, err
		}
	}

	n = 1
	if first == l.settledThrough+1 {
		for n < len(numbers) && numbers[n] == numbers[n-1]+1 && first+n <= sub.lastTag {
			n++
		}
	} else {
		l.passingAcks++
	}
	l.settle(sub, first, first+n-1)
	return n, l.Ack(numbers[n-1]-l.base, n > 1)
}

func (l *lane) subscriptionOf(tag int) *subscription {
	return l.subscriptions[sort.Search(len(l.subscriptions), func(i int) bool { return l.subscriptions[i].lastTag >= tag })]
}

// settle records one command for a range of a subscription's tags, and returns how many of them were unsettled.
func (l *lane) settle(sub *subscription, first, last int) (n int) {
	for i := first - 1; i < last; i++ {
		if !l.settled[i] {
			l.settled[i] = true
			n++
		}
	}
	for l.settledThrough < len(l.settled) && l.settled[l.settledThrough] {
		l.settledThrough++
	}

	sub.unsettled -= n
	sub.unproven = true
	l.unproven++
	return n
}

func (l *lane) admitSlowAck() error {
	if l.slowAcks < maxSlowAcks {
		l.slowAcks++
		return nil
	}

	l.slowAcks = 1
	return l.AwaitAcks(maxSlowAcks)
}

// Sync returns once a lost connection can undo no acknowledgement so far.
func (s *Set) Sync() error {
	for _, l := range s.lanes {
		if l.unproven > 0 {
			if err := l.prove(s.kind); err != nil {
				return err
			}
		}
	}
	return nil
}

// prove is the barrier.
//
// A classic queue has an acknowledgement once the channel has handled it. A quorum queue answers basic.consume
// and basic.cancel only after the channel's outstanding commands. The channel then sends what it has kept, and a
// second such method waits for that. A new consumer would receive a message, so the barrier uses one that still has
// a message unsettled. A lane without such a consumer has sent its last commands, and those are too few to be kept
// in the channel.
func (l *lane) prove(kind Kind) (err error) {
	sub := l.smallest(func(sub *subscription) bool { return !sub.unproven })
	if sub == nil {
		sub = l.smallest(func(*subscription) bool { return true })
	}

	if kind == Classic || sub == nil {
		err = l.Ping()
	} else {
		err = l.awaitQueueTwice(sub)
	}
	if err != nil {
		return err
	}

	l.unproven = 0
	for _, sub := range l.subscriptions {
		sub.unproven = false
	}
	_, err = l.resubscribe()
	return err
}

// awaitQueueTwice subscribes and cancels sub, or the reverse if it is active.
func (l *lane) awaitQueueTwice(sub *subscription) (err error) {
	awaitedOnce := false
	if l.unproven <= maxCommands { // the channel has kept no acknowledgement, which would give credit later
		if awaitedOnce, err = l.resubscribe(); err != nil {
			return err
		}
	}

	methods := []func(string) error{l.Cancel, l.Subscribe}
	switch {
	case !sub.active:
		slices.Reverse(methods)
	case awaitedOnce:
		methods[0] = l.CancelNoWait
	}
	for _, send := range methods {
		if err := send(sub.tag); err != nil {
			return err
		}
	}
	return nil
}

// revivable reports whether the subscription would receive nothing if it were made again, because an unsettled
// message uses up its prefetch count of 1.
func (sub *subscription) revivable() bool { return sub.unsettled > 0 && sub.tag != "" }

// smallest returns the revivable and suitable subscription with the fewest messages, or nil.
func (l *lane) smallest(suitable func(*subscription) bool) (found *subscription) {
	for _, sub := range l.subscriptions {
		if sub.revivable() && suitable(sub) && (found == nil || sub.unsettled < found.unsettled) {
			found = sub
		}
	}
	return found
}

// Requeue returns the remaining deliveries to the queue in their order. The caller then closes the
// channels that are still open.
func (s *Set) Requeue() error {
	if err := s.Sync(); err != nil {
		return err
	}
	lanes := slices.DeleteFunc(slices.Clone(s.lanes), func(l *lane) bool { return l.settledThrough == len(l.settled) })
	if len(lanes) > 1 {
		// A lane that is wholly acknowledged has no barrier, so the queue may still count its consumers. Their
		// end would pass for that of the first lane's.
		lanes[0].awaitConsumers(s.Consumers())
	}

	for i, l := range lanes {
		var err error
		if i == len(lanes)-1 {
			err = l.release(s.kind)
		} else {
			err = l.releaseBefore(lanes[i+1], s.kind)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (l *lane) release(kind Kind) error {
	if kind != QuorumFreeNack {
		return l.Close()
	}
	if err := l.RequeueAll(); err != nil {
		return err
	}
	return l.Ping()
}

// releaseBefore releases l, and waits until the queue has its messages back, so that those of next cannot
// overtake them. The queue shows that by no longer counting the consumers of l.
func (l *lane) releaseBefore(next *lane, kind Kind) error {
	before, uncounted := next.Consumers()
	if err := l.release(kind); err != nil {
		return err
	}

	if uncounted == nil {
		next.awaitConsumers(before - l.consumers(kind))
	}
	return nil
}

// awaitConsumers waits until the queue counts at most so many, or cannot be counted.
func (l *lane) awaitConsumers(most int) {
	// Other clients' consumers can keep the count up. The queue has caught up long before this.
	const timeout = time.Second
	for start := time.Now(); time.Since(start) < timeout; time.Sleep(time.Millisecond) {
		if n, err := l.Consumers(); err != nil || n <= most {
			return
		}
	}
}
