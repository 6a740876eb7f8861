// Package facts is what a page is drawn from: one message as delivered, what was removed from it,
// and where its table is damaged.
package facts

import (
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/source"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/views/address"
)

// Message is what an inspector is built from: the facts and bytes of one message, as delivered.
type Message struct {
	// Partial: no more than the content header is known of it, which a browser kept.
	Partial     bool
	Source      string // the name of where it comes from; "": the only one
	Seq         uint64
	Fingerprint string // as in address.Key
	Received    time.Time
	DeliveryTag uint64
	Left        bool // it is no longer in its queue
	Redelivered bool
	Exchange    []byte
	RoutingKey  []byte
	ConsumerTag []byte
	// TimestampCut is archive.Message.TimestampCut.
	TimestampCut bool
	// Whole says that all of the body can be downloaded, although Body may be a part of it.
	Whole bool
	// Headers is the headers property: an encoded field table with its length octets. HasHeaders is
	// false when the property is not set.
	Headers       []byte
	HasHeaders    bool
	HeadersOffset int    // where Headers begins in ContentHeader, bytes
	ContentHeader []byte // the whole payload
	// Removed are the bytes of ContentHeader that redaction took out before the message was stored,
	// in order.
	Removed       []archive.Span
	Properties    []wire.Property
	PropertiesErr string // why the properties end early; "" = they do not
	Body          []byte // what is kept of it
	BodySize      uint64 // bytes, as declared
	BodyRedacted  bool   // redaction removed the body
	BodyEdited    bool   // redaction has overwritten values in the body
	// Passage is how the message passed through a relay; nil: it did not, or that is not known.
	Passage *source.Passage
}

// Key names the message.
func (m *Message) Key() address.Key { return address.KeyOf(m.Source, m.Seq, m.Fingerprint, m.Received) }

// Redacted reports whether redaction has removed anything.
func (m *Message) Redacted() bool { return len(m.Removed) > 0 || m.BodyRedacted || m.BodyEdited }
