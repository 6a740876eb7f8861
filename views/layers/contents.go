package layers

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/tinylib/msgp/msgp"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/headerglass/headerglass/fieldtable/bodies"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/views/internal/bodyformat"
)

const (
	maxText  = 1024 // octets of a row's text
	maxDepth = 32   // levels that are read
	// sniffed is how much of octets is looked at to tell what they are.
	sniffed = 64 << 10
)

// Contents is the name of what octets are by their form: "Avro", "MessagePack", "Protocol Buffers"
// or, where the form could be that of many things, "". said is the content_type property.
func Contents(said string, b []byte) string {
	said = strings.ToLower(said)
	switch {
	case len(b) >= 10 && b[0] == 0xc3 && b[1] == 0x01:
		return bodyformat.Avro
	case query.IsMessagePack(said, b):
		return bodyformat.MessagePack
	case strings.Contains(said, "protobuf") || strings.Contains(said, "google.protobuf"):
		return bodyformat.Protobuf
	case len(b) < 4 || len(b) > sniffed || utf8.Valid(b) && !bytes.ContainsAny(b, "\x00\x01\x02\x03\x04\x05\x06\x07\x08"):
		return ""
	case likelyProtobuf(b):
		return bodyformat.Protobuf
	}
	return ""
}

// likelyProtobuf reports whether octets are fields to the end, with small numbers, as messages that
// people define have.
func likelyProtobuf(b []byte) bool {
	for len(b) > 0 {
		num, kind, n := protowire.ConsumeTag(b)
		if n < 0 || num > 2047 || kind == protowire.StartGroupType || kind == protowire.EndGroupType {
			return false
		}
		m := protowire.ConsumeFieldValue(num, kind, b[n:])
		if m < 0 {
			return false
		}
		b = b[n+m:]
	}
	return true
}

// list collects rows up to a number.
type list struct {
	rows []bodies.Row
	max  int
	more bool
}

func (l *list) add(r bodies.Row) bool {
	if len(l.rows) >= l.max {
		l.more = true
		return false
	}
	if len(r.Text) > maxText {
		r.Text, r.Cut = strings.ToValidUTF8(r.Text[:maxText], ""), true
	}
	l.rows = append(l.rows, r)
	return true
}

func (l *list) damage(level, at int, why string) {
	l.add(bodies.Row{Level: level, Offset: at, End: at, Damage: why})
}

// Protobuf lists the numbered fields of a message whose definition nobody has. A field with octets
// in it is shown as text where it is, else as a message where it could be one, else as octets.
func Protobuf(b []byte, most int) (rows []bodies.Row, more bool) {
	l := &list{max: most}
	l.fields(b, 0, 0)
	return l.rows, l.more
}

func (l *list) fields(b []byte, base, level int) {
	for at := 0; at < len(b); {
		num, kind, n := protowire.ConsumeTag(b[at:])
		if n < 0 {
			l.damage(level, base+at, "not the start of a valid field")
			return
		}
		row := bodies.Row{Level: level, Offset: base + at, Name: strconv.Itoa(int(num))}
		start := at + n
		size := protowire.ConsumeFieldValue(num, kind, b[start:])
		if size < 0 {
			l.damage(level, base+start, "the value is incomplete")
			return
		}
		row.End = base + start + size
		value := b[start : start+size]
		at = start + size
		var inner []byte
		switch kind {
		case protowire.VarintType:
			v, _ := protowire.ConsumeVarint(value)
			row.Type, row.Text = "varint", strconv.FormatUint(v, 10)
			if signed := int64(v); signed < 0 {
				row.Text += " or " + strconv.FormatInt(signed, 10)
			}
		case protowire.Fixed32Type:
			v, _ := protowire.ConsumeFixed32(value)
			row.Type = "fixed32"
			row.Text = fmt.Sprintf("%d or %v", v, math.Float32frombits(v))
		case protowire.Fixed64Type:
			v, _ := protowire.ConsumeFixed64(value)
			row.Type = "fixed64"
			row.Text = fmt.Sprintf("%d or %v", v, math.Float64frombits(v))
		case protowire.BytesType:
			octets, _ := protowire.ConsumeBytes(value)
			row.Type, row.Text = "bytes", hex.EncodeToString(octets[:min(len(octets), maxText)])
			switch {
			case utf8.Valid(octets) && !bytes.ContainsFunc(octets, control):
				row.Type, row.Text = "string", string(octets)
			case len(octets) > 0 && level < maxDepth && likelyProtobuf(octets):
				row.Type, row.Text, inner = "message", "", octets
			}
		default:
			row.Type = "group"
		}
		if !l.add(row) {
			return
		}
		if inner != nil {
			l.fields(inner, row.End-len(inner), level+1)
		}
	}
}

func control(r rune) bool { return r < ' ' && r != '\n' && r != '\r' && r != '\t' }

// MessagePack lists the values of octets, in their order.
func MessagePack(b []byte, most int) (rows []bodies.Row, more bool) {
	l := &list{max: most}
	rest, ok := l.value(b, b, 0, "")
	if ok && len(rest) > 0 {
		l.damage(0, len(b)-len(rest), "trailing bytes after the last value")
	}
	return l.rows, l.more
}

// value reads one value of what is left of all, and returns what is behind it.
func (l *list) value(all, b []byte, level int, name string) (rest []byte, ok bool) {
	at := len(all) - len(b)
	fail := func(why string) ([]byte, bool) {
		l.damage(level, at, why)
		return nil, false
	}
	if len(b) == 0 {
		return fail("the value is missing")
	}
	if level > maxDepth {
		return fail(fmt.Sprintf("nested more than %d levels deep", maxDepth))
	}
	row := bodies.Row{Level: level, Offset: at, Name: name}
	var err error
	items, pairs := 0, false
	switch kind := msgp.NextType(b); kind {
	case msgp.MapType, msgp.ArrayType:
		var n uint32
		if kind == msgp.MapType {
			row.Type, pairs = "map", true
			n, rest, err = msgp.ReadMapHeaderBytes(b)
		} else {
			row.Type = "array"
			n, rest, err = msgp.ReadArrayHeaderBytes(b)
		}
		items, row.Text = int(n), fmt.Sprintf("%d items", n)
	case msgp.StrType:
		var v []byte
		v, rest, err = msgp.ReadStringZC(b)
		row.Type, row.Text = "str", string(v[:min(len(v), maxText+utf8.UTFMax)])
	case msgp.BinType:
		var v []byte
		v, rest, err = msgp.ReadBytesZC(b)
		row.Type, row.Text = "bin", hex.EncodeToString(v[:min(len(v), maxText)])
	case msgp.IntType:
		var v int64
		v, rest, err = msgp.ReadInt64Bytes(b)
		row.Type, row.Text = "int", strconv.FormatInt(v, 10)
	case msgp.UintType:
		var v uint64
		v, rest, err = msgp.ReadUint64Bytes(b)
		row.Type, row.Text = "uint", strconv.FormatUint(v, 10)
	case msgp.Float32Type:
		_, rest, err = msgp.ReadFloat32Bytes(b)
		row.Type, row.Text = "float 32", floatText(b)
	case msgp.Float64Type:
		_, rest, err = msgp.ReadFloat64Bytes(b)
		row.Type, row.Text = "float 64", floatText(b)
	case msgp.BoolType:
		var v bool
		v, rest, err = msgp.ReadBoolBytes(b)
		row.Type, row.Text = "bool", strconv.FormatBool(v)
	case msgp.NilType:
		rest, err = msgp.ReadNilBytes(b)
		row.Type, row.Text = "nil", "nil"
	default: // an extension, or no value at all
		var v time.Time
		if v, rest, err = msgp.ReadTimeUTCBytes(b); err == nil {
			row.Type, row.Text = "timestamp", v.Format(time.RFC3339Nano)
			break
		}
		rest, err = msgp.Skip(b)
		row.Type = "ext"
		if err == nil {
			row.Text = hex.EncodeToString(b[:min(len(b)-len(rest), maxText)])
		}
	}
	if err != nil {
		return fail("the value is invalid or incomplete")
	}
	row.End = len(all) - len(rest)
	if !l.add(row) {
		return nil, false
	}
	for i := range items {
		name := "[" + strconv.Itoa(i) + "]"
		if pairs {
			var key []byte
			if len(rest) > 0 && msgp.NextType(rest) == msgp.StrType {
				key, rest, err = msgp.ReadStringZC(rest)
				name = string(key[:min(len(key), 255)])
			} else {
				before := rest
				rest, err = msgp.Skip(rest)
				name = hex.EncodeToString(before[:min(len(before)-len(rest), 64)])
			}
			if err != nil {
				l.damage(level+1, row.End, "a map key is invalid or missing")
				return nil, false
			}
		}
		if rest, ok = l.value(all, rest, level+1, name); !ok {
			return nil, false
		}
	}
	return rest, true
}

// floatText writes a float as the list does, without the quotes that JSON needs around NaN.
func floatText(b []byte) string {
	return strings.Trim(string(query.MessagePackAsJSON(b, maxText)), `"`)
}

// Avro lists what an Avro single object says without its schema: which schema it is of, and its
// octets (Avro 1.11, "Single-object encoding").
func Avro(b []byte) []bodies.Row {
	if len(b) < 10 {
		return []bodies.Row{{Damage: "the value is incomplete"}}
	}
	fingerprint := make([]byte, 8)
	for i := range fingerprint {
		fingerprint[i] = b[9-i] // little-endian
	}
	text, cut := hex.EncodeToString(b[10:min(len(b), 10+maxText/2)]), len(b) > 10+maxText/2
	return []bodies.Row{
		{Offset: 2, End: 10, Name: "schema", Type: "CRC-64-AVRO", Text: hex.EncodeToString(fingerprint)},
		{Offset: 10, End: len(b), Name: "object", Type: "octets", Text: text, Cut: cut},
	}
}
