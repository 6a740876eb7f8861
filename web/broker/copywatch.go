package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// A copy notices a change within 10 seconds, even if the management API hangs.
const (
	recheckEvery   = 4 * time.Second
	recheckTimeout = 5 * time.Second
)

// watch repeats the preflight check and follows the bindings until end is called. It does nothing for nil.
func (k *copier) watch(ctx context.Context) {
	if k == nil || k.s.c.management == nil {
		return
	}

	var watching sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	k.stopWatching = func() {
		cancel()
		watching.Wait()
	}

	watching.Go(func() {
		ticker := time.NewTicker(recheckEvery)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-k.wake:
			case <-ticker.C:
			}

			if e := k.recheck(ctx); e != nil {
				k.s.sink.stop(e)
				return
			}
			k.report()
		}
	})
}

func (k *copier) recheck(ctx context.Context) *Error {
	c := k.s.c
	asking, cancel := context.WithTimeout(ctx, recheckTimeout)
	defer cancel()

	began := c.now()
	m, err := c.askAboutCopy(asking, k.managed)
	switch {
	case ctx.Err() != nil:
		return nil
	case err != nil:
		return k.recheckFailed(ctx, err)
	}

	c.status.managementFailed("")
	k.trouble = ""
	couldDivert := k.mayDivert()
	k.learn(m)
	if e := k.check(); e != nil {
		e.Kind = KindQueueType
		e.Msg = fmt.Sprintf("The copy was unbound: the following risk arose %s. %s", k.window(), e.Msg)
		return e
	}

	// Binding comes first, so that an auto-delete exchange is never left without a binding in between.
	k.forgetLostBindings(asking)
	failure := k.bindPlan(ctx)
	if e := k.unbindRemoved(ctx, couldDivert); e != nil {
		return e
	}

	if !k.suspendedAt.IsZero() {
		c.status.gapSince(k.suspendedAt)
		k.suspendedAt = time.Time{}
	}
	k.checkedAt = began
	k.askTracing(asking)
	k.countDropped(asking)
	return failure
}

// unbindRemoved drops the bindings that the copied queue no longer has.
func (k *copier) unbindRemoved(ctx context.Context, couldDivert bool) *Error {
	removed, e := k.unbindExcept(ctx, k.wanted())
	if removed > 0 && couldDivert {
		k.history.diverted = fmt.Sprintf("Queue %q lost a binding %s. In that time the copy may have taken messages "+
			"from an alternate exchange, or dead letters that would have waited for a route.", k.cfg.Queue, k.window())
	}
	return e
}

// window names the time since the last check that passed.
func (k *copier) window() string {
	const layout = "15:04:05 MST"
	return fmt.Sprintf("between %s and %s", k.checkedAt.Format(layout), k.s.c.now().Format(layout))
}

// mayDivert reports whether the copy is harmless only while an application's binding exists.
func (k *copier) mayDivert() bool {
	x := k.facts.Exchange
	if k.cfg.copiesQueue() {
		return x.Alternate != no || x.AtLeastOnce.Answer != no
	}
	return (x.Alternate == yes && !slices.Contains(k.cfg.Accept, source.RiskAlternate)) ||
		(x.AtLeastOnce.Answer == yes && !slices.Contains(k.cfg.Accept, source.RiskAtLeastOnce))
}

// recheckFailed deals with a deleted queue or exchange, and with a management API that does not answer.
func (k *copier) recheckFailed(ctx context.Context, err error) (e *Error) {
	c := k.s.c
	if k.managed.Err != nil { // it has never answered, and the preflight check has warned of what is unknown
		return nil
	}

	_, deleted := errors.AsType[management.NotListedError](err)
	if !deleted {
		c.status.managementFailed(c.dialer.Mask(err.Error()))
	}

	switch {
	case deleted:
		k.plan = nil
		k.trouble = fmt.Sprintf("The management API no longer lists %s. The copy is unbound until it is declared again.", c.target())
		e = k.unbindRemoved(ctx, k.cfg.copiesQueue() && k.mayDivert())
	case k.mayDivert():
		k.trouble = "The copy is unbound until the management API answers again: it could take messages from others unnoticed."
		_, e = k.unbindExcept(ctx, nil)
	default:
		k.trouble = "The management API does not answer, so the copy keeps its bindings and cannot follow changes."
		return nil
	}

	if k.suspendedAt.IsZero() {
		k.suspendedAt = c.now()
	}
	return e
}
