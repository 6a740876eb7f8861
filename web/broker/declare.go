package broker

import (
	"errors"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// AMQP has no way to ask for the properties of a queue or an exchange. But RabbitMQ refuses a
// declare that differs from what exists, and names the first difference. The declares in this file
// all carry an invalid argument, so they always fail and never create anything. Each needs the
// configure permission, closes its channel and leaves a line in the broker's log.

// difference is the first property in which a declare differs from what exists.
type difference struct {
	name    string
	set     answer // whether the property has a value; unknown if the reply ends before it says so
	current string // that value; empty if the reply is cut off
	kind    string // its AMQP type, which the reply names only if the declare lacked the property
	cutOff  bool   // the reply did not fit into 255 bytes
	// accepted is set instead of all that if the broker found no difference.
	accepted bool
}

// declareToFail runs declare on a channel of its own. It returns the zero difference if the broker
// refuses for another reason, such as a missing permission.
func declareToFail(conn *amqp.Connection, declare func(*amqp.Channel) error) (difference, error) {
	ch, err := openRegistered(conn)
	if errors.Is(err, amqp.ErrChannelMax) {
		return difference{}, nil
	}
	if err != nil {
		return difference{}, err
	}
	err = declare(ch)
	if e, ok := errors.AsType[*amqp.Error](err); ok && e.Server && !conn.IsClosed() {
		return differenceIn(e), nil
	}
	if err != nil {
		return difference{}, err
	}
	return difference{accepted: true}, ch.Close()
}

// differenceIn parses "inequivalent arg 'NAME' for …: received … but current is CURRENT", where
// CURRENT is "none", "'V'" or "the value 'V' of type 'T'".
func differenceIn(e *amqp.Error) (d difference) {
	rest, found := strings.CutPrefix(e.Reason, "PRECONDITION_FAILED - inequivalent arg '")
	if !found {
		return d
	}
	d.name, _, _ = strings.Cut(rest, "'")
	const marker, typeMarker = " but current is ", "' of type '"
	at := strings.LastIndex(rest, marker)
	if at < 0 {
		d.cutOff = true
		return d
	}
	current := rest[at+len(marker):]
	if current == "none" {
		d.set = no
		return d
	}
	quoted, typed := strings.CutPrefix(current, "the value ")
	if strings.HasPrefix(quoted, "'") {
		d.set = yes
	}
	if d.set != yes || len(quoted) < 2 || !strings.HasSuffix(quoted, "'") {
		d.cutOff = true
		return d
	}
	d.current = quoted[1 : len(quoted)-1]
	if at := strings.LastIndex(d.current, typeMarker); typed && at >= 0 {
		d.current, d.kind = d.current[:at], d.current[at+len(typeMarker):]
	}
	return d
}

// askQueueByDeclare learns whether the queue is auto-delete, and whether its arguments make it a
// delay queue or delay its retries.
func (s *session) askQueueByDeclare(q *queueFacts) error {
	w := newArgumentWalk(s.conn, s.queue, q.Type)
	if q.Type == "quorum" {
		if !s.c.status.rabbitMQ(4, 3) || s.c.cfg.Mode != source.Peek {
			return nil
		}
		err := w.learn("x-delayed-retry-type")
		if kind, _ := w.values["x-delayed-retry-type"].(string); delaysRetries(kind) {
			q.DelayedRetry, q.DelaysRequeue = yes, delaysRequeue(kind)
		}
		return err
	}
	err := w.learn("x-message-ttl")
	if err == nil && w.set["x-message-ttl"] == yes {
		err = w.learn("x-dead-letter-exchange")
	}
	q.AutoDelete = w.autoDelete
	if w.set["x-message-ttl"] == yes && w.set["x-dead-letter-exchange"] == yes {
		q.Delays = yes
	}
	return err
}

// askExchangeByDeclare learns the type of the exchange, its auto-delete flag, and whether an argument gives it an
// alternate exchange. The broker compares the type, three flags, and then that argument.
func (s *session) askExchangeByDeclare(x *exchangeFacts) error {
	kind := amqp.ExchangeTopic
	flags := map[string]bool{"durable": true, "auto_delete": false, "internal": false}
	for range len(flags) + 2 {
		d, err := declareToFail(s.conn, func(ch *amqp.Channel) error {
			return ch.ExchangeDeclare(s.c.cfg.Exchange, kind, flags["durable"], flags["auto_delete"], flags["internal"],
				false, amqp.Table{"alternate-exchange": int32(-1)})
		})
		if err != nil || d.name == "" {
			return err
		}
		if d.name == "type" {
			kind = strings.Trim(d.current, "'") // an Erlang atom such as 'x-random' brings quotes of its own
			x.Type = kind
			if !standardExchange(kind) { // a plugin may validate a declare in its own way
				return nil
			}
			continue
		}
		x.Type = kind
		flag, isFlag := flags[d.name]
		if !isFlag {
			x.AutoDelete = answerOf(flags["auto_delete"])
			if d.name == "alternate-exchange" && d.set == yes && (d.current != "" || d.cutOff) {
				x.Alternate = yes
			}
			return nil
		}
		flags[d.name] = !flag
	}
	return nil
}

func standardExchange(kind string) bool {
	switch kind {
	case amqp.ExchangeDirect, amqp.ExchangeFanout, amqp.ExchangeTopic, amqp.ExchangeHeaders:
		return true
	}
	return false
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
