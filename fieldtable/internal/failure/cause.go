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
	// Masked is the first line of Message with # for what differs from one message to the next. A validator's
	// message becomes its first field and that field's problem. Text is the same line with its values.
	Masked, Text []byte
	// Site is the innermost frame of the application, without the numbers that change with a release.
	Site []byte
	// Task is Celery's task, for a failure without an exception.
	Task []byte
	// ID is equal for the failures of one defect. It depends on one message only.
	ID []byte
}

// HasException reports whether the cause is an exception. Otherwise it is the reason, the queue and the task.
func (c *Cause) HasException() bool { return c.Type != nil || c.Masked != nil || c.Site != nil }

// Cause reads the stack of the failure that Failure has just returned. Nothing is known of a truncated one.
func (r *Reader) Cause() *Cause {
	f, c := &r.failure, &r.cause
	if r.truncated {
		*c = Cause{}
		return c
	}

	r.Unpack(Exception | Stack)
	var t trace
	if !r.readFlattened(&t) {
		t.read(f.Stack)
	}
	// Without an inner exception the framework's own fields are better: they are not cut with the stack.
	// PHP's first line goes on with the file, which only its reader leaves out.
	if t.exceptions == 0 || (t.exceptions == 1 && len(f.Type) > 0 && !namesFile(f.Message, t.message)) {
		t.kind = f.Type
		// A validator names the field below the first line, which may be all that was recorded apart from the stack.
		if len(f.Message) == 0 || !bytes.Equal(f.Message, firstLine(t.message)) {
			t.message = f.Message
		}
	}
	*c = Cause{Type: shortName(t.kind), Site: shortName(f.handler)}
	setText(&c.Message, bytes.TrimSpace(t.message))

	r.setHeadline(c)
	start := len(r.text)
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

// setHeadline sets Masked and Text.
func (r *Reader) setHeadline(c *Cause) {
	if c.Message == nil || isMissingField(c, r.failure.Stack) {
		c.Masked, c.Text = c.Message, c.Message
		return
	}

	field, problem := r.violation(c.Message)
	start := len(r.text)
	if len(field) > 0 {
		r.text = append(append(r.text, field...), ": "...)
	}
	prefix := r.text[start:]

	var read []byte
	r.text, read = appendMasked(r.text, problem, maxTemplate-len(prefix))
	setText(&c.Masked, r.text[start:])

	c.Text = c.Masked
	if len(prefix)+len(read) <= maxText {
		start = len(r.text)
		r.text = append(append(r.text, prefix...), read...)
		c.Text = r.text[start:]
	}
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
