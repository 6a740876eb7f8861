package body

import (
	"encoding/hex"
	"strconv"
	"strings"
	"time"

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

// AppendMessagePack appends the first value of b as JSON, and stops at damage or once it has appended limit bytes.
// Binary values become strings of hexadecimal digits. Keys keep their types, so the result may be invalid JSON.
//
// msgp's own converter has no limit, and fails on a key that is a number.
func AppendMessagePack(dst, b []byte, limit int) []byte {
	w := messagePackWriter{json: dst, rest: b, end: len(dst) + limit}
	w.value(0)
	return w.json
}

type messagePackWriter struct {
	json []byte
	rest []byte
	end  int // of json
}

// value converts one value, and reports whether to go on.
func (w *messagePackWriter) value(depth int) bool {
	if len(w.json) >= w.end || depth > maxMessagePackDepth {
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

	encoded := w.rest
	if w.rest, err = msgp.Skip(encoded); err != nil {
		return false
	}
	w.scalar(encoded[:len(encoded)-len(w.rest)])
	return true
}

func (w *messagePackWriter) container(brackets string, items uint32, depth int) bool {
	w.json = append(w.json, brackets[0])
	for i := range items {
		if i > 0 {
			w.json = append(w.json, ',')
		}

		if brackets == "{}" {
			if !w.value(depth + 1) {
				return false
			}
			w.json = append(w.json, ':')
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
		w.json = appendFloat(w.json, float64(n), 32)
	case msgp.Float64Type:
		n, _, _ := msgp.ReadFloat64Bytes(encoded)
		w.json = appendFloat(w.json, n, 64)
	case msgp.BoolType:
		truth, _, _ := msgp.ReadBoolBytes(encoded)
		w.json = strconv.AppendBool(w.json, truth)
	case msgp.NilType:
		w.json = append(w.json, "null"...)
	default:
		if at, _, err := msgp.ReadTimeUTCBytes(encoded); err == nil {
			w.json = append(at.AppendFormat(append(w.json, '"'), time.RFC3339Nano), '"')
		} else { // another extension
			w.hex(encoded)
		}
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
