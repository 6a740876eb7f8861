package query

import (
	"bytes"
	"slices"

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
	if (s.shape != nil && !c.hasExceptionHeader(s.shape)) || s.tableState() != present || !failure.HasPacked(s.table(), &c.unpacker) {
		return nil
	}
	if f, _ := s.failure(); f == nil {
		return nil
	}

	s.unpacked(failure.Exception | failure.Stack)
	return c.reader.Opened()
}

// hasExceptionHeader spares a search the headers of healthy messages.
func (c *failureCache) hasExceptionHeader(shape *archive.Shape) bool {
	const mostShapes = 256
	if has, known := c.byShape[shape]; known {
		return has
	}
	if c.byShape == nil || len(c.byShape) == mostShapes {
		c.byShape = map[*archive.Shape]bool{}
	}

	has := slices.ContainsFunc(shape.Fields, func(f archive.ShapeField) bool { return failure.MayHoldException([]byte(f.Name)) })
	c.byShape[shape] = has
	return has
}
