package broker

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/headerglass/headerglass/fieldtable/shellword"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/web/broker/internal/management"
	"github.com/headerglass/headerglass/web/broker/internal/reading"
)

// offerTracing says how to switch tracing on and off. vhost may be nil.
//
// Only the node that a worker is connected to traces its deliveries. The API names that node for a subscriber, but
// not for a worker that polls.
func offerTracing(b *source.Bypass, s *source.Status, stats reading.Statistics, vhost *management.VHost) {
	var cluster []string
	if vhost != nil {
		cluster = vhost.Nodes
	}

	nodes := stats.WorkerNodes
	polled := stats.EmptyGets > 0 || stats.GetIntervals > 0
	if unknown := len(nodes) == 0 || slices.Contains(nodes, "") || polled; unknown && len(cluster) != 1 {
		nodes = cluster
		b.TraceWhere = "In a cluster, tracing is needed on every node, because the worker's node is unknown."
	}

	b.TraceOn = traceCommands("trace_on", s.VHost, nodes)
	b.TraceOff = traceCommands("trace_off", s.VHost, nodes)
	b.TraceOnRequest = traceRequest(s.Broker(), vhost, true)
	b.TraceOffRequest = traceRequest(s.Broker(), vhost, false)
}

// describeTraceOff keeps the way back in sight, since the offer goes as soon as tracing is on.
func (f *follower) describeTraceOff(s *source.Status) {
	if s.Copying.Tracing {
		s.Copying.TraceOffRequest = traceRequest(s.Broker(), f.c.host.api.VHost(), false)
	}
}

// traceRequest returns a curl line that switches tracing on or off, for users who have no rabbitmqctl. ADMIN stands
// for an administrator's name, and curl asks for the password. The line is empty if no safe request is known.
//
// The management API has no request for tracing alone. Its PUT rewrites the virtual host: without a description and
// tags it clears them, and without a default queue type RabbitMQ 4 resets that. So the request repeats all three.
func traceRequest(b source.Broker, vhost *management.VHost, tracing bool) string {
	if vhost == nil || !b.AtLeast(3, 10) { // what an older release does with a list of tags is unknown
		return ""
	}

	fields := map[string]any{
		"tracing":     tracing,
		"description": vhost.Description,
		"tags":        append([]string{}, vhost.Tags...),
	}
	switch {
	case vhost.DefaultQueueType == "":
	case b.AtLeast(4, 0):
		fields["default_queue_type"] = vhost.DefaultQueueType
	default:
		fields["defaultqueuetype"] = vhost.DefaultQueueType
	}

	body, _ := json.Marshal(fields) // strings and a boolean cannot fail
	return "curl -u ADMIN -X PUT " + shellword.Literal(vhost.URL) +
		" -H content-type:application/json -d " + shellword.Literal(asciiJSON(string(body)))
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
