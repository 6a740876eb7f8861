package capture

import "bytes"

// Trim frees the buffer capacity that the stream holds beyond its incomplete frames and messages.
// The Reader's limit counts only bytes in use, so a caller with many streams trims the idle ones.
func (s *Stream) Trim() {
	s.buf = trimmed(s.buf)
	for _, c := range s.contents {
		c.body = trimmed(c.body)
		c.header = trimmed(c.header)
		c.d.Header = c.header
	}
}

// trimmed copies b if more than half of its capacity is unused.
func trimmed(b []byte) []byte {
	switch {
	case len(b) == 0:
		return nil
	case cap(b) > 2*len(b):
		return bytes.Clone(b)
	}
	return b
}
