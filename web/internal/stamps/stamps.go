// Package stamps says which headers a broker writes anew each time that it delivers a message.
//
// Such a header is no part of the message's identity. But where the broker does not stamp it, a header of the
// same name came with the message, and tells it from others: a dead letter from a quorum queue keeps its
// x-delivery-count in a classic queue.
package stamps

import (
	"encoding/binary"
	"time"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// The headers that some broker stamps.
const (
	DeliveryCount = "x-delivery-count"         // quorum queues: how often the message was returned
	AcquiredCount = "x-acquired-count"         // quorum queues of RabbitMQ 4.3 and later
	SentTime      = "x-opt-rabbitmq-sent-time" // RabbitMQ 4.2 and later, if configured
)

// Named reports whether any broker stamps a header of this name. The hashes in journals and in Parquet
// checkpoints leave out exactly these headers, so a new name here would invalidate what users have stored.
func Named[S string | []byte](name S) bool {
	return string(name) == DeliveryCount || string(name) == AcquiredCount || string(name) == SentTime
}

// Set is what one queue stamps. The zero value is a queue of which nothing is known.
type Set struct {
	counts, noCounts bool // it is known to stamp both counts, or neither
	times, noTimes   bool // its broker is known to be able to stamp the time, or not to be
}

// Of returns what a queue of this type stamps at this broker. An empty type is unknown.
func Of(b source.Broker, queueType string) Set {
	rabbit := b.Product == source.RabbitMQ
	times := rabbit && b.AtLeast(4, 2)
	return Set{
		counts: queueType == "quorum", noCounts: rabbit && queueType == "classic",
		times: times, noTimes: !times && b.Product != "",
	}
}

// Verdict is how sure it is that the broker has stamped a header.
type Verdict uint8

// The verdicts, in rising order.
const (
	No       Verdict = iota // it came with the message
	Unlikely                // a time far from the delivery's: it came with the message, or a clock is wrong
	Likely                  // a count, in a queue that may count
	Yes
)

// Stamped judges a top-level field of a header table, encoded with its name, of a message that was delivered
// at the given time.
func (s Set) Stamped(field []byte, delivered time.Time) Verdict {
	end := 1 + int(field[0])
	switch string(field[1:end]) {
	case DeliveryCount, AcquiredCount:
		if s.counts {
			return Yes
		}
		if !s.noCounts {
			return Likely
		}
	case SentTime:
		if s.times && isNear(field[end:], delivered) {
			return Yes
		}
		if !s.noTimes {
			return Unlikely
		}
	}
	return No
}

// clockSkew is how far the broker's clock may be from that of this machine.
const clockSkew = 5 * time.Minute

// isNear reports whether a value, its tag first, is about the time t in milliseconds.
func isNear(value []byte, t time.Time) bool {
	if len(value) != 9 || value[0] != 'l' {
		return false
	}
	at := time.UnixMilli(int64(binary.BigEndian.Uint64(value[1:]))) // #nosec G115 -- the value is signed
	return t.Sub(at).Abs() <= clockSkew
}
