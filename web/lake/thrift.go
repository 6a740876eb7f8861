package lake

import (
	"encoding/binary"
	"errors"
)

var errMetadata = errors.New("the Parquet footer is damaged")

// thrift reads structures of the compact protocol; see
// https://github.com/apache/thrift/blob/master/doc/specs/thrift-compact-protocol.md. Nothing is
// allocated for what is not asked for. After the first error everything reads as zero.
type thrift struct {
	b     []byte // what is left
	err   error
	depth int
}

// The types of the compact protocol.
const (
	thriftTrue   = 1
	thriftFalse  = 2
	thriftByte   = 3
	thriftI64    = 6 // with i16 and i32, which are written alike
	thriftI16    = 4
	thriftDouble = 7
	thriftBinary = 8
	thriftList   = 9
	thriftSet    = 10
	thriftMap    = 11
	thriftStruct = 12
)

// maxDepth is how deep structures may be nested.
const maxDepth = 32

func (t *thrift) fail() {
	if t.err == nil {
		t.err = errMetadata
	}
	t.b = nil
}

func (t *thrift) octet() byte {
	if len(t.b) == 0 {
		t.fail()
		return 0
	}
	c := t.b[0]
	t.b = t.b[1:]
	return c
}

func (t *thrift) uvarint() uint64 {
	n, size := binary.Uvarint(t.b)
	if size <= 0 {
		t.fail()
		return 0
	}
	t.b = t.b[size:]
	return n
}

func (t *thrift) integer() int64 {
	n := t.uvarint()
	return int64(n>>1) ^ -int64(n&1)
}

func (t *thrift) take(n uint64) []byte {
	if n > uint64(len(t.b)) {
		t.fail()
		return nil
	}
	b := t.b[:n]
	t.b = t.b[n:]
	return b
}

// octets reads a binary or a string, as a view.
func (t *thrift) octets() []byte { return t.take(t.uvarint()) }

// structure calls field for each field. field reads the value, or skips it.
func (t *thrift) structure(field func(id int64, kind byte)) {
	if t.depth++; t.depth > maxDepth {
		t.fail()
	}
	for id := int64(0); t.err == nil; {
		head := t.octet()
		kind := head & 15
		if kind == 0 {
			break
		}
		if delta := int64(head >> 4); delta > 0 {
			id += delta
		} else {
			id = t.integer()
		}
		field(id, kind)
	}
	t.depth--
}

// list calls element for each element of a list.
func (t *thrift) list(element func(kind byte)) {
	head := t.octet()
	n := uint64(head >> 4)
	if n == 15 {
		n = t.uvarint()
	}
	for ; n > 0 && t.err == nil; n-- {
		if element(head & 15); len(t.b) == 0 && n > 1 {
			t.fail()
		}
	}
}

// skip passes over a value. inside: of a list or a map, where a bool has an octet of its own.
func (t *thrift) skip(kind byte, inside bool) {
	switch kind {
	case thriftTrue, thriftFalse:
		if inside {
			t.octet()
		}
	case thriftByte:
		t.octet()
	case thriftI16, thriftI16 + 1, thriftI64:
		t.uvarint()
	case thriftDouble:
		t.take(8)
	case thriftBinary:
		t.octets()
	case thriftList, thriftSet:
		if t.depth++; t.depth > maxDepth {
			t.fail()
		}
		t.list(func(kind byte) { t.skip(kind, true) })
		t.depth--
	case thriftMap:
		t.skipMap()
	case thriftStruct:
		t.structure(func(_ int64, kind byte) { t.skip(kind, false) })
	default:
		t.fail()
	}
}

func (t *thrift) skipMap() {
	if t.depth++; t.depth > maxDepth {
		t.fail()
	}
	n := t.uvarint()
	var kinds byte
	if n > 0 {
		kinds = t.octet()
	}
	for ; n > 0 && t.err == nil; n-- {
		t.skip(kinds>>4, true)
		if t.skip(kinds&15, true); len(t.b) == 0 && n > 1 {
			t.fail()
		}
	}
	t.depth--
}
