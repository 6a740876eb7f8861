package failure

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
)

// Unpacker opens a header that is text in base64 or gzip. Moleculer writes its stack in base64, and the ActiveJob adapter
// for Sneakers writes the whole exception in both.
type Unpacker interface {
	// MayBePacked looks only at the first bytes.
	MayBePacked(value []byte) bool
	// Text returns nil unless value is packed text. The result is valid until the next call. whole is false if it is only
	// the beginning.
	Text(value []byte) (text []byte, whole bool)
}

// Parts is a set of the parts of a Failure that may be packed.
type Parts uint8

// Exception stands for the fields Type and Message.
const (
	Exception Parts = 1 << iota
	Stack
)

const gzipMagic = "\x1f\x8b"

// Opened is the text in a packed header.
type Opened struct {
	Text []byte
	// Whole is false if Text is only the beginning.
	Whole bool

	packed []byte
}

// packing is what a Reader knows of the packed headers of the current message.
type packing struct {
	// asked are the parts that Unpack was called for, and waiting the others that may be packed.
	asked, waiting Parts
	opened         []Opened
}

// Unpack opens parts of the failure that Failure has just returned, and changes it in place.
//
// Most callers want only a failure's time or queue, so Failure opens nothing by itself. Unpack reads the message again,
// which gives a packed exception the same fields and the same cause as a plain one.
func (r *Reader) Unpack(parts Parts) {
	if r.packing.waiting&parts != 0 {
		r.packing.asked |= parts
		r.packing.waiting = 0
		r.Failure()
	}
}

// Opened returns the texts that Unpack has found in the current message.
func (r *Reader) Opened() []Opened { return r.packing.opened }

// unpacked returns the text in a header on which parts depend, if one of them was asked for, and else the value itself.
// A redacted value has already become [Redacted], which is not packed.
func (r *Reader) unpacked(parts Parts, value []byte) []byte {
	if r.Unpacker == nil || !r.Unpacker.MayBePacked(value) {
		return value
	}
	if r.packing.asked&parts == 0 {
		r.packing.waiting |= parts
		return value
	}

	for _, earlier := range r.packing.opened {
		if bytes.Equal(earlier.packed, value) {
			return earlier.Text
		}
	}

	text, whole := r.Unpacker.Text(value)
	if text == nil {
		return value
	}

	start := len(r.text)
	r.text = append(r.text, bytes.TrimSpace(text)...)
	text = r.text[start:len(r.text):len(r.text)]
	r.packing.opened = append(r.packing.opened, Opened{Text: text, Whole: whole, packed: value})
	return text
}

func (r *Reader) unpackedEntry(parts Parts, e entry) []byte {
	if !e.isHeader {
		return e.text
	}
	return r.unpacked(parts, e.text)
}

// MayHoldException reports whether a convention may read an exception or a stack from a header of this name.
func MayHoldException(header []byte) bool {
	switch string(header) {
	case "rascal", "reason_poisoned":
		return true
	}

	role := labelOf(header, 0).role
	return role == roleMessage || role == roleStack || role == roleGroup
}

// MayHoldPacked reports whether Unpack may find something in the value of such a header.
func MayHoldPacked(v *fieldtable.Value, u Unpacker) bool {
	if v.Kind() == fieldtable.KindArray {
		list, _ := v.Array()
		first, _ := list.Index(0)
		v = &first
	}
	return v.Kind() == fieldtable.KindTable || u.MayBePacked(v.Raw())
}
