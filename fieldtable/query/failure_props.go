package query

import (
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// failureCache reads the failure of the current message once for all conditions.
type failureCache struct {
	reader      failure.Reader
	begun, read bool
	failure     *failure.Failure
	cause       *failure.Cause // nil until it is asked for
	presence    presence
	template    []byte

	unpacker body.HeaderUnpacker
	shapes   [64]exceptionFields // by a shape's id, modulo the length
	value    fieldtable.Value
}

func (s *Scratch) failureCache() *failureCache {
	if s.failed == nil {
		s.failed = new(failureCache)
		s.failed.reader.Unpacker = &s.failed.unpacker
	}
	return s.failed
}

func (s *Scratch) failureReader() *failure.Reader {
	c := s.failureCache()
	if !c.begun {
		c.begun = true
		c.read = false
		c.cause = nil
		c.reader.Begin(&s.message, s.dialect)
	}
	return &c.reader
}

// failure returns the failure of the current message, which is nil unless it is present.
func (s *Scratch) failure() (*failure.Failure, presence) {
	reader := s.failureReader()
	c := s.failed
	if !c.read {
		var damaged bool
		c.failure, damaged = reader.Failure()
		switch c.read = true; {
		case c.failure != nil:
			c.presence = present
		case damaged || reader.Truncated() || s.tableState() == unreadable:
			c.presence = unreadable
		default:
			c.presence = absent
		}
	}
	return c.failure, c.presence
}

// unpacked opens the packed parts of the current message's failure, which is present, and returns it.
func (s *Scratch) unpacked(parts failure.Parts) *failure.Failure {
	s.failed.reader.Unpack(parts)
	return s.failed.failure
}

// cause reads the stack of the current message, whose failure is present.
func (s *Scratch) cause() *failure.Cause {
	if s.failed.cause == nil {
		s.failed.cause = s.failed.reader.Cause()
	}
	return s.failed.cause
}

// template returns the exception message with its ids masked, or nil. It is valid until the next call.
func (s *Scratch) template(f *failure.Failure) []byte {
	s.unpacked(failure.Exception)
	s.failed.template = failure.AppendTemplate(s.failed.template[:0], f.Message)
	if len(s.failed.template) == 0 {
		return nil
	}
	return s.failed.template
}

// eventTime is the value of $time.
func (s *Scratch) eventTime() time.Time {
	if at := s.recordedTime(); !at.IsZero() {
		return at
	}
	return s.message.Received()
}

// recordedTime returns when the message says that it failed, else that it was sent, else the zero time.
func (s *Scratch) recordedTime() time.Time {
	if f, _ := s.failure(); f != nil && !f.Time.IsZero() {
		return f.Time
	}
	return s.failureReader().Sent()
}

// derived reports whether the property is worked out from several headers.
func (p *property) derived() bool {
	return p.name == "time" || p.name == "time_is_first" || p.name == "sent" || p.name == "publisher" || strings.HasPrefix(p.name, "failure.")
}

// failureProperties are $time, $sent, $publisher and the fields of $failure.
func failureProperties() []property {
	type fail = *failure.Failure
	of := func(name string, kind propertyKind, meaning string, load func(*Scratch, fail, *datum) bool) property {
		return property{"failure." + name, kind, meaning, func(s *Scratch, d *datum) presence {
			f, p := s.failure()
			if p != present || load(s, f, d) {
				return p
			}
			if s.failed.reader.Truncated() {
				return unreadable
			}
			return absent
		}}
	}
	text := func(name, meaning string, get func(*Scratch, fail) []byte) property {
		return of(name, propertyText, meaning, func(s *Scratch, f fail, d *datum) bool {
			d.setText(get(s, f))
			return d.bytes != nil
		})
	}
	return []property{
		{"time", propertyTime, "when it failed, else was published, else arrived", func(s *Scratch, d *datum) presence {
			if s.queued && s.recordedTime().IsZero() {
				return unreadable
			}
			d.setInstant(s.eventTime().UnixNano())
			return present
		}},
		{"time_is_first", propertyBool, "its time is that of the first of several failures", func(s *Scratch, d *datum) presence {
			*d = datum{class: classBool, bool: s.timeIsFirst()}
			return present
		}},
		{"sent", propertyTime, "when it was published, from seconds or milliseconds", func(s *Scratch, d *datum) presence {
			if at := s.failureReader().Sent(); !at.IsZero() {
				d.setInstant(at.UnixNano())
				return present
			}
			if s.message.Marks().Damaged {
				return unreadable
			}
			return absent
		}},
		{"publisher", propertyText, "who published it, as far as it says so", func(s *Scratch, d *datum) presence {
			d.setText(s.failureReader().Publisher())
			if d.bytes == nil {
				return absent
			}
			return present
		}},
		text("reason", "why it failed, such as rejected or expired", func(_ *Scratch, f fail) []byte { return f.Reason }),
		text("type", "the exception's type", func(s *Scratch, _ fail) []byte { return s.unpacked(failure.Exception).Type }),
		text("message", "the exception's message", func(s *Scratch, _ fail) []byte { return s.unpacked(failure.Exception).Message }),
		text("template", "the exception's message with # for ids and numbers", (*Scratch).template),
		text("root_type", "the innermost exception's type", func(s *Scratch, _ fail) []byte { return s.cause().Type }),
		text("root_message", "the innermost exception's message", func(s *Scratch, _ fail) []byte { return s.cause().Message }),
		text("site", "the innermost frame of the application", func(s *Scratch, _ fail) []byte { return s.cause().Site }),
		text("cause", "the id of the defect", func(s *Scratch, _ fail) []byte { return s.cause().ID }),
		text("stack", "the exception's stack trace", func(s *Scratch, _ fail) []byte { return s.unpacked(failure.Stack).Stack }),
		text("queue", "the queue in which it failed", func(_ *Scratch, f fail) []byte { return f.Queue }),
		text("exchange", "its exchange before it failed", func(_ *Scratch, f fail) []byte { return f.Exchange }),
		text("routing_key", "its routing key before it failed", func(_ *Scratch, f fail) []byte { return f.RoutingKey }),
		of("time", propertyTime, "when it failed", func(_ *Scratch, f fail, d *datum) bool {
			d.setInstant(f.Time.UnixNano())
			return !f.Time.IsZero()
		}),
		of("attempts", propertyNumber, "how often it was tried", func(_ *Scratch, f fail, d *datum) bool {
			d.setUint(f.Attempts)
			return f.Attempts > 0
		}),
		text("convention", "who recorded the failure", func(_ *Scratch, f fail) []byte { return f.Convention }),
	}
}

// Failure is the root cause of a message's failure: the fields of $failure. An empty or zero field is
// unknown, but the default exchange is empty too.
type Failure struct {
	Convention, Reason          string
	Type, Message, Stack        string
	Queue, Exchange, RoutingKey string
	Time                        time.Time
	Attempts                    uint64
	TimeIsFirst                 bool // it has failed again after Time
	RootType, RootMessage       string
	Site, Cause                 string
	// Truncated says that the failure is recorded in a body of which too little is stored to tell its cause.
	Truncated bool

	messageHeader string
}

// Resets reports whether a retry removes a header that the framework has added.
func (f *Failure) Resets(header string) bool {
	return failure.Resets(f.Convention, header)
}

// MayDescribe reports whether the name of a header suggests that an application has recorded a failure in it. That is
// a guess, so a retry keeps the header.
func (f *Failure) MayDescribe(header string) bool {
	return failure.MayDescribe(header) || (header != "" && header == f.messageHeader)
}

// KeepsCount reports whether a header is the application's own count of attempts, which a retry does not reset.
func (f *Failure) KeepsCount(header string) bool {
	return (f.Convention == failure.Custom || f.Convention == "rabbitmq") && failure.CountsRetries(header)
}

// ResetBody returns a message's body without what the framework has recorded of the failure there. exact is false,
// and the body unchanged, if that cannot be removed without changing more.
func (f *Failure) ResetBody(body []byte) (_ []byte, exact bool) {
	if f.Convention != "symfony" {
		return body, true
	}
	return failure.WithoutSymfonyStamps(body)
}

// NamesQueue reports whether Queue is a queue of the broker. Symfony names a transport, and Watermill a topic.
func (f *Failure) NamesQueue() bool {
	return f.Queue != "" && f.Convention != "symfony" && f.Convention != "watermill"
}

// FailureOf returns the failure that m records, or nil. Texts are cut at 64 KiB. d is nil for Lenient.
func FailureOf(m archive.Message, d *fieldtable.Dialect) *Failure {
	r := failure.Reader{Unpacker: new(body.HeaderUnpacker)}
	m = m.Unwrapped()
	r.Begin(&m, orLenient(d))
	f, _ := r.Failure()
	return copyFailure(&r, f)
}

// TimeAndFailure is EventTime and FailureOf in one reading. For many messages it is faster than FailureOf alone.
func (s *Scratch) TimeAndFailure(m archive.Message, d *fieldtable.Dialect) (time.Time, *Failure) {
	at := s.EventTime(m, d)
	f, _ := s.failure()
	return at, copyFailure(s.failureReader(), f)
}

// copyFailure takes what r has just returned.
func copyFailure(r *failure.Reader, f *failure.Failure) *Failure {
	if f == nil {
		return nil
	}
	text := func(b []byte) string { return string(b[:min(len(b), 64<<10)]) }
	c := r.Cause()
	return &Failure{
		Convention: text(f.Convention), Reason: text(f.Reason),
		Type: text(f.Type), Message: text(f.Message), Stack: text(f.Stack),
		Queue: text(f.Queue), Exchange: text(f.Exchange), RoutingKey: text(f.RoutingKey),
		Time: f.Time, Attempts: f.Attempts, TimeIsFirst: f.TimeIsFirst,
		RootType: text(c.Type), RootMessage: text(c.Message), Site: text(c.Site), Cause: text(c.ID),
		Truncated: r.Truncated(), messageHeader: string(f.MessageHeader),
	}
}

// MarksFailure reports whether messages with a header of this name record a failure.
func MarksFailure(header string) bool { return failure.Marks(header) }

// StackPart is consecutive lines of a stack.
type StackPart struct {
	Lines []string
	// Library is set for frames that are not the application's.
	Library bool
}

// StackParts divides the stack into the frames of libraries and all other lines.
func (f *Failure) StackParts() (parts []StackPart) {
	failure.EachLine([]byte(f.Stack), func(line []byte, library bool) {
		if len(parts) == 0 || parts[len(parts)-1].Library != library {
			parts = append(parts, StackPart{Library: library})
		}
		last := &parts[len(parts)-1]
		last.Lines = append(last.Lines, string(line))
	})
	return parts
}
