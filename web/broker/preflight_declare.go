package broker

import (
	"errors"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/declare"
	"github.com/headerglass/headerglass/web/broker/internal/preflight"
)

// AMQP has no way to ask for the properties of a queue or an exchange. But RabbitMQ refuses a
// declare that differs from what exists, and names the first difference. The declares in this file
// all carry an invalid argument, so they always fail and never create anything. Each needs the
// configure permission, closes its channel and leaves a line in the broker's log.

// askQueueByDeclare learns whether the queue is auto-delete, and whether its arguments make it a
// delay queue or delay its retries.
func (s *session) askQueueByDeclare(q *preflight.Queue) error {
	w := declare.NewWalk(s.conn, s.queue, q.Type)
	if q.Type == "quorum" {
		if !s.c.status.rabbitMQ(4, 3) || s.c.cfg.Mode != source.Peek {
			return nil
		}
		err := w.Learn("x-delayed-retry-type")
		if kind, _ := w.Values["x-delayed-retry-type"].(string); preflight.DelaysRetries(kind) {
			q.DelayedRetry, q.DelaysRequeue = yes, preflight.DelaysRequeue(kind)
		}
		return err
	}
	err := w.Learn("x-message-ttl")
	if err == nil && w.Set["x-message-ttl"] == yes {
		err = w.Learn("x-dead-letter-exchange")
	}
	q.AutoDelete = w.AutoDelete
	if w.Set["x-message-ttl"] == yes && w.Set["x-dead-letter-exchange"] == yes {
		q.Delays = yes
	}
	return err
}

// askExchangeByDeclare learns the type of the exchange, its auto-delete flag, and whether an argument gives it an
// alternate exchange. The broker compares the type, three flags, and then that argument.
func (s *session) askExchangeByDeclare(name string, x *preflight.Exchange) error {
	kind := amqp.ExchangeTopic
	flags := map[string]bool{"durable": true, "auto_delete": false, "internal": false}
	for range len(flags) + 2 {
		d, err := declare.ToFail(s.conn, func(ch *amqp.Channel) error {
			return ch.ExchangeDeclare(name, kind, flags["durable"], flags["auto_delete"], flags["internal"],
				false, amqp.Table{"alternate-exchange": int32(-1)})
		})
		if err != nil || d.Name == "" {
			return err
		}
		if d.Name == "type" {
			kind = strings.Trim(d.Current, "'") // an Erlang atom such as 'x-random' brings quotes of its own
			x.Type = kind
			if !preflight.StandardExchange(kind) { // a plugin may validate a declare in its own way
				return nil
			}
			continue
		}
		x.Type = kind
		flag, isFlag := flags[d.Name]
		if !isFlag {
			x.AutoDelete = answerOf(flags["auto_delete"])
			if d.Name == "alternate-exchange" && d.Set == yes && (d.Current != "" || d.CutOff) {
				x.Alternate = yes
			}
			return nil
		}
		flags[d.Name] = !flag
	}
	return nil
}

// permitted runs f on the session's channel and reports whether the user was allowed to. A refusal
// closes the channel, so it then opens another.
func (s *session) permitted(f func() error) (bool, *Error) {
	err := f()
	if err == nil {
		return true, nil
	}
	if !isReply(err, amqp.AccessRefused) {
		return false, s.explain(err)
	}
	return false, s.open()
}

// isReply reports whether err is a channel or connection error of the broker with this code.
func isReply(err error, code int) bool {
	e, ok := errors.AsType[*amqp.Error](err)
	return ok && e.Server && e.Code == code
}
