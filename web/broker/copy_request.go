package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
	"github.com/headerglass/headerglass/web/internal/routing"
)

// A page can ask the copy of an exchange for everything, or for keys. Every later check judges that request again, and
// while it does not pass, the copy has only what it would bind unasked. The temporary queue stays the same, and gains
// its new bindings before it loses the old ones, so a key that stays misses no message.

// copyRequests takes a page's requests to the copier, and the answers back.
type copyRequests struct {
	asking  sync.Mutex         // held by Widen, so that the second of a double click waits for the first
	waiting chan *askedRequest // has room for one
	wake    chan struct{}      // asks for a check now

	// These belong to the copier of the open connection, and between connections to Run.
	trying *askedRequest       // not answered yet
	chosen *source.CopyRequest // the last one that was bound
}

type askedRequest struct {
	source.CopyRequest
	answer chan error // has room for one
}

func newCopyRequests(chosen *source.CopyRequest) *copyRequests {
	return &copyRequests{waiting: make(chan *askedRequest, 1), wake: make(chan struct{}, 1), chosen: chosen}
}

// take has the next check try the request that waits, if one does.
func (r *copyRequests) take() {
	if r.trying != nil {
		return
	}
	select {
	case r.trying = <-r.waiting:
	default:
	}
}

// answer ends the request that is being tried, if there is one. After an error, the one before it applies again.
func (r *copyRequests) answer(err error) {
	if r.trying == nil {
		return
	}
	if err == nil {
		r.chosen = &r.trying.CopyRequest
	}
	r.trying.answer <- err
	r.trying = nil
}

// sleep reports true if a request waits, and false if due fires or ctx is done first.
func (r *copyRequests) sleep(ctx context.Context, due <-chan time.Time) (requested bool) {
	for len(r.waiting) == 0 {
		select {
		case <-ctx.Done():
			return false
		case <-due:
			return false
		case <-r.wake:
		}
	}
	return ctx.Err() == nil
}

// Widen takes the step of Status.CopyOffer on the copy of an exchange. It checks again, and returns once the
// bindings exist. Its error is a plain sentence.
func (c *Consumer) Widen(request source.CopyRequest) error {
	switch cfg := &c.initial; {
	case cfg.Mode != source.Copy || cfg.Exchange == "":
		return errors.New("this source copies no exchange")
	case !cfg.mayRoute() && slices.Equal(cfg.Bindings, request.Bindings()):
		return nil
	case !cfg.mayRoute():
		return fmt.Errorf("the binding keys for exchange %q are fixed since the start; restart headerglass with your key", cfg.Exchange)
	}
	if err := checkKeys(request.Keys); err != nil {
		return err
	}

	r := c.requests
	r.asking.Lock()
	defer r.asking.Unlock()
	asked := &askedRequest{CopyRequest: request, answer: make(chan error, 1)}
	r.waiting <- asked
	notify(r.wake)

	const timeout = 20 * time.Second
	select {
	case err := <-asked.answer:
		return err
	case <-time.After(timeout):
	}

	select {
	case <-r.waiting:
		return fmt.Errorf("the copy of exchange %q is not connected to the broker, so nothing has changed", c.initial.Exchange)
	default:
		return fmt.Errorf("the broker has not bound the copy of exchange %q yet; its page shows when it has", c.initial.Exchange)
	}
}

// grant returns the latest request that may be bound now, or nil.
func (k *copier) grant() *source.CopyRequest {
	r := k.s.c.requests
	switch {
	case r.trying != nil && k.refuse(&r.trying.CopyRequest) == nil:
		return &r.trying.CopyRequest
	case r.chosen != nil && k.refuse(r.chosen) == nil:
		return r.chosen
	}
	return nil
}

// refuse returns why a request may not be bound now, or nil.
func (k *copier) refuse(request *source.CopyRequest) error {
	x := k.exchange
	if x.Type == routing.Direct && len(request.Keys) == 0 {
		return fmt.Errorf("exchange %q is a direct exchange, which has no wildcard: enter at least one key", k.cfg.Exchange)
	}
	if x.Alternate == yes || x.AtLeastOnce.Answer == yes { // messages would be lost whenever a temporary subscriber leaves
		x.Keys = k.lastingKeys()
	}

	if checked := preflight.DecideRequest(k.cfg.Exchange, x, request, k.cfg.Accept, k.cfg.Remedies.forRisk); checked.Refusal != "" {
		return errors.New(checked.Refusal)
	}
	return nil
}

// lastingKeys returns those with which lasting queues are bound to the exchange.
func (k *copier) lastingKeys() (keys []string) {
	for _, b := range k.managed.Bindings {
		if b.Type == "queue" && k.managed.Topology.Routes().IsLasting(b.Destination) {
			keys = append(keys, b.Key)
		}
	}
	return keys
}

// judgeRequest is called before a new plan is bound, and answers a request that is not part of it.
func (k *copier) judgeRequest() {
	switch r := k.s.c.requests; {
	case r.trying == nil:
	case k.granted != &r.trying.CopyRequest:
		r.answer(k.refuse(&r.trying.CopyRequest))
	case slices.ContainsFunc(k.plan, k.lacks): // until a message is stored, the source has as good as just begun
		k.history.leftOut = k.s.c.counts.stored.Load() > 0
	}
}

// bindRequest is recheck for a copy that has no facts from the management API, so that only a request changes its plan.
func (k *copier) bindRequest(ctx context.Context) *Error {
	if k.s.c.requests.trying == nil {
		return nil
	}
	defer k.closeSide()

	k.planExchange()
	if e := k.check(); e != nil {
		return e
	}
	if e := k.bindPlan(ctx); e != nil {
		return e
	}
	return k.unbindRemoved(ctx, false)
}

// offer returns the step that would copy more, or nil. refused says that the copy binds nothing without one.
func (k *copier) offer(refused bool) *source.CopyOffer {
	if !k.cfg.mayRoute() || k.trouble != "" || slices.ContainsFunc(k.plan, isDenied) {
		return nil
	}

	offer := preflight.OfferCopy(k.cfg.Exchange, k.exchange, k.cfg.Accept, k.cfg.Remedies.forRisk)
	whole := !refused && (!k.facts.Routed || k.plan.MatchesAll())
	switch {
	case k.granted != nil:
		offer.Taken = true
		offer.Keys = k.granted.Bindings()
		offer.ByKey = offer.TakesKeys && k.exchange.Type != routing.Topic // an unknown type may have no wildcard either
		whole = !offer.TakesKeys || slices.Contains(offer.Keys, "#")
	case k.facts.Routed && offer.ByKey: // some may lead to their queues through other exchanges
		keys := slices.Clone(offer.Keys)
		for _, b := range k.plan.Usable() {
			keys = append(keys, b.Key)
		}
		slices.Sort(keys)
		offer.Keys = slices.Compact(keys)
	}

	if whole && !offer.ByKey {
		return nil
	}
	return offer
}
