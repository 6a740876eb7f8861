package journal

import (
	"encoding/base64"
	"errors"
	"hash/crc32"
	"io"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// What AddOriginal writes after the content header, and after the body.
const (
	afterHeader = `","body_base64":"`
	afterBody   = "\"}\n"
)

// written is what the process that wrote a line remembers of it, so that it need not parse the line to read it back.
type written struct {
	checksum                 uint32
	headerDigits, bodyDigits uint32 // of base64
}

func writtenLine(line []byte, m archive.Message) written {
	digits := func(b []byte) uint32 { return uint32(base64.StdEncoding.EncodedLen(len(b))) } // #nosec G115 -- a body has at most 512 MiB
	return written{checksum: crc32.ChecksumIEEE(line), headerDigits: digits(m.Header().Payload()), bodyDigits: digits(m.Body())}
}

// ReadContent returns the content header and the body of a message that e has added itself. It checks the line, so that
// a damaged journal publishes nothing.
func (e *Entry) ReadContent(o *Original) (header, body []byte, err error) {
	line, err := e.ahead.read(e.originals, o)
	if err == nil && crc32.ChecksumIEEE(line) != o.written.checksum {
		err = errors.New("its checksum differs")
	}
	if err != nil {
		return nil, nil, e.damaged(o, err)
	}

	bodyEnd := len(line) - len(afterBody)
	bodyAt := bodyEnd - int(o.written.bodyDigits)
	headerEnd := bodyAt - len(afterHeader)
	headerAt := headerEnd - int(o.written.headerDigits)

	header, errHeader := base64.StdEncoding.AppendDecode(nil, line[headerAt:headerEnd])
	body, errBody := base64.StdEncoding.AppendDecode(nil, line[bodyAt:bodyEnd])
	return header, body, errors.Join(errHeader, errBody)
}

// readAhead saves system calls, since most lines are read in order.
type readAhead struct {
	offset int64
	text   []byte
}

// read returns a line that is valid until the next call.
func (r *readAhead) read(file io.ReaderAt, o *Original) ([]byte, error) {
	const leastBytes = 32 << 10

	if o.offset < r.offset || o.offset+o.size > r.offset+int64(len(r.text)) {
		size := max(int(o.size), leastBytes)
		r.text = slices.Grow(r.text[:0], size)[:size]

		n, err := file.ReadAt(r.text, o.offset)
		r.offset = o.offset
		r.text = r.text[:n]
		if int64(n) < o.size {
			return nil, err
		}
	}
	return r.text[o.offset-r.offset:][:o.size], nil
}
