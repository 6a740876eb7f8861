package broker

import (
	"context"
	"errors"
	"regexp"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/web/broker/internal/channels"
)

// MayRead says for each of the queues whether the broker's user has the permission to read it. The management API lists
// them all regardless. No message is delivered.
func (l *Lister) MayRead(ctx context.Context, queues []string) (map[string]bool, error) {
	pattern := l.readPattern(ctx)
	if pattern == nil {
		return l.tryReading(ctx, queues)
	}

	allowed := map[string]bool{}
	for _, name := range queues {
		allowed[name] = pattern.MatchString(name)
	}
	return allowed, nil
}

// readPattern returns nil unless the API tells the permission, as it does only to an administrator, in a syntax that Go has.
func (l *Lister) readPattern(ctx context.Context) *regexp.Regexp {
	var granted struct{ Read string }
	if l.api().Get(ctx, nil, &granted, "the user", "permissions", l.vhost, l.dialer.User()) != nil || granted.Read == "" {
		return nil
	}
	pattern, _ := regexp.Compile(granted.Read)
	return pattern
}

// tryReading sends a basic.consume with an invalid argument. RabbitMQ checks the permission first and the argument second,
// so its refusal tells which has failed, and no consumer comes to be. Another broker might subscribe, and is not asked.
func (l *Lister) tryReading(ctx context.Context, queues []string) (map[string]bool, error) {
	conn, _, end, err := dialBriefly(ctx, l.cfg)
	if err != nil {
		return nil, err
	}
	defer end()

	allowed := map[string]bool{}
	for _, name := range queues {
		allowed[name] = true
		if text(conn.Properties, "product") != "RabbitMQ" {
			continue
		}

		ch, err := channels.Open(conn)
		if err != nil {
			return nil, err
		}
		_, err = ch.Consume(name, probeTag, false, false, false, false, amqp.Table{"x-priority": "invalid"})
		_ = ch.Close() // the broker has closed it

		refusal, ok := errors.AsType[*amqp.Error](err)
		if !ok || !refusal.Server {
			return nil, errors.Join(errors.New("the broker has not told which queues may be read"), err)
		}
		allowed[name] = refusal.Code != amqp.AccessRefused
	}
	return allowed, nil
}
