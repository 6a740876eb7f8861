package capture

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/headeredit"
)

// dump is a message as another tool saved it in JSON: the management API's Get messages, rabbitmqadmin, the
// tracing plugin, or rabtap. JSON has lost the wire types, so they are guessed.
type dump struct {
	Exchange    string
	Redelivered bool

	RoutingKey      string   `json:"routing_key"`
	RoutingKeys     []string `json:"routing_keys"` // the tracing plugin's
	Properties      any      // an object; empty, it is written as []
	Payload         *string
	PayloadEncoding string `json:"payload_encoding"`
	PayloadBytes    uint64 `json:"payload_bytes"`

	RabtapKey      string          `json:"RoutingKey"`
	RabtapReceived any             `json:"XRabtapReceivedTimestamp"`
	RabtapBody     json.RawMessage `json:"Body"`
}

// dumped is what is known of a message that another tool saved.
type dumped struct {
	exchange, routingKey string
	redelivered          bool
	properties           map[string]any
	body                 []byte
	omitted              uint64    // bytes that the file has after body
	size                 uint64    // of the body before it was truncated
	received             time.Time // zero: unknown
	timestamp            uint64    // the property, once normalize has read it
	warnings             []string
	trace                *traceRecord // nil unless it is from a tracing log
}

// decodeJSON reads one value as an editor may have saved it, and rounds no number.
func decodeJSON[T any](text []byte, into *T) error {
	text, err := spelled.Text(text)
	if err = cmp.Or(err, checkUTF8(text)); err != nil {
		return err
	}
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	if err := in.Decode(into); errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	} else if err != nil {
		return explainJSON[T](text, err)
	} else if !in.More() {
		return nil
	}
	return errors.New("there is more after the end of the JSON value")
}

// parseDump reports whether text is a message of another tool.
func parseDump(text []byte, long longBodies) (m dumped, ok bool, err error) {
	var d dump
	var members map[string]any
	if readable := decodeJSON(text, &members) == nil; !readable || !hasPayload(members) {
		return m, false, nil
	}
	if err := decodeJSON(text, &d); err != nil {
		return m, true, err
	}
	m = dumped{
		exchange: d.Exchange, routingKey: cmp.Or(append(d.RoutingKeys, d.RoutingKey, d.RabtapKey)...),
		redelivered: d.Redelivered, size: d.PayloadBytes,
	}
	m.properties, ok = d.Properties.(map[string]any)
	if !ok && !isUnset(d.Properties) {
		return m, true, errors.New("properties must be an object")
	}
	m.warnings = unknownProperties(m.properties)
	m.takeReceived(d.RabtapReceived)
	if m.trace = traceRecordOf(members, d.RoutingKeys); m.trace != nil {
		m.takeTraceTime(members["timestamp"])
	}
	restoreValues(m.properties["headers"])

	var body fileBody
	valid := true
	switch _, rabtap := members["RoutingKey"]; {
	case rabtap && d.RabtapBody != nil:
		m.properties, err = members, json.Unmarshal(d.RabtapBody, &m.body)
		body, valid = long.asBase64(memberBody, m.body)
	case d.Payload != nil && d.PayloadEncoding == "string":
		body = long.asText(memberPayload, []byte(*d.Payload))
	case d.Payload != nil && (d.PayloadEncoding == "base64" || d.RoutingKeys != nil):
		m.body, err = base64.StdEncoding.DecodeString(*d.Payload)
		body, valid = long.asBase64(memberPayload, m.body)
	default:
		return m, false, nil
	}
	if err != nil || !valid {
		return m, true, errors.New("its payload or Body must be a string in base64")
	}
	m.body, m.omitted = body.kept, body.omitted
	return m, true, nil
}

// restoreValues undoes how the management API spells the header values that JSON lacks. Tables and arrays are changed in place.
func restoreValues(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for name := range v {
			v[name] = restoreValues(v[name])
		}
	case []any:
		for i := range v {
			v[i] = restoreValues(v[i])
		}
	case string:
		if v == "undefined" {
			return nil
		}
		if digits, ok := strings.CutPrefix(v, "Not UTF-8, base64 is: "); ok {
			if raw, err := base64.StdEncoding.DecodeString(digits); err == nil {
				return raw
			}
		}
	}
	return value
}

func hasPayload(members map[string]any) bool {
	_, payload := members["payload"]
	_, body := members["Body"]
	return payload || body
}

// reconstruct encodes the properties of m and records it.
func (s *streams) reconstruct(m dumped) error {
	about := recorded{noTime: !m.normalizeReceived()}
	if err := m.normalize(); err != nil {
		return err
	}
	if m.warnings != nil {
		s.logEdits(nil, m.warnings...)
	}

	kept := uint64(len(m.body)) + m.omitted
	switch {
	case kept < m.size:
		s.logEdits(nil, "payload is shorter than payload_bytes, so the body counts as truncated; "+
			"if you shortened it, remove payload_bytes, and otherwise get the messages again without truncate")
	case kept > m.size && m.size > 0:
		s.logEdits([]headeredit.Change{overwrittenBody(m.size, m.body)})
	}

	size := max(m.size, kept)
	d := wire.Delivery{
		ConsumerTag: []byte(wire.ReconstructedTag), Redelivered: m.redelivered, Exchange: []byte(m.exchange),
		RoutingKey: []byte(m.routingKey), BodySize: size,
	}
	if m.trace == nil {
		d.Header = wire.AppendContentHeaderPayload(nil, size, m.encodeProperties()...)
	} else {
		m.trace.wrap(&d, m.encodeProperties())
		about.source = recordedSource(m.trace.queue())
	}
	if len(d.Header) > maxFrame {
		return errHeader
	}

	s.record(about, &d, m.received, m.body, nil)
	if m.trace != nil {
		s.countMethod(d.Method)
	}
	return nil
}
