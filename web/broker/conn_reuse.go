package broker

import (
	"context"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// SharedConnection makes the consumers that have it in their Config read one after the other, on one connection for
// as long as the virtual host stays the same. With Config.Snapshot, the broker then holds the messages of one queue
// at a time. It is safe for concurrent use.
type SharedConnection struct {
	slot chan struct{} // has a token while a consumer reads

	mu    sync.Mutex
	idle  *connection // nil: none is open, or a consumer has it
	timer *time.Timer // closes idle

	idleTime time.Duration
}

// sharedIdleTime is how long a connection waits for its next consumer.
const sharedIdleTime = 2 * time.Second

// NewSharedConnection dials nothing yet.
func NewSharedConnection() *SharedConnection {
	return &SharedConnection{slot: make(chan struct{}, 1), idleTime: sharedIdleTime}
}

// Close closes the connection now, unless a consumer is using it. Later consumers open another.
func (sc *SharedConnection) Close() { sc.take().close() }

// acquire waits until no other consumer reads. It returns false if ctx is done first.
func (sc *SharedConnection) acquire(ctx context.Context) bool {
	select {
	case sc.slot <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

func (sc *SharedConnection) release() { <-sc.slot }

func (sc *SharedConnection) take() *connection {
	sc.mu.Lock()
	defer sc.mu.Unlock()
	idle := sc.idle
	if idle != nil {
		sc.idle = nil
		sc.timer.Stop()
	}
	return idle
}

// reuse returns the idle connection with its deliveries going to s, or nil if there is none to that address.
func (sc *SharedConnection) reuse(address string, s *sink) *connection {
	idle := sc.take()
	if idle == nil || idle.address != address || idle.conn.IsClosed() {
		idle.close()
		return nil
	}
	idle.sinks.set(s)
	return idle
}

func (sc *SharedConnection) keep(c *connection) {
	c.sinks.set(nil)
	sc.mu.Lock()
	defer sc.mu.Unlock()
	sc.idle, sc.timer = c, time.AfterFunc(sc.idleTime, sc.Close)
}

// connection is an open connection with the Tap under it.
type connection struct {
	conn      *amqp.Connection
	transport *transport
	// blocked is registered once: the library would wait for a listener whose session has ended.
	blocked chan amqp.Blocking
	// address is set if the connection is shared, and sinks if it serves several sessions.
	address string
	sinks   *sinkSwitch
	lease   *lease // nil unless other sessions use it at the same time

	// The rest is what one session leaves to the next.
	servesSeveral bool          // queues of an action
	spare         *amqp.Channel // has had no delivery, so its tags begin at 1; may be nil
	nodes         recentNodes
}

// close does nothing for nil.
func (c *connection) close() {
	if c != nil {
		_ = c.conn.CloseDeadline(time.Now().Add(DefaultCloseTimeout))
		c.transport.shut()
	}
}

// sinkSwitch is a wire.Sink that passes deliveries to the session that has the connection.
type sinkSwitch struct {
	mu   sync.Mutex // held during each call, so that the previous sink gets none after set has returned
	sink *sink
}

func (w *sinkSwitch) set(s *sink) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sink = s
}

func (w *sinkSwitch) pass(call func(*sink)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sink != nil {
		call(w.sink)
	}
}

func (w *sinkSwitch) Begin(d *wire.Delivery) { w.pass(func(s *sink) { s.Begin(d) }) }
func (w *sinkSwitch) End(channel uint16)     { w.pass(func(s *sink) { s.End(channel) }) }

func (w *sinkSwitch) Body(channel uint16, chunk []byte) {
	w.pass(func(s *sink) { s.Body(channel, chunk) })
}

func (w *sinkSwitch) Abort(channel uint16, goesOn bool) {
	w.pass(func(s *sink) { s.Abort(channel, goesOn) })
}

// ReadingWhole returns the configuration that reads one of many queues: whole, and requeued before the next is read.
// A stream is read from its start, on a connection of its own.
func (cfg *Config) ReadingWhole(q source.Queue, shared *SharedConnection) Config {
	one := *cfg
	one.Queue = q.Name
	if q.Type == "stream" {
		one.Mode, one.Offset = source.Stream, "first"
		return one
	}
	one.Mode = source.Peek
	one.Snapshot = true
	one.Shared = shared
	if one.Scan != ScanNever {
		one.Scan = ScanWhole
	}
	return one
}
