package action

import (
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// outgoing is a message as it is to be published.
type outgoing struct {
	queue, key   string
	header, body []byte
	changes      []string // for the plan
}

// sender is the user that publishes.
type sender struct {
	name         string
	impersonates bool
}

// prepare returns what is to be published for m, or why it cannot go.
func (x *execution) prepare(m archive.Message, as sender) (out outgoing, reason string) {
	if uint64(len(m.Body())) != m.BodySize() || len(m.Header().Payload()) != m.HeaderSize() {
		return out, "it is too large to be journaled"
	}
	out = outgoing{queue: x.To, key: string(m.RoutingKey()), header: m.Header().Payload(), body: m.Body()}
	// A copy would go to the queues that these name, and would hide that the target is missing.
	edit := splice{drop: func(name string) bool { return name == "CC" || name == "BCC" }}
	switch x.Verb {
	case Delete:
		out.queue, out.key = "", ""
		if as.mayNotSend(out.header) {
			out.changes = []string{"note: only their own user or an impersonator can restore those with the user_id of another user"}
		}
		return out, ""
	case Restore:
		out.queue = x.record.Queue
	case Redrive:
		if reason = x.redirect(m, &out, &edit); reason != "" {
			return out, reason
		}
	}
	if reason = edit.apply(&out); reason == "" && as.mayNotSend(out.header) {
		reason = "it has the user_id of another user, which only that user or an impersonator may publish"
	}
	return out, reason
}

func (s sender) mayNotSend(header []byte) bool {
	user, ok := wire.ViewContentHeader(header).Property("user_id")
	return ok && string(user.Raw) != s.name && !s.impersonates
}

// redirect addresses a message to its origin.
func (x *execution) redirect(m archive.Message, out *outgoing, edit *splice) (reason string) {
	f := query.FailureOf(m, fieldtable.Lenient())
	if f != nil {
		if out.key = f.RoutingKey; out.queue == "" && f.NamesQueue() {
			out.queue = f.Queue
		}
	}
	switch {
	case out.queue == "":
		return "it does not name the queue that it came from, so a target must be given"
	case out.queue == x.record.Queue:
		return "its origin is this queue"
	case len(out.key) > 255:
		return "its original routing key is longer than 255 bytes"
	}
	return x.resetForRetry(m, f, out, edit)
}

// headerBytes returns the most bytes that the content header has when it is published.
func (out *outgoing) headerBytes() int {
	return len(out.header) + bccBytes(out.key, out.queue)
}

// bccBytes is how much publication adds at most: a table's length, the name, an array and its string.
func bccBytes(key, queue string) int {
	if key == queue {
		return 0
	}
	return 4 + 1 + len("BCC") + 1 + 4 + 1 + 4 + len(queue)
}

func expires(header []byte) bool {
	_, ok := wire.ViewContentHeader(header).Property("expiration")
	return ok
}

// publication addresses the message. On the default exchange, BCC makes it reach its queue under its
// original routing key, which its next dead-lettering may need. The broker removes that header.
func (out *outgoing) publication(ownExchange bool) Message {
	header := out.header
	if !ownExchange && out.key != out.queue {
		h := wire.ViewContentHeader(header)
		table, _ := h.HeaderTable()
		bcc := encode.Table(func(e *encode.Encoder) { e.Array("BCC", func(e *encode.Encoder) { e.Str("", out.queue) }) })
		header = rebuild(h, slices.Concat(table[min(len(table), 4):], bcc[4:]), true, func(string) bool { return false })
	}
	return Message{RoutingKey: []byte(out.key), Header: header, Body: out.body}
}
