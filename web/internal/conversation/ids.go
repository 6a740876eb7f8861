package conversation

import (
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/opened"
)

// directReplyTo is what a client publishes as reply_to. RabbitMQ appends the client's address before it traces or routes
// the request, so only a relay or a packet capture sees it bare.
const directReplyTo = "amq.rabbitmq.reply-to"

// ids are what ties a message to others. One that is redacted is empty.
type ids struct {
	trace, message, correlation string
	replyTo, kind               string
	exchange, key               string
}

// idsOf takes a message that is unwrapped.
func idsOf(m archive.Message, d *fieldtable.Dialect) ids {
	property := func(name string) string {
		encoded, _, removed := m.Property(wire.FlagOf(name))
		if removed || len(encoded) == 0 {
			return ""
		}
		return string(encoded[1:])
	}

	return ids{
		trace: traceOf(m, d), message: property("message_id"), correlation: property("correlation_id"),
		replyTo: property("reply_to"), kind: property("type"),
		exchange: string(m.Exchange()), key: string(m.RoutingKey()),
	}
}

func traceOf(m archive.Message, d *fieldtable.Dialect) string {
	encoded, _ := m.HeaderTable()
	for scan := fieldtable.View(encoded, d).Scan(); scan.Next(); {
		value := scan.Value()
		if id := opened.TraceID(scan.Name(), value.Raw()); id != "" && !m.ValueRemoved(&value) {
			return id
		}
	}
	return ""
}

// mayAnswer reports whether the message has the id and the key that a reply to the request must have.
func (i *ids) mayAnswer(request *ids) bool {
	hasID := i.correlation != "" && (i.correlation == request.correlation || i.correlation == request.message)
	if !hasID || request.replyTo == "" {
		return false
	}
	if request.replyTo == directReplyTo { // every client writes that, so only the id can tell whose reply it is
		return isDirectReply(i.key) && !isCounter(i.correlation)
	}
	return i.key == request.replyTo
}

// inOtherTrace reports whether both have a trace id, and those differ.
func (i *ids) inOtherTrace(other *ids) bool {
	return i.trace != other.trace && i.trace != "" && other.trace != ""
}

func isDirectReply(key string) bool { return strings.HasPrefix(key, directReplyTo+".") }

// sameReplyTo also accepts a direct reply-to before and after the broker has completed it.
func sameReplyTo(a, b string) bool {
	return a == b || (a == directReplyTo && isDirectReply(b)) || (b == directReplyTo && isDirectReply(a))
}

// isCounter reports whether an id is so short, or so plain a number, that unrelated clients are likely to share it.
func isCounter(id string) bool {
	const shortestUnique, shortestUniqueNumber = 8, 12
	return len(id) < shortestUnique || (len(id) < shortestUniqueNumber && strings.Trim(id, "0123456789") == "")
}
