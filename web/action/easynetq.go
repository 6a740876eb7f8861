package action

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/encode"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// unwrapEasyNetQ replaces EasyNetQ's error message with the message in it. The wrapper is JSON, so the
// wire types of the headers are already lost. Like a dead-lettering, it does not bring the expiration back.
func unwrapEasyNetQ(out *outgoing) error {
	var wrapper struct {
		Message         *string
		BasicProperties map[string]any
	}
	in := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(out.body, []byte("\ufeff"))))
	in.UseNumber()
	if in.Decode(&wrapper) != nil || wrapper.Message == nil {
		return errors.New("it is not JSON with a Message")
	}
	values := map[string]any{}
	for name, v := range wrapper.BasicProperties {
		values[strings.ToLower(name)] = v
	}
	var properties []wire.Property
	for _, name := range wire.PropertyNames() {
		key := strings.ReplaceAll(name, "_", "")
		if raw := propertyBytes(wire.FormOf(name), values[key]); raw != nil && values[key+"present"] != false && name != "expiration" {
			properties = append(properties, wire.Property{Name: name, Raw: raw})
		}
	}
	out.body = []byte(*wrapper.Message)
	out.header = wire.AppendContentHeaderPayload(nil, uint64(len(out.body)), properties...)
	out.note("unwrap the message from EasyNetQ's error message")
	return nil
}

// propertyBytes returns nil if v is not a value for a property of this form.
func propertyBytes(form wire.Form, v any) []byte {
	switch v := v.(type) {
	case string:
		if form == wire.FormShortStr && len(v) <= 255 {
			return append([]byte{}, v...)
		}
	case json.Number:
		if n, _ := v.Int64(); n > 0 && form == wire.FormTimestamp {
			return binary.BigEndian.AppendUint64(nil, uint64(n))
		} else if n > 0 && n <= 255 && form == wire.FormOctet {
			return []byte{byte(n)}
		}
	case map[string]any:
		if form == wire.FormTable {
			return encode.Table(func(e *encode.Encoder) { encodeMembers(e, v) })
		}
	}
	return nil
}

func encodeMembers(e *encode.Encoder, members map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if len(name) <= 255 {
			encodeJSON(e, name, members[name])
		}
	}
}

func encodeJSON(e *encode.Encoder, name string, v any) {
	switch v := v.(type) {
	case string:
		e.Str(name, v)
	case bool:
		e.Bool(name, v)
	case json.Number:
		if n, err := v.Int64(); err == nil {
			e.Int64(name, n)
		} else if f, err := v.Float64(); err == nil {
			e.Float64(name, f)
		} else {
			e.Str(name, v.String())
		}
	case []any:
		e.Array(name, func(e *encode.Encoder) {
			for _, element := range v {
				encodeJSON(e, "", element)
			}
		})
	case map[string]any:
		e.Nested(name, func(e *encode.Encoder) { encodeMembers(e, v) })
	default:
		e.Void(name)
	}
}
