package action

import (
	"context"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/action/internal/framework"
	"github.com/headerglass/headerglass/web/internal/actionplan"
	"github.com/headerglass/headerglass/web/internal/stamps"
	"github.com/headerglass/headerglass/web/sources"
)

// outgoing is a message as it is to be published.
type outgoing struct {
	queue, key   string
	exchange     string // the original one of a redriven message, or ""
	keyRecorded  bool   // key is known to be the original one
	keyIsOrigin  bool   // key is the name of a queue that the message has failed in
	addsNothing  bool   // not even keyHeader
	header, body []byte
	changes      []actionplan.Change // for the plan
	needs        framework.Route
	trail        *trail              // nil for Delete and Restore
	deadline     *framework.Deadline // nil unless a redriven message has one
}

// preparer turns the messages of one queue into what is published for them.
type preparer struct {
	*Request
	*lookup
	scratch  sources.Batch
	failures failures
	redriven *earlierRedrives
	// possibleOrigins has the queues between which origin last could not decide.
	possibleOrigins []string
}

// sender is the user that publishes.
type sender struct {
	name         string
	impersonates bool
}

// prepare returns what is to be published for m, or why it cannot go. Without a queue, a redrive looks for its origin.
func (p *preparer) prepare(ctx context.Context, m archive.Message, queue string, as sender) (out outgoing, reason string) {
	if uint64(len(m.Body())) != m.BodySize() || len(m.Header().Payload()) != m.HeaderSize() {
		return out, "it is too large to be journaled"
	}
	out = outgoing{queue: queue, key: string(m.RoutingKey()), header: m.Header().Payload(), body: m.Body()}
	edit := splice{textOnly: framework.Message{Headers: headersOf(m)}.NeedsTextHeaders()}
	edit.drop = func(name string) bool {
		// A copy would go to the queues that these name, and would hide that the target is missing.
		routes := name == "CC" || name == "BCC" || (name == keyHeader && p.Verb != Restore)
		// The broker's stamps are numbers, and our own reading may have caused them.
		return routes || (edit.textOnly && stamps.Named(name))
	}
	switch p.Verb {
	case Delete:
		out.queue, out.key = "", ""
		if as.mayNotSend(out.header) {
			out.note("note: only their own user or an impersonator can restore those with the user_id of another user")
		}
		return out, ""
	case Restore:
		out.keyIsOrigin = p.keyIsOrigin(m)
	case Move:
		out.trail = p.trailOf(m)
		out.key = out.trail.behindQueueName(out.key, p.Queue)
		out.needs = out.trail.message().Route()
	case Redrive:
		out.trail = p.checkedTrail(ctx, m)
		out.needs = out.trail.message().Route()
		if out.queue == "" {
			out.queue, reason = p.origin(ctx, m, out.trail)
			reason = p.censorOrigin(m, out.trail, out.queue, reason)
		}
		if reason == "" {
			edit.overruled = p.overruledBy(ctx, out.trail, out.queue)
			out.trail = p.trailFor(ctx, out.trail, out.queue)
			out.key = p.keyAt(ctx, out.trail, out.queue)
			out.keyRecorded = out.trail.recordsKey(out.key)
			out.exchange = p.exchangeAt(ctx, out.trail, out.queue)
			reason = p.resetForRetry(ctx, m, &out, &edit)
		}
	}
	switch {
	case reason != "":
		return out, reason
	case len(out.key) > 255:
		return out, "its original routing key is longer than 255 bytes"
	}
	if reason = edit.apply(&out); reason == "" && as.mayNotSend(out.header) {
		reason = "it has the user_id of another user, which only that user or an impersonator may publish"
	}
	if p.Verb == Redrive {
		out.readDeadline(m)
	}
	if edit.textOnly && p.Verb != Restore {
		out.warnOfHeadersBesidesText(p.Verb)
	}
	return out, reason
}

// keyIsOrigin reports whether a message's routing key is the name of a queue that it has failed in.
func (p *preparer) keyIsOrigin(m archive.Message) bool {
	key := string(m.RoutingKey())
	return key != "" && slices.Contains(p.trailOf(m).queues(), key)
}

func (s sender) mayNotSend(header []byte) bool {
	user, ok := wire.ViewContentHeader(header).Property("user_id")
	return ok && string(user.Raw) != s.name && !s.impersonates
}

func expires(header []byte) bool {
	_, ok := wire.ViewContentHeader(header).Property("expiration")
	return ok
}

// traits are what a broker may change of a message on its way.
type traits struct {
	// nested says that a header is a table or an array, and nestedPlain that the name of one does not begin with x-.
	nested, nestedPlain bool
	amqp10              bool // it shows that it was converted from AMQP 1.0
}

func traitsOf(header []byte) (t traits) {
	h := wire.ViewContentHeader(header)
	kind, _ := h.Property("type")
	t.amqp10 = string(kind.Raw) == "amqp-1.0"
	table, _ := h.HeaderTable()
	for scan := fieldtable.View(table, fieldtable.RabbitMQ()).Scan(); scan.Next(); {
		name := string(scan.Name())
		if kind := scan.Value().Kind(); kind == fieldtable.KindTable || kind == fieldtable.KindArray {
			t.nested, t.nestedPlain = true, t.nestedPlain || !strings.HasPrefix(name, "x-")
		}
		t.amqp10 = t.amqp10 || (strings.HasPrefix(name, "x-opt-") && !strings.HasPrefix(name, "x-opt-rabbitmq-"))
	}
	return t
}
