package typedjson

import (
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

func (out *stream) whole(dst []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	dst = appendChecksums(out.message(dst, m, d), m)
	dst = out.base64(AppendMember(dst, "content_header_base64"), m.Header().Payload())
	return append(out.base64(AppendMember(dst, "body_base64"), m.Body()), '}')
}

func appendChecksums(dst []byte, m archive.Message) []byte {
	dst = appendChecksum(AppendMember(dst, "content_header_checksum"), HeaderChecksum(m.Header().Payload()))
	return appendChecksum(AppendMember(dst, "body_checksum"), BodyChecksum(m.Body()))
}

// message leaves the closing brace out.
func (out *stream) message(dst []byte, m archive.Message, d *fieldtable.Dialect) []byte {
	encoded, _ := m.HeaderTable()
	dst = append(dst, '{')
	dst = strconv.AppendUint(AppendMember(dst, "seq"), m.Seq(), 10)
	dst = AppendSource(dst, m)
	dst = AppendTime(AppendMember(dst, "received"), m.Received())
	if m.Origin().NoTime(m.Seq()) {
		dst = append(AppendMember(dst, "no_time"), "true"...)
	}
	dst = strconv.AppendUint(AppendMember(dst, "delivery_tag"), m.DeliveryTag(), 10)
	if method := m.Method(); method != wire.Deliver {
		dst = AppendString(AppendMember(dst, "method"), method.String())
	}
	dst = strconv.AppendBool(AppendMember(dst, "redelivered"), m.Redelivered())
	dst = AppendOctets(AppendMember(dst, "consumer_tag"), m.ConsumerTag())
	dst = AppendOctets(AppendMember(dst, "exchange"), m.Exchange())
	dst = AppendOctets(AppendMember(dst, "routing_key"), m.RoutingKey())
	dst = out.readable(dst, m.Header(), d)
	dst = strconv.AppendInt(AppendMember(dst, "header_bytes"), int64(len(encoded)), 10)
	dst = strconv.AppendInt(AppendMember(dst, "content_header_bytes"), int64(len(m.Header().Payload())), 10)
	dst = strconv.AppendUint(AppendMember(dst, "body_bytes"), m.BodySize(), 10)
	dst = strconv.AppendInt(AppendMember(dst, "body_kept"), int64(len(m.Body())), 10)
	marks := m.Marks()
	dst = strconv.AppendBool(AppendMember(dst, "damaged"), marks.Damaged)
	dst = strconv.AppendBool(AppendMember(dst, "duplicates"), marks.Duplicates)
	if m.Redacted() {
		dst = appendRedacted(AppendMember(dst, "redacted"), m)
	}
	return dst
}

// AppendReadable appends the members of WriteMessage from properties to headers, after a comma.
func AppendReadable(dst []byte, h wire.ContentHeader, d *fieldtable.Dialect) []byte {
	return (*stream)(nil).readable(dst, h, d)
}

func (out *stream) readable(dst []byte, h wire.ContentHeader, d *fieldtable.Dialect) []byte {
	dst = appendProperties(dst, h, d)
	dst = AppendString(AppendMember(dst, "dialect"), d.Name())
	dst = AppendMember(dst, "headers")
	encoded, ok := h.HeaderTable()
	if !ok {
		return append(dst, "null"...)
	}
	s := fieldtable.View(encoded, d).Scan()
	return out.elements(append(dst, `{"fields":[`...), &s)
}

// AppendSource appends the member source, the name of the place that a message comes from, where it
// has one.
func AppendSource(dst []byte, m archive.Message) []byte {
	if from := m.Origin(); from != nil && from.Source != "" {
		dst = AppendString(AppendMember(dst, "source"), from.Source)
	}
	return dst
}

// appendProperties appends the members properties, without the headers, and properties_error.
func appendProperties(dst []byte, h wire.ContentHeader, d *fieldtable.Dialect) []byte {
	dst = append(dst, `,"properties":{`...)
	var damage error
	for p, err := range h.All() {
		if err != nil {
			damage = err
			break
		}
		switch p.Form() {
		case wire.FormTable:
		case wire.FormOctet:
			if v, ok := p.Uint8(); ok {
				dst = strconv.AppendUint(AppendMember(dst, p.Name), uint64(v), 10)
			}
		case wire.FormTimestamp:
			if v, ok := p.Timestamp(); ok {
				ts := fieldtable.Timestamp{Value: v, Unit: d.TimestampUnit()}
				dst = AppendTimestamp(AppendMember(dst, p.Name), ts)
			}
		default:
			dst = AppendOctets(AppendMember(dst, p.Name), p.Raw)
		}
	}
	dst = AppendMember(append(dst, '}'), "properties_error")
	if damage == nil {
		return append(dst, "null"...)
	}
	return AppendString(dst, damage.Error())
}

// appendRedacted appends what m was stored without, as
//
//	{"headers":[{"offset":27,"end":35}],"properties":["user_id"]}
//
// with offsets as those of the table's fields. A range is the payload of a value, everything in a
// table or array, or what damage leaves unreadable. "body":true is added if the body was removed,
// and "body_values":true if values in it were overwritten.
func appendRedacted(dst []byte, m archive.Message) []byte {
	h, removed := m.Header(), m.Removed()
	encoded, _ := m.HeaderTable()
	table := h.HeaderTableOffset()
	dst = append(AppendMember(append(dst, '{'), "headers"), '[')
	for _, s := range removed {
		from, to := max(s.From-table, 0), min(s.To-table, len(encoded))
		if table < 0 || from >= to {
			continue
		}
		dst = append(AppendNext(dst), '{')
		dst = strconv.AppendInt(AppendMember(dst, "offset"), int64(from), 10)
		dst = strconv.AppendInt(AppendMember(dst, "end"), int64(to), 10)
		dst = append(dst, '}')
	}
	dst = append(AppendMember(append(dst, ']'), "properties"), '[')
	for p, err := range h.All() {
		if err != nil {
			break
		}
		for _, s := range removed {
			if p.Name != "headers" && s.From < p.End && p.Offset < s.To {
				dst = AppendString(AppendNext(dst), p.Name)
				break
			}
		}
	}
	dst = append(dst, ']')
	if m.BodyRedacted() {
		dst = append(AppendMember(dst, "body"), "true"...)
	}
	if m.BodyValuesRedacted() {
		dst = append(AppendMember(dst, "body_values"), "true"...)
	}
	return append(dst, '}')
}
