package action

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
	"github.com/headerglass/headerglass/web/internal/actionplan"
)

// splice changes some fields of an encoded header table, and copies the bytes of all others.
type splice struct {
	// edits are applied in their order. A header that one of them sets is not dropped.
	edits      []edit
	properties []string // to remove
	drop       func(name string) bool
	count      bool // raise counterHeader
}

func (s *splice) apply(out *outgoing) (reason string) {
	h := wire.ViewContentHeader(out.header)
	table, hasTable := h.HeaderTable()
	if !hasTable {
		table = withLength(nil)
	}
	view := fieldtable.View(table, fieldtable.RabbitMQ())
	if h.Valid() != nil || view.Valid() != nil {
		return "its headers are damaged"
	}
	edits := s.edits
	if s.count && !slices.ContainsFunc(edits, func(e edit) bool { return e.path[0].Name == counterHeader }) {
		before, _ := view.Get(counterHeader)
		n, _ := before.Int64()
		edits = append(slices.Clip(edits), edit{shown: actionplan.Routine, name: counterHeader, path: topLevel(counterHeader), typeName: "int32", value: fmt.Sprint(min(max(n, 0), 1<<30) + 1)})
	}
	for _, e := range edits {
		applied := false
		table, reason = editTable(table, e.path, func(old fieldtable.Value) (value []byte, reason string) {
			applied = e.kind == setValue || !old.IsZero()
			return e.apply(old)
		})
		if reason != "" {
			return reason
		}
		if applied {
			out.record(e.change())
		}
	}
	var fields []byte
	for scan := fieldtable.View(table, fieldtable.RabbitMQ()).Scan(); scan.Next(); {
		f := scan.Field()
		name := string(f.Name)
		if s.drop(name) && !slices.ContainsFunc(edits, func(e edit) bool { return e.kind != unsetValue && e.path[0].Name == name }) {
			out.record(dropOf(name))
		} else {
			fields = append(fields, table[f.Offset:f.End]...)
		}
	}
	out.header = rebuild(h, fields, hasTable || len(fields) > 0, func(property string) bool {
		dropped := slices.Contains(s.properties, property)
		if dropped {
			out.note("drop property " + property)
		}
		return dropped
	})
	return ""
}

// replacement returns the encoded value, with its tag, that takes the place of old. old is the zero Value if there
// is none, and a nil value leaves none.
type replacement func(old fieldtable.Value) (value []byte, reason string)

// editTable replaces the value at a path in a valid table. Of repeated names it keeps the first.
func editTable(table []byte, path []fieldtable.Step, replace replacement) (_ []byte, reason string) {
	var fields []byte
	found := false
	add := func(old fieldtable.Value) {
		var value []byte
		if value, reason = editValue(old, path[1:], replace); value != nil {
			fields = append(appendName(fields, path[0].Name), value...)
		}
		found = true
	}
	for scan := fieldtable.View(table, fieldtable.RabbitMQ()).Scan(); scan.Next(); {
		switch f := scan.Field(); {
		case string(f.Name) != path[0].Name:
			fields = append(fields, table[f.Offset:f.End]...)
		case !found:
			add(f.Value)
		}
	}
	if !found {
		add(fieldtable.Value{})
	}
	return withLength(fields), reason
}

// editValue follows the rest of a path into a value.
func editValue(v fieldtable.Value, path []fieldtable.Step, replace replacement) (_ []byte, reason string) {
	if len(path) == 0 {
		return replace(v)
	}
	array, isArray := v.Array()
	switch step := path[0]; {
	case !step.IsIndex && v.Kind() == fieldtable.KindTable:
		table, reason := editTable(v.Encoded()[1:], path, replace)
		return append([]byte{'F'}, table...), reason
	case step.IsIndex && isArray && hasIndex(array, step.Index):
		var elements []byte
		for scan, i := array.Scan(), 0; scan.Next(); i++ {
			element := scan.Value().Encoded()
			if i == step.Index {
				element, reason = editValue(scan.Value(), path[1:], replace)
			}
			elements = append(elements, element...)
		}
		return append([]byte{'A'}, withLength(elements)...), reason
	}
	// The path leads nowhere, which matters only to an edit that would put something there.
	switch value, reason := replace(fieldtable.Value{}); {
	case value == nil && v.IsZero():
		return nil, reason
	case value == nil:
		return v.Encoded(), reason
	case v.IsZero() && !path[0].IsIndex:
		table, reason := editTable(withLength(nil), path, replace)
		return append([]byte{'F'}, table...), reason
	}
	return nil, "a header to be set lies within a value that is not a table, or beyond the end of an array"
}

func hasIndex(a fieldtable.Array, i int) bool {
	v, _ := a.Index(i)
	return !v.IsZero()
}

func appendName(dst []byte, name string) []byte {
	return append(append(dst, byte(len(name))), name...) // #nosec G115 -- the callers check it
}

// withLength returns a table, an array or a long string with this content.
func withLength(content []byte) []byte {
	return append(binary.BigEndian.AppendUint32(make([]byte, 0, 4+len(content)), uint32(len(content))), content...) // #nosec G115 -- it fits a frame
}

func dropOf(header string) actionplan.Change {
	if header == "CC" || header == "BCC" || header == keyHeader {
		return actionplan.Change{Text: "drop header " + header}
	}
	return actionplan.Change{Kind: actionplan.DropFailureHeader, Text: header}
}

func (out *outgoing) note(text string) { out.record(actionplan.Change{Text: text}) }

func (out *outgoing) record(change actionplan.Change) {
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
		properties = append(properties, wire.Property{Name: "headers", Raw: withLength(fields)})
	}
	return wire.AppendContentHeaderPayload(nil, h.BodySize(), properties...)
}
