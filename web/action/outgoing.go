package action

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// counterHeader counts how often a message was redriven. RabbitMQ's own count starts again each time.
const counterHeader = "x-headerglass-redrives"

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

// redirect addresses a message to its origin, and chooses the headers that a retry resets.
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
	case f != nil && f.Convention == "easynetq":
		if err := unwrapEasyNetQ(out); err != nil {
			return "its EasyNetQ wrapper cannot be read: " + err.Error()
		}
	}
	routing := edit.drop
	edit.count, edit.Edits = true, x.Edits
	edit.drop = func(name string) bool {
		return routing(name) || perDelivery(name) || name == "x-death" || name == "x-deduplication-header" ||
			strings.HasPrefix(name, "x-first-death-") || strings.HasPrefix(name, "x-last-death-") || f != nil && f.Resets(name)
	}
	return ""
}

// splice changes some fields of an encoded header table, and copies the bytes of all others.
type splice struct {
	Edits
	drop  func(name string) bool
	count bool // raise counterHeader
}

func (s *splice) apply(out *outgoing) (reason string) {
	h := wire.ViewContentHeader(out.header)
	table, hasTable := h.HeaderTable()
	view := fieldtable.View(table, fieldtable.RabbitMQ())
	if h.Valid() != nil || hasTable && view.Valid() != nil {
		return "its headers are damaged"
	}
	sets := s.sets
	if s.count && !s.touches(counterHeader) {
		before, _ := view.Get(counterHeader)
		n, _ := before.Int64()
		sets = append(slices.Clip(sets), set{counterHeader, "int32", fmt.Sprint(min(max(n, 0), 1<<30) + 1)})
	}
	var fields []byte
	written := make([]bool, len(sets))
	for scan := view.Scan(); hasTable && scan.Next(); {
		f := scan.Field()
		name := string(f.Name)
		switch i := slices.IndexFunc(sets, func(one set) bool { return one.name == name }); {
		case i >= 0 && !written[i]:
			if fields, reason = sets[i].appendField(fields, f.Value); reason != "" {
				return reason
			}
			written[i] = true
		case i >= 0: // a repeated header, whose first was replaced
		case s.drop(name) || slices.Contains(s.unset, name):
			out.note("drop header " + name)
		default:
			fields = append(fields, table[f.Offset:f.End]...)
		}
	}
	for i, one := range sets {
		if out.note(one.describe()); !written[i] {
			if fields, reason = one.appendField(fields, fieldtable.Value{}); reason != "" {
				return reason
			}
		}
	}
	out.header = rebuild(h, fields, hasTable || len(fields) > 0, func(property string) bool {
		dropped := slices.Contains(s.unset, "$"+property)
		if dropped {
			out.note("drop property " + property)
		}
		return dropped
	})
	return ""
}

func (out *outgoing) note(change string) {
	if !slices.Contains(out.changes, change) {
		out.changes = append(out.changes, change)
	}
}

// rebuild returns a content header with other header fields, and without some properties.
func rebuild(h wire.ContentHeader, fields []byte, withTable bool, drop func(property string) bool) []byte {
	var properties []wire.Property
	for p, err := range h.All() {
		if err == nil && p.Name != "headers" && !drop(p.Name) {
			properties = append(properties, p)
		}
	}
	if withTable {
		table := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(fields)), uint32(len(fields))) // #nosec G115 -- it fits a frame
		properties = append(properties, wire.Property{Name: "headers", Raw: append(table, fields...)})
	}
	return wire.AppendContentHeaderPayload(nil, h.BodySize(), properties...)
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
