package broker

import (
	"fmt"
	"time"

	"github.com/headerglass/headerglass/fieldtable/plural"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

const (
	// fruitless is how long a session that stores nothing must read to count as a success.
	fruitless = time.Minute
	// patienceBarren is how many losses in a row without progress it takes to say that the broker
	// fails at what it delivers.
	patienceBarren = 2

	minWaitBarren = 2 * time.Minute
	maxWaitBarren = 10 * time.Minute
	// firstWaitBarren is the first wait where it may have been the network.
	firstWaitBarren = 30 * time.Second
)

// unknownDepth is the depth of a queue that the user may not declare passively.
const unknownDepth = -1

// attempt is what there is to know about a session when it has ended.
type attempt struct {
	asked    bool      // it got as far as to subscribe
	consumed time.Time // when the broker answered basic.consume; zero: it never did
	stored   uint64    // messages stored before it
	acked    uint64    // messages acknowledged before it
	waiting  int       // messages in the queue when it began, or unknownDepth
	released release
	arrived  bool  // a delivery
	begun    bool  // a delivery, and be it in part
	single   bool  // no more than one message could be in flight at the end
	counts   bool  // the queue counts deliveries
	limit    int64 // how many it allows, see preflight.Queue

	spent bool // it has used up a delivery, for which it needed consent

	consumers int // others that reading would take messages from, when it began
	// refusalStands says that a message near its delivery limit keeps the queue from being read.
	refusalStands bool
}

// stuck notices that the broker fails while it delivers: it answers basic.consume, and then the
// channel or the connection ends before a message is stored, again and again. A broker does so at a
// message that it cannot convert, and then each attempt uses up a delivery on a queue that counts
// them.
type stuck struct {
	barren  int  // losses in a row without progress
	cut     int  // those of them that were the network's, on a queue that counts deliveries
	faulted bool // the broker has owned to a fault, in the last session with progress or since
	leftOut uint64
	last    int64 // offset of the last message left out

	recalled bool       // the history's record was read
	saved    stopRecord // as it is in the history
}

// verdict is what follows from the end of a session.
type verdict struct {
	progress bool // begin anew with the times between attempts
	e        *Error
	wait     time.Duration // before the next attempt; 0: as after any failure
}

// ended judges a session that ended with e.
func (c *Consumer) ended(a attempt, e *Error) verdict {
	v := verdict{e: e}
	// A broker that fails again may not get its reason out, or even consume-ok, and has counted the
	// delivery all the same. Where that uses a message up, such a loss is taken for the same fault.
	limited := a.counts && a.limit != preflight.NoLimit
	again := limited && c.stuck.faulted && a.asked && a.waiting != 0
	answered := !a.consumed.IsZero()
	if !answered && !again {
		return v
	}
	// A copy's queue is new, so nothing tells what has come into it.
	something := a.waiting != 0 || a.arrived || e.Kind == KindInternal || c.cfg.Mode == source.Copy
	// A broker that fails at a message closes before it has sent anything of it.
	network := !again && (e.cause == dial.ByNetwork || e.cause == dial.ByEither && a.begun)
	broken := e.broken() && something && !network
	// The broker's own fault with one message under way is the fault of the message behind it,
	// whatever was stored before.
	atOnce := (e.Kind == KindInternal || again) && a.single
	if c.counts.stored.Load() > a.stored && !(broken && atOnce) || answered && c.now().Sub(a.consumed) >= fruitless {
		c.stuck.barren, c.stuck.cut, c.stuck.faulted = 0, 0, false
		v.progress = true
	}
	if e.Kind == KindInternal { // so what looked like the network may have been the broker
		c.stuck.barren, c.stuck.cut, c.stuck.faulted = c.stuck.barren+c.stuck.cut, 0, true
	}
	if network && e.broken() && something && limited && !v.progress {
		if c.stuck.cut++; c.stuck.cut >= patienceForCuts(a) {
			v.e = c.cutOff(e)
		}
		return v
	}
	if !broken {
		return v
	}
	if a.counts || e.Kind == KindInternal {
		c.flow.caution(c.flow.most + 1) // neighbours are not counted, and the message can be told
	}
	if v.progress {
		if c.cfg.Mode == source.Peek && a.counts && e.Kind == KindInternal {
			v.e = c.undeliverable(e, true) // everything in the window has been counted once
		}
		return v
	}
	c.stuck.barren++
	if c.stuck.barren < patienceFor(a) {
		return v
	}
	v.e = c.undeliverable(e, a.counts)
	switch {
	case a.counts:
	case c.leaveOut(e):
	default:
		wait := minWaitBarren
		if e.cause == dial.ByEither {
			wait = firstWaitBarren
		}
		v.wait = min(wait<<min(c.stuck.barren-patienceBarren, 8), maxWaitBarren)
	}
	return v
}

// patienceFor is how many losses without progress are enough. A queue that counts drops a message
// that it delivers once more than its limit; two deliveries may have gone before.
func patienceFor(a attempt) int {
	if a.counts && a.limit > 0 && a.limit <= patienceBarren {
		return 1
	}
	return patienceBarren
}

// patienceForCuts is how often the network may take a connection before a message is stored. The
// queue counts a delivery of the message at its head each time.
func patienceForCuts(a attempt) int {
	const some, most = 3, 5
	if a.limit == preflight.UnknownLimit {
		return some
	}
	return int(min(max(a.limit/2, 1), most))
}

// cutOff says that the network takes each connection.
func (c *Consumer) cutOff(cause *Error) *Error {
	return &Error{Kind: KindLost, stops: true, Err: cause, Msg: fmt.Sprintf(
		"the connection was lost %s in a row before a message of %s could be stored (%s); "+
			"each attempt uses up a delivery, so reading has stopped",
		plural.Of(c.stuck.cut, "time"), c.target(), cause.Msg)}
}

// broken reports whether the channel or the connection ended without a reason that has nothing to
// do with what was delivered.
func (e *Error) broken() bool {
	switch e.Kind {
	case KindLost, KindInternal, KindProtocol, KindPrecondition:
		return true
	}
	return false
}

// leaveOut has a stream read on behind the message that cannot be delivered, and reports whether it
// does.
func (c *Consumer) leaveOut(e *Error) bool {
	// Where the connection merely ended, there may be no message at that offset yet.
	if c.cfg.Mode != source.Stream || e.Kind != KindInternal && e.Kind != KindProtocol {
		return false
	}
	next, resumes := c.delivered.stream.resumeAt()
	if !resumes {
		return false
	}
	c.stuck.leftOut++
	c.stuck.last = next
	c.delivered.stream.moveTo(next + 1)
	c.stuck.barren = 0
	c.status.leftOut(c.stuck.leftOut, c.stuck.last)
	return true
}

// undeliverable says that the broker fails at a message. final: reading on would harm the queue.
func (c *Consumer) undeliverable(cause *Error, final bool) *Error {
	where := "the first message of " + c.target()
	past := "take that message out with a client of the protocol it was published with, such as AMQP 1.0, " +
		"or move it with a policy that sets message-ttl and dead-letter-exchange"
	if c.cfg.Mode == source.Stream {
		where = fmt.Sprintf("the next message of %s", c.target())
		if next, resumes := c.delivered.stream.resumeAt(); resumes {
			where = fmt.Sprintf("the message at offset %d of %s", next, c.target())
		}
		past = c.cfg.Remedies.Offset
	}
	if c.cfg.Mode == source.Copy {
		where, past = "a message copied from "+c.target(), c.cfg.Remedies.Binding
	}
	if c.cfg.listsBindings() { // its bindings are not the user's to choose
		past = ""
	}
	then := ""
	if final {
		then = "; each attempt uses up a delivery, so reading has stopped"
	}
	if past != "" {
		then += "; to get past it, " + past
	}
	return &Error{Kind: KindUndeliverable, stops: final, Err: cause, Msg: fmt.Sprintf(
		"the broker fails while delivering %s, and its log says why (%s)%s", where, cause.Msg, then)}
}
