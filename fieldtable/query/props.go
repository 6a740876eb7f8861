package query

import (
	"encoding/binary"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// property is a basic property (AMQP 0-9-1 specification, class basic), or a fact
// of the delivery or of its storage, written with $.
type property struct {
	name    string
	kind    propertyKind
	meaning string
	// load sets d where the property is present.
	load func(s *Scratch, d *datum) presence
}

type propertyKind uint8

const (
	propertyText propertyKind = iota
	propertyNumber
	propertyTime
	propertyBool
	propertyPresence // can only be asked for
)

// properties lists all, in the order of the documentation.
func properties() []property {
	list := []property{
		fact(
			"exchange",
			propertyText,
			"exchange it was published to",
			func(m *archive.Message, d *datum) { d.setText(m.Exchange()) },
		),
		fact(
			"routing_key",
			propertyText,
			"routing key",
			func(m *archive.Message, d *datum) { d.setText(m.RoutingKey()) },
		),
		fact(
			"consumer_tag",
			propertyText,
			"consumer it was delivered to",
			func(m *archive.Message, d *datum) { d.setText(m.ConsumerTag()) },
		),
		fact(
			"delivery_tag",
			propertyNumber,
			"delivery tag",
			func(m *archive.Message, d *datum) { d.setUint(m.DeliveryTag()) },
		),
		fact("method", propertyText, "how it came: deliver, publish, get-ok or return", func(m *archive.Message, d *datum) {
			d.setText([]byte(m.Method().String()))
		}),
		fact("redelivered", propertyBool, "the broker's redelivered flag", func(m *archive.Message, d *datum) {
			*d = datum{
				class: classBool,
				bool:  m.Redelivered(),
			}
		}),
		fact("left", propertyBool, "a later read no longer found it in its queue", func(m *archive.Message, d *datum) {
			*d = datum{class: classBool, bool: m.Left()}
		}),
		fact("skipped", propertyBool, "not counted among all dead letters, such as a twin outside its home queue", func(m *archive.Message, d *datum) {
			*d = datum{class: classBool, bool: m.Skipped() != ""}
		}),
		fact("no_time", propertyBool, "it records no time, and was waiting when its queue was first read", func(m *archive.Message, d *datum) {
			*d = datum{class: classBool, bool: hasNoTime(m)}
		}),
		fact(
			"received",
			propertyTime,
			"when headerglass received it",
			func(m *archive.Message, d *datum) { d.setInstant(m.Received().UnixNano()) },
		),
		fact("seq", propertyNumber, "number in the archive", func(m *archive.Message, d *datum) { d.setUint(m.Seq()) }),
		fact(
			"size",
			propertyNumber,
			"bytes of the body",
			func(m *archive.Message, d *datum) { d.setUint(m.BodySize()) },
		),
		origin("source", "source it comes from"),
		origin("queue", "queue or stream it was read from"),
		{
			"header_count",
			propertyNumber,
			"headers at top level, up to damage if there is any",
			func(s *Scratch, d *datum) presence {
				d.setUint(uint64(s.headerCount()))
				return present
			},
		},
		{
			"header_bytes",
			propertyNumber,
			"bytes of the header table with its length",
			func(s *Scratch, d *datum) presence {
				p := s.tableState()
				d.setUint(uint64(len(s.encoded)))
				return p
			},
		},
	}
	for _, name := range wire.PropertyNames() {
		list = append(list, basic(name))
	}
	list = append(list, failureProperties()...)
	list = append(list, traceProperties()...)
	return append(list, wholeBody())
}

func fact(name string, kind propertyKind, meaning string, load func(*archive.Message, *datum)) property {
	return property{name, kind, meaning, func(s *Scratch, d *datum) presence {
		load(&s.message, d)
		return present
	}}
}

// origin is a fact of the archive that holds the message, which may not be known.
func origin(name, meaning string) property {
	return property{name, propertyText, meaning, func(s *Scratch, d *datum) presence {
		text, _ := originText(s.message.Origin(), s.message.Seq(), name)
		if text == "" {
			return absent
		}
		s.origin = append(s.origin[:0], text...)
		d.setText(s.origin)
		return present
	}}
}

// originText is what an origin says of a property of a message. ok is false where that is none of its facts.
func originText(o *archive.Origin, seq uint64, name string) (text string, ok bool) {
	switch {
	case o == nil:
	case name == "source":
		return o.Source, true
	case name == "queue" && o.Queue == "":
		return o.RecordedSource(seq), true
	case name == "queue":
		return o.Queue, true
	}
	return "", false
}

// basic is a property of the content header.
func basic(name string) property {
	kind, form, flag := propertyText, wire.FormOf(name), wire.FlagOf(name)
	switch form {
	case wire.FormTable:
		return property{name, propertyPresence, "the header table is present", func(s *Scratch, d *datum) presence {
			*d = datum{}
			return s.tableState()
		}}
	case wire.FormOctet:
		kind = propertyNumber
	case wire.FormTimestamp:
		kind = propertyTime
	}
	return property{
		name,
		kind,
		"property " + strings.ReplaceAll(name, "_", "-"),
		func(s *Scratch, d *datum) presence {
			raw, set, removed := s.message.Property(flag)
			if !set {
				return absent
			}
			if raw == nil {
				return unreadable
			}
			switch form {
			case wire.FormOctet:
				d.setUint(uint64(raw[0]))
			case wire.FormTimestamp:
				v := int64(binary.BigEndian.Uint64(raw))
				d.setTimestamp(fieldtable.Timestamp{Value: v, Unit: s.dialect.TimestampUnit()})
			default:
				d.setText(raw[1:])
			}
			d.removed = removed
			return present
		},
	}
}

// optional reports whether a message can lack the property.
func (p *property) optional() bool {
	return wire.FlagOf(p.name) != 0 || (p.derived() && p.name != "time" && p.name != "time_is_first") || p.name == "source" || p.name == "queue" ||
		p.isOfTrace()
}

// accepts says what is wrong with comparing the property with l.
func (p *property) accepts(l *literal, equality bool) (problem string) {
	switch {
	case p.kind == propertyPresence:
		return "can only be tested for presence; name the headers instead"
	case p.kind == propertyNumber && l.kind != literalNumber:
		return "is a number"
	case p.kind == propertyTime && l.kind != literalNumber && !l.isTime:
		if why := spelled.Impossible(string(l.text)); why != "" {
			return "is a time, and " + why
		}
		return "is a time, such as 2026-01-31T18:00:00Z or seconds since 1970"
	case p.kind == propertyBool && (!l.isBool || !equality):
		return "is true or false"
	}
	return ""
}

func propertyByName(name string) (*property, bool) {
	name = strings.ReplaceAll(strings.ToLower(name), "-", "_")
	list := properties
	if strings.HasPrefix(name, "failure.") { // an index compiles many of these for each segment
		list = failureProperties
	}
	for _, p := range list() {
		if p.name == name {
			return &p, true
		}
	}
	return nil, false
}

// propertyNames is for messages.
func propertyNames() string {
	var names []string
	for _, p := range properties() {
		names = append(names, "$"+p.name)
	}
	return strings.Join(names, ", ")
}

func (s *Scratch) headerCount() (n int) {
	if s.marked {
		return s.message.Marks().HeaderCount
	}
	if s.tableState() == present {
		for scan := s.table().Scan(); scan.Skip(); {
			n++
		}
	}
	return n
}
