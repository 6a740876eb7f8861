package broker

import (
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// exchangeFacts is what is known about an exchange and the queue that copies it.
type exchangeFacts struct {
	Type      string   // "": not known
	Alternate answer   // it has an alternate exchange, by argument or policy
	Keys      []string // that queues are known to be bound with, sorted
	// CopyDeadLetters is whether the copy's queue dead-letters what it drops.
	CopyDeadLetters answer
}

// discardExchange is the dead-letter exchange of the copy's queue. The argument overrides any
// policy, and no client can create an exchange of this name, so dropped copies go nowhere. A user
// who may bind an amq.gen-… queue usually has the write permission that naming it needs.
const discardExchange = "amq.gen-headerglass-discard"

// gatherExchange learns the facts about the exchange, and declares the copy's queue, which is
// bounded and ends with this connection. The queue gets no message until bindCopy.
func (s *session) gatherExchange() *Error {
	cfg, x := &s.c.cfg, &s.facts.exchange
	s.facts.name, s.facts.bindings = cfg.Exchange, cfg.Bindings
	s.facts.queue = queueFacts{Type: "classic", DeliveryLimit: noLimit}
	*x = s.managed.exchangeFacts(cfg.Exchange, s.broker())
	if _, e := s.permitted(func() error {
		return s.ch.ExchangeDeclarePassive(cfg.Exchange, "", false, false, false, false, nil)
	}); e != nil {
		return e
	}
	args := boundedQueue(s.broker(), cfg)
	declare := func() error {
		q, err := s.ch.QueueDeclare("", false, true, true, false, args)
		s.queue = q.Name
		return err
	}
	if s.broker().Product == source.RabbitMQ {
		if x.Type == "" {
			if err := s.askExchangeByDeclare(x); err != nil {
				return s.explain(err)
			}
		}
		args["x-dead-letter-exchange"] = discardExchange
		if discards, e := s.permitted(declare); discards || e != nil {
			x.CopyDeadLetters = no
			return e
		}
		delete(args, "x-dead-letter-exchange")
	}
	if err := declare(); err != nil {
		return s.explain(err)
	}
	x.CopyDeadLetters = s.managed.policySets("dead-letter-exchange", s.queue, "classic")
	return nil
}

// bindCopy binds the copy's queue to the exchange.
func (s *session) bindCopy() *Error {
	for _, key := range s.c.cfg.Bindings {
		if err := s.ch.QueueBind(s.queue, key, s.c.cfg.Exchange, false, nil); err != nil {
			return s.explain(err)
		}
	}
	return nil
}

// boundedQueue are the arguments of a queue that drops its oldest messages beyond the copy's
// bounds. Qpid refuses arguments that it does not know, and has names of its own for these.
func boundedQueue(b source.Broker, cfg *Config) amqp.Table {
	if b.Product == source.BrokerJ {
		return amqp.Table{
			"qpid.max_count": cfg.CopyMaxLength, "qpid.max_size": cfg.CopyMaxBytes, "qpid.policy_type": "ring",
		}
	}
	return amqp.Table{
		"x-max-length": cfg.CopyMaxLength, "x-max-length-bytes": cfg.CopyMaxBytes, "x-overflow": "drop-head",
	}
}
