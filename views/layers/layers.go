// Package layers takes off what a body is wrapped in (gzip, deflate, zstd, base64), and reads what
// is inside where it is Protocol Buffers, MessagePack or an Avro object.
//
// A body is whatever a publisher sends. What is unpacked is bounded by [MaxUnpacked] whatever the
// octets claim, at most [MaxLayers] are taken off, and damage is told beside what was readable
// before it.
package layers

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"errors"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/klauspost/compress/zstd"
)

const (
	// MaxUnpacked is how many octets are unpacked of a layer.
	MaxUnpacked = 256 << 10
	// MaxLayers is how many are taken off.
	MaxLayers = 4
	// Memory is what unpacking takes at most, in bytes: the largest window of zstd, and the layers
	// as they grow.
	Memory = maxWindow + 4*MaxLayers*MaxUnpacked
	// maxWindow is what RFC 8878 advises decoders to support.
	maxWindow = 8 << 20
)

// Layer is what a body is wrapped in, and what was inside.
type Layer struct {
	Name   string // "gzip", "deflate", "zstd" or "base64"
	Inside []byte
	More   bool   // there is more inside
	Damage string // why it cannot be unpacked further
}

// Outer is the name of what octets are wrapped in; "": nothing that is known. encoding is what the
// content_encoding property says of them.
func Outer(encoding string, b []byte) string {
	said := strings.ToLower(strings.TrimSpace(encoding))
	switch {
	case bytes.HasPrefix(b, []byte("\x1f\x8b\x08")):
		return "gzip"
	case bytes.HasPrefix(b, []byte("\x28\xb5\x2f\xfd")):
		return "zstd"
	case said == "deflate" && len(b) > 0,
		len(b) > 6 && b[0] == 0x78 && (int(b[0])<<8|int(b[1]))%31 == 0 && !utf8.Valid(b):
		return "deflate"
	case base64Text(said == "base64", b):
		return "base64"
	}
	return ""
}

// base64Text reports whether b reads as base64. Short words do, too, so that more is asked of what
// does not say so.
func base64Text(said bool, b []byte) bool {
	b = bytes.TrimSpace(b)
	least := 24
	if said {
		least = 2
	}
	if len(b) < least || !said && len(b)%4 != 0 {
		return false
	}
	upper, lower, digit := said, said, said
	for i, c := range b {
		switch {
		case c >= 'A' && c <= 'Z':
			upper = true
		case c >= 'a' && c <= 'z':
			lower = true
		case c >= '0' && c <= '9':
			digit = true
		case c == '+', c == '/', c == '-', c == '_', c == '\r', c == '\n':
		case c == '=' && i >= len(b)-2:
		default:
			return false
		}
	}
	return upper && lower && digit
}

// Unwrap takes off layer after layer.
func Unwrap(encoding string, b []byte) (list []Layer) {
	for len(list) < MaxLayers {
		name := Outer(encoding, b)
		if name == "" {
			return list
		}
		one := unpack(name, b)
		if one.Damage != "" && len(one.Inside) == 0 && name == "base64" && encoding == "" {
			return list // it only looked like it
		}
		list = append(list, one)
		if one.Damage != "" || len(one.Inside) == 0 {
			return list
		}
		b, encoding = one.Inside, ""
	}
	return list
}

func unpack(name string, b []byte) Layer {
	one := Layer{Name: name}
	r, err := reader(name, b)
	if err == nil {
		one.Inside, err = io.ReadAll(io.LimitReader(r, MaxUnpacked+1))
		if c, ok := r.(interface{ Close() }); ok {
			c.Close()
		}
	}
	if len(one.Inside) > MaxUnpacked {
		one.Inside, one.More, err = one.Inside[:MaxUnpacked], true, nil
	}
	if err != nil {
		one.Damage = sentence(err)
	}
	return one
}

func reader(name string, b []byte) (io.Reader, error) {
	in := bytes.NewReader(b)
	switch name {
	case "gzip":
		return gzip.NewReader(in)
	case "zstd":
		return zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderMaxMemory(maxWindow))
	case "deflate": // with the header of zlib, as RFC 9110 has it, or without, as many send it
		if z, err := zlib.NewReader(in); err == nil {
			return z, nil
		}
		return flate.NewReader(bytes.NewReader(b)), nil
	}
	text := strings.NewReplacer("-", "+", "_", "/", "\r", "", "\n", "", "=", "").Replace(string(bytes.TrimSpace(b)))
	return base64.NewDecoder(base64.RawStdEncoding, strings.NewReader(text)), nil
}

func sentence(err error) string {
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return "the data is truncated"
	case errors.Is(err, zstd.ErrWindowSizeExceeded), errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return "it exceeds the memory limit"
	}
	return err.Error()
}
