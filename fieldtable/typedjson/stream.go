package typedjson

import (
	"encoding/base64"
	"encoding/hex"
	"io"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
)

// WriteMessage writes a message, its header table read under d:
//
//	{"seq":1,"source":"orders","received":"2026-11-29T10:00:00.000000000Z","delivery_tag":1,"redelivered":false,
//	"consumer_tag":"c","exchange":"","routing_key":"q","properties":{…},"properties_error":null,
//	"dialect":"lenient","headers":{"fields":[…],"error":null},"header_bytes":4,
//	"content_header_bytes":18,"body_bytes":0,"body_kept":0,"damaged":false,"duplicates":false}
//
// A message that came otherwise than by basic.deliver has the "method": publish, get-ok or return.
//
// Texts are as AppendOctets writes them; properties are named as in the specification of class
// basic, an octet is a number, a timestamp as one of a table; properties_error says where the
// content header ends early; headers is null where there is no table. What a message was stored
// without is listed in "redacted".
//
// It writes in pieces: what is in memory does not grow with
// the message. It may begin with what is in buf and returns memory to be used again. more is what
// the object ends with, members that begin with a comma; nil: none.
func WriteMessage(w io.Writer, buf []byte, m archive.Message, d *fieldtable.Dialect, more []byte) ([]byte, error) {
	out := &stream{w: w}
	return out.end(append(append(out.message(buf, m, d), more...), '}'))
}

// WriteChecked is WriteMessage with a Checksum of the content header and of the body, which are stored beside it.
func WriteChecked(w io.Writer, buf []byte, m archive.Message, d *fieldtable.Dialect) ([]byte, error) {
	out := &stream{w: w}
	return out.end(append(appendChecksums(out.message(buf, m, d), m), '}'))
}

// WriteWhole is WriteMessage with the octets that a message can be made again from, in
// "content_header_base64" and "body_base64", and a Checksum of each. A Message reads it.
func WriteWhole(w io.Writer, buf []byte, m archive.Message, d *fieldtable.Dialect) ([]byte, error) {
	out := &stream{w: w}
	return out.end(out.whole(buf, m, d))
}

const (
	// flushBytes is how much is collected before it is written.
	flushBytes = 16 << 10
	// pieceBytes of a long value are written at a time; a multiple of three, for base64.
	pieceBytes = 12 << 10
)

// stream writes what its methods have appended whenever it has become much. A nil stream leaves it
// to the caller.
type stream struct {
	w   io.Writer
	err error // the first of w
}

// flush writes dst but its last octet, from which those who append after it see where they are.
func (out *stream) flush(dst []byte) []byte {
	if out == nil || len(dst) < flushBytes {
		return dst
	}
	last := len(dst) - 1
	if out.err == nil {
		_, out.err = out.w.Write(dst[:last])
	}
	return append(dst[:0], dst[last])
}

// end writes what is left.
func (out *stream) end(dst []byte) ([]byte, error) {
	if out.err == nil {
		_, out.err = out.w.Write(dst)
	}
	return dst[:0], out.err
}

// pieces calls do for parts of b of pieceBytes at most; for text, none ends within a character.
func (out *stream) pieces(dst, b []byte, text bool, do func(dst, part []byte) []byte) []byte {
	for len(b) > 0 {
		n := len(b)
		if out != nil && n > pieceBytes {
			n = pieceBytes
			for text && n > pieceBytes-utf8.UTFMax && !utf8.RuneStart(b[n]) {
				n--
			}
		}
		dst = out.flush(do(dst, b[:n]))
		b = b[n:]
	}
	return dst
}

// octets is AppendOctets.
func (out *stream) octets(dst, b []byte) []byte {
	if !utf8.Valid(b) {
		return out.hex(dst, b)
	}
	return append(out.pieces(append(dst, '"'), b, true, appendEscaped[[]byte]), '"')
}

func (out *stream) hex(dst, b []byte) []byte {
	return append(out.pieces(append(dst, `{"hex":"`...), b, false, hex.AppendEncode), `"}`...)
}

func (out *stream) base64(dst, b []byte) []byte {
	return append(out.pieces(append(dst, '"'), b, false, base64.StdEncoding.AppendEncode), '"')
}

func (out *stream) failed() bool { return out != nil && out.err != nil }
