package broker

import (
	"errors"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

// AMQP has no way to ask for the properties of a queue or an exchange. But RabbitMQ refuses a
// declare that differs from what exists, and names the first difference. The declares in this file
// all carry an invalid argument, so they always fail and never create anything. Each needs the
// configure permission, closes its channel and leaves a line in the broker's log.

// difference is the first property in which a declare differs from what exists.
type difference struct {
	name    string
	current string // empty if there is none, or if the reply was cut off at 255 bytes
}

// declareToFail runs declare on a channel of its own. It returns the zero difference if the broker
// refuses for another reason, such as a missing permission.
func (s *session) declareToFail(declare func(*amqp.Channel) error) (difference, error) {
	ch, err := s.conn.Channel()
	if errors.Is(err, amqp.ErrChannelMax) {
		return difference{}, nil
	}
	if err != nil {
		return difference{}, err
	}
	err = declare(ch)
	if e, ok := errors.AsType[*amqp.Error](err); ok && e.Server && !s.conn.IsClosed() {
		return differenceIn(e), nil
	}
	if err != nil {
		return difference{}, err
	}
	return difference{}, ch.Close()
}

// differenceIn parses "inequivalent arg 'NAME' for …: received … but current is [the value] 'V'".
func differenceIn(e *amqp.Error) (d difference) {
	rest, found := strings.CutPrefix(e.Reason, "PRECONDITION_FAILED - inequivalent arg '")
	if !found {
		return d
	}
	d.name, _, _ = strings.Cut(rest, "'")
	const marker = " but current is "
	if at := strings.LastIndex(rest, marker); at >= 0 {
		// An Erlang atom such as 'x-random' brings quotes of its own.
		_, quoted, _ := strings.Cut(rest[at+len(marker):], "'")
		if value, _, closed := strings.Cut(strings.TrimPrefix(quoted, "'"), "'"); closed {
			d.current = value
		}
	}
	return d
}

// askQueueByDeclare learns whether the queue is auto-delete, and whether its arguments make it a
// delay queue. The broker compares durable, then auto_delete, then the arguments.
func (s *session) askQueueByDeclare(q *queueFacts) error {
	durable, args := true, amqp.Table{"x-max-length": int32(-1)}
	for {
		d, err := s.declareToFail(func(ch *amqp.Channel) error {
			_, err := ch.QueueDeclare(s.queue, durable, false, false, false, args)
			return err
		})
		switch {
		case err != nil || d.name == "":
			return err
		case d.name == "durable" && durable:
			durable = false
			continue
		case d.name == "auto_delete":
			q.AutoDelete = yes
			return nil
		case !strings.HasPrefix(d.name, "x-"):
			return nil
		}
		q.AutoDelete = no
		if d.name == "x-dead-letter-exchange" && args["x-message-ttl"] != nil {
			q.Delays = yes
		}
		// Repeating these two values lets the next reply name the argument after them.
		ms, err := strconv.ParseInt(d.current, 10, 64)
		if err != nil || args[d.name] != nil || d.name != "x-expires" && d.name != "x-message-ttl" {
			return nil
		}
		args[d.name] = ms
	}
}

// askExchangeByDeclare learns the type of the exchange, and whether an argument gives it an
// alternate exchange. The broker compares the type, three flags, and then that argument.
func (s *session) askExchangeByDeclare(x *exchangeFacts) error {
	kind := amqp.ExchangeTopic
	flags := map[string]bool{"durable": true, "auto_delete": false, "internal": false}
	for range len(flags) + 2 {
		d, err := s.declareToFail(func(ch *amqp.Channel) error {
			return ch.ExchangeDeclare(s.c.cfg.Exchange, kind, flags["durable"], flags["auto_delete"], flags["internal"],
				false, amqp.Table{"alternate-exchange": int32(-1)})
		})
		if err != nil || d.name == "" {
			return err
		}
		if d.name == "type" {
			x.Type, kind = d.current, d.current
			if !standardExchange(kind) { // a plugin may validate a declare in its own way
				return nil
			}
			continue
		}
		x.Type = kind
		flag, isFlag := flags[d.name]
		if !isFlag {
			if d.name == "alternate-exchange" && d.current != "" {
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
		return false, s.explain(phaseDeclare, err)
	}
	return false, s.open()
}

// isReply reports whether err is a channel or connection error of the broker with this code.
func isReply(err error, code int) bool {
	e, ok := errors.AsType[*amqp.Error](err)
	return ok && e.Server && e.Code == code
}
