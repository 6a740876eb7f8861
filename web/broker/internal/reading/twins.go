package reading

// Route is how a message has reached the explorer.
type Route uint8

// The routes.
const (
	ByPass Route = iota
	ByCopy
	ByTrace
)

// Twins counts the messages that have one fingerprint.
//
// A message has no identity but its bytes, and a publisher may send the same bytes all day, so what looks familiar
// cannot simply be skipped. But each message is copied at most once, has one first delivery, and comes once in a
// pass. Each of those counts is therefore a lower bound, and the highest is how many messages to store.
type Twins struct {
	Stored, Copies, Firsts, InPass uint32
	// Unmarked is how many of Firsts may come as first deliveries once more.
	Unmarked uint32
}

// Add counts a delivery, and reports whether it proves one more message. first is false for a redelivery, and for a
// delivery that is also traced.
func (t *Twins) Add(route Route, first bool) (isNew bool) {
	switch {
	case route == ByCopy:
		t.Copies++
	case t.Unmarked > 0 && (first || route == ByTrace):
		t.Unmarked--
	case first:
		t.Firsts++
	}
	if route == ByPass {
		t.InPass++
	}

	isNew = max(t.Copies, t.Firsts, t.InPass, 1) > t.Stored
	if isNew {
		t.Stored++
	}
	return isNew
}

// Settle is called after a pass that had these messages, once the temporary queue has caught up. Neither a copy nor
// a first delivery of them is still to come.
func (t *Twins) Settle() {
	t.Copies = t.Stored
	t.Firsts = max(t.Firsts, t.InPass)
	t.Unmarked = 0
}

// DoubtMarks is called after a lost connection, when the queue had at most so many messages. The broker may have
// restarted, and RabbitMQ 4.3 then forgets which messages of a classic queue it has delivered.
func (t *Twins) DoubtMarks(inQueue uint32) {
	t.Unmarked = max(t.Unmarked, min(t.Firsts, inQueue))
}

// Delivered is called when the oldest n are known to have been delivered or to have left the queue, once the temporary
// queue has caught up. A copied message that was purged never had a first delivery, and without this the first
// delivery of a later twin would be taken for that one.
func (t *Twins) Delivered(n uint32) {
	t.Copies = max(t.Copies, n)
	t.Firsts = max(t.Firsts, n)
	t.Unmarked = 0
}

// DropOldest forgets one message, which must have been stored.
func (t *Twins) DropOldest() {
	t.Stored--
	t.Copies = max(t.Copies, 1) - 1
	t.Firsts = max(t.Firsts, 1) - 1
}
