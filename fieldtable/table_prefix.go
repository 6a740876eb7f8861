package fieldtable

import "encoding/binary"

// isCut reports whether the octets end within c, and what precedes that can be read. See [ViewPrefix].
func (c *container) isCut() bool { return c.flaw == tableLengthOverrun && c.end > 0 }

// opensCut reports whether the value at tagAt, which does not fit in b, is a table or an array in which the octets end.
// One that is longer than what holds it has a wrong length instead.
func (c *container) opensCut(b []byte, w *widths, tagAt uint64) bool {
	code := w[b[tagAt]]
	if !c.isCut() || code == tooDeep || code&(inTable|inArray) == 0 || tagAt+5 > uint64(len(b)) {
		return false
	}
	return declaredEnd(b, int(tagAt)+1) <= declaredEnd(b, c.at) // #nosec G115 -- within b
}

// declaredEnd returns where the container whose length is at an offset says that it ends.
func declaredEnd(root []byte, at int) uint64 {
	return uint64(at) + 4 + uint64(binary.BigEndian.Uint32(root[at:])) // #nosec G115 -- an offset
}

// withMissing adds to the damage of a cut container how many octets are missing, if that is its cause.
func (c *container) withMissing(e *SyntaxError) *SyntaxError {
	if c.isCut() && e.Err != ErrUnknownTag && e.Err != ErrDepthExceeded { //nolint:errorlint // Err is one of this package's own
		e.Have = len(c.root)
		e.Missing = declaredEnd(c.root, 0) - uint64(len(c.root))
	}
	return e
}
