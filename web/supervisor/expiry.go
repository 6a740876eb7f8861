package supervisor

import (
	"context"
	"errors"
	"time"
)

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
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	if m.spec.For > 0 {
		expiry := time.AfterFunc(m.spec.For, func() {
			m.expired.Store(true)
			cancel()
		})
		defer expiry.Stop()
	}
	return m.read(ctx)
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
		return errors.New("the source is busy; try again")
	}
}
