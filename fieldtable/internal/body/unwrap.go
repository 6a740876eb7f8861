package body

import (
	"bytes"
	"encoding/base64"
	"errors"
	"io"
	"unicode/utf8"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
)

// The limits of unwrapping, whatever a body claims.
const (
	MaxUnpacked = 256 << 10 // bytes of a layer
	MaxLayers   = 4
	MaxWindow   = 8 << 20 // of zstd; RFC 8878 advises decoders to support this much
)

// The formats of a layer.
const (
	formatGzip    = "gzip"
	formatZstd    = "zstd"
	formatDeflate = "deflate" // with or without the header of zlib
	formatBase64  = "base64"
)

const (
	gzipMagic      = "\x1f\x8b\x08"
	shortestBase64 = 24 // characters, unless it is declared
)

// Layer is one compression or encoding of a body, and what it held.
type Layer struct {
	Format string
	Inside []byte
	More   bool  // Inside ends at MaxUnpacked
	Err    error // why Inside ends early
}

// unwrapper holds the decompressors and their buffers.
type unwrapper struct {
	in      bytes.Reader
	limited io.LimitedReader
	gzip    *gzip.Reader
	zlib    io.ReadCloser
	flate   io.ReadCloser
	zstd    *zstd.Decoder
	digits  []byte // of base64, in the standard alphabet
	buffers [MaxLayers]bytes.Buffer
	layers  [MaxLayers]Layer
}

// Outer returns the format of a body's outermost layer, or "". It decompresses only where the first bytes
// leave a doubt.
func Outer(raw []byte, contentEncoding string) string {
	c := declaredCodings(contentEncoding, "")
	format, certain := recognize(raw, c)
	if format == "" || certain {
		return format
	}
	for _, layer := range new(unwrapper).unwrap(raw, c, false) {
		return layer.Format
	}
	return ""
}

// Unwrap returns the layers of a body, the outermost first.
func Unwrap(raw []byte, contentEncoding string) []Layer {
	return new(unwrapper).unwrap(raw, declaredCodings(contentEncoding, ""), true)
}

// unwrap returns layers that are valid until the next call. Without throughBase64 it stops before such a layer.
func (u *unwrapper) unwrap(b []byte, c codings, throughBase64 bool) []Layer {
	layers := u.layers[:0]
	for len(layers) < MaxLayers {
		format, certain := recognize(b, c)
		if format == "" || (format == formatBase64 && !throughBase64) {
			break
		}
		layer := u.unpack(format, b, &u.buffers[len(layers)])
		if !certain && !u.confirms(layer, b) {
			break
		}
		layers = append(layers, layer)
		b = layer.Inside
		c = c.without(format)
		if layer.Err != nil {
			break
		}
	}
	return layers
}

// recognize tells a format by its first bytes, since publishers name it in many ways or not at all. Only raw
// deflate has none, and must be declared. A format that is not certain has to be confirmed by decompressing.
func recognize(b []byte, c codings) (format string, certain bool) {
	switch {
	case bytes.HasPrefix(b, []byte(gzipMagic)):
		return formatGzip, true
	case bytes.HasPrefix(b, []byte("\x28\xb5\x2f\xfd")):
		return formatZstd, true
	case isBase64(b, c.base64):
		return formatBase64, true
	case c.deflate && len(b) > 0:
		return formatDeflate, !utf8.Valid(b) // a consumer may have decompressed it and kept the property
	case hasZlibHeader(b):
		return formatDeflate, hasUsualZlibHeader(b)
	}
	return "", false
}

// hasUsualZlibHeader leaves out the headers that also begin texts ("x^2", "HKD") and messages of Protocol Buffers.
func hasUsualZlibHeader(b []byte) bool {
	return len(b) > 2 && b[0] == 0x78 && (b[1] == 0x01 || b[1] == 0x9c || b[1] == 0xda)
}

// hasZlibHeader follows RFC 1950: the method deflate, any window size, no preset dictionary, and a check value.
func hasZlibHeader(b []byte) bool {
	return len(b) > 2 && b[0]&0x8f == 0x08 && b[1]&0x20 == 0 && (int(b[0])<<8|int(b[1]))%31 == 0
}

// confirms reports whether the layer that was just unpacked shows that b is deflate. Other data fails within a
// few bytes, or by chance reaches an end mark before its own end.
func (u *unwrapper) confirms(layer Layer, b []byte) bool {
	const convincing = 32 // bytes
	if layer.Err == nil {
		return layer.More || u.in.Len() == 0 || hasZlibHeader(b) // which has a checksum
	}
	return len(layer.Inside) >= convincing && !utf8.Valid(b) && (b[0] == 0x78 || errors.Is(layer.Err, io.ErrUnexpectedEOF))
}

// isBase64 accepts both alphabets, and line breaks. Most words and ids have only these characters too, so text
// that is not declared must be long, padded, and have digits and letters of both cases.
func isBase64(b []byte, declared bool) bool {
	b = bytes.TrimSpace(b)
	var upper, lower, digit bool
	n := len(b)
	for i, c := range b {
		switch {
		case c >= 'A' && c <= 'Z':
			upper = true
		case c >= 'a' && c <= 'z':
			lower = true
		case c >= '0' && c <= '9':
			digit = true
		case c == '\r', c == '\n':
			n--
		case c == '+', c == '/', c == '-', c == '_', c == '=' && i >= len(b)-2:
		default:
			return false
		}
	}
	return (declared && n >= 2) || (n >= shortestBase64 && n%4 == 0 && upper && lower && digit)
}

func (u *unwrapper) unpack(format string, b []byte, out *bytes.Buffer) Layer {
	out.Reset()
	var err error
	if format == formatBase64 {
		err = u.decodeBase64(b, out)
	} else if u.limited.R, err = u.decompressor(format, b); err == nil {
		u.limited.N = MaxUnpacked + 1
		_, err = out.ReadFrom(&u.limited)
	}
	if out.Len() > MaxUnpacked {
		return Layer{Format: format, Inside: out.Bytes()[:MaxUnpacked], More: true}
	}
	return Layer{Format: format, Inside: out.Bytes(), Err: err}
}

func (u *unwrapper) decodeBase64(b []byte, out *bytes.Buffer) error {
	const enough = (MaxUnpacked/3 + 1) * 4 // digits, to pass the limit
	b = bytes.TrimSpace(b)
	u.digits = u.digits[:0]
	for i := 0; i < len(b) && len(u.digits) < enough; i++ {
		switch c := b[i]; c {
		case '\r', '\n', '=':
		case '-':
			u.digits = append(u.digits, '+')
		case '_':
			u.digits = append(u.digits, '/')
		default:
			u.digits = append(u.digits, c)
		}
	}
	out.Grow(base64.RawStdEncoding.DecodedLen(len(u.digits)))
	decoded, err := base64.RawStdEncoding.AppendDecode(out.AvailableBuffer(), u.digits)
	out.Write(decoded)
	if err != nil { // isBase64 has checked the characters, so the last one stands alone
		return io.ErrUnexpectedEOF
	}
	return nil
}

func (u *unwrapper) decompressor(format string, b []byte) (_ io.Reader, err error) {
	u.in.Reset(b)
	switch {
	case format == formatGzip:
		if u.gzip == nil {
			u.gzip = new(gzip.Reader)
		}
		return u.gzip, u.gzip.Reset(&u.in)
	case format == formatZstd:
		if u.zstd == nil {
			u.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
				zstd.WithDecoderMaxWindow(MaxWindow), zstd.WithDecoderMaxMemory(MaxWindow))
		}
		if err != nil {
			return nil, err
		}
		return u.zstd, u.zstd.Reset(&u.in)
	case hasZlibHeader(b):
		if used, ok := u.zlib.(zlib.Resetter); ok {
			return u.zlib, used.Reset(&u.in, nil)
		}
		u.zlib, err = zlib.NewReader(&u.in)
		return u.zlib, err
	}
	if used, ok := u.flate.(flate.Resetter); ok {
		return u.flate, used.Reset(&u.in, nil)
	}
	u.flate = flate.NewReader(&u.in)
	return u.flate, nil
}

// Damage says why Inside ends early, or returns "".
func (l Layer) Damage() string {
	switch {
	case l.Err == nil:
		return ""
	case errors.Is(l.Err, io.ErrUnexpectedEOF), errors.Is(l.Err, io.EOF):
		return "the data is truncated"
	case errors.Is(l.Err, zstd.ErrWindowSizeExceeded), errors.Is(l.Err, zstd.ErrDecoderSizeExceeded):
		return "it exceeds the memory limit"
	}
	return l.Err.Error()
}

// isDamaged reports whether the layer ends early through a fault of its data. whole says that all of that was there.
func (l Layer) isDamaged(whole bool) bool {
	switch {
	case l.Err == nil, errors.Is(l.Err, zstd.ErrWindowSizeExceeded), errors.Is(l.Err, zstd.ErrDecoderSizeExceeded):
		return false
	case whole:
		return true
	}
	// Base64 that is cut within a group of four digits is reported as corrupt.
	return l.Format != formatBase64 && !errors.Is(l.Err, io.ErrUnexpectedEOF) && !errors.Is(l.Err, io.EOF)
}
