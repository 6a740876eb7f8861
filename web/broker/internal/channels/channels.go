// Package channels opens AMQP channels within RabbitMQ's limit for a user.
package channels

import (
	"context"
	"errors"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// RabbitMQ counts a user's channels toward max-channels asynchronously, in one process for each opening and each
// closing (rabbit_channel_tracking.erl). So a closed channel still counts for a moment. And if the closing overtakes
// the opening, it counts until the node restarts, against every application that logs in as that user.
const (
	// RegistrationTime lets a busy node count a channel before it can close. No reply tells when it has.
	RegistrationTime = 10 * time.Millisecond
	// ClosingTime lets it count that a channel has closed.
	ClosingTime = 100 * time.Millisecond
	// The pause after a refusal at the user's limit doubles from the first to the last of these.
	firstLimitPause = ClosingTime
	lastLimitPause  = 16 * firstLimitPause
)

// Open opens a channel that may be closed at once, by the caller or by a refusal.
func Open(conn *amqp.Connection) (*amqp.Channel, error) {
	ch, err := conn.Channel()
	if err == nil {
		time.Sleep(RegistrationTime)
	}
	return ch, err
}

// ReuseOrOpen opens a channel if ch is nil or closed.
func ReuseOrOpen(conn *amqp.Connection, ch *amqp.Channel) (*amqp.Channel, error) {
	if ch != nil && !ch.IsClosed() {
		return ch, nil
	}
	return Open(conn)
}

// RetryAtLimit calls try again while closed channels may be what fills the user's limit. The refusal closes
// the connection, so try must reconnect, and have nothing unacked or unconfirmed on it.
func RetryAtLimit(ctx context.Context, try func() error) error {
	for wait := firstLimitPause; ; wait *= 2 {
		err := try()
		if !AtUserLimit(err) || wait > lastLimitPause {
			return err
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// AtUserLimit reports whether err is the refusal at a user's max-channels.
func AtUserLimit(err error) bool {
	reply, ok := errors.AsType[*amqp.Error](err)
	return ok && reply.Code == amqp.NotAllowed && strings.Contains(reply.Reason, "number of channels opened for user")
}

// RefusedAt reports whether err is the refusal of a channel at a user's or a node's limit. limit is the user's, or
// math.MaxInt64.
func RefusedAt(err error) (limit int64, refused bool) {
	reply, ok := errors.AsType[*amqp.Error](err)
	if !ok || reply.Code != amqp.NotAllowed || !strings.Contains(reply.Reason, "number of channels opened") {
		return 0, false
	}

	// RabbitMQ 4.3 has dropped the brackets.
	if named := regexp.MustCompile(`user limit of \(?(\d{1,9})\)?$`).FindStringSubmatch(reply.Reason); named != nil {
		limit, _ = strconv.ParseInt(named[1], 10, 64) // the pattern allows only a number
		return limit, true
	}
	return math.MaxInt64, true
}
