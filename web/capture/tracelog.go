package capture

import (
	"encoding/json"
	"fmt"
	"math"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

const warnTraceZone = "the tracing log's time has no zone, so it is read as UTC, although the node wrote its local time"

// traceRecord is a line of the JSON log of RabbitMQ's tracing plugin, without its message.
//
// The plugin makes each line from a wrapper of the firehose, so the line is turned back into that wrapper. Pages and
// filters then show the message with its user and queues, and no header is added to what publish sends.
type traceRecord struct {
	method wire.Method
	keys   []string
	// members are those of the line.
	members map[string]any
}

// traceRecordOf returns nil for the dump of any other tool.
func traceRecordOf(members map[string]any, keys []string) *traceRecord {
	switch {
	case keys == nil:
		return nil
	case members["type"] == "published":
		return &traceRecord{wire.Publish, keys, members}
	case members["type"] == "received":
		return &traceRecord{wire.Deliver, keys, members}
	}
	return nil
}

// takeTraceTime reads when the line was logged. Older plugins write 2026-12-25 9:05:01:123.
func (m *dumped) takeTraceTime(value any) {
	written := fmt.Sprint(value)
	colon := len(written) - len(":123")
	if colon > 0 && written[colon] == ':' {
		written = written[:colon] + "." + written[colon+1:]
	}

	at, err := time.Parse(time.DateTime, written)
	if err != nil {
		m.takeReceived(value)
		return
	}
	m.received = at
	m.warnings = append(m.warnings, warnTraceZone)
}

// queue is the one that delivered the message, or "". For a publication, the plugin writes "none".
func (r *traceRecord) queue() string {
	if r.method == wire.Publish {
		return ""
	}
	name, _ := r.members["queue"].(string)
	return name
}

// wrap turns d into the firehose's wrapper of the message that has these properties.
func (r *traceRecord) wrap(d *wire.Delivery, properties []wire.Property) {
	headers := encode.Table(func(e *encode.Encoder) {
		e.Str("exchange_name", string(d.Exchange))
		e.Array("routing_keys", func(e *encode.Encoder) {
			for _, key := range r.keys {
				e.Str("", key)
			}
		})
		e.Nested("properties", func(e *encode.Encoder) { encodeTraced(e, properties) })
		r.encodeFacts(e)
	})

	key := "publish." + string(d.Exchange)
	if r.method == wire.Deliver {
		key = "deliver." + r.queue()
	}
	d.Method = r.method
	d.Exchange = []byte(archive.TraceExchange)
	d.RoutingKey = []byte(key[:min(len(key), maxShortString)])
	d.Header = wire.AppendContentHeaderPayload(nil, d.BodySize, wire.Property{Name: "headers", Raw: headers})
}

func (r *traceRecord) encodeFacts(e *encode.Encoder) {
	for _, name := range [...]string{"node", "vhost", "connection", "user"} {
		if text, ok := r.members[name].(string); ok {
			e.Str(name, text)
		}
	}

	number, _ := r.members["channel"].(json.Number)
	if channel, err := number.Int64(); err == nil && channel >= 0 && channel <= math.MaxUint16 {
		e.Int32("channel", int32(channel))
	}

	if queue := r.queue(); queue != "" {
		e.Str("queue", queue)
	}
	if queues, ok := r.members["routed_queues"].([]any); ok {
		e.Array("routed_queues", func(e *encode.Encoder) {
			for _, queue := range queues {
				e.Str("", fmt.Sprint(queue))
			}
		})
	}
}

func encodeTraced(e *encode.Encoder, properties []wire.Property) {
	e.Bool(archive.LoggedMark, true)
	for _, p := range properties {
		switch p.Form() {
		case wire.FormShortStr:
			e.Str(p.Name, string(p.Raw))
		case wire.FormOctet:
			e.Int32(p.Name, int32(p.Raw[0]))
		case wire.FormTimestamp:
			e.Value(p.Name, 'T', p.Raw)
		default:
			e.Value(p.Name, 'F', p.Raw)
		}
	}
}
