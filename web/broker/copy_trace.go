package broker

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/broker/internal/dial"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

const traceExchange = "amq.rabbitmq.trace"

// traceKey is the routing key under which RabbitMQ's firehose publishes a queue's deliveries.
func traceKey(queue string) string { return "deliver." + queue }

// whyNoTrace says in a sentence why a queue's deliveries cannot be had from the firehose, or returns "".
func whyNoTrace(b source.Broker, queue string) string {
	const longestKey = 255
	words := strings.Split(queue, ".")
	switch {
	case b.Product != source.RabbitMQ:
		return "Only RabbitMQ can trace deliveries."
	case len(traceKey(queue)) > longestKey:
		return "The queue's name is too long for tracing."
	case slices.Contains(words, "*"), slices.Contains(words, "#"):
		return "The queue's name has a wildcard, so tracing would also show other queues."
	}
	return ""
}

// tracingCrashes reports whether tracing ends the channel that sends a direct reply.
func tracingCrashes(version string) bool {
	return slices.Contains([]string{"3.13.0", "3.13.1", "3.13.2", "3.13.3", "3.13.4"}, version)
}

// traceCommands returns the rabbitmqctl lines for the workers' nodes, or one without a node if those are unknown.
func traceCommands(verb, vhost string, nodes []string) (lines []string) {
	command := verb + " -p " + shellword.Literal(vhost)
	for _, node := range nodes {
		if node == "" {
			return traceCommands(verb, vhost, nil)
		}
		lines = append(lines, "rabbitmqctl "+command+" -n "+shellword.Literal(node))
	}
	if len(lines) == 0 {
		return []string{"rabbitmqctl " + command}
	}
	return lines
}

// startTrace binds the copy of a queue to the firehose, which is silent until somebody switches it on. A refusal
// closes the channel, so this comes before the subscription.
func (k *copier) startTrace() *Error {
	s := k.s
	if k.noTrace = whyNoTrace(s.broker(), k.cfg.Queue); k.noTrace != "" || k.cfg.sharesWith == nil {
		return nil
	}

	var err error
	paused := k.cfg.sharesWith.tracePaused.Load()
	if paused { // unbinding needs the same permissions, and catches none of our own deliveries
		err = k.sendUnbind(s.ch, traceExchange, traceKey(k.cfg.Queue), nil)
	} else {
		err = k.sendBind(s.ch, traceExchange, traceKey(k.cfg.Queue), nil)
	}
	switch {
	case err == nil:
		k.traceBound = !paused
		k.syncTrace()
		return nil
	case s.conn.IsClosed():
		return s.explain(err)
	}
	k.noTrace = "Tracing would show them, but this user may not read the exchange " + traceExchange + "."
	if dial.RefusesTopic(err) {
		k.noTrace = "Tracing would show them, but this user has no topic permission to read from the exchange " +
			traceExchange + " " + dial.TopicScopeHint + "."
	}
	return s.open()
}

// syncTrace binds or unbinds the firehose, as the queue's reader wants it. The session learns of a failure anyway.
func (k *copier) syncTrace() {
	if k == nil || k.cfg.sharesWith == nil || k.noTrace != "" {
		return
	}

	_ = k.onMainChannel(func(ch *amqp.Channel) error {
		wanted := !k.cfg.sharesWith.tracePaused.Load() && !k.ending.Load()
		if wanted == k.traceBound || k.s.leaving.Load() {
			return nil
		}
		k.traceBound = wanted
		if wanted {
			return k.sendBind(ch, traceExchange, traceKey(k.cfg.Queue), nil)
		}
		return k.sendUnbind(ch, traceExchange, traceKey(k.cfg.Queue), nil)
	})
}

// pauseTrace keeps our own deliveries out of the temporary queue, which they could overflow. Telling them by their
// connection's name fails behind NAT.
func (f *follower) pauseTrace(paused bool) {
	f.c.tracePaused.Store(paused)
	if k := f.copier(); k != nil {
		k.syncTrace()
	}
}

// withoutTrace pauses the trace until resume. A worker's deliveries in that time are a gap, unless they are copied.
func (f *follower) withoutTrace() (resume func()) {
	since := f.c.now()
	f.pauseTrace(true)

	return func() {
		f.pauseTrace(false)
		if totals := f.c.delivered.seen.arrivalTotals(); totals.Traces > totals.Copies && f.view().Shared {
			f.arrivals.status.gapSince(since)
		}
	}
}

// traceUnwrapper turns the traces of one queue into the deliveries that its workers got.
type traceUnwrapper struct {
	key       string
	tag       []byte
	unwrapper archive.Unwrapper
	delivery  wire.Delivery
}

// unwrap returns any other delivery as it is. u may be nil.
func (u *traceUnwrapper) unwrap(d *wire.Delivery) *wire.Delivery {
	if u == nil || string(d.Exchange) != traceExchange || string(d.RoutingKey) != u.key {
		return d
	}

	var ok bool
	if u.delivery, ok = u.unwrapper.Delivery(d); !ok {
		return d
	}
	u.delivery.ConsumerTag = u.tag
	return &u.delivery
}

// offerTracing says how to switch tracing on and off. vhost may be nil.
//
// Only the node that a worker is connected to traces its deliveries. The API names that node for a subscriber, but
// not for a worker that polls.
func offerTracing(s *source.Status, stats reading.Statistics, vhost *management.VHost) *source.TraceOffer {
	offer := &source.TraceOffer{}
	var cluster []string
	if vhost != nil {
		cluster = vhost.Nodes
	}

	nodes := stats.WorkerNodes
	polled := stats.EmptyGets > 0 || stats.GetIntervals > 0
	if unknown := len(nodes) == 0 || slices.Contains(nodes, "") || polled; unknown && len(cluster) != 1 {
		nodes = cluster
		offer.Where = "In a cluster, tracing is needed on every node, because the worker's node is unknown."
	}

	offer.On = traceCommands("trace_on", s.VHost, nodes)
	offer.Off = traceCommands("trace_off", s.VHost, nodes)
	offer.OnRequest = traceRequest(s.Broker(), vhost, true)
	offer.OffRequest = traceRequest(s.Broker(), vhost, false)
	return offer
}

// describeTraceOff keeps the way back in sight, since the offer goes as soon as tracing is on.
func (f *follower) describeTraceOff(s *source.Status) {
	if s.Copying.Tracing {
		s.Copying.TraceOffRequest = traceRequest(s.Broker(), f.c.host.api.VHost(), false)
	}
}

// traceRequest returns a curl line that switches tracing on or off, for users who have no rabbitmqctl. ADMIN stands
// for an administrator's name, and curl asks for the password. The line is empty if no safe request is known.
func traceRequest(b source.Broker, vhost *management.VHost, tracing bool) string {
	body := vhost.TracingBody(b, tracing)
	if body == "" {
		return ""
	}
	return "curl -u ADMIN -X PUT " + shellword.Literal(vhost.URL) +
		" -H content-type:application/json -d " + shellword.Literal(asciiJSON(body))
}

// asciiJSON escapes apostrophes and all but printable ASCII, so that the JSON fits into one pair of single quotes.
// PowerShell would split a word with several pairs into several arguments.
func asciiJSON(text string) string {
	var escaped strings.Builder
	for _, r := range text {
		if r <= '~' && r != '\'' {
			escaped.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&escaped, `\u%04x`, unit)
		}
	}
	return escaped.String()
}
