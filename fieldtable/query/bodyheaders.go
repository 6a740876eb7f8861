package query

import (
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/printable"
	"github.com/headerglass/headerglass/fieldtable/query/internal/body"
)

// Two frameworks describe a body's encoding in a header, and leave the properties as they are for its content.

// isStillCompressed reports whether Celery's header names a compression that was not undone, such as bzip2.
// The header is harmless on text: a consumer has decompressed the body and kept it.
func (s *Scratch) isStillCompressed() bool {
	const probedBytes = 256 // compressed data is not UTF-8 for that long, so most bodies need no header

	stored := s.message.Body()
	if s.body.decoder.HasUnpacked() || utf8.Valid(stored[:min(len(stored), probedBytes)]) {
		return false
	}

	name := s.textHeader("compression")
	return len(name) > 0 && body.NamesCompression(string(name)) && !utf8.Valid(stored)
}

// isBatch reports whether Spring AMQP has joined several bodies into this one.
func (s *Scratch) isBatch() bool { return len(s.textHeader("springBatchFormat")) > 0 }

func (s *Scratch) textHeader(name string) []byte {
	encoded, ok := s.message.HeaderTable()
	if !ok {
		return nil
	}

	value, err := fieldtable.View(encoded, orLenient(s.dialect)).Lookup(name)
	if err != nil {
		return nil
	}
	if text, ok := printable.Bytes(value); ok {
		return text
	}
	text, _ := value.Text()
	return text
}
