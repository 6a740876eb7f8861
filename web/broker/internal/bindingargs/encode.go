package bindingargs

import (
	"maps"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/headerglass/headerglass/fieldtable/encode"
)

// Encode returns a result of Rebuild as an encoded field table, sorted by name as the broker keeps it.
func Encode(table amqp.Table) []byte {
	return encode.Table(func(e *encode.Encoder) { encodeFields(e, table) })
}

func encodeFields(e *encode.Encoder, table amqp.Table) {
	for _, name := range slices.Sorted(maps.Keys(table)) {
		encodeValue(e, name, table[name])
	}
}

func encodeValue(e *encode.Encoder, name string, value any) {
	switch v := value.(type) {
	case nil:
		e.Void(name)
	case bool:
		e.Bool(name, v)
	case string:
		e.Str(name, v)
	case []byte:
		e.Bytes(name, v)
	case int8:
		e.Int8(name, v)
	case int16:
		e.Int16(name, v)
	case int32:
		e.Int32(name, v)
	case int64:
		e.Int64(name, v)
	case uint8:
		e.Uint8(name, v)
	case uint16:
		e.Uint16(name, v)
	case uint32:
		e.Uint32(name, v)
	case float32:
		e.Float32(name, v)
	case float64:
		e.Float64(name, v)
	case time.Time:
		e.Timestamp(name, v.Unix())
	case amqp.Decimal:
		e.Decimal(name, v.Scale, v.Value)
	case amqp.Table:
		e.Nested(name, func(e *encode.Encoder) { encodeFields(e, v) })
	case []any:
		e.Array(name, func(e *encode.Encoder) {
			for _, element := range v {
				encodeValue(e, "", element)
			}
		})
	}
}
