package lake

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

const (
	magic       = "PAR1"
	sealedMagic = "PARE" // of a file that is encrypted
	// maxFooter is how large the description of a file's contents may be, in bytes: that of a file
	// with a thousand row groups takes some 6 MiB.
	maxFooter = 16 << 20
	// maxColumns and maxGroups bound what is kept of it.
	maxColumns = 4096
	maxGroups  = 1<<15 - 1
)

// Why a file is not read.
var (
	errCutOff = errors.New("the file has no Parquet footer: " +
		"it is truncated, or was never finished")
	errFooter    = fmt.Errorf("the Parquet footer is larger than %d MiB", maxFooter>>20)
	errEncrypted = errors.New("the file is encrypted")
	errMany      = errors.New("the file has too many columns or row groups")
)

// Physical types of columns.
const (
	physicalBoolean   = 0
	physicalInt32     = 1
	physicalInt64     = 2
	physicalInt96     = 3
	physicalByteArray = 6
)

// unit is what a column of times counts.
type unit uint8

const (
	noUnit unit = iota
	millis
	micros
	nanos
)

// element is one of the schema: a column, or a group of them.
type element struct {
	name       string
	physical   int64
	repetition int64 // 0 required, 1 optional, 2 repeated
	children   int64
	unit       unit
}

// leaf is a column that stands in no group, or the keys or values of a map.
type leaf struct {
	element
	at    int // among all columns with values
	index int // in the schema
	// around is how many optional or repeated groups enclose it: above 0 only within a map.
	around uint32
}

// defined is the definition level of a value that is present.
func (l leaf) defined() uint32 {
	if l.repetition == 1 {
		return l.around + 1
	}
	return l.around
}

// chunk is a column's part of a row group.
type chunk struct {
	codec, values, size, data, dictionary int64
}

// group is a row group: a chunk for each column with values.
type group struct {
	rows   int64
	chunks []chunk
}

// metadata is what the footer of a file says.
type metadata struct {
	schema    []element
	groups    []group
	encrypted bool
}

// readMetadata reads the footer.
func readMetadata(r io.ReaderAt, size int64) (metadata, error) {
	var m metadata
	var end [8]byte
	if size < int64(len(magic)+len(end)) {
		return m, errCutOff
	}
	if _, err := r.ReadAt(end[:], size-int64(len(end))); err != nil {
		return m, err
	}
	switch string(end[4:]) {
	case magic:
	case sealedMagic:
		return m, errEncrypted
	default:
		return m, errCutOff
	}
	n := int64(binary.LittleEndian.Uint32(end[:]))
	switch {
	case n > size-int64(len(magic)+len(end)):
		return m, errMetadata
	case n > maxFooter:
		return m, errFooter
	}
	footer := make([]byte, n) // which the file has
	if _, err := r.ReadAt(footer, size-int64(len(end))-n); err != nil {
		return m, err
	}
	t := thrift{b: footer}
	m.read(&t)
	if t.err == nil && m.encrypted {
		return m, errEncrypted
	}
	return m, t.err
}

func (m *metadata) read(t *thrift) {
	t.structure(func(id int64, kind byte) {
		switch {
		case id == 2 && kind == thriftList:
			t.list(func(kind byte) {
				if len(m.schema) == maxColumns {
					t.err = errMany
				}
				if kind != thriftStruct {
					t.fail()
					return
				}
				m.schema = append(m.schema, readElement(t))
			})
		case id == 4 && kind == thriftList:
			t.list(func(kind byte) {
				if len(m.groups) == maxGroups {
					t.err = errMany
				}
				if kind != thriftStruct {
					t.fail()
					return
				}
				m.groups = append(m.groups, readGroup(t))
			})
		case id == 8:
			m.encrypted = true
			t.skip(kind, false)
		default:
			t.skip(kind, false)
		}
	})
}

func readElement(t *thrift) (e element) {
	e.physical = -1
	t.structure(func(id int64, kind byte) {
		switch {
		case id == 1 && isInteger(kind):
			e.physical = t.integer()
		case id == 3 && isInteger(kind):
			e.repetition = t.integer()
		case id == 4 && kind == thriftBinary:
			e.name = string(t.octets())
		case id == 5 && isInteger(kind):
			e.children = t.integer()
		case id == 6 && isInteger(kind):
			switch t.integer() { // converted type
			case 9:
				e.unit = millis
			case 10:
				e.unit = micros
			}
		case id == 10 && kind == thriftStruct:
			if u := readLogicalUnit(t); u != noUnit {
				e.unit = u
			}
		default:
			t.skip(kind, false)
		}
	})
	return e
}

// readLogicalUnit reads a logical type; it is noUnit for all but times.
func readLogicalUnit(t *thrift) (u unit) {
	t.structure(func(id int64, kind byte) {
		if id != 8 || kind != thriftStruct {
			t.skip(kind, false)
			return
		}
		t.structure(func(id int64, kind byte) {
			if id != 2 || kind != thriftStruct {
				t.skip(kind, false)
				return
			}
			t.structure(func(id int64, kind byte) {
				if id >= 1 && id <= 3 {
					u = unit(id)
				}
				t.skip(kind, false)
			})
		})
	})
	return u
}

func readGroup(t *thrift) (g group) {
	t.structure(func(id int64, kind byte) {
		switch {
		case id == 1 && kind == thriftList:
			t.list(func(kind byte) {
				if len(g.chunks) == maxColumns {
					t.err = errMany
				}
				if kind != thriftStruct {
					t.fail()
					return
				}
				g.chunks = append(g.chunks, readChunk(t))
			})
		case id == 3 && isInteger(kind):
			g.rows = t.integer()
		default:
			t.skip(kind, false)
		}
	})
	return g
}

func readChunk(t *thrift) (c chunk) {
	t.structure(func(id int64, kind byte) {
		if id != 3 || kind != thriftStruct {
			t.skip(kind, false)
			return
		}
		t.structure(func(id int64, kind byte) {
			into := map[int64]*int64{4: &c.codec, 5: &c.values, 7: &c.size, 9: &c.data, 11: &c.dictionary}[id]
			if into == nil || !isInteger(kind) {
				t.skip(kind, false)
				return
			}
			*into = t.integer()
		})
	})
	return c
}

func isInteger(kind byte) bool { return kind >= thriftI16 && kind <= thriftI64 }

// leaf finds a column by name.
func (m *metadata) leaf(name string) (l leaf, ok bool) {
	if len(m.schema) == 0 {
		return l, false
	}
	at := 0            // of the next column with values
	var inside []int64 // how many elements are still to come in each group around
	for i, e := range m.schema[1:] {
		top := len(inside) == 0
		if !top {
			inside[len(inside)-1]--
		}
		if top && e.name == name {
			return leaf{element: e, at: at, index: i + 1}, true
		}
		if e.children > 0 {
			inside = append(inside, e.children)
		} else {
			at++
		}
		for len(inside) > 0 && inside[len(inside)-1] == 0 {
			inside = inside[:len(inside)-1]
		}
	}
	return l, false
}
