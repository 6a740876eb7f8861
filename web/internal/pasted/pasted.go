// Package pasted parses bytes that a user pastes or uploads: hex, hex dumps, base64, files, and the
// packed form that links carry.
package pasted

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/capture"
)

const (
	// MaxBytes limits an upload, and what a URL holds once it is unpacked.
	MaxBytes = 1 << 20
	// MaxUpload is MaxBytes with room for the rest of the form.
	MaxUpload = MaxBytes + 64<<10
	// PackedParam is the parameter that holds bytes as base64url of DEFLATE (RFC 1951).
	PackedParam = "z"
)

// ErrTooBig is returned for more than MaxBytes.
var ErrTooBig = errors.New("web: too many bytes to show")

// Error is one sentence that tells the user why bytes cannot be shown.
type Error string

func (e Error) Error() string { return string(e) }

// Input is what a user gave to inspect.
type Input struct {
	Data []byte
	Text string // as typed; empty for a file or a URL
	How  string // the encoding that Data was given in: Hex, Base64 and so on
	// Redacted are the parts of Data that an export has replaced.
	Redacted []archive.Span
}

// ReadUpload reads the form: a file if there is one, the text otherwise.
func ReadUpload(w http.ResponseWriter, r *http.Request) (p Input, dialect string, err error) {
	r.Body = http.MaxBytesReader(w, r.Body, MaxUpload)
	parts, err := r.MultipartReader()
	if err != nil {
		return p, "", Error("The form data is not valid.")
	}
	for {
		part, err := parts.NextPart()
		if err == io.EOF {
			return p, dialect, nil
		}
		var b []byte
		if err == nil {
			b, err = io.ReadAll(io.LimitReader(part, MaxBytes+1))
		}
		if _, ok := errors.AsType[*http.MaxBytesError](err); ok || len(b) > MaxBytes {
			return Input{}, dialect, ErrTooBig
		}
		if err != nil {
			return Input{}, dialect, Error("The form ended early.")
		}
		switch part.FormName() {
		case "dialect":
			dialect = string(b)
		case "bytes":
			if len(bytes.TrimSpace(b)) == 0 || p.Data != nil {
				break
			}
			p.Text = string(b)
			if p.Data, p.How, err = fromText(p.Text); err != nil {
				return p, dialect, err
			}
		case "file":
			if text, err := spelled.Text(b); err == nil && len(bytes.TrimSpace(text)) == 0 {
				if part.FileName() != "" && p.Data == nil {
					return p, dialect, Error("The file is empty.")
				}
			} else {
				p.Text = ""
				if p.Data, p.How, err = FromFile(b); err != nil {
					return p, dialect, err
				}
			}
		}
	}
}

// Pack encodes data for PackedParam.
func Pack(data []byte) string {
	var b bytes.Buffer
	z, err := flate.NewWriter(&b, flate.BestCompression)
	if err == nil {
		_, err = z.Write(data)
	}
	if err == nil {
		err = z.Close()
	}
	if err != nil { // of a buffer in memory: never
		return ""
	}
	return base64.RawURLEncoding.EncodeToString(b.Bytes())
}

// Unpack decodes what Pack returned.
func Unpack(param string) ([]byte, error) {
	packed, err := base64.RawURLEncoding.DecodeString(param)
	if err != nil {
		return nil, Error("The bytes in this URL are truncated or changed.")
	}
	data, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(packed)), MaxBytes+1))
	if err != nil {
		return nil, Error("The bytes in this URL are truncated or changed.")
	}
	if len(data) > MaxBytes {
		return nil, ErrTooBig
	}
	return data, nil
}

// WithLength puts the length that data has before it.
func WithLength(data []byte) []byte {
	whole := binary.BigEndian.AppendUint32(nil, uint32(len(data))) // #nosec G115 -- at most MaxBytes
	return append(whole, data...)
}

// Params returns the parameters that hold bytes: packed, how they were given, and what they are read
// as.
func (p Input) Params(packed, as string) string {
	v := url.Values{PackedParam: {packed}}
	if p.How != "" {
		v.Set("read", p.How)
	}
	if len(p.Redacted) > 0 {
		v.Set(RedactedParam, formatSpans(p.Redacted))
	}
	if as != "" {
		v.Set("as", as)
	}
	return v.Encode()
}

// TableFits reports whether the first four bytes are the length of the rest.
func TableFits(data []byte) bool {
	return len(data) >= 4 && int64(binary.BigEndian.Uint32(data)) == int64(len(data)-4)
}

// IsCapture reports whether data is a packet capture or an export of messages, not compressed as a
// whole: of a compressed one little would say how much is in it.
func IsCapture(data []byte) bool {
	if bytes.HasPrefix(data, []byte("{'")) || numberList.Match(bytes.TrimSpace(data)) { // they only start like JSON
		return false
	}
	f, err := capture.New("", bytes.NewReader(data), int64(len(data)))
	return err == nil && !f.Empty() && !f.Compressed()
}

// whyNoBytes names a text that spells no bytes, if it is a tool's output that capture knows, such as a CSV export.
func whyNoBytes(text string) error {
	_, err := capture.New("", strings.NewReader(text), int64(len(text)))
	if output, known := errors.AsType[capture.OutputError](err); known {
		return Error("This is headerglass's " + string(output) + " output, which has values and no bytes: export JSON Lines, zip or pcapng.")
	}
	return ErrUnknownNotation
}
