package failure

import (
	"bytes"
	"strconv"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/jsonpath"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Redacted stands for a value that was removed before the message was stored.
const Redacted = "(redacted)"

// overwritten is the least that redaction leaves of a value which a text repeats. The length tells nothing of the cause.
const overwritten = "********"

// HasPlaceholder reports whether a text looks as if redaction had removed it, or a part of it.
func HasPlaceholder(text string) bool {
	return strings.Contains(text, Redacted) || strings.Contains(text, overwritten)
}

func overwrittenLength(b []byte) int { return len(b) - len(bytes.TrimLeft(b, "*")) }

// keep returns s as bytes that live as long as the current failure.
func (r *Reader) keep(s string) []byte {
	start := len(r.text)
	r.text = append(r.text, s...)
	return r.text[start:]
}

// decimal returns a number as text that lives as long as the current failure.
func (r *Reader) decimal(n uint64) []byte {
	start := len(r.text)
	r.text = strconv.AppendUint(r.text, n, 10)
	return r.text[start:]
}

// textOf returns a string or a byte array, which .NET clients send for strings. Otherwise it is nil.
func (r *Reader) textOf(v fieldtable.Value) []byte {
	text, ok := v.Text()
	if !ok {
		text, ok = v.Bytes()
	}
	if ok && r.message.Redacted() && r.message.ValueRemoved(&v) {
		return r.keep(Redacted)
	}
	return text
}

// numberOf returns a non-negative integer, also one that is written as text. Otherwise it is 0.
func (r *Reader) numberOf(v fieldtable.Value) uint64 {
	if v.IsZero() || (r.message.Redacted() && r.message.ValueRemoved(&v)) {
		return 0
	}
	if n, ok := v.Uint64(); ok {
		return n
	}
	n, err := strconv.ParseUint(string(r.textOf(v)), 10, 63)
	if err != nil {
		return 0
	}
	return n
}

func field(t fieldtable.Table, name string) fieldtable.Value {
	v, _ := t.Get(name)
	return v
}

func (r *Reader) header(name string) []byte { return r.textOf(field(r.table, name)) }
func (r *Reader) number(name string) uint64 { return r.numberOf(field(r.table, name)) }

// property returns a short string property, or nil.
func (r *Reader) property(name string) []byte {
	encoded, _, removed := r.message.Property(wire.FlagOf(name))
	switch {
	case removed:
		return r.keep(Redacted)
	case len(encoded) < 2:
		return nil
	}
	return encoded[1:]
}

// jsonText returns a JSON string, or nil.
func (r *Reader) jsonText(v jsonpath.Value) []byte {
	start := len(r.text)
	text, ok := v.AppendText(r.text)
	r.text = text
	if !ok {
		return nil
	}
	return text[start:len(text):len(text)]
}

// jsonLines joins an array of strings.
func (r *Reader) jsonLines(v jsonpath.Value) []byte {
	start := len(r.text)
	for line := range v.Elements() {
		r.text, _ = line.AppendText(r.text)
		r.text = append(r.text, '\n')
	}
	return r.text[start:]
}

// body returns the stored part of the body.
func (r *Reader) body() jsonpath.Value {
	if r.message.BodyRedacted() {
		return nil
	}
	return r.message.Body()
}

// queueOf returns the last path segment of an address such as rabbitmq://host/vhost/queue?bind=true.
func queueOf(address []byte) []byte {
	address, _, _ = bytes.Cut(address, []byte("?"))
	return address[bytes.LastIndexByte(address, '/')+1:]
}

// unixTime reads seconds since 1970, or milliseconds if seconds would be beyond the year 5000.
func unixTime(n uint64) time.Time {
	const firstMilliseconds, end = 1e11, 1e13
	switch {
	case n >= end:
		return time.Time{}
	case n >= firstMilliseconds:
		return plausible(time.UnixMilli(int64(n)))
	}
	return plausible(time.Unix(int64(n), 0))
}

// parseTime reads RFC 3339. Without a zone it is UTC, as .NET writes a DateTime of unknown kind.
func parseTime(text []byte) time.Time {
	if len(text) == 0 || len(text) > len(time.RFC3339Nano) {
		return time.Time{}
	}
	t, err := time.Parse(time.RFC3339Nano, string(text))
	if err != nil {
		t, _ = time.Parse("2006-01-02T15:04:05", string(text))
	}
	return plausible(t)
}

// dumpedTime reads a timestamp that a tool has written as text: RFC 3339, or as Go, Python, Ruby or Java print a time.
func dumpedTime(text []byte) time.Time {
	const shortest, longest = len(time.DateTime), 64
	if len(text) < shortest || len(text) > longest {
		return time.Time{}
	}
	for _, layout := range [...]string{
		time.RFC3339, "2006-01-02T15:04:05", time.DateTime, time.DateTime + "Z07:00", time.DateTime + " -0700 MST",
		time.DateTime + " -0700", time.DateTime + " UTC", "Mon Jan 02 15:04:05 UTC 2006",
	} {
		if t, err := time.Parse(layout, string(text)); err == nil {
			return plausible(t)
		}
	}
	return time.Time{}
}

// TimeInText reads a time in any form in which a failure's is recorded as text. It returns the zero time for other text.
func TimeInText(text []byte) time.Time {
	if bytes.HasSuffix(text, []byte(" Z")) {
		return nServiceBusTime(text)
	}
	if bytes.IndexByte(text, ':') < 0 { // each layout that fails allocates an error
		return time.Time{}
	}
	return dumpedTime(text)
}

// plausible drops times that were never set, and those that do not fit into nanoseconds since 1970.
func plausible(t time.Time) time.Time {
	if year := t.UTC().Year(); year <= 1970 || year > 2200 {
		return time.Time{}
	}
	return t
}
