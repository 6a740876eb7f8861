package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
)

// watch repeats the preflight check and follows the bindings until end is called. It does nothing for nil.
func (k *copier) watch(ctx context.Context) {
	if k == nil || (k.s.c.api() == nil && !k.cfg.seeks() && !k.cfg.mayRoute()) {
		return
	}
	requests := k.s.c.requests
	requests.answer(nil) // the session has begun with it

	var watching sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	k.stopWatching = func() {
		cancel()
		watching.Wait()
	}

	watching.Go(func() {
		watch := k.s.c.host.api.Watch(k.s.c.subject(k.s.queue))
		defer watch.Close()
		for k.cfg.mayRoute() && k.s.c.api() == nil && ctx.Err() == nil {
			if requests.sleep(ctx, time.After(time.Second)) {
				requests.take()
				if !k.conclude(ctx, k.bindRequest(ctx)) {
					return
				}
			}
		}

		var probe existenceProbe
		for snapshot := watch.Next(ctx, requests.wake); snapshot != nil; snapshot = watch.Next(ctx, requests.wake) {
			requests.take()
			e := k.checkPartition(ctx, snapshot.Nodes())
			if e == nil {
				e = k.recheck(ctx, snapshot, &probe)
			}
			if e == nil {
				e = k.checkThrottling(snapshot.Stats(k.s.queue))
			}
			if !k.conclude(ctx, e) {
				return
			}
			k.s.c.learnQuotas(ctx, limitsEvery)
		}
	})
}

// conclude publishes the result of a check, and reports whether the copy goes on. If it does not, Run answers a request.
func (k *copier) conclude(ctx context.Context, e *Error) bool {
	if e != nil {
		k.s.sink.stop(e)
		return false
	}

	k.report()
	switch requests := k.s.c.requests; {
	case ctx.Err() != nil: // binding may have been cut short
		return false
	case k.trouble != "":
		requests.answer(errors.New(k.trouble))
	default:
		requests.answer(nil)
	}
	return true
}

func (k *copier) recheck(ctx context.Context, snapshot *management.Snapshot, probe *existenceProbe) *Error {
	defer k.closeSide()
	c := k.s.c
	m := snapshot.Facts(c.subject(""))
	switch {
	case m.Err != nil:
		return k.recheckFailed(ctx, m.Err, probe)
	case m.Policies == nil && k.managed.Policies != nil, m.Bindings == nil && k.managed.Bindings != nil:
		return k.recheckFailed(ctx, errors.New("the management API no longer lists bindings and policies"), probe)
	}

	c.status.managementFailed(nil)
	k.trouble = ""
	*probe = existenceProbe{}
	if k.s.transport.raw.Rescoped() { // the new token may allow them
		k.plan = slices.DeleteFunc(k.plan, isDenied)
	}
	couldDivert := k.mayDivert()
	k.learn(m)
	if k.relearnCluster(ctx) {
		return &Error{Kind: kindRestart}
	}
	if e := k.check(); e != nil {
		e.Kind = KindQueueType
		e.Msg = fmt.Sprintf("The copy was unbound: the following risk arose %s. %s", k.window(), e.Msg)
		return e
	}

	// Binding comes first, so that an auto-delete exchange is never left without a binding in between.
	if snapshot.At.After(k.boundAt) {
		k.forgetLostBindings(snapshot.Bindings(k.s.queue))
	}
	k.restoreExchanges(snapshot.Bindings(k.s.queue))
	failure := k.bindPlan(ctx)
	if e := k.unbindRemoved(ctx, couldDivert); e != nil {
		return e
	}

	if !k.suspendedAt.IsZero() {
		c.status.gapSince(k.suspendedAt)
		k.suspendedAt = time.Time{}
	}
	k.checkedAt = snapshot.At
	k.countDropped(snapshot.Stats(k.s.queue))
	return failure
}

// unbindRemoved drops the bindings that the copied queue no longer has.
func (k *copier) unbindRemoved(ctx context.Context, couldDivert bool) *Error {
	removed, e := k.unbindExcept(ctx, k.wanted())
	if removed > 0 && couldDivert {
		loser := fmt.Sprintf("Exchange %q", k.cfg.Exchange)
		if k.cfg.copiesQueue() {
			loser = fmt.Sprintf("Queue %q", k.cfg.Queue)
		}
		k.history.diverted = fmt.Sprintf("%s lost a binding %s. In that time the copy may have taken messages "+
			"from an alternate exchange, or dead letters that would have waited for a route.", loser, k.window())
	}
	return e
}

// window names the time since the last check that passed.
func (k *copier) window() string {
	const layout = "15:04:05 MST"
	return fmt.Sprintf("between %s and %s", k.checkedAt.UTC().Format(layout), k.s.c.now().UTC().Format(layout))
}

// mayDivert reports whether the copy is harmless only while an application's binding exists.
func (k *copier) mayDivert() bool {
	x := k.facts.Exchange
	if k.cfg.copiesQueue() || k.facts.Routed {
		return x.Alternate != no || x.AtLeastOnce.Answer != no
	}
	return (x.Alternate == yes && !slices.Contains(k.cfg.Accept, source.RiskAlternate)) ||
		(x.AtLeastOnce.Answer == yes && !slices.Contains(k.cfg.Accept, source.RiskAtLeastOnce))
}

// recheckFailed deals with a deleted queue or exchange, and with a management API that does not answer.
func (k *copier) recheckFailed(ctx context.Context, err error, probe *existenceProbe) (e *Error) {
	c := k.s.c
	if k.managed.Err != nil { // it has never answered, and the preflight check has warned of what is unknown
		return k.bindRequest(ctx)
	}

	_, deleted := errors.AsType[management.NotListedError](err)
	if !deleted {
		c.status.managementFailed(err)
	}
	if _, stray := errors.AsType[management.StrayNotFoundError](err); stray {
		deleted = probe.deleted(k)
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

// existenceProbe asks over AMQP whether what is copied still exists, while the management API's 404 proves nothing.
type existenceProbe struct {
	// refusal ends the asking until the API answers again, because each is an error in the broker's log.
	refusal *amqp.Error
}

func (p *existenceProbe) deleted(k *copier) bool {
	// Without a channel to spare, a refusal would end the copy, which cannot begin again without the API.
	if p.refusal == nil && !k.s.c.host.channels.Scarce() {
		p.refusal, _ = errors.AsType[*amqp.Error](k.onSideChannel(k.s.declareCopied))
	}
	return p.refusal != nil && saysNoQueue(p.refusal)
}

// declareCopied declares the copied queue or exchange passively.
func (s *session) declareCopied(ch *amqp.Channel) error {
	if cfg := &s.c.cfg; !cfg.copiesQueue() {
		return declareExchangePassive(ch, cfg.Exchange)
	}
	_, err := declarePassive(ch, s.c.cfg.Queue)
	return err
}

func declareExchangePassive(ch *amqp.Channel, name string) error {
	return ch.ExchangeDeclarePassive(name, "", false, false, false, false, nil)
}
