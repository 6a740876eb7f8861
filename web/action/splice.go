package action

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// splice changes some fields of an encoded header table, and copies the bytes of all others.
type splice struct {
	Edits
	drop  func(name string) bool
	count bool // raise counterHeader
}

func (s *splice) apply(out *outgoing) (reason string) {
	h := wire.ViewContentHeader(out.header)
	table, hasTable := h.HeaderTable()
	view := fieldtable.View(table, fieldtable.RabbitMQ())
	if h.Valid() != nil || hasTable && view.Valid() != nil {
		return "its headers are damaged"
	}
	sets := s.sets
	if s.count && !s.touches(counterHeader) {
		before, _ := view.Get(counterHeader)
		n, _ := before.Int64()
		sets = append(slices.Clip(sets), set{counterHeader, "int32", fmt.Sprint(min(max(n, 0), 1<<30) + 1)})
	}
	var fields []byte
	written := make([]bool, len(sets))
	for scan := view.Scan(); hasTable && scan.Next(); {
		f := scan.Field()
		name := string(f.Name)
		switch i := slices.IndexFunc(sets, func(one set) bool { return one.name == name }); {
		case i >= 0 && !written[i]:
			if fields, reason = sets[i].appendField(fields, f.Value); reason != "" {
				return reason
			}
			written[i] = true
		case i >= 0: // a repeated header, whose first was replaced
		case s.drop(name) || slices.Contains(s.unset, name):
			out.note("drop header " + name)
		default:
			fields = append(fields, table[f.Offset:f.End]...)
		}
	}
	for i, one := range sets {
		if out.note(one.describe()); !written[i] {
			if fields, reason = one.appendField(fields, fieldtable.Value{}); reason != "" {
				return reason
			}
		}
	}
	out.header = rebuild(h, fields, hasTable || len(fields) > 0, func(property string) bool {
		dropped := slices.Contains(s.unset, "$"+property)
		if dropped {
			out.note("drop property " + property)
		}
		return dropped
	})
	return ""
}

func (out *outgoing) note(change string) {
	if !slices.Contains(out.changes, change) {
		out.changes = append(out.changes, change)
	}
}

// rebuild returns a content header with other header fields, and without some properties.
func rebuild(h wire.ContentHeader, fields []byte, withTable bool, drop func(property string) bool) []byte {
	var properties []wire.Property
	for p, err := range h.All() {
		if err == nil && p.Name != "headers" && !drop(p.Name) {
			properties = append(properties, p)
		}
	}
	if withTable {
		table := binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(fields)), uint32(len(fields))) // #nosec G115 -- it fits a frame
		properties = append(properties, wire.Property{Name: "headers", Raw: append(table, fields...)})
	}
	return wire.AppendContentHeaderPayload(nil, h.BodySize(), properties...)
}
