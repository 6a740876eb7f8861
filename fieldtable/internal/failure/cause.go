package failure

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
)

// Cause is the defect behind a failure. A nil field is unknown. The slices refer to the message or the Reader.
type Cause struct {
	// Type and Message are those of the innermost exception.
	Type, Message []byte
	// Masked is the first line of Message with # for what differs from one message to the next.
	Masked []byte
	// Site is the innermost frame of the application, without the numbers that change with a release.
	Site []byte
	// Task is Celery's task, for a failure without an exception.
	Task []byte
	// ID is equal for the failures of one defect. It depends on one message only.
	ID []byte
}

// HasException reports whether the cause is an exception. Otherwise it is the reason, the queue and the task.
func (c *Cause) HasException() bool { return c.Type != nil || c.Masked != nil || c.Site != nil }

// Cause reads the stack of the failure that Failure has just returned.
func (r *Reader) Cause() *Cause {
	f, c := &r.failure, &r.cause
	var t trace
	if !r.readFlattened(&t) {
		t.read(f.Stack)
	}
	// Without an inner exception the framework's own fields are better: they are not cut with the stack.
	// PHP's first line goes on with the file, which only its reader leaves out.
	if t.exceptions == 0 || (t.exceptions == 1 && len(f.Type) > 0 && !namesFile(f.Message, t.message)) {
		t.kind, t.message = f.Type, f.Message
	}
	*c = Cause{Type: shortName(t.kind), Site: shortName(f.handler)}
	setText(&c.Message, bytes.TrimSpace(t.message))

	start := len(r.text)
	r.text = appendMasked(r.text, c.Message)
	setText(&c.Masked, r.text[start:])
	start = len(r.text)
	r.text = t.site.appendName(r.text)
	setText(&c.Site, shortName(r.text[start:]))

	if c.HasException() {
		c.ID = r.identify('e', c.Type, c.Site, c.Masked)
		return c
	}
	if string(f.Convention) == "celery" {
		c.Task = shortName(r.header("task"))
	}
	c.ID = r.identify('r', f.Reason, f.Queue, c.Task)
	return c
}

// identify returns a c and 50 bits of the fields' hash, in letters and digits that are hard to confuse.
func (r *Reader) identify(kind byte, fields ...[]byte) []byte {
	const length = 10
	start := len(r.text)
	r.text = append(r.text, kind)
	for _, field := range fields {
		r.text = append(binary.AppendUvarint(r.text, uint64(len(field))), field...)
	}
	sum := sha256.Sum256(r.text[start:])
	if r.digits == nil {
		r.digits = base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz")
	}
	r.text = r.digits.AppendEncode(append(r.text[:start], 'c'), sum[:length])[:start+1+length]
	return r.text[start:]
}

// namesFile reports whether a text is a message and then " in " and a place.
func namesFile(text, message []byte) bool {
	rest, ok := bytes.CutPrefix(text, message)
	return ok && hasPrefix(rest, " in ") && containsAny(rest, ".php:")
}
