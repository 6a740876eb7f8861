package demoserver

import (
	"encoding/binary"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Message is one message as it is delivered.
type Message struct {
	// Exchange and RoutingKey are at most 255 bytes each; what is longer is cut off.
	Exchange, RoutingKey string
	// Redelivered marks the first delivery already. A message that comes back is marked anyway.
	Redelivered bool
	// Header is the content header's payload: class, weight, body size, flags and properties. It is
	// sent as it is, so it may be larger than frame_max, damaged, or at odds with the body. Empty:
	// one without properties.
	Header []byte
	Body   []byte
}

func (m *Message) complete() {
	if len(m.Header) != 0 {
		return
	}
	m.Header = binary.BigEndian.AppendUint32(make([]byte, 0, wire.ContentHeaderFixed), wire.ClassBasic<<16)
	m.Header = binary.BigEndian.AppendUint64(m.Header, uint64(len(m.Body)))
	m.Header = append(m.Header, 0, 0)
}

// takeBCC removes the header BCC, and returns the further routing keys in it.
func (m *Message) takeBCC() (keys []string) {
	h := wire.ViewContentHeader(m.Header)
	table, ok := h.HeaderTable()
	for scan := fieldtable.View(table, fieldtable.RabbitMQ()).Scan(); ok && scan.Next(); {
		f := scan.Field()
		list, isArray := f.Value.Array()
		if string(f.Name) != "BCC" || !isArray {
			continue
		}
		for each := list.Scan(); each.Next(); {
			key, _ := each.Value().Text()
			keys = append(keys, string(key))
		}
		at := h.HeaderTableOffset()
		m.Header = slices.Concat(m.Header[:at+f.Offset], m.Header[at+f.End:])
		binary.BigEndian.PutUint32(m.Header[at:], uint32(len(table)-4-(f.End-f.Offset))) // #nosec G115 -- it was longer before
		break
	}
	return keys
}
