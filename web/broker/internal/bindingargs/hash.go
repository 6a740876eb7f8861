package bindingargs

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// termHash is the state of erlang:phash2, which Erlang keeps the same across releases and machines. It covers the
// terms that RabbitMQ parses a field table into: a list of {Name, Type, Value}.
type termHash uint32

const goldenRatio uint32 = 0x9e3779b9

// Each kind of term is salted with a multiple of goldenRatio.
const (
	saltSmall    = 1
	saltListEnd  = 2
	saltAtom     = 3
	saltTuple    = 9
	saltNegative = 10
	saltPositive = 11
	saltFloat    = 12
	saltBinary   = 13
)

func (h *termHash) table(t amqp.Table) {
	for _, name := range slices.Sorted(maps.Keys(t)) {
		h.add(saltTuple, 3, 0)
		h.bytes([]byte(name))
		h.typed(t[name])
	}
	h.endList()
}

// typed adds RabbitMQ's name for the value's type, and the value.
func (h *termHash) typed(value any) {
	switch v := value.(type) {
	case nil:
		h.atom("void").atom("undefined")
	case bool:
		h.atom("bool").atom(strconv.FormatBool(v))
	case string:
		h.atom("longstr").bytes([]byte(v))
	case []byte:
		h.atom("binary").bytes(v)
	case int8:
		h.atom("byte").integer(int64(v))
	case int16:
		h.atom("short").integer(int64(v))
	case int32:
		h.atom("signedint").integer(int64(v))
	case int64:
		h.atom("long").integer(v)
	case uint8:
		h.atom("unsignedbyte").integer(int64(v))
	case uint16:
		h.atom("unsignedshort").integer(int64(v))
	case uint32:
		h.atom("unsignedint").integer(int64(v))
	case time.Time:
		h.atom("timestamp").integer(v.Unix())
	case float32:
		h.atom("float").float(float64(v))
	case float64:
		h.atom("double").float(v)
	case amqp.Decimal:
		h.atom("decimal").add(saltTuple, 2, 0)
		h.integer(int64(v.Scale))
		h.integer(int64(v.Value) & math.MaxUint32) // RabbitMQ reads the digits as unsigned
	case amqp.Table:
		h.atom("table").table(v)
	case []any:
		h.atom("array")
		for _, element := range v {
			h.add(saltTuple, 2, 0)
			h.typed(element)
		}
		h.endList()
	}
}

func (h *termHash) endList() {
	const emptyListTag = 2
	h.add(saltListEnd, emptyListTag, 0)
}

// atom adds the PJW hash of the name.
func (h *termHash) atom(name string) *termHash {
	var sum uint32
	for _, c := range []byte(name) {
		sum = sum<<4 + uint32(c)
		top := sum & 0xf0000000
		sum ^= top | top>>24
	}

	h.add(saltAtom, sum, 0)
	return h
}

func (h *termHash) integer(n int64) {
	const smallLimit = 1 << 27
	switch {
	case n >= smallLimit:
		h.add(saltPositive, low(n), low(n>>32))
	case n < -smallLimit:
		h.add(saltNegative, low(-n), low(-n>>32))
	case n < 0:
		h.add(saltSmall, low(-n), 0)
		h.add(saltSmall, low(n), 0)
	default:
		h.add(saltSmall, low(n), 0)
	}
}

func (h *termHash) float(f float64) {
	var bits uint64
	if f != 0 { // both zeros hash alike
		bits = math.Float64bits(f)
	}
	h.add(saltFloat, low(bits>>32), low(bits))
}

// bytes is Bob Jenkins's lookup2 hash.
func (h *termHash) bytes(data []byte) {
	const blockSize = 12
	state := [3]uint32{goldenRatio, goldenRatio, salted(saltBinary) + uint32(*h)}
	word := binary.LittleEndian.Uint32

	rest := data
	for ; len(rest) >= blockSize; rest = rest[blockSize:] {
		state = mix(state[0]+word(rest), state[1]+word(rest[4:]), state[2]+word(rest[8:]))
	}

	if len(data) > 0 {
		var last [blockSize]byte
		copy(last[:], rest)
		state = mix(state[0]+word(last[:]), state[1]+word(last[4:]), state[2]+word(last[8:])<<8+low(len(data)))
	}
	*h = termHash(state[2])
}

func (h *termHash) add(salt, first, second uint32) {
	*h = termHash(mix(salted(salt)+first, salted(salt)+second, uint32(*h))[2])
}

func salted(salt uint32) uint32 { return salt * goldenRatio }

func low[T int | int64 | uint64](n T) uint32 { return uint32(n) }

func mix(a, b, c uint32) [3]uint32 {
	for _, shift := range [3][3]uint{{13, 8, 13}, {12, 16, 5}, {3, 10, 15}} {
		a = (a - b - c) ^ (c >> shift[0])
		b = (b - c - a) ^ (a << shift[1])
		c = (c - a - b) ^ (b >> shift[2])
	}
	return [3]uint32{a, b, c}
}
