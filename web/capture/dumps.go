package capture

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"time"

	"github.com/headerglass/headerglass/fieldtable/encode"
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

// dump takes a message of another tool, and reports whether text is one.
func (s *streams) dump(text []byte) (ok bool, err error) {
	var d dump
	var members map[string]any
	for _, into := range []any{&d, &members} {
		in := json.NewDecoder(bytes.NewReader(text))
		if in.UseNumber(); in.Decode(into) != nil {
			return false, nil
		}
	}
	var body []byte
	properties, _ := d.Properties.(map[string]any)
	received := cmp.Or(d.RabtapReceived, time.Now())
	switch _, rabtap := members["RoutingKey"]; {
	case rabtap && d.RabtapBody != nil:
		properties, err = members, json.Unmarshal(d.RabtapBody, &body)
	case d.Payload != nil && d.PayloadEncoding == "string":
		body = []byte(*d.Payload)
	case d.Payload != nil && (d.PayloadEncoding == "base64" || d.RoutingKeys != nil):
		body, err = base64.StdEncoding.DecodeString(*d.Payload)
	default:
		return false, nil
	}
	if err = cmp.Or(err, checkReceived(received)); err != nil {
		return true, err
	}
	size := max(d.PayloadBytes, uint64(len(body)))
	header := wire.AppendContentHeaderPayload(nil, size, encode.Properties(properties)...)
	if len(header) > maxFrame {
		return true, errHeader
	}
	s.record(&wire.Delivery{
		ConsumerTag: []byte(wire.ReconstructedTag), Redelivered: d.Redelivered, Exchange: []byte(d.Exchange),
		RoutingKey: []byte(cmp.Or(append(d.RoutingKeys, d.RoutingKey, d.RabtapKey)...)), Header: header, BodySize: size,
	}, received, body, nil)
	return true, nil
}
