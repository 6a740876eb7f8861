package capture

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// MaxBody is the size of the largest body that can be read from a file of every format, in bytes. It is the highest
// max_message_size that RabbitMQ allows.
const MaxBody = 512 << 20

const (
	// longString is the length from which a body is taken out of its message, in bytes of JSON.
	longString = 1 << 20
	// maxBodyText is the length of MaxBody in base64.
	maxBodyText = (MaxBody + 2) / 3 * 4
)

// The members that can hold a body. encoding/json ignores the case of names, so rabtap's Body is memberBody.
const (
	memberBase64  = "body_base64"
	memberBody    = "body"
	memberPayload = "payload"
)

var (
	errBodyLength = fmt.Errorf("a body takes more than %d MiB", MaxBody>>20)
	errBodyMemory = errors.New("the body is too large to keep: lower --body-limit, or raise --memory to four times its size")
	errBodyBase64 = errors.New(memberBase64 + " must be a string in base64")
)

// longBodies has the strings that were taken out of one message, by the names of their members in lower case.
type longBodies map[string]*longValue

// bodyFilter reads JSON messages, and replaces each long body with an empty string.
//
// encoding/json needs a whole message in memory, and copies its strings. A line with a body of 128 MiB would take
// half a GiB, even for a page that keeps 64 KiB of it. So the filter decodes such a body while it passes, and
// keeps only what the archive will.
//
// No Read goes beyond the end of a message that may have a long body. A caller that reads on only when it needs more
// text therefore calls take before the filter has seen the next message.
type bodyFilter struct {
	in     *bufio.Reader
	keep   retention
	layout layout

	depth    int
	inString bool
	escaped  bool   // the last byte was the backslash of an escape
	name     []byte // the beginning of the last string
	member   string // set between the colon of a body's member and its value
	atBody   bool   // the last byte was the opening quote of that value

	raw     []byte // of the body's string, not yet decoded
	pending []byte // the part of raw that Read has yet to return

	bodies     longBodies
	bodyText   int64 // the length of bodies, without escapes
	removed    int64 // bytes of the file that Read has left out
	removedNow int64 // those of the current message
}

// layout says where the messages of a JSON file are.
type layout int

const (
	oneEachLine layout = iota
	inSequence
	asItems // of arrays
)

// messageDepth returns how many brackets are open at the members of a message.
func (l layout) messageDepth() int {
	if l == asItems {
		return 2
	}
	return 1
}

// take returns the bodies of the message that was just read.
func (f *bodyFilter) take() longBodies {
	bodies := f.bodies
	f.bodies = nil
	f.bodyText = 0
	f.removedNow = 0
	return bodies
}

// Read implements io.Reader.
func (f *bodyFilter) Read(p []byte) (int, error) {
	if f.atBody {
		if err := f.readBody(); err != nil {
			return 0, err
		}
	}
	if len(f.pending) > 0 {
		n := copy(p, f.pending)
		f.pending = f.pending[n:]
		return n, nil
	}

	text, err := f.buffered()
	if err != nil {
		return 0, err
	}

	n := f.scan(text[:min(len(text), len(p))])
	copy(p, text[:n])
	return f.in.Discard(n)
}

// buffered waits for no more than one byte, because a pipe may pause after any message.
func (f *bodyFilter) buffered() ([]byte, error) {
	if _, err := f.in.Peek(1); err != nil {
		return nil, err
	}
	return f.in.Peek(f.in.Buffered())
}

// scan follows the structure of text up to the opening quote of a body or the end of a message, and returns the length.
// It validates nothing: encoding/json gets all that is not a long body.
func (f *bodyFilter) scan(text []byte) int {
	if f.layout == oneEachLine && f.depth == 0 && bytes.IndexByte(text, '\n') >= 0 {
		f.endLine()
		return bytes.LastIndexByte(text, '\n') + 1 // these lines are short
	}

	for i, c := range text {
		switch {
		case c == '\n' && f.layout == oneEachLine:
			f.endLine()
			return i + 1
		case f.inString:
			f.scanString(c)
		case c == '"' && f.member != "":
			f.atBody = true
			return i + 1
		case c > ' ':
			f.scanToken(c)
			if c == '}' && f.depth < f.layout.messageDepth() && f.layout != oneEachLine {
				return i + 1
			}
		}
	}
	return len(text)
}

func (f *bodyFilter) endLine() {
	f.depth = 0
	f.inString = false
	f.escaped = false
	f.member = ""
}

func (f *bodyFilter) scanString(c byte) {
	if c == '"' && !f.escaped {
		f.inString = false
		return
	}

	f.escaped = c == '\\' && !f.escaped
	if len(f.name) <= len(memberBase64) {
		f.name = append(f.name, c)
	}
}

func (f *bodyFilter) scanToken(c byte) {
	f.member = ""

	switch c {
	case '"':
		f.inString = true
		f.name = f.name[:0]
	case '{', '[':
		f.depth++
	case '}', ']':
		f.depth--
	case ':':
		f.beginMember()
	}
}

func (f *bodyFilter) beginMember() {
	if f.depth != f.layout.messageDepth() {
		return
	}

	if name := strings.ToLower(string(f.name)); slices.Contains([]string{memberBase64, memberBody, memberPayload}, name) {
		f.member = name
		delete(f.bodies, name) // the last of a repeated member counts
	}
}

// readBody reads the rest of a body's string. It leaves a short string pending, and the closing quote unread.
// If the string breaks off, encoding/json reports that.
func (f *bodyFilter) readBody() error {
	var long *longValue
	f.raw = f.raw[:0]

	for ended := false; !ended; {
		text, err := f.buffered()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}

		n := f.stringLength(text)
		ended = n < len(text)
		f.raw = append(f.raw, text[:n]...)
		_, _ = f.in.Discard(n) // they are buffered

		if long == nil && len(f.raw) >= longString {
			long = newLongValue(f.keep, f.member != memberBase64)
		}
		if long != nil {
			if err := f.decode(long, ended && text[n] == '"'); err != nil {
				return err
			}
		}
	}

	if long != nil {
		f.raw = f.raw[:0]
		if f.bodies == nil {
			f.bodies = longBodies{}
		}
		f.bodies[f.member] = long
	}

	f.pending = f.raw
	f.atBody = false
	f.member = ""
	f.inString = true
	return nil
}

// stringLength returns how many bytes of text come before the closing quote, or before a line end.
func (f *bodyFilter) stringLength(text []byte) int {
	if end := bytes.IndexByte(text, '\n'); end >= 0 {
		text = text[:end]
	}
	if !f.escaped && bytes.IndexByte(text, '\\') < 0 {
		before, _, _ := bytes.Cut(text, []byte(`"`))
		return len(before)
	}

	for i, c := range text {
		if c == '"' && !f.escaped {
			return i
		}
		f.escaped = c == '\\' && !f.escaped
	}
	return len(text)
}

// decode moves raw into long: all of it if it is the last piece, and otherwise up to the end of a character.
func (f *bodyFilter) decode(long *longValue, last bool) error {
	n := len(f.raw)
	if !last {
		n = wholeCharacters(f.raw)
	}

	text, err := unescape(f.raw[:n])
	if err != nil {
		return err
	}
	long.add(text, last)

	f.bodyText += int64(len(text))
	f.removed += int64(n)
	f.removedNow += int64(n)
	f.raw = f.raw[:copy(f.raw, f.raw[n:])]

	switch {
	case long.text == nil && long.decoded == nil:
		return errBodyBase64
	case f.bodyText > maxBodyText:
		return errBodyLength
	case f.removedNow > maxLine && long.kept() > f.keep.ofLongLine:
		return errBodyMemory
	}
	return nil
}
