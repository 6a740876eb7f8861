package supervisor

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/action"
	"github.com/headerglass/headerglass/web/broker"
)

// Desk returns a desk for actions on the queues that are peeked at.
func (s *Supervisor) Desk(journal string) *action.Desk {
	return &action.Desk{Journal: journal, Borrow: s.borrow, Left: s.markTaken}
}

// Sender returns the virtual host that a source reads, with that source's login. The caller closes it.
func (s *Supervisor) Sender(name string) (action.Sender, error) {
	m := s.member(name)
	if m == nil || m.spec.Broker == nil {
		return nil, errors.New("the message was not read from a broker that is open here")
	}

	cfg := *m.spec.Broker
	cfg.Shared = nil
	cfg.Logger = m.log
	cfg.Version = s.cfg.Version
	cfg.Name = "headerglass send"
	router, err := routerForPage(cfg)
	if err != nil {
		return nil, err
	}
	return router, nil
}

func (s *Supervisor) markTaken(of *archive.Archive, seqs []uint64) {
	for _, m := range s.all() {
		if m.Archive == of && m.consumer != nil {
			m.consumer.MarkTaken(seqs)
		}
	}
}

// borrow has a source requeue what it holds, so that an action can receive it.
func (s *Supervisor) borrow(ctx context.Context, name string, consents func() bool) (_ action.Broker, queue string, giveBack func(), err error) {
	m := s.member(name)
	if m == nil {
		return nil, "", nil, errors.New("the queue is not open any more; open it, and try again")
	}
	if m.spec.Broker == nil || m.spec.Broker.Mode != source.Peek {
		return nil, "", nil, errors.New("actions need a source that reads a queue and requeues its messages")
	}
	before := m.Status()
	cfg := *m.spec.Broker
	cfg.ModeConsents = cfg.ModeConsents || (!cfg.Adaptive && !cfg.Snapshot) // --mode peek
	cfg.Prompt = &broker.Prompt{Ask: func(context.Context, string, string) bool { return consents() }}
	cfg.Remedies.Consent = "plan again with your consent"
	cfg.OnDeliveryCount = m.consumer.NoteDeliveryCount
	cfg.Shared = nil
	cfg.Logger = m.log
	cfg.Version = s.cfg.Version
	cfg.Name = "headerglass action"
	cfg.Hold = 0
	cfg.Scan = broker.ScanWhole
	for _, f := range before.Preflight.Findings { // also what was accepted on the page
		if f.Accepted {
			cfg.Accept = append(slices.Clip(cfg.Accept), f.Risk)
		}
	}
	giveBack = func() {
		s.borrowed.Delete(name)
		m.consumer.Suspend(false)
		// Reading again marks what has left the queue.
		if after := m.Status(); after.Released && !after.Deleted && !after.RefreshCounts {
			_ = m.lookOn()
		}
	}
	router, err := routerForPage(cfg)
	if err != nil {
		return nil, "", nil, err
	}
	s.borrowed.Store(name, true)
	m.consumer.Suspend(true)
	s.changes.Close() // the user may have few connections
	return router, cfg.Queue, giveBack, awaitRelease(ctx, m)
}

func awaitRelease(ctx context.Context, m *member) error {
	timeout := time.After(time.Minute)
	for {
		status := m.Status()
		holdsNothing := status.Following != nil // Suspend has waited for its pass
		if holdsNothing || status.Released || status.Scan.Asking || status.Refused() || status.State == source.Stopped || status.State == source.Ended {
			return nil
		}
		_ = m.Peek(source.Yield)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timeout:
			return errors.New("the explorer could not requeue the messages that it holds")
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// journalInputs returns a source for each action of a journal, or for the one that dir is.
func journalInputs(dir string) (specs []Spec, err error) {
	files, err := action.Originals(dir)
	for _, id := range slices.Sorted(maps.Keys(files)) {
		specs = append(specs, Spec{Name: id, Files: []string{files[id]}})
	}
	return specs, err
}

// routerForPage does not pass on the explorer's consent to loss, which is that of a drain.
func routerForPage(cfg broker.Config) (*broker.Router, error) {
	cfg.Accept = source.RiskLoss.RemovedFrom(cfg.Accept)
	return broker.NewRouter(cfg)
}
