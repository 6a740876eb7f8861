package broker

import (
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action"
)

// heldWriter passes the deliveries of a holding on to the action. It numbers them across channels, since each
// channel's delivery tags begin at 1.
type heldWriter struct {
	to action.Writer
	// filled gets a token when the expected number of messages is held.
	filled chan struct{}
	// passing says that the delivery in progress goes to the action. It belongs to the connection's reader.
	passing bool

	mu         sync.Mutex
	count      int    // whole deliveries
	base       int    // those of them that came on earlier channels
	channel    uint16 // the latest; 0 before its first delivery
	expected   int
	closed     bool
	unexpected int // deliveries that no step has asked for
}

func newHeldWriter(to action.Writer) *heldWriter {
	return &heldWriter{to: to, filled: make(chan struct{}, 1)}
}

func (w *heldWriter) Begin(d *wire.Delivery, received time.Time) {
	w.mu.Lock()
	if w.channel == 0 {
		w.channel = d.Channel
	}
	numbered := *d
	numbered.DeliveryTag += uint64(w.base) // #nosec G115 -- a count
	// A wrong number would have the action acknowledge another message than the one that it has published.
	inTurn := d.Channel == w.channel && numbered.DeliveryTag == uint64(w.count+1) // #nosec G115 -- a count
	if w.passing = inTurn && !w.closed; !w.passing {
		w.unexpected++
	}
	w.mu.Unlock()
	if w.passing {
		w.to.Begin(&numbered, received)
	}
}

func (w *heldWriter) Body(chunk []byte) {
	if w.passing {
		w.to.Body(chunk)
	}
}

func (w *heldWriter) Abort() {
	if w.passing {
		w.to.Abort()
	}
}

func (w *heldWriter) Commit() (seq uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.passing || w.closed {
		w.Abort()
		return 0
	}
	w.count++
	if w.count == w.expected {
		notify(w.filled)
	}
	return w.to.Commit()
}

// expect announces n further deliveries, and returns how many are held so far.
func (w *heldWriter) expect(n int) (held int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.expected = w.count + n
	return w.count
}

func (w *heldWriter) held() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.count
}

func (w *heldWriter) nextChannel() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.base, w.channel = w.count, 0
}

// close keeps later deliveries from the action. They are requeued with the rest.
func (w *heldWriter) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = true
}

// reopen passes further deliveries to another writer.
func (w *heldWriter) reopen(to action.Writer) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.to, w.closed = to, false
}

func (w *heldWriter) strays() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.unexpected
}

// failure returns an error if a delivery has come out of turn.
func (w *heldWriter) failure() error {
	if w.strays() > 0 {
		return &Error{Kind: KindProtocol, Msg: "the broker has delivered a message out of turn"}
	}
	return nil
}
