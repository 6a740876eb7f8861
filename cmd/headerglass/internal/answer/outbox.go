package answer

import (
	"cmp"
	"errors"
	"io"
	"sync"
)

// outboxLimit is how far the reader of the output may fall behind, in bytes.
const outboxLimit = 256 << 20

var errOutputUnread = errors.New("the reader of the output is 256 MiB behind, so the queue is no longer followed")

// Outbox passes output on without waiting for its reader. While a queue is followed, a blocked pipe would
// otherwise stop the connection, and keep messages from the queue's consumers.
type Outbox struct {
	wake chan struct{}
	done chan struct{}

	mu      sync.Mutex
	waiting *Spool
	err     error // of passing on
}

// NewOutbox passes output on to w until Close. It calls failed when w takes no more.
func NewOutbox(w io.Writer, failed func()) *Outbox {
	o := &Outbox{wake: make(chan struct{}, 1), done: make(chan struct{}), waiting: new(Spool)}
	go func() {
		defer close(o.done)
		for range o.wake {
			if o.passOn(w) != nil {
				failed()
				return
			}
		}
	}()
	return o
}

func (o *Outbox) passOn(w io.Writer) error {
	o.mu.Lock()
	next := o.waiting
	o.waiting = new(Spool)
	o.mu.Unlock()

	err := next.Drain(w)

	o.mu.Lock()
	defer o.mu.Unlock()
	o.err = err
	return err
}

func (o *Outbox) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.err != nil || o.waiting.size > outboxLimit {
		return 0, cmp.Or(o.err, errOutputUnread)
	}

	select {
	case o.wake <- struct{}{}:
	default:
	}
	return o.waiting.Write(b)
}

// Close returns when everything is passed on. No Write may follow it.
func (o *Outbox) Close() error {
	close(o.wake)
	<-o.done
	o.waiting.discard()
	return o.err
}
