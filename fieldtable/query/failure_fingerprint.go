package query

import (
	"hash/crc32"

	"github.com/headerglass/headerglass/fieldtable/wire"
)

// Fingerprint is equal for a dead letter and the message that it was before it failed. It is a checksum of the
// message id and the body. Without an id, it covers the correlation id and the publisher's headers too, but for those
// that ignore names.
func (i *Inspection) Fingerprint(ignore func(path []byte) bool) uint32 {
	const prefixWithID = 256 // some publishers repeat an id, and two sources may store different parts of a body

	m := &i.scratch.message
	stored := m.Body()
	if id, _, _ := m.Property(wire.FlagOf("message_id")); len(id) > 1 {
		return checksumOf(id, stored[:min(len(stored), prefixWithID)])
	}

	correlation, _, _ := m.Property(wire.FlagOf("correlation_id"))
	sum := checksumOf(correlation, stored)

	w := &i.fields
	w.Scratch = i.scratch
	w.visit = func(f InspectedField) bool {
		if !ignore(f.Path) {
			sum += checksumOf(f.Path, f.Text) // in any order, since dead-lettering sorts the headers
		}
		return true
	}
	w.walkHeaders(w.showHeader)
	return sum
}

func checksumOf(first, second []byte) uint32 {
	return crc32.Update(crc32.ChecksumIEEE(first), crc32.IEEETable, second)
}
