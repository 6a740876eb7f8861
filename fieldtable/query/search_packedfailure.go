package query

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

// inUnpacked looks in a failure's packed exception and stack. found, which may be nil, is told which of them has the phrase.
func (p *phrase) inUnpacked(s *Scratch, found func(operand string)) truths {
	t := isNo
	texts := s.openedHeaders()
	for _, opened := range texts {
		if !p.in(s, opened.Text) {
			if !opened.Whole {
				t = noOrYes
			}
			continue
		}

		if found != nil && bytes.Equal(opened.Text, s.failed.failure.Stack) {
			found("$failure.stack")
		} else if found != nil {
			found("$failure.message")
		}
		return isYes
	}

	if len(texts) > 0 && !p.isOnePiece && p.inException(s) {
		return isYes
	}
	return t
}

// openedHeaders returns the texts in the packed exception and stack of the current message. No other header is opened.
func (s *Scratch) openedHeaders() []failure.Opened {
	c := s.failureCache()
	if !s.mayHavePacked(c) {
		return nil
	}
	if f, _ := s.failure(); f == nil {
		return nil
	}

	s.unpacked(failure.Exception | failure.Stack)
	return c.reader.Opened()
}

// mayHavePacked costs much less than reading the failure. For a message of a known shape, it looks only at the first bytes
// of the headers that may hold an exception, and a healthy message has none.
func (s *Scratch) mayHavePacked(c *failureCache) bool {
	if s.shape == nil {
		return s.scanForPacked(c)
	}

	id, _ := s.message.ShapeID()
	for _, i := range c.shapes[int(id)%len(c.shapes)].of(s.shape) {
		encoded, at, ok := s.message.Place(i)
		if !ok {
			return s.scanForPacked(c)
		}
		if c.value.Seek(encoded, s.dialect, at) && failure.MayHoldPacked(&c.value, &c.unpacker) {
			return true
		}
	}
	return false
}

func (s *Scratch) scanForPacked(c *failureCache) bool {
	if s.tableState() != present {
		return false
	}

	for scan := s.table().Scan(); scan.Next(); {
		if c.value = scan.Value(); failure.MayHoldPacked(&c.value, &c.unpacker) && failure.MayHoldException(scan.Name()) {
			return true
		}
	}
	return false
}

// exceptionFields caches which fields of a shape may hold an exception. An archive may use a shape's id again for another
// one, hence the shape itself.
type exceptionFields struct {
	shape   *archive.Shape
	indexes []int
}

func (e *exceptionFields) of(shape *archive.Shape) []int {
	if e.shape == shape {
		return e.indexes
	}

	e.shape = shape
	e.indexes = e.indexes[:0]
	for i, f := range shape.Fields {
		if failure.MayHoldException([]byte(f.Name)) {
			e.indexes = append(e.indexes, i)
		}
	}
	return e.indexes
}
