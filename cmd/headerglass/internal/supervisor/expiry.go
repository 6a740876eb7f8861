package supervisor

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/sources"
)

// expiryCheck is how often a source asks whether a page still shows it.
const expiryCheck = time.Second

// readUntilDone reads for Spec.For at a time. A source at a broker then waits to be resumed.
func (m *member) readUntilDone(ctx context.Context) error {
	for {
		err := m.readOnce(ctx)
		if err != nil || !m.expired.Load() || m.consumer == nil {
			return err
		}

		select {
		case <-ctx.Done():
			return nil
		case resumed := <-m.resume:
			m.consumer.Reset()
			m.expired.Store(false)
			close(resumed)
		}
	}
}

func (m *member) readOnce(ctx context.Context) error {
	var timer sync.WaitGroup
	defer timer.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	if m.spec.For > 0 {
		timer.Go(func() {
			if m.awaitExpiry(ctx) {
				s := m.Status()
				m.gaveUp.Store(s.State == source.Stopped || s.Refused())
				m.expired.Store(true)
				cancel()
			}
		})
	}
	return m.read(ctx)
}

// awaitExpiry returns true when the source's time has run out, and false if ctx is done first.
//
// An open page keeps a source reading only where that costs the application nothing. Holding and sampling do cost
// something, so each ends Spec.For after it began, even under the user's eyes. A copy that changes routing ends
// soon after its last page, whatever Spec.For is.
func (m *member) awaitExpiry(ctx context.Context) bool {
	limit := m.spec.For
	began := time.Now()
	holding := spell{since: began}
	sampling := spell{since: began}
	for sleep(ctx, min(expiryCheck, limit)) {
		now := time.Now()
		s := m.Status()

		unshown := min(now.Sub(began), now.Sub(m.shownUntil()))
		if s.Copying != nil && s.Copying.ChangesRouting && unshown >= sources.PageGrace {
			return true
		}
		if !m.spec.whileShown && now.Sub(began) >= limit {
			return true
		}

		if sampling.lasts(now, s.Sampling != nil) >= limit {
			_ = m.Peek(source.StopSampling) // the next check tries again
		}

		// A hold requeues now and then, and loses its messages with the connection. It is over only when it is released.
		holds := s.Following == nil && s.Mode == source.Peek && !s.Released && (s.Held > 0 || holding.on)
		if holding.lasts(now, holds) >= limit || unshown >= limit {
			return true
		}
	}
	return false
}

// spell measures for how long something has been so without a break.
type spell struct {
	on    bool
	since time.Time // the last check at which it was not so, which errs toward ending it early
}

func (s *spell) lasts(now time.Time, on bool) time.Duration {
	s.on = on
	if !on {
		s.since = now
	}
	return now.Sub(s.since)
}

// sleep returns false if ctx is done first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// lookOn is the consumer's LookOn, and also resumes a source whose time has run out.
func (m *member) lookOn() error {
	if !m.expired.Load() {
		return m.consumer.LookOn()
	}

	resumed := make(chan struct{})
	select {
	case m.resume <- resumed:
		<-resumed
		return nil
	case <-time.After(time.Second):
		return errors.New("the queue is busy; try again")
	}
}

// widen is the consumer's Widen, and first resumes a copy whose time has run out.
func (m *member) widen(request source.CopyRequest) error {
	if m.expired.Load() && copiesExchange(m.spec.Broker) {
		_ = m.lookOn() // it fails if a double click has resumed the copy already
	}
	return m.consumer.Widen(request)
}
