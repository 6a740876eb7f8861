package broker

import (
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// besideStatus is what a source adds to its status while it runs beside the queue's consumers.
type besideStatus struct {
	active        bool // a session counts the queue
	sampling      *source.Sampling
	sampleOffered bool
	asking        bool   // for source.AcceptCount
	unread        uint64 // ready messages that neither the copy nor a sample has shown
	notes         []string
}

func (a *adapter) publish(s besideStatus) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, note := range s.notes {
		if !slices.Contains(a.beside.notes, note) {
			a.c.cfg.Logger.Warn(note, "queue", a.c.cfg.Queue)
		}
	}
	a.beside = s
}

// status joins the status of the queue's reader with that of its copy.
func (a *adapter) status() source.Status {
	a.mu.Lock()
	defer a.mu.Unlock()

	s := a.c.status.snapshot()
	switch {
	case a.copy != nil && a.copy.shown:
		s = a.withCopy(s)
	case a.choice == choseCopy: // before Run
		s.Mode = source.Copy
	}
	s.Adaptive = a.adaptive()
	s.Gaps = slices.Concat(a.gaps, s.Gaps)

	s.Notes = slices.Concat(a.beside.notes, s.Notes)
	s.Sampling = a.beside.sampling
	s.Scan.SampleOffered = a.beside.sampleOffered && s.State.Ready()
	s.Scan.Asking = s.Scan.Asking || a.beside.asking
	if a.beside.active && a.choice != choseCopy {
		s.Unread = a.beside.unread
	}
	return s
}

// withCopy returns the copy's status, with the counts of the queue that is copied. The caller holds mu.
func (a *adapter) withCopy(queue source.Status) source.Status {
	s := a.copy.consumer.Status()
	s.Stored += queue.Stored
	s.Known += queue.Known
	s.GivenBack += queue.GivenBack
	if a.beside.asking { // the question quotes it
		s.Preflight = queue.Preflight
		s.DeliveryLimit = queue.DeliveryLimit
	}
	if a.choice == choseCopy {
		return s
	}

	// The private queue's deliveries would read as messages that were withheld or removed.
	s.Held = 0
	s.Acknowledged = 0
	s.Unread = 0

	s.Reconnects = queue.Reconnects
	s.QueueType = queue.QueueType
	s.Policy = queue.Policy
	s.ObservedAt = queue.ObservedAt
	s.Consumers = queue.Consumers
	s.Ready = queue.Ready
	s.Depth = queue.Depth
	s.Left = queue.Left
	return s
}

// changingOver notes that a session has ended for another method of reading, which is no reconnect.
func (t *tracker) changingOver(why string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.enter(source.Connecting)
	t.succeeds = 0
	t.elsewhereNote = ""
	t.waits = false
	t.log.Info(why, "queue", t.s.Queue)
}

// beside is consuming for a session that holds nothing. The log already says whether it copies or samples.
func (t *tracker) beside() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.succeeds > 0 {
		t.s.Reconnects++
	}
	t.succeeds++

	t.enter(source.Consuming)
	t.read.at = time.Time{}
	t.s.Blocked = ""
	t.s.Error = ""
	t.s.Kind = ""
	t.s.Attempts = 0
}
