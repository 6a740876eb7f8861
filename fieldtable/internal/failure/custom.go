package failure

import (
	"bytes"
	"strconv"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/jsonpath"
)

// The two forms of the convention that an application has made up: in headers, and in a JSON body.
const (
	Custom   = "custom"
	Envelope = "envelope"
)

// maxRecordDepth reaches the message in {"dlq": {"error": {"message": …}}}.
const maxRecordDepth = 2

// record has the clearest value for each role.
type record struct {
	entries [roles]entry
	// deadLetter is set if the name of a reason or a time speaks of dead letters.
	deadLetter bool
	// flagged is set if any other member does, as in "dead_letter": true.
	flagged bool
}

type entry struct {
	label
	name, text []byte
	// isHeader says that text is the whole value of a header or of a field within one, and no member of JSON.
	isHeader bool
}

// scope is the table or object that a name is in.
type scope struct {
	words words
	depth int
}

// inside returns the scope of the members of a value, and whether they can belong to the record.
func (s scope) inside(l label) (scope, bool) {
	inner := scope{l.words & (wordsOfFailure | wordLetter), s.depth + 1}
	return inner, s.depth < maxRecordDepth && (l.role == roleMessage || l.role == roleGroup)
}

func (c *record) has(r role, least clarity) bool { return c.entries[r].clarity >= least }

func (c *record) add(e entry, in scope) {
	if !hasPrefix(e.text, gzipMagic) { // whose length and checksum may end like white space
		e.text = bytes.TrimSpace(e.text)
	}
	isDestination := e.isAddress() && e.clarity == vague && in.depth == 0 && e.words.any(wordsOfFailure) // error-queue
	if isDestination || (e.role != roleCounter && saysNothing(e.text)) {
		return
	}

	if e.words.all(wordsDeadLetter) && (e.role == roleMessage || e.role == roleTime || e.role == roleType) {
		c.deadLetter = true
	}
	if e.clarity > c.entries[e.role].clarity {
		c.entries[e.role] = e
	}
}

// saysNothing recognizes what programs write where there is no error, and flags.
func saysNothing(text []byte) bool {
	return len(text) == 0 ||
		isOneOf(text, "null", "none", "nil", "<nil>", "undefined", "false", "true", "no", "0", "ok", "success", "no error", "-", "n/a", "{}", "[]", `""`)
}

func saysNo(v jsonpath.Value) bool { return !hasPrefix(v, "true") && saysNothing(v.Raw()) }

// hasCircumstances reports whether something besides the error is clearly about a failure.
func (c *record) hasCircumstances() bool {
	return c.has(roleTime, telling) || c.has(roleCounter, telling) || c.hasOrigin()
}

func (c *record) hasOrigin() bool {
	return c.has(roleQueue, telling) || c.has(roleExchange, telling) || c.has(roleKey, telling)
}

func (c *record) hasClearError() bool {
	return c.has(roleMessage, telling) || c.has(roleType, telling) || c.has(roleStack, telling)
}

// hasError reports whether an error is named clearly, or vaguely with a neighbour.
func (c *record) hasError() bool {
	if c.hasClearError() {
		return true
	}

	reason := c.has(roleMessage, vague)
	code := c.has(roleType, vague)
	return (reason && code) || ((reason || code) && c.hasCircumstances())
}

// readCustom reads a failure by the words of its names, and returns the convention or "".
func (r *Reader) readCustom() string {
	var headers record
	if !r.ordinary.coversAll(r.table) {
		r.collectTable(&headers, r.table, scope{})
	}
	repeatsBroker := r.failure.Reason != nil && bytes.Equal(headers.entries[roleMessage].text, r.failure.Reason)
	inHeaders := headers.hasError() && !repeatsBroker

	if r.mayBeEnvelope() && r.readEnvelope(&headers, inHeaders) {
		return Envelope
	}
	// A consumer cannot add a header to what it rejects, so without a retry the headers are the publisher's.
	rejected := isRejection(r.failure.Reason)
	if !inHeaders || (rejected && !r.wasRetried(&headers)) {
		if rejected {
			headers.setAttempts(&r.failure)
		}
		return ""
	}

	r.setRecord(&headers)
	r.failure.MessageHeader = headers.entries[roleMessage].name
	return Custom
}

// wasRetried reports whether a rejected message shows that a consumer has published it again.
func (r *Reader) wasRetried(c *record) bool {
	counter := c.entries[roleCounter]
	if n, _ := wholeNumber(counter.text); n > 1 || (n == 1 && !counter.words.any(wordAttempt)) {
		return true
	}

	// The ActiveJob adapter for Sneakers publishes the message again, and writes the rejection into x-death itself.
	if string(c.entries[roleMessage].name) == "x-last-error-details" && c.has(roleType, telling) {
		return true
	}

	if deaths, ok := field(r.table, "x-death").Array(); ok {
		if second, _ := deaths.Index(1); !second.IsZero() {
			return true
		}
	}
	return r.failure.Attempts > 1 || r.failure.precedes(c.time())
}

// time returns the zero time unless a name is clearly that of a failure's time.
func (c *record) time() time.Time {
	if !c.has(roleTime, telling) {
		return time.Time{}
	}
	return writtenTime(c.entries[roleTime].text)
}

func (r *Reader) collectTable(c *record, table fieldtable.Table, in scope) {
	for scan := table.Scan(); scan.Next(); {
		l := labelOf(scan.Name(), in.words)
		if l.role == roleOriginal && l.words.all(wordFailed|wordText) { // x-fail-message: the original is in the body
			l.role = roleMessage
		}
		if l.role != noRole && l.role != roleOriginal {
			r.collectField(c, entry{label: l, name: scan.Name(), isHeader: true}, scan.Value(), in)
		}
	}
}

func (r *Reader) collectField(c *record, e entry, v fieldtable.Value, in scope) {
	if list, ok := v.Array(); ok {
		v, _ = list.Index(0)
	}

	e.text = r.textOf(v)
	inner, opens := in.inside(e.label)
	switch table, isTable := v.Table(); {
	case opens && isTable:
		r.collectTable(c, table, inner)
	case opens && hasPrefix(e.text, `{"`):
		r.collectObject(c, e.text, inner)
		if c.has(roleMessage, vague) {
			return
		}
	case e.text != nil:
	case e.role == roleTime:
		if at := r.timestampOf(v); !at.IsZero() {
			e.text = r.decimal(uint64(max(at.UnixMilli(), 0)))
		}
	case e.role == roleCounter, e.role == roleType && e.clarity == vague:
		e.text = r.decimal(r.numberOf(v))
	}

	if e.text != nil {
		c.add(e, in)
	}
}

func (r *Reader) collectObject(c *record, object jsonpath.Value, in scope) {
	for name, v := range object.Members() {
		e := entry{label: labelOf(name, in.words)}
		if e.role == noRole {
			continue
		}
		if e.words.all(wordsDeadLetter) && !e.isAddress() && !saysNo(v) {
			c.flagged = true
		}
		if e.role == roleMessage && hasPrefix(v, "[") {
			v = v.First()
		}

		switch inner, opens := in.inside(e.label); {
		case opens && hasPrefix(v, "{"):
			r.collectObject(c, v, inner)
		case e.role == roleOriginal:
			c.addOriginal(e, v)
		default:
			e.text = r.memberText(e.label, v)
			c.add(e, in)
		}
	}
}

// memberText returns a string, the lines of a stack, or the whole part of a number where one is expected.
func (r *Reader) memberText(l label, v jsonpath.Value) []byte {
	switch {
	case hasPrefix(v, `"`):
		return r.jsonText(v)
	case l.role == roleStack:
		return r.jsonLines(v)
	case l.role == roleTime, l.role == roleCounter, l.role == roleType && l.clarity == vague:
		return v[:len(v)-len(bytes.TrimLeft(v, "0123456789"))]
	}
	return nil
}

func (r *Reader) setRecord(c *record) {
	f := r.thrown()
	f.Type = c.entries[roleType].text

	// The message may turn out to be a whole stack. Without a message, the exception is read from the stack.
	message := r.unpackedEntry(Exception|Stack, c.entries[roleMessage])
	inStack := Stack
	if message == nil || isStack(message) {
		inStack |= Exception
	}
	f.Stack = r.unpackedEntry(inStack, c.entries[roleStack])
	f.setError(message)

	if at := c.time(); !isRejection(f.Reason) || f.precedes(at) {
		c.setAddress(&f.Queue, roleQueue)
		c.setAddress(&f.Exchange, roleExchange)
		c.setAddress(&f.RoutingKey, roleKey)
		f.setTime(at)
	}
	c.setAttempts(f)
}

// setAttempts raises the attempts to the application's own count.
func (c *record) setAttempts(f *Failure) {
	counter := c.entries[roleCounter]
	if n, ok := wholeNumber(counter.text); ok && counter.words.any(wordRetry) {
		f.setRetries(n)
	} else {
		f.Attempts = max(f.Attempts, n)
	}
}

// setAddress prefers what the broker has recorded to a vague name.
func (c *record) setAddress(field *[]byte, r role) {
	if len(*field) == 0 || c.has(r, telling) {
		setText(field, c.entries[r].text)
	}
}

// setError takes apart a text that may be a whole stack, or begin with a type.
func (f *Failure) setError(text []byte) {
	if isStack(text) {
		if f.Stack == nil {
			f.Stack = text
		}
		text = nil
	}

	if text == nil {
		var t trace
		t.read(f.Stack)
		setText(&f.Type, t.kind)
		setText(&f.Message, firstLine(f.Stack))
		setText(&f.Message, t.message)
		return
	}

	kind, message := splitException(text)
	if name, argument, ok := bytes.Cut(text, []byte("(")); ok && hasSuffix(argument, ")") && isExceptionType(name) { // Python's repr
		kind, message = name, argument[:len(argument)-1]
		if closing, _ := closingQuote(message); len(closing) == 1 && string(kind) != "KeyError" {
			message = bytes.TrimSuffix(message[1:], []byte(closing))
		}
	}

	f.Message = text
	if isExceptionType(kind) {
		f.Type, f.Message = kind, nil
		setText(&f.Message, message)
	}
}

func isStack(text []byte) bool {
	return bytes.IndexByte(text, '\n') >= 0 && runtimeOf(text) != unknownRuntime
}

func isExceptionType(name []byte) bool {
	return !bytes.ContainsAny(name, " \n") && (hasSuffix(name, "Error") || hasSuffix(name, "Exception") || string(name) == goPanic)
}

// wholeNumber reads digits, and ignores a fraction.
func wholeNumber(text []byte) (n uint64, ok bool) {
	text, _, _ = bytes.Cut(text, []byte("."))
	if len(text) == 0 || len(bytes.TrimLeft(text, "0123456789")) > 0 {
		return 0, false
	}

	n, err := strconv.ParseUint(string(text), 10, 63)
	if err != nil {
		return 0, false
	}
	return n, true
}

func writtenTime(text []byte) time.Time {
	if n, ok := wholeNumber(text); ok {
		return unixTime(n)
	}
	return dumpedTime(text)
}
