package broker

import "sync"

// readyWatch notices messages that leave a queue beside a reader's own basic.get. Without the management API, that is
// the only sign of another such reader on another machine. An expiry looks the same.
//
// A later rise undoes nothing: it may be arrivals, or the messages of only one of two other readers.
//
// It is safe for concurrent use. Counts must be given in the order in which the queue has answered.
type readyWatch struct {
	mu    sync.Mutex
	ready int
	taken bool
}

// restart begins a read of a queue that has so many messages ready, or at least so many.
func (w *readyWatch) restart(ready int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ready = ready
	w.taken = false
}

// counted takes the answer to a passive declare, or 0 for a basic.get-empty.
func (w *readyWatch) counted(ready int) { w.add(ready, 0) }

// fetched takes the message count of a basic.get-ok.
func (w *readyWatch) fetched(ready int) { w.add(ready, 1) }

func (w *readyWatch) add(ready, own int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.taken = w.taken || ready < w.ready-own
	w.ready = ready
}

// othersTook reports whether the count has fallen by more than the reader's own gets.
func (w *readyWatch) othersTook() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.taken
}
