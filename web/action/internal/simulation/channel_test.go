package simulation

import "slices"

// softLimit is how many commands a channel has outstanding at a quorum queue before it keeps further ones.
const softLimit = 32

// modelChannel implements unacked.Channel. An acknowledgement passes three places on its way to the queue, and
// the end of the connection loses it in two of them.
type modelChannel struct {
	conn       *modelConnection
	deliveries []modelDelivery // by tag, from 1
	active     map[string]bool // by consumer tag

	socket  []func() // written, and not yet read by the broker; lost
	kept    []func() // beyond the soft limit; lost
	pending []func() // with the queue, which has not applied them yet
	ended   bool
}

type modelDelivery struct {
	stored
	consumer string
	settled  bool
}

func (ch *modelChannel) deliver(consumer string, messages []stored, active bool) {
	for _, s := range messages {
		ch.deliveries = append(ch.deliveries, modelDelivery{stored: s, consumer: consumer})
	}
	ch.active[consumer] = active
}

func (ch *modelChannel) holds(consumer string) bool {
	return slices.ContainsFunc(ch.deliveries, func(d modelDelivery) bool { return d.consumer == consumer && !d.settled })
}

func (ch *modelChannel) consumers() (n int) {
	for consumer, active := range ch.active {
		if active || (ch.conn.quorum && ch.holds(consumer)) {
			n++
		}
	}
	return n
}

func (ch *modelChannel) send(command func()) error {
	ch.conn.p.operate()
	if ch.ended {
		return errConnectionLost
	}
	ch.socket = append(ch.socket, command)
	if ch.conn.random.IntN(20) == 0 {
		ch.receive()
	}
	return nil
}

// receive is the channel reading its socket.
func (ch *modelChannel) receive() {
	if ch.conn.stalled {
		return
	}
	n := len(ch.socket)
	if ch.conn.quorum {
		n = min(n, max(softLimit-len(ch.pending), 0))
	}
	ch.pending = append(ch.pending, ch.socket[:n]...)
	ch.kept = append(ch.kept, ch.socket[n:]...)
	ch.socket = nil
	if !ch.conn.quorum {
		ch.apply()
	}
}

// apply is the queue catching up, after which the channel sends what it has kept.
func (ch *modelChannel) apply() {
	commands := ch.pending
	ch.pending, ch.kept = ch.kept, nil
	for _, command := range commands {
		command()
	}
}

func (ch *modelChannel) roundTrip() error {
	ch.conn.p.operate()
	if ch.ended || ch.conn.stalled {
		return errConnectionLost
	}
	ch.receive()
	return nil
}

func (ch *modelChannel) end() {
	if ch.ended {
		return
	}
	ch.ended = true
	ch.socket = nil
	ch.kept = nil
	clear := func() {
		ch.requeue(ch.deliveries)
		ch.active = nil
	}
	ch.pending = append(ch.pending, clear)
	if !ch.conn.quorum {
		ch.apply()
	}
}

func (ch *modelChannel) requeue(deliveries []modelDelivery) {
	var unsettled []stored
	for i, d := range deliveries {
		if !d.settled {
			unsettled, deliveries[i].settled = append(unsettled, d.stored), true
		}
	}
	ch.conn.requeue(unsettled)
}

func (ch *modelChannel) Ack(tag uint64, multiple bool) error {
	first := tag
	if multiple {
		first = 1
	}
	return ch.send(func() {
		ch.mustHold(tag)
		for i := first - 1; i < tag; i++ {
			d := &ch.deliveries[i]
			if ch.active[d.consumer] {
				panic("an acknowledgement lets an active consumer receive more")
			}
			if !d.settled {
				d.settled, ch.conn.unsynced = true, append(ch.conn.unsynced, d.stored)
			}
		}
	})
}

func (ch *modelChannel) mustHold(tag uint64) {
	if ch.deliveries[tag-1].settled {
		panic("unknown delivery tag")
	}
}

func (ch *modelChannel) RequeueAll() error { return ch.send(func() { ch.requeue(ch.deliveries) }) }

func (ch *modelChannel) RequeueThrough(tag uint64, _ int) error {
	return ch.send(func() {
		ch.mustHold(tag)
		if slices.ContainsFunc(ch.deliveries[:tag], func(d modelDelivery) bool { return !d.settled && ch.active[d.consumer] }) {
			panic("a nack lets an active consumer receive more")
		}
		ch.requeue(ch.deliveries[:tag])
	})
}

func (ch *modelChannel) Ping() error { return ch.roundTrip() }

func (ch *modelChannel) AwaitAcks(int) error { return ch.roundTrip() }

func (ch *modelChannel) Subscribe(consumer string) error { return ch.setActive(consumer, true) }

func (ch *modelChannel) Cancel(consumer string) error { return ch.setActive(consumer, false) }

// CancelNoWait is no barrier: the next method reaches the channel before it can send what it has kept.
func (ch *modelChannel) CancelNoWait(consumer string) error {
	ch.conn.p.operate()
	if ch.ended {
		return errConnectionLost
	}
	ch.active[consumer] = false
	return nil
}

// setActive waits for the queue, as basic.consume and basic.cancel do.
func (ch *modelChannel) setActive(consumer string, active bool) error {
	if err := ch.roundTrip(); err != nil {
		return err
	}
	ch.apply() // what the channel has kept is applied by the next call, while the consumer is active
	ch.active[consumer] = active
	if active && !ch.holds(consumer) {
		panic("a subscription has room for a message that nobody asked for")
	}
	return nil
}

func (ch *modelChannel) Consumers() (int, error) {
	if err := ch.roundTrip(); err != nil {
		return 0, err
	}
	return ch.conn.consumers(), nil
}

func (ch *modelChannel) Close() error {
	err := ch.roundTrip()
	if err == nil {
		ch.end()
	}
	return err
}
