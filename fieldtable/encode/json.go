package encode

import (
	"encoding/binary"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Properties guesses message properties from a JSON object that was decoded with UseNumber. A name may be
// written like message_id or MessageId, and MessageIdPresent may say that it is not set. Empty texts and
// zeros count as not set. Headers become longstr, int64, float64, bool, void, arrays and tables,
// and a []byte becomes bytes.
func Properties(members map[string]any) (properties []wire.Property) {
	plain := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	values := map[string]any{}
	for name, v := range members {
		values[plain(name)] = v
	}
	for _, name := range wire.PropertyNames() {
		if raw := propertyBytes(wire.FormOf(name), values[plain(name)]); raw != nil && values[plain(name)+"present"] != false {
			properties = append(properties, wire.Property{Name: name, Raw: raw})
		}
	}
	return properties
}

// propertyBytes returns nil if v is not a value for a property of this form.
func propertyBytes(form wire.Form, v any) []byte {
	switch v := v.(type) {
	case string:
		if at, err := time.Parse(time.RFC3339, v); form == wire.FormTimestamp && err == nil && at.Unix() > 0 {
			return binary.BigEndian.AppendUint64(nil, uint64(at.Unix())) // #nosec G115 -- positive
		} else if form == wire.FormShortStr && v != "" && len(v) <= 255 {
			return []byte(v)
		}
	case json.Number:
		if n, _ := v.Int64(); n > 0 && form == wire.FormTimestamp {
			return binary.BigEndian.AppendUint64(nil, uint64(n))
		} else if n > 0 && n <= 255 && form == wire.FormOctet {
			return []byte{byte(n)}
		}
	case map[string]any:
		if form == wire.FormTable {
			return Table(func(e *Encoder) { encodeMembers(e, v) })
		}
	}
	return nil
}

func encodeMembers(e *Encoder, members map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if len(name) <= 255 {
			encodeJSON(e, name, members[name])
		}
	}
}

func encodeJSON(e *Encoder, name string, v any) {
	switch v := v.(type) {
	case string:
		e.Str(name, v)
	case []byte:
		e.Bytes(name, v)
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
		e.Array(name, func(e *Encoder) {
			for _, element := range v {
				encodeJSON(e, "", element)
			}
		})
	case map[string]any:
		e.Nested(name, func(e *Encoder) { encodeMembers(e, v) })
	default:
		e.Void(name)
	}
}
