package broker

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/stamps"
)

// streamOffsetKey is the header that RabbitMQ adds to deliveries from a stream.
const streamOffsetKey = "x-stream-offset"

// store keeps the deliveries of one connection. The methods are called as those of wire.Sink are,
// on the connection's reader goroutine, for one delivery at a time; what is dealt with is told to
// sink.dealt.
type store interface {
	begin(d *wire.Delivery, now time.Time)
	body(chunk []byte)
	// end: the delivery is whole.
	end(tag uint64, redelivered bool)
	// abort forgets the delivery in progress.
	abort()
	// finish is called after the last delivery. When it returns, all that has ended is dealt with,
	// or refused.
	finish()
}

// sink takes the deliveries of one connection, hands them to a store, and counts what is dealt with
// and what the broker was told of it. The methods of wire.Sink run on the connection's reader
// goroutine.
type sink struct {
	store  store
	now    func() time.Time
	counts *counters

	// The delivery in progress.
	open        bool
	probed      bool // for the probe, which settles it itself
	redelivered bool
	tag         uint64

	// received counts the bytes of content headers and bodies as they arrive. Timeouts take it for progress.
	received atomic.Uint64
	// lastSize is the body size of the latest delivery.
	lastSize atomic.Uint64
	// lastRedelivered is the flag of the latest delivery.
	lastRedelivered atomic.Bool
	// begun says that a part of a delivery has arrived.
	begun atomic.Bool
	// earlierTags is added to each delivery's tag, since those of a new channel begin at 1.
	earlierTags atomic.Uint64
	// count asks the observer to count the queue, after so many deliveries unless that is 0.
	count      chan struct{}
	countEvery uint64
	// arrived is the tag of the last delivery that arrived whole.
	arrived atomic.Uint64
	// stored is the tag of the last delivery that is dealt with: stored, or known to be. All before
	// it are, too.
	stored atomic.Uint64
	// firstAt is when the first delivery of this subscription arrived, in Unix nanoseconds; 0: none
	// yet.
	firstAt atomic.Int64
	// batch deliveries at most are left to pile up before wake gets a token; the first one gives a
	// token, too.
	batch   atomic.Uint64
	settled atomic.Uint64 // tag up to which the broker was told
	// attempted is the tag up to which it may have been told.
	attempted atomic.Uint64
	wake      chan struct{}
	// halt gets the first reason not to go on.
	halt chan *Error
	// guard judges the x-delivery-count of a message; nil: any will do.
	guard atomic.Pointer[func(count int64) *Error]
	// checksFirst is taken by the next delivery, which has it as checking.
	checksFirst atomic.Pointer[firstCheck]
	checking    *firstCheck
	// recount sees the deliveries that guard judges; nil: peek does not read again by itself.
	recount *recount
	// holds reports what is wrong with the disk that acknowledged messages are on; nil: they are in
	// memory.
	holds func() *Error
	flow  *flow
	// elastic is as in flow.
	elastic atomic.Bool
	aside   asides
	// withheld is set when what was delivered must not be acknowledged but given back.
	withheld atomic.Bool
	// looks counts the looks that ran their course.
	looks atomic.Uint32
	// brokenOff is what to say when the broker ends a message early.
	brokenOff *Error
	probe     streamProbe

	traces *traceUnwrapper // nil unless it reads the private queue of a queue
	// countsFirst says that a delivery without the redelivered flag is a message's first, and is not traced too.
	countsFirst bool
	// headCount is the x-delivery-count of the first delivery.
	headCount atomic.Int64
	expiry    *expiry // nil: nothing depends on it
	ready     readyWatch
}

func newSink(c *Consumer) *sink {
	s := &sink{
		now: c.now, counts: &c.counts, flow: c.flow,
		count: c.scan.wake, countEvery: c.cfg.countEvery(),
		wake: make(chan struct{}, 1), halt: make(chan *Error, 1),
		brokenOff: &Error{
			Kind: KindLost,
			Msg: fmt.Sprintf(
				"the broker aborted a message from %s and continued with others: it and all later messages stay unacked",
				c.target(),
			),
		},
	}
	s.batch.Store(uint64(max(c.cfg.Prefetch/4, 1)))
	if c.cfg.Mode == source.Peek && !c.cfg.readsOnce() {
		s.recount = c.recount
	}
	var kept skippingStore
	if c.cfg.History != nil {
		kept = newRecorder(c, s)
	} else {
		kept = newMemoryStore(c, s)
	}
	s.store = kept
	if c.cfg.AllTraffic {
		s.store = &traceDeduplicator{skippingStore: kept}
	}
	if c.cfg.copiesQueue() {
		s.traces = &traceUnwrapper{key: traceKey(c.cfg.Queue), tag: []byte(archive.TraceConsumerTag)}
		s.countsFirst = true
	}
	if c.follower != nil || c.cfg.sharesWith != nil {
		s.expiry = c.expiry
		if c.cfg.History == nil { // the recorder locks for each batch
			s.store = &lockedStore{store: s.store, mu: c.delivered.storing}
		}
	}
	return s
}

// endLook says that everything was given back after a look that ran its course. The reader takes it
// up with the next delivery.
func (s *sink) endLook() {
	s.firstAt.Store(0)
	s.looks.Add(1)
}

// nextChannel says that deliveries come on a new channel from now on. It is only for peek, which settles none by its tag.
func (s *sink) nextChannel() { s.earlierTags.Store(s.arrived.Load()) }

// held is how many deliveries the broker waits for.
func (s *sink) held() uint64 {
	settled := s.settled.Load()
	return s.arrived.Load() - settled + uint64(len(s.aside.upTo(settled)))
}

// unsettled is how many deliveries are dealt with and not yet acknowledged.
func (s *sink) unsettled() uint64 {
	settled := s.settled.Load()
	return s.stored.Load() - settled
}

func (s *sink) stop(e *Error) {
	select {
	case s.halt <- e:
	default:
	}
}

// failure takes the reason not to go on, or returns nil.
func (s *sink) failure() *Error {
	select {
	case e := <-s.halt:
		return e
	default:
		return nil
	}
}

// refuse has the session end and give back everything that is not dealt with.
func (s *sink) refuse(e *Error) {
	s.withheld.Store(true)
	s.stop(e)
}

// dealt says that everything up to this delivery tag is stored, or known to be.
func (s *sink) dealt(tag uint64) {
	// End may not have returned yet, and whoever sees a delivery as stored must also see it as arrived. Peek would
	// otherwise take its first step's consumer for another client's. If the swap fails, End has got there first.
	if arrived := s.arrived.Load(); arrived < tag {
		s.arrived.CompareAndSwap(arrived, tag)
	}

	s.stored.Store(tag)
	if n := s.unsettled(); n == 1 || n >= s.batch.Load() {
		s.rouse()
	}
}

func (s *sink) rouse() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Begin implements wire.Sink.
func (s *sink) Begin(d *wire.Delivery) {
	s.received.Add(uint64(len(d.Header)))
	if s.probed = string(d.ConsumerTag) == probeTag; s.probed {
		s.probe.begin(d)
		return
	}
	if s.elastic.Load() {
		s.flow.arrivedAt(s.now(), len(d.Header)+asCount(d.BodySize))
	}
	if d.Method == wire.GetOk {
		s.ready.fetched(int(d.MessageCount))
	}
	d = s.traces.unwrap(d)
	s.lastSize.Store(d.BodySize)
	s.lastRedelivered.Store(d.Redelivered)
	now := s.now()
	if s.expiry != nil {
		s.expiry.noteDelivery(d)
	}
	s.open, s.tag, s.redelivered = true, s.earlierTags.Load()+d.DeliveryTag, d.Redelivered
	first := s.firstAt.Load() == 0
	if first {
		s.firstAt.Store(now.UnixNano())
		s.begun.Store(true)
		count, _ := headerInt(d, stamps.DeliveryCount)
		s.headCount.Store(count)
	}
	if s.recount != nil && s.guard.Load() != nil {
		s.recount.observe(d, now, first)
	}
	s.judge(d)
	if s.checking = s.checksFirst.Swap(nil); s.checking != nil {
		s.checking.begin(d, now)
	}
	s.store.begin(d, now)
}

// judge looks at how often a queue that counts deliveries has given the message back.
func (s *sink) judge(d *wire.Delivery) {
	guard := s.guard.Load()
	// On a first delivery the header is a publisher's or a forwarder's, not this queue's count.
	if guard == nil || !d.Redelivered {
		return
	}
	count, counted := headerInt(d, stamps.DeliveryCount)
	if _, acquired := headerInt(d, stamps.AcquiredCount); counted || acquired {
		if e := (*guard)(count); e != nil {
			s.stop(e)
		}
	}
}

// Body implements wire.Sink.
func (s *sink) Body(_ uint16, chunk []byte) {
	s.received.Add(uint64(len(chunk)))
	if s.probed {
		s.probe.body(chunk)
		return
	}
	if s.checking != nil {
		s.checking.writer.Body(chunk)
	}
	s.store.body(chunk)
}

// End implements wire.Sink.
func (s *sink) End(uint16) {
	if s.probed {
		s.probe.end()
		return
	}
	defer s.arrived.Store(s.tag)
	if s.countEvery > 0 && s.tag%s.countEvery == 0 {
		notify(s.count)
	}
	s.endCheck()
	if s.withheld.Load() {
		s.drop()
		return
	}
	s.open = false
	s.store.end(s.tag, s.redelivered)
}

// endCheck judges a first message before it is stored, which would let the next step begin.
func (s *sink) endCheck() {
	check := s.checking
	s.checking = nil
	if check == nil {
		return
	}

	switch e := check.end(); {
	case e == nil:
	case check.withholds:
		s.refuse(e)
	default:
		s.stop(e)
	}
}

// Abort implements wire.Sink. A delivery that was cut off by the channel's or the connection's end
// comes again. Where the channel goes on, acknowledging what follows would acknowledge what was cut
// off, too.
func (s *sink) Abort(_ uint16, goesOn bool) {
	s.drop()
	if goesOn {
		s.refuse(s.brokenOff)
	}
}

// drop forgets the delivery in progress.
func (s *sink) drop() {
	if s.open {
		s.store.abort()
	}
	s.open = false
}

// headerInt reads an integer from the top level of a delivery's header table, without decoding
// anything else.
func headerInt(d *wire.Delivery, key string) (int64, bool) {
	table, ok := wire.ViewContentHeader(d.Header).HeaderTable()
	if !ok {
		return 0, false
	}
	v, ok := fieldtable.View(table, fieldtable.Lenient()).Get(key)
	if !ok {
		return 0, false
	}
	return v.Int64()
}
