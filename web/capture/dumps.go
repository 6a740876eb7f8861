package capture

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/wire"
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
	RabtapReceived time.Time       `json:"XRabtapReceivedTimestamp"`
	RabtapBody     json.RawMessage `json:"Body"`
}

// dumped is what is known of a message that another tool saved.
type dumped struct {
	exchange, routingKey string
	redelivered          bool
	properties           map[string]any
	body                 []byte
	size                 uint64    // of the body before it was truncated
	received             time.Time // zero: unknown
}

// decodeJSON reads one value as an editor may have saved it, and rounds no number.
func decodeJSON(text []byte, into any) error {
	text, err := spelled.Text(text)
	if err = cmp.Or(err, checkUTF8(text)); err != nil {
		return err
	}
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	if err := in.Decode(into); errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	} else if err != nil || !in.More() {
		return err
	}
	return errors.New("there is more after the end of the JSON value")
}

// parseDump reports whether text is a message of another tool.
func parseDump(text []byte) (m dumped, ok bool, err error) {
	var d dump
	var members map[string]any
	if readable := decodeJSON(text, &members) == nil; !readable || !hasPayload(members) {
		return m, false, nil
	}
	if err := decodeJSON(text, &d); err != nil {
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
			err = fmt.Errorf("%s cannot be a %s", wrong.Field, wrong.Value)
		}
		return m, true, err
	}
	m = dumped{
		exchange: d.Exchange, routingKey: cmp.Or(append(d.RoutingKeys, d.RoutingKey, d.RabtapKey)...),
		redelivered: d.Redelivered, size: d.PayloadBytes, received: d.RabtapReceived,
	}
	m.properties, _ = d.Properties.(map[string]any)
	switch _, rabtap := members["RoutingKey"]; {
	case rabtap && d.RabtapBody != nil:
		m.properties, err = members, json.Unmarshal(d.RabtapBody, &m.body)
	case d.Payload != nil && d.PayloadEncoding == "string":
		m.body = []byte(*d.Payload)
	case d.Payload != nil && (d.PayloadEncoding == "base64" || d.RoutingKeys != nil):
		m.body, err = base64.StdEncoding.DecodeString(*d.Payload)
	default:
		return m, false, nil
	}
	return m, true, err
}

func hasPayload(members map[string]any) bool {
	_, payload := members["payload"]
	_, body := members["Body"]
	return payload || body
}

// reconstruct encodes the properties of m and records it.
func (s *streams) reconstruct(m dumped) error {
	received := cmp.Or(m.received, time.Now())
	if err := checkReceived(received); err != nil {
		return err
	}
	size := max(m.size, uint64(len(m.body)))
	header := wire.AppendContentHeaderPayload(nil, size, encode.Properties(m.properties)...)
	if len(header) > maxFrame {
		return errHeader
	}
	s.record(&wire.Delivery{
		ConsumerTag: []byte(wire.ReconstructedTag), Redelivered: m.redelivered, Exchange: []byte(m.exchange),
		RoutingKey: []byte(m.routingKey), Header: header, BodySize: size,
	}, received, m.body, nil)
	return nil
}
