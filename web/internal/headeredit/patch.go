package headeredit

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Patch makes one content header from another that differs only in its header fields. It names the fields that stay by
// their position, so the same edit of similar messages gives an equal Patch.
//
// It is a list of steps for the fields of the original, in order. The empty Patch changes nothing.
type Patch string

// The steps of a Patch.
const (
	keepField = iota
	dropField
	addField // followed by a length of four bytes, and the encoded field
)

// lengthBytes is the size of the length of a table, and of an added field.
const lengthBytes = 4

// fieldCursor walks over the encoded fields of a table.
type fieldCursor struct {
	table []byte
	scan  fieldtable.Scanner
}

func fieldsOf(table []byte) fieldCursor {
	return fieldCursor{table, fieldtable.View(table, fieldtable.RabbitMQ()).Scan()}
}

// next returns nil after the last field.
func (c *fieldCursor) next() []byte {
	from := c.scan.Offset()
	if !c.scan.Next() {
		return nil
	}
	return c.table[from:c.scan.Offset()]
}

// PatchBetween returns false if no Patch makes after from before.
func PatchBetween(before, after wire.ContentHeader) (_ Patch, ok bool) {
	const usualFields, usualBytes = 32, 256

	if bytes.Equal(before.Payload(), after.Payload()) {
		return "", true
	}
	oldTable, hadTable := before.HeaderTable()
	newTable, hasTable := after.HeaderTable()
	if !hadTable || !hasTable {
		return "", false
	}

	unused := make([][]byte, 0, usualFields)
	old := fieldsOf(oldTable)
	for field := old.next(); field != nil; field = old.next() {
		unused = append(unused, field)
	}

	steps := make([]byte, 0, usualBytes)
	wanted := fieldsOf(newTable)
	for field := wanted.next(); field != nil; field = wanted.next() {
		at := slices.IndexFunc(unused, func(old []byte) bool { return bytes.Equal(old, field) })
		if at < 0 {
			steps = append(append(steps, addField), WithLength(field)...)
			continue
		}

		for range at {
			steps = append(steps, dropField)
		}
		steps = append(steps, keepField)
		unused = unused[at+1:]
	}

	patch := Patch(append(steps, dropField))
	return patch, bytes.Equal(patch.Apply(before), after.Payload())
}

// Apply needs a content header that PatchBetween has returned p for. Fields beyond the last step are dropped.
func (p Patch) Apply(h wire.ContentHeader) []byte {
	payload := h.Payload()
	if p == "" {
		return payload
	}

	table, tableAt, _ := h.Survey()
	patched := append(make([]byte, 0, len(payload)+len(p)), payload[:tableAt+lengthBytes]...)
	for old := fieldsOf(table); p != ""; {
		step := p[0]
		p = p[1:]

		switch step {
		case keepField:
			patched = append(patched, old.next()...)
		case dropField:
			old.next()
		case addField:
			end := lengthBytes + binary.BigEndian.Uint32([]byte(p[:lengthBytes]))
			patched = append(patched, p[lengthBytes:end]...)
			p = p[end:]
		}
	}

	binary.BigEndian.PutUint32(patched[tableAt:], uint32(len(patched)-tableAt-lengthBytes)) // #nosec G115 -- it fits a frame
	return append(patched, payload[tableAt+len(table):]...)
}
