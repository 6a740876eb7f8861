package broker

import (
	"context"
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

// Somebody who opens the page before starting the application expects it to notice at once. An attempt to read costs a
// connection and several requests, so attempts keep their growing intervals. In between, one question tells whether
// the name exists: to the management API, which logs nothing, or else a passive declare on a connection that is kept.
const (
	askMissingEvery = 2 * time.Second
	askMissingFor   = 5 * time.Minute
)

// saysMissing reports whether the queue or exchange does not exist, as opposed to a queue whose node is down.
func (e *Error) saysMissing() bool {
	reply, overAMQP := errors.AsType[*amqp.Error](e.Err)
	return e.Kind == KindNotFound && (!overAMQP || saysNoQueue(reply))
}

// nameWatch asks for a missing queue or exchange, and for an exchange with the queue's name. It belongs to Run.
type nameWatch struct {
	c *Consumer
	s *session // has only a connection; nil while there is none

	apiFails  bool
	offeredAt time.Time // when the exchange was last described; zero while there is none
}

// await returns at the time of the next attempt, or earlier if the name has appeared or a page has a request.
func (w *nameWatch) await(ctx context.Context, next time.Time) {
	c := w.c
	defer w.disconnect()
	w.apiFails = false

	// A Shared connection serves one source at a time, and a follower asks for its own queue.
	since := c.status.missingSince()
	watches := !since.IsZero() && c.cfg.Shared == nil && !c.cfg.traceSuffices
	for watches {
		w.offerExchange(ctx, since)
		due := c.now().Add(askMissingEvery)
		if due.After(next) || due.Sub(since) > askMissingFor {
			break
		}

		c.status.asksAgain(due)
		if c.requests.sleep(ctx, time.After(askMissingEvery)) || ctx.Err() != nil || w.sourceExists(ctx) != no {
			return
		}
	}

	c.status.asksAgain(next)
	w.disconnect()
	c.requests.sleep(ctx, time.After(next.Sub(c.now())))
}

func (w *nameWatch) sourceExists(ctx context.Context) answer {
	if cfg := &w.c.cfg; cfg.Mode == source.Copy && !cfg.copiesQueue() {
		return w.exchangeExists(ctx, cfg.Exchange)
	}
	return w.exists(ctx, "queues", w.c.cfg.Queue, func(ch *amqp.Channel) error {
		_, err := declarePassive(ch, w.c.cfg.Queue)
		return err
	})
}

func (w *nameWatch) exchangeExists(ctx context.Context, name string) answer {
	return w.exists(ctx, "exchanges", name, func(ch *amqp.Channel) error { return declareExchangePassive(ch, name) })
}

// exists asks the management API for a name in one of its lists, or else calls declare.
func (w *nameWatch) exists(ctx context.Context, list, name string, declare func(*amqp.Channel) error) answer {
	if api := w.c.api(); api != nil && !w.apiFails {
		if listed := api.Exists(ctx, list, name); listed != unknown {
			return listed
		}
		w.apiFails = true
	}

	e := w.overAMQP(ctx, func(s *session) error {
		ch, err := channels.Open(s.conn)
		if err != nil {
			return err
		}
		defer func() { _ = ch.Close() }() // a refusal has closed it already
		return declare(ch)
	})
	switch {
	case e == nil:
		return yes
	case e.saysMissing():
		return no
	}
	return unknown
}

func (w *nameWatch) overAMQP(ctx context.Context, ask func(*session) error) *Error {
	if w.s == nil {
		s := &session{c: w.c, sink: &sink{}} // it subscribes to nothing
		var e *Error
		if s.connection, e = w.c.connect(ctx, s.sink); e != nil {
			return e
		}
		w.s = s
	}
	return w.s.within(ctx, w.c.dialer.Timeout(), func() *Error {
		if err := ask(w.s); err != nil {
			return w.s.explain(err)
		}
		return nil
	})
}

func (w *nameWatch) disconnect() {
	switch {
	case w.s == nil:
		return
	case w.s.lease != nil:
		w.s.lease.end()
	default:
		w.s.close()
	}
	w.s = nil
}

// offerExchange keeps the first step of an exchange with the queue's name in the status. It binds and declares nothing.
func (w *nameWatch) offerExchange(ctx context.Context, missingSince time.Time) {
	c := w.c
	name := c.cfg.Queue
	if !c.cfg.Asks || name == "" || preflight.FedByBroker(name) {
		return
	}
	switch w.exchangeExists(ctx, name) {
	case no:
		w.offeredAt = time.Time{}
		c.status.offering(nil)
		return
	case unknown: // the click checks again
		return
	}

	// Over AMQP, a description leaves several errors in the broker's log, and has only what cannot change.
	hasAPI := c.api() != nil && !w.apiFails
	if w.offeredAt.After(missingSince) && (!hasAPI || c.now().Sub(w.offeredAt) < management.PollEvery) {
		return
	}
	x, described := w.describeExchange(ctx, name, hasAPI)
	if !described {
		return
	}

	offer := preflight.OfferCopy(name, x, c.cfg.Accept, c.cfg.Remedies.forRisk)
	for i, f := range offer.Findings { // the exchange becomes a source of its own, which may lack this one's flags
		if f.Accepted && preflight.ClickAccepts(f) {
			offer.Findings[i] = source.Finding{Risk: f.Risk, Verdict: source.Refuse, Text: f.Text}
		}
	}
	w.offeredAt = c.now()
	c.status.offering(offer)
}

func (w *nameWatch) describeExchange(ctx context.Context, name string, hasAPI bool) (x preflight.Exchange, described bool) {
	var m management.Facts
	if hasAPI {
		subject := management.Subject{Exchange: name}
		m = w.c.host.api.Ask(ctx, subject).Facts(subject)
	}
	broker := w.c.status.snapshot().Broker()
	x = m.ExchangeFacts(name, "", broker)
	x.CopyDeadLetters = no // only declaring the temporary queue tells, and the click checks that
	if x.Type != "" || broker.Product != source.RabbitMQ {
		return x, true
	}

	e := w.overAMQP(ctx, func(s *session) error { return s.askExchangeByDeclare(name, &x) })
	return x, e == nil
}

// missingSince returns the zero time unless the queue or exchange is missing.
func (t *tracker) missingSince() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.missingAt
}

// noteMissing is called before a failure replaces the last one. It needs mu.
func (t *tracker) noteMissing(e *Error) {
	switch {
	case !e.saysMissing():
		t.missingAt = time.Time{}
	case t.missingAt.IsZero() || t.s.Kind != KindNotFound:
		t.missingAt = t.c.now()
		t.offer = nil
	}
}

func (t *tracker) asksAgain(at time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.s.NextAttempt = at
}

func (t *tracker) offering(offer *source.CopyOffer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.offer = offer
}

// describeOffer leaves out an offer whose reason has gone. It needs mu.
func (t *tracker) describeOffer(s *source.Status) {
	s.Missing = s.Kind == KindNotFound && !t.missingAt.IsZero()
	refused := s.Error != "" && s.Error == s.Preflight.Refusal
	copies := t.c.initial.mayRoute() && (s.State.Ready() || s.State == source.AwaitingConsent || refused)
	if s.Missing || copies {
		s.CopyOffer = t.offer
	}
}
