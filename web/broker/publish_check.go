package broker

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/routereport"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

const (
	// directReplyTo is the pseudo-queue of https://www.rabbitmq.com/docs/direct-reply-to.
	directReplyTo = "amq.rabbitmq.reply-to"
	// maxExpiration is the longest TTL that RabbitMQ accepts: ten years, in milliseconds.
	maxExpiration = 315_360_000_000
	// defaultMaxMessageSize is the default of max_message_size since RabbitMQ 4.0.
	defaultMaxMessageSize = 16 << 20
	// maxAcceptedKeys limits how many routing keys are tried with one message alone.
	maxAcceptedKeys = 1024
)

// caveat is something about a message that can be known before it is published.
type caveat struct {
	text    string // follows "3 messages "
	closes  bool   // RabbitMQ may close the channel or the connection at such a message
	applies func(*Publisher, Publication) bool
}

func caveats() []caveat {
	return []caveat{
		{
			"with a truncated body, which cannot be published", false,
			func(_ *Publisher, m Publication) bool {
				return uint64(len(m.Body)) < wire.ViewContentHeader(m.Header).BodySize()
			},
		},
		{
			"with a body that is longer than the content header says, which cannot be published", false,
			func(_ *Publisher, m Publication) bool {
				return uint64(len(m.Body)) > wire.ViewContentHeader(m.Header).BodySize()
			},
		},
		{
			"with a header table that RabbitMQ cannot read: it ends the connection there, " +
				"and later messages use a new one", true,
			func(_ *Publisher, m Publication) bool { return !readable(m) },
		},
		{
			"with a CC header: RabbitMQ also delivers to the routing keys in it", false,
			func(_ *Publisher, m Publication) bool { _, ok := headerOf(m, "CC"); return ok },
		},
		{
			"with a BCC header: RabbitMQ also delivers to the routing keys in it", false,
			func(_ *Publisher, m Publication) bool { _, ok := headerOf(m, "BCC"); return ok },
		},
		{
			"with a CC or BCC header that is not an array, which RabbitMQ refuses", true,
			func(_ *Publisher, m Publication) bool {
				cc, hasCC := headerOf(m, "CC")
				bcc, hasBCC := headerOf(m, "BCC")
				return (hasCC && cc.Kind() != fieldtable.KindArray) || (hasBCC && bcc.Kind() != fieldtable.KindArray)
			},
		},
		{
			"with the user_id of another user, which RabbitMQ refuses unless this user has the impersonator tag", true,
			(*Publisher).claimsAnother,
		},
		{
			"with reply_to " + directReplyTo + " (direct reply-to), which RabbitMQ refuses", true,
			func(_ *Publisher, m Publication) bool {
				to, ok := wire.ViewContentHeader(m.Header).Property("reply_to")
				return ok && string(to.Raw) == directReplyTo
			},
		},
		{
			"with an expiration: a queue drops or dead-letters a message once that has passed", false,
			func(_ *Publisher, m Publication) bool { set, valid := expirationOf(m); return set && valid },
		},
		{
			"with an expiration that is not 0 to 10 years in milliseconds, which RabbitMQ refuses", true,
			func(_ *Publisher, m Publication) bool { set, valid := expirationOf(m); return set && !valid },
		},
		{
			"with a body above 16 MiB, which RabbitMQ 4 refuses unless max_message_size is raised", false,
			func(_ *Publisher, m Publication) bool { return len(m.Body) > defaultMaxMessageSize },
		},
	}
}

// Caveats returns what is known about m before it is published, without asking the broker. Each
// entry continues a sentence that begins with a count, such as "3 messages".
func (p *Publisher) Caveats(m Publication) (texts []string) {
	for _, c := range p.caveats {
		if c.applies(p, m) {
			texts = append(texts, c.text)
		}
	}
	return texts
}

func headerOf(m Publication, name string) (fieldtable.Value, bool) {
	table, ok := wire.ViewContentHeader(m.Header).HeaderTable()
	if !ok {
		return fieldtable.Value{}, false
	}
	v, err := fieldtable.View(table, fieldtable.RabbitMQ()).Lookup(name)
	return v, err == nil
}

func expirationOf(m Publication) (set, valid bool) {
	p, set := wire.ViewContentHeader(m.Header).Property("expiration")
	ttl, err := strconv.ParseInt(string(p.Raw), 10, 64)
	return set, err == nil && ttl >= 0 && ttl <= maxExpiration
}

// accepted is what the broker has taken so far without closing the channel. Its limits on size and
// on routing keys (topic permissions) cannot be asked for, only tried.
type accepted struct {
	any       bool
	exchanges map[string]bool
	largest   int             // body
	keys      map[string]bool // up to maxAcceptedKeys
	// distrust is set when the broker closed the channel with several messages in flight.
	distrust bool
}

func (a *accepted) add(m *sent) {
	a.any = true
	a.exchanges[m.exchange] = true
	a.largest = max(a.largest, len(m.Body))
	if len(a.keys) < maxAcceptedKeys {
		a.keys[string(m.RoutingKey)] = true
	}
}

// travelsAlone reports whether m must be the only message in flight. When RabbitMQ closes the
// channel at a message, it does not say at which. It also drops the confirms that it still owes and
// the messages that follow, so the fate of every neighbour would be unknown. The first message to each
// exchange shows whether that is there and may be written to.
func (p *Publisher) travelsAlone(m Publication, exchange string) bool {
	for _, c := range p.caveats {
		if c.closes && c.applies(p, m) {
			return true
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	a := &p.accepted
	mayBeTopic := p.exchange != "" && !p.routed // a Router's exchanges are fanouts
	newKey := mayBeTopic && len(a.keys) < maxAcceptedKeys && !a.keys[string(m.RoutingKey)]
	return !a.any || !a.exchanges[exchange] || a.distrust || len(m.Body) > a.largest || newKey
}

// blamesMessage reports whether the broker closed the channel or connection because of one message,
// so that others may succeed. A shutdown, a deleted exchange or a missing write permission is not
// about one message.
func blamesMessage(reply *amqp.Error) bool {
	switch reply.Code {
	case amqp.ConnectionForced, amqp.NotFound, amqp.ResourceError:
		return false
	case amqp.AccessRefused:
		return strings.Contains(reply.Reason, "access to topic")
	}
	return true
}

// blamedExchange names the exchange, of several, that the broker's error is about.
func blamedExchange(err error) string {
	if reply, ok := errors.AsType[*amqp.Error](err); ok {
		_, rest, _ := strings.Cut(reply.Reason, "exchange '")
		if name, _, found := strings.Cut(rest, "' in vhost '"); found {
			return fmt.Sprintf("exchange %q", name)
		}
	}
	return "the exchanges of the target"
}

// checkTarget returns the outcome that a confirm of m will stand for, or a Refused one if m must
// not be sent. A message counts as routed if a key in CC or BCC finds a queue, so the broker
// confirms it although its own routing key finds none.
func (p *Publisher) checkTarget(c *publishConnection, m Publication) routereport.Outcome {
	if p.routed {
		return routereport.Outcome{Fate: routereport.Confirmed}
	}
	_, cc := headerOf(m, "CC")
	_, bcc := headerOf(m, "BCC")
	queue := string(m.RoutingKey)
	const because = "the broker confirmed it, but a key in its CC or BCC header may be all that matched: "
	switch {
	case p.exchange == "" && strings.HasPrefix(queue, directReplyTo+"."):
		return routereport.Outcome{Fate: routereport.Unverified, Reason: "the broker confirms a direct reply even if its requester is gone"}
	case !cc && !bcc:
		return routereport.Outcome{Fate: routereport.Confirmed}
	case p.exchange != "":
		return routereport.Outcome{Fate: routereport.Unverified, Reason: because + "the exchange's bindings cannot be read over AMQP"}
	}
	missing := routereport.Outcome{Fate: routereport.Refused, Reason: fmt.Sprintf(
		"queue %q does not exist; the message was not sent, since only its CC or BCC queues would get it", queue)}
	if queue == "" { // to queue.declare that is the channel's last queue
		return missing
	}
	var err error
	if c.lookups, err = channels.ReuseOrOpen(c.conn, c.lookups); err == nil {
		_, err = c.lookups.QueueDeclarePassive(queue, false, false, false, false, nil)
	}
	reply, _ := errors.AsType[*amqp.Error](err)
	switch {
	case err == nil, reply != nil && reply.Code == amqp.ResourceLocked:
		return routereport.Outcome{Fate: routereport.Confirmed}
	case reply != nil && reply.Code == amqp.NotFound:
		return missing
	}
	return routereport.Outcome{Fate: routereport.Unverified, Reason: because + "the queue cannot be checked: " + p.dialer.Mask(err.Error())}
}
