package body

import (
	"encoding/hex"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/tinylib/msgp/msgp"
)

const (
	// An undeclared body of another size is not taken for MessagePack.
	shortestMessagePack = 4
	longestMessagePack  = 64 << 10

	maxMessagePackDepth = 32
)

// IsMessagePack reports whether the content type declares MessagePack, or b is exactly one map or array of it.
func IsMessagePack(contentType string, b []byte) bool {
	contentType = strings.ToLower(contentType)
	switch {
	case strings.Contains(contentType, "msgpack"), strings.Contains(contentType, "messagepack"):
		return true
	case strings.Contains(contentType, "protobuf"), len(b) < shortestMessagePack, len(b) > longestMessagePack:
		return false
	}

	if kind := msgp.NextType(b); kind != msgp.MapType && kind != msgp.ArrayType {
		return false
	}
	rest, err := msgp.Skip(b)
	return err == nil && len(rest) == 0
}

// ReadsAsJSON reports whether a body's content is MessagePack that is shown and filtered as JSON. With bytes after its
// first value it is not: msgpackr's records put their values there, and shift those of the containers around them.
func ReadsAsJSON[T string | []byte](contentType T, content []byte) bool {
	if !isBinaryMessagePack(contentType, content) || beginsWithExtension(content) {
		return false
	}
	rest, err := msgp.Skip(content)
	return err != nil || len(rest) == 0
}

// isBinaryMessagePack leaves out what begins in ASCII, which is text under a wrong content type, or only a small number.
func isBinaryMessagePack[T string | []byte](contentType T, content []byte) bool {
	return len(content) > 0 && content[0] >= utf8.RuneSelf && IsMessagePack(string(contentType), content)
}

// beginsWithExtension reports whether MessagePack, or its first element, is an application's own extension. Libraries
// announce a format of their own in that way, such as LZ4 blocks.
func beginsWithExtension(b []byte) bool {
	if msgp.NextType(b) == msgp.ArrayType {
		_, b, _ = msgp.ReadArrayHeaderBytes(b) // a header that is cut leaves nothing
	}
	kind, ok := extensionType(b)
	return ok && kind != msgp.MsgTimeExtension
}

// extensionType returns the type of the extension that b begins with. msgp does not tell its own types from the standard's.
func extensionType(b []byte) (kind int8, ok bool) {
	const (
		ext8     = 0xc7
		ext32    = 0xc9
		fixext1  = 0xd4
		fixext16 = 0xd8
	)

	var at int
	switch {
	case len(b) == 0:
	case fixext1 <= b[0] && b[0] <= fixext16:
		at = 1
	case ext8 <= b[0] && b[0] <= ext32:
		at = 1 + 1<<(b[0]-ext8) // after a length of 1, 2 or 4 bytes
	}
	if at == 0 || at >= len(b) {
		return 0, false
	}
	return int8(b[at]), true // #nosec G115 -- the type is a signed byte
}

// AppendMessagePack appends the first value of b as JSON, and stops at damage or once it has appended limit bytes.
// What JSON lacks becomes a string: binary values in hexadecimal digits, times, NaN, and keys of other types.
// limited reports whether it has stopped at a limit of size or depth.
//
// msgp's own converter has no limit, and fails on a key that is a number.
func AppendMessagePack(dst, b []byte, limit int) (_ []byte, limited bool) {
	w := messagePackWriter{json: dst, rest: b, end: len(dst) + limit}
	w.value(0)
	return w.json, w.tooDeep || len(w.json) >= w.end
}

type messagePackWriter struct {
	json    []byte
	rest    []byte
	end     int // of json
	tooDeep bool
}

// value converts one value, and reports whether to go on.
func (w *messagePackWriter) value(depth int) bool {
	w.tooDeep = depth > maxMessagePackDepth
	if len(w.json) >= w.end || w.tooDeep {
		return false
	}

	var items uint32
	var err error
	switch msgp.NextType(w.rest) {
	case msgp.MapType:
		items, w.rest, err = msgp.ReadMapHeaderBytes(w.rest)
		return err == nil && w.container("{}", items, depth)
	case msgp.ArrayType:
		items, w.rest, err = msgp.ReadArrayHeaderBytes(w.rest)
		return err == nil && w.container("[]", items, depth)
	}

	return w.leaf()
}

// leaf converts the next value without entering it.
func (w *messagePackWriter) leaf() bool {
	encoded := w.rest

	var err error
	if w.rest, err = msgp.Skip(encoded); err != nil || len(w.json) >= w.end {
		return false
	}

	w.scalar(encoded[:len(encoded)-len(w.rest)])

	// A text that was cut must not pass for the whole value.
	if len(w.json) > w.end && w.json[len(w.json)-1] == '"' {
		w.json = w.json[:len(w.json)-1]
		return false
	}
	return true
}

// key writes a key as a string. Otherwise no field after it could be read.
func (w *messagePackWriter) key() bool {
	start := len(w.json)
	if !w.leaf() {
		return false
	}

	if w.json[start] != '"' {
		w.json = append(slices.Insert(w.json, start, '"'), '"')
	}
	w.json = append(w.json, ':')
	return true
}

func (w *messagePackWriter) container(brackets string, items uint32, depth int) bool {
	w.json = append(w.json, brackets[0])
	for i := range items {
		if i > 0 {
			w.json = append(w.json, ',')
		}

		if brackets == "{}" && !w.key() {
			return false
		}
		if !w.value(depth + 1) {
			return false
		}
	}

	w.json = append(w.json, brackets[1])
	return true
}

// scalar converts a value that msgp.Skip has accepted, so reading it cannot fail.
func (w *messagePackWriter) scalar(encoded []byte) {
	switch msgp.NextType(encoded) {
	case msgp.StrType:
		text, _, _ := msgp.ReadStringZC(encoded)
		w.json, _ = jsontext.AppendQuote(w.json, w.cut(text)) // it replaces what is not UTF-8
	case msgp.BinType:
		data, _, _ := msgp.ReadBytesZC(encoded)
		w.hex(data)
	case msgp.IntType:
		n, _, _ := msgp.ReadInt64Bytes(encoded)
		w.json = strconv.AppendInt(w.json, n, 10)
	case msgp.UintType:
		n, _, _ := msgp.ReadUint64Bytes(encoded)
		w.json = strconv.AppendUint(w.json, n, 10)
	case msgp.Float32Type:
		n, _, _ := msgp.ReadFloat32Bytes(encoded)
		w.float(float64(n), 32)
	case msgp.Float64Type:
		n, _, _ := msgp.ReadFloat64Bytes(encoded)
		w.float(n, 64)
	case msgp.BoolType:
		truth, _, _ := msgp.ReadBoolBytes(encoded)
		w.json = strconv.AppendBool(w.json, truth)
	case msgp.NilType:
		w.json = append(w.json, "null"...)
	default:
		kind, _ := extensionType(encoded)
		if at, _, err := msgp.ReadTimeUTCBytes(encoded); err == nil && kind == msgp.MsgTimeExtension {
			w.json = append(at.AppendFormat(append(w.json, '"'), time.RFC3339Nano), '"')
		} else { // another extension, or a map or an array as a key
			w.hex(encoded)
		}
	}
}

func (w *messagePackWriter) float(f float64, bits int) {
	if math.IsNaN(f) || math.IsInf(f, 0) {
		w.json = append(appendFloat(append(w.json, '"'), f, bits), '"')
	} else {
		w.json = appendFloat(w.json, f, bits)
	}
}

func (w *messagePackWriter) hex(data []byte) {
	w.json = append(hex.AppendEncode(append(w.json, '"'), w.cut(data)), '"')
}

// cut drops what lies far enough beyond the limit for no character before it to be split.
func (w *messagePackWriter) cut(data []byte) []byte {
	const slack = 4
	return data[:min(len(data), w.end-len(w.json)+slack)]
}
