package broker

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// adapter lets a long-running source follow chooseMethod as a queue's consumers come and go.
//
// A session of the source either holds messages (peek.go) or runs beside the consumers (beside.go), and ends with
// kindChangeover when the other kind is due. The copy is a second Consumer with a connection of its own (sidecopy.go),
// which stores into the same archive (sharedstore.go).
type adapter struct {
	c      *Consumer
	choice readChoice

	// Requests of the user, which the session takes up within consumerPoll.
	sampleWanted, copyAccepted, countAccepted, suspended atomic.Bool
	sampling                                             sync.Mutex // held during a sample

	// These belong to Run.
	runContext context.Context // ends the copy, which outlives sessions
	onRequest  string          // why the queue is not read again by itself, as a note; empty if it may be
	schedule   sampleSchedule
	copyRetry  copyRetry
	blindSince time.Time // since when arrivals have gone to a consumer unseen; zero if none have
	unpeeked   *int      // how many messages the peek before a changeover left unread; nil if there was none

	mu     sync.Mutex // taken before tracker.mu
	copy   *sideCopy  // nil unless a copy runs; only Run writes it
	gaps   []source.Gap
	beside besideStatus
}

// kindChangeover ends a session in good order, so that the next one chooses its method again.
const kindChangeover source.ErrorKind = "changeover"

func changeover(why string) *Error { return &Error{Kind: kindChangeover, Msg: why} }

// newAdapted returns a Consumer that has an adapter if it reads one queue for long.
func newAdapted(cfg Config) (*Consumer, error) {
	choice := chosePeek
	switch {
	case cfg.copiesQueue() && cfg.Writer == nil && !cfg.Adaptive:
		// The queue itself is the main Consumer's, which samples it on request.
		checked := cfg
		if err := checked.complete(); err != nil {
			return nil, configError(err)
		}
		choice = choseCopy
		cfg.Mode = source.Peek
		cfg.Snapshot = false
	case cfg.Adaptive:
		choice = choseDefault
	}

	c, err := newConsumer(cfg)
	if err != nil || c.cfg.Mode != source.Peek || c.cfg.Snapshot {
		return c, err
	}
	c.adapter = &adapter{c: c, choice: choice}
	return c, nil
}

// adaptive reports whether the source changes between holding and copying. a may be nil.
func (a *adapter) adaptive() bool { return a != nil && a.choice == choseDefault }

// runsBeside decides, once the facts are gathered, whether the session leaves the messages to the queue's consumers.
func (s *session) runsBeside() bool {
	a := s.c.adapter
	if a == nil || !s.checked || s.browses() {
		return false
	}
	if s.facts.consumers > 0 || s.managed.queue != nil {
		s.learnTTL()
	}
	method := chooseMethod(a.choice, s.facts.consumers, s.c.expiry.seen())
	if method != byHolding || a.onRequest != "" || a.suspended.Load() {
		return true
	}

	a.blindSince = time.Time{}
	a.unpeeked = nil
	a.forgetGaps()
	s.c.delivered.adoptCopied()
	return false
}

// afterSession reports whether the next session follows at once. It stops the copy.
func (a *adapter) afterSession(ctx context.Context, e *Error) (again bool) {
	switch {
	case ctx.Err() != nil, e == nil:
	case e.Kind == kindChangeover:
		a.c.status.changingOver(e.Msg)
		a.stopCopy()
		a.publish(besideStatus{})
		return true
	case e.Kind == KindLocked && a.adaptive() && a.copyExclusive(ctx):
		return true
	case a.copy != nil:
		a.blindSince = a.c.now()
	}
	a.stopCopy()
	a.publish(besideStatus{})
	return false
}

// copyExclusive copies a queue that only its own connection may read or count, until the copy ends. It reports
// false if there can be no copy.
func (a *adapter) copyExclusive(ctx context.Context) bool {
	a.seekManagement(ctx)
	if !a.startCopy(ctx) {
		return false
	}
	a.publish(besideStatus{notes: []string{"The queue is exclusive to its consumer, so the messages in it cannot be read."}})
	a.showCopy()
	<-a.copy.done
	a.stopCopy()
	return true
}

// runCopy is Run for an explicit copy, which needs no permission on the queue until somebody asks for a sample.
func (a *adapter) runCopy(ctx context.Context) error {
	if err := a.launchCopy(); err != nil {
		return err
	}
	running := a.copy
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		<-running.done
		cancel()
	}()

	a.publish(besideStatus{sampleOffered: true})
	for pause(ctx, consumerPoll) {
		if !a.sampleWanted.Load() {
			continue
		}
		status := besideStatus{sampleOffered: true}
		if _, e := a.c.session(ctx); e != nil {
			status.notes = []string{"The queue could not be sampled: " + e.Msg}
		}
		a.sampleWanted.Store(false)
		a.publish(status)
	}
	<-running.done
	return running.err
}

// pause reports false if ctx is done before the time has passed.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// request takes the actions that concern a source beside its queue's consumers. a may be nil.
func (a *adapter) request(action source.PeekAction) (taken bool, err error) {
	var offer besideStatus
	if a != nil {
		a.mu.Lock()
		defer a.mu.Unlock()
		offer = a.beside
	}

	switch {
	case action == source.TakeSample && offer.sampleOffered:
		a.sampleWanted.Store(true)
	case action == source.TakeSample:
		return true, errors.New("the queue cannot be sampled now")
	case action == source.AcceptCopy && offer.sampling != nil && offer.sampling.CopyQuestion != "":
		a.copyAccepted.Store(true)
	case action == source.AcceptCopy:
		return true, errors.New("there is nothing to accept")
	case action == source.AcceptCount && offer.asking:
		a.countAccepted.Store(true)
		a.beside.asking = false
	default:
		return false, nil
	}
	return true, nil
}

// Suspend, while on, keeps a source from sampling its queue and from changing between peek and copy. An action
// needs that: its own consumers would pass for an application's. It returns when no sample is held.
func (c *Consumer) Suspend(on bool) {
	c.status.lend(on)
	a := c.adapter
	if a == nil {
		return
	}
	a.suspended.Store(on)
	if on {
		a.sampling.Lock()
		defer a.sampling.Unlock()
	}
}

// accept adds risks to those that the user has accepted.
func (c *Consumer) accept(risks ...source.Risk) { c.cfg.Accept = slices.Concat(c.cfg.Accept, risks) }

// adaptPreflight turns the check of a peek into that of what an Adaptive source would do beside so many consumers.
func adaptPreflight(ctx context.Context, cfg Config, peek source.Preflight, consumers int) source.Preflight {
	if chooseMethod(choseDefault, consumers, false) == byHolding {
		return peek
	}
	if cfg.ManagementURL == "" && cfg.SeekManagement {
		cfg.ManagementURL, _ = FindManagement(ctx, cfg) // without it, the copy's check fails
	}

	cfg.Mode = source.Copy
	result, err := Preflight(ctx, cfg)
	result.Copies = err == nil && result.Verdict != source.Refuse
	if !result.Copies {
		result = peek
	}
	result.Consumers = consumers
	return result
}
