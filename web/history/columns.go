package history

import (
	"encoding/binary"
	"iter"
	"slices"

	"github.com/headerglass/headerglass/fieldtable/archive"
)

// sealedColumn is where a column of a sealed file is.
type sealedColumn struct {
	name           []byte
	outline, codes block
}

// writeColumns writes columns, as far as they take room octets at most, and returns the block that
// lists them: for each its name with the length before it, its outline and its codes as the index
// has blocks. The first of these begins where the list says, each other one behind the one before:
//
//	where the first outline begins, the columns
func (w *sealedWriter) writeColumns(columns []archive.ColumnRecord, room int64) block {
	start := w.at + int64(len(w.buf))
	list := binary.AppendUvarint(nil, uint64(start))
	empty := len(list)
	for _, c := range columns {
		before := len(w.buf)
		outline, codes := w.block(c.Outline), w.block(c.Codes)
		if w.at+int64(len(w.buf)+2*len(list))-start+maxColumnEntry > room {
			w.buf = w.buf[:before]
			continue
		}
		list = append(binary.AppendUvarint(list, uint64(len(c.Name))), c.Name...)
		list = codes.append(outline.append(list))
	}
	if len(list) == empty {
		return block{}
	}
	return w.block(list)
}

// maxColumnEntry is more than one column takes in the list.
const maxColumnEntry = 2 << 10

// findColumn looks for a column in such a list. ok is false where that is no list.
func findColumn(list []byte, name string) (c sealedColumn, found, ok bool) {
	r := reader{b: list}
	r.at = int64(min(r.uint(), 1<<62))
	for len(r.b) > 0 {
		c = sealedColumn{r.octets(), r.block(), r.block()}
		if string(c.name) == name {
			return c, !r.bad, !r.bad
		}
	}
	return c, false, !r.bad
}

// eachColumn yields the columns in such a list.
func eachColumn(list []byte) iter.Seq[sealedColumn] {
	return func(yield func(sealedColumn) bool) {
		r := reader{b: list}
		r.at = int64(min(r.uint(), 1<<62)) // #nosec G115 -- bounded
		for len(r.b) > 0 && yield(sealedColumn{r.octets(), r.block(), r.block()}) {
		}
	}
}

// FetchColumn implements [archive.Shelf].
func (s *History) FetchColumn(first uint64, name string, codes bool) []byte {
	section := outlineSection
	if codes {
		section = codesSection
	}
	if b := s.FetchIndex(first, section+name); b != nil {
		return slices.Clone(b)
	}
	l := s.sealedWith(first)
	if l == nil || l.first != first || l.columns.raw == 0 {
		return nil
	}
	f, err := s.disk.view(l.name)
	if err != nil {
		return nil // Fetch says why
	}
	defer f.Close()
	r := sealedReader{f: f, seed: s.seedOf(first), codec: s.codec}
	list, err := r.block(make([]byte, 0, l.columns.raw), l.columns)
	column, found, ok := findColumn(list, name)
	if err != nil || !ok {
		s.note(Damage{File: l.name, Offset: l.columns.at, Bytes: l.columns.bytes})
		return nil
	}
	if !found {
		return nil
	}
	part := column.outline
	if codes {
		part = column.codes
	}
	b, err := r.block(make([]byte, 0, part.raw), part)
	if err != nil {
		s.note(Damage{File: l.name, Offset: part.at, Bytes: part.bytes})
		return nil
	}
	return b
}
