// Package failure reads why, where and when a message failed from what RabbitMQ and messaging
// frameworks write into it. Each convention is one entry of a table and reads only its own headers.
package failure

import (
	"bytes"
	"cmp"
	"encoding/base32"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/jsonpath"
	"github.com/headerglass/headerglass/fieldtable/internal/phpvalue"
)

// Failure is the root cause of a message's failure. A nil or zero field is unknown. The slices refer
// to the message or the Reader.
type Failure struct {
	Convention []byte
	// Reason is RabbitMQ's (rejected, expired, maxlen, delivery_limit) or the framework's.
	Reason []byte
	// Type, Message and Stack describe the exception.
	Type, Message, Stack []byte
	// Queue is where the message failed; Exchange and RoutingKey are how it got there.
	Queue, Exchange, RoutingKey []byte
	Time                        time.Time
	Attempts                    uint64
	// TimeIsFirst says that the message has failed again after Time. RabbitMQ raises the count in x-death, but keeps
	// the time of the first death.
	TimeIsFirst bool
	// MessageHeader is the header that a custom failure has its message in.
	MessageHeader []byte

	// A framework that prints no stack may record one of these instead, for Cause.
	handler       []byte
	flattenedJSON jsonpath.Value
	flattenedPHP  phpvalue.Value
}

// convention is how one framework records a failure.
type convention struct {
	name string
	// marker is the header that only this framework's failed messages have. Without one, read has to
	// recognize the message itself.
	marker string
	// read fills in r.failure, which already has what RabbitMQ recorded. It reports whether the
	// message follows the convention, and changes nothing if not.
	read func(r *Reader) bool
	// resets has the headers that a retry removes, separated by spaces. A final * stands for any rest.
	resets string
}

// conventions lists the frameworks. The first that matches is used, and readCustom if none does.
// Histories store what they find, so a change to any of them needs a new query.IndexVersion.
func conventions() [13]convention {
	return [...]convention{
		{"masstransit", "MT-Reason", readMassTransit, "MT-Fault-* MT-Reason MT-Redelivery-Count"},
		{"nservicebus", "NServiceBus.FailedQ", readNServiceBus, "NServiceBus.FailedQ NServiceBus.ExceptionInfo.* NServiceBus.Retries NServiceBus.Retries.Timestamp NServiceBus.TimeOfFailure"},
		{"rebus", "rbs2-error-details", readRebus, "rbs2-error-details rbs2-source-queue rbs2-delivery-count"},
		{"wolverine", "exception-type", readWolverine, "attempts exception-* failed-at original-*"},
		{"symfony", symfonySent, readSymfony, symfonySent + " " + symfonyStamp + "ErrorDetailsStamp"},
		{"spring", "x-exception-message", readSpring, "x-exception-message x-exception-stacktrace x-original-exchange x-original-routingKey retry-count"},
		{"sneakers", "retry_info", readSneakers, "retry_info"},
		{"watermill", "reason_poisoned", readWatermill, "reason_poisoned topic_poisoned handler_poisoned subscriber_poisoned"},
		{"rascal", "rascal", readRascal, ""},
		{"celery", "task", readCelery, ""},
		{"dramatiq", "", readDramatiq, ""},
		{"easynetq", "", readEasyNetQ, ""},
		{"symfony", "", readSymfonyPHP, ""},
	}
}

// Resets reports whether a retry of a message of this convention removes a header.
func Resets(name, header string) bool {
	for _, c := range conventions() {
		if c.name != name {
			continue
		}
		for pattern := range strings.FieldsSeq(c.resets) {
			if prefix, open := strings.CutSuffix(pattern, "*"); header == pattern || (open && strings.HasPrefix(header, prefix)) {
				return true
			}
		}
	}
	return false
}

// Marks reports whether a header is one that only failed messages have.
func Marks(header string) bool {
	for _, c := range conventions() {
		if c.marker == header && header != "" && c.name != "celery" && c.name != "rascal" { // healthy messages have these
			return true
		}
	}
	if l := labelOf([]byte(header), 0); l.role == roleMessage && l.clarity >= telling {
		return true
	}
	return header == "x-death" || header == "x-first-death-reason"
}

// Reader reads one message after another without allocating for each. The zero value is ready.
type Reader struct {
	// Unpacker may be nil, which leaves packed headers as they are.
	Unpacker Unpacker
	packing  packing

	message *archive.Message
	table   fieldtable.Table
	failure Failure
	cause   Cause
	digits  *base32.Encoding // of a cause's id
	// text holds what had to be unescaped or copied for the current message.
	text []byte
	zone *time.Location // the latest that a message has named

	search    wordSearch
	ordinary  ordinaryNames
	truncated bool
}

// Truncated reports whether the message that Failure has just read may record its failure, or a part of it, beyond
// the stored part of the body. Its cause is then unknown.
func (r *Reader) Truncated() bool { return r.truncated }

// noteTruncated is for conventions that read the body. unfinished says that the record may go on after what was read.
func (r *Reader) noteTruncated(unfinished bool) {
	if unfinished && !r.message.BodyRedacted() && uint64(len(r.message.Body())) < r.message.BodySize() {
		r.truncated = true
	}
}

// Begin turns to the next message. Results for the one before become invalid.
func (r *Reader) Begin(m *archive.Message, d *fieldtable.Dialect) {
	encoded, _ := m.HeaderTable()
	r.message = m
	r.table = fieldtable.View(encoded, d)
	r.text = r.text[:0]
	r.packing = packing{opened: r.packing.opened[:0]}
}

// Failure returns the message's failure, or nil if it records none. damaged says that the header table
// ends in damage, which may hide one. A packed exception or stack stays as it is until [Reader.Unpack].
func (r *Reader) Failure() (f *Failure, damaged bool) {
	r.failure = Failure{}
	r.truncated = false
	all := conventions()
	var markers [len(all) + 2]string
	var values [len(markers)]fieldtable.Value
	for i, c := range all {
		markers[i] = c.marker
	}
	markers[len(all)], markers[len(all)+1] = "x-death", "x-first-death-reason"
	if encoded, ok := r.message.HeaderTable(); ok && len(encoded) > 0 {
		_, err := r.table.Project(markers[:], values[:])
		damaged = err != nil
	}
	name := ""
	if r.readDeaths(values[len(all)]) || r.readFirstDeath(values[len(all)+1]) {
		name = "rabbitmq"
	}
	recorded := r.failure
	for i, c := range all {
		if (c.marker == "" || !values[i].IsZero()) && c.read(r) {
			name = c.name
			break
		}
	}
	if name == "" || name == "rabbitmq" {
		name = cmp.Or(r.readCustom(), name)
	}
	r.failure.preferRejection(&recorded)
	if name == "" {
		return nil, damaged
	}
	f = &r.failure
	f.Convention = r.keep(name)
	f.Reason = shortName(f.Reason)
	f.Queue = shortName(f.Queue)
	f.Type = shortName(f.Type)
	return f, damaged
}

// maxName limits reasons, queues and exception types, so that a filter can always spell them out.
const maxName = 255

func shortName(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	return b[:min(len(b), maxName)]
}

// thrown starts a failure that a framework recorded. A rejection that RabbitMQ recorded is the same
// event and stays. Any other dead-lettering, such as from a delay queue, is not the cause.
func (r *Reader) thrown() *Failure {
	if !isRejection(r.failure.Reason) {
		r.failure = Failure{Reason: r.keep("exception")}
	}
	return &r.failure
}

// preferRejection keeps the queue of a rejection that the broker has recorded, since any publisher can write a
// framework's headers. Only a failure at a later time can have been in another queue.
func (f *Failure) preferRejection(recorded *Failure) {
	if !isRejection(recorded.Reason) || len(recorded.Queue) == 0 || bytes.Equal(f.Queue, recorded.Queue) {
		return
	}
	if !recorded.precedes(f.Time) {
		f.Queue = recorded.Queue
		f.Exchange = recorded.Exchange
		f.RoutingKey = recorded.RoutingKey
	}
}

// precedes reports whether the failure is known to be earlier than t. x-death has whole seconds.
func (f *Failure) precedes(t time.Time) bool { return !f.Time.IsZero() && t.Sub(f.Time) > time.Second }

func isRejection(reason []byte) bool {
	return string(reason) == "rejected" || string(reason) == "delivery_limit"
}

// setText replaces *field unless b is empty.
func setText(field *[]byte, b []byte) {
	if len(b) > 0 {
		*field = b
	}
}

func (f *Failure) setTime(t time.Time) {
	if !t.IsZero() {
		f.TimeIsFirst = f.TimeIsFirst && !f.precedes(t)
		f.Time = t
	}
}

// setRetries raises the attempts to the first one plus so many retries.
func (f *Failure) setRetries(retries uint64) { f.Attempts = max(f.Attempts, retries+1) }

// setException takes the type and the message from a line such as "Shop.PaymentException: Declined".
func (f *Failure) setException(line []byte) {
	name, message := splitException(line)
	setText(&f.Type, name)
	setText(&f.Message, message)
}

func firstLine(b []byte) []byte {
	line, _, _ := bytes.Cut(b, []byte("\n"))
	return bytes.TrimSpace(line)
}
