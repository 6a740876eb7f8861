package redacted

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// overwritten returns every value of a content header payload that looks like a placeholder of
// redaction, or all of the properties if none does.
func overwritten(payload []byte) []archive.Span {
	h := wire.ViewContentHeader(payload)
	spans := append(Properties(h, true), Headers(h, func([]byte) bool { return true })...)
	if stars := len(bytes.TrimRight(payload, "*")); h.Valid() != nil && stars < len(payload) {
		spans = append(spans, archive.Span{From: stars, To: len(payload)})
	}
	if len(spans) == 0 {
		return []archive.Span{{From: wire.ContentHeaderFixed, To: len(payload)}}
	}
	return spans
}

// Properties returns the text properties that are all asterisks and, if zeros is set, the numeric
// ones that are 0.
func Properties(h wire.ContentHeader, zeros bool) (spans []archive.Span) {
	for p, err := range h.All() {
		if err != nil {
			break
		}
		if _, text := p.Text(); p.Name != "headers" && (text || zeros) && isPlaceholder(p.Raw, text) {
			spans = append(spans, archive.Span{From: p.End - len(p.Raw), To: p.End})
		}
	}
	return spans
}

// Headers returns the values that look like placeholders, at any depth, in those top-level headers
// for which suspect returns true.
func Headers(h wire.ContentHeader, suspect func(name []byte) bool) []archive.Span {
	table, ok := h.HeaderTable()
	if !ok {
		return nil
	}
	f := finder{table: table, base: h.HeaderTableOffset()}
	s := fieldtable.View(table, fieldtable.Lenient()).Scan()
	for s.Next() {
		if suspect(s.Name()) {
			f.value(s.Value())
		}
	}
	f.unreadable(s.Offset(), len(table))
	return f.spans
}

// finder collects placeholders in a header table that begins at offset base of its payload.
type finder struct {
	table []byte
	base  int
	spans []archive.Span
}

func (f *finder) add(from, to int) {
	if from < to {
		f.spans = append(f.spans, archive.Span{From: f.base + from, To: f.base + to})
	}
}

// value adds the placeholders in v and reports whether v holds nothing else. The recursion ends at
// fieldtable.MaxDepth, beyond which a table is damaged.
func (f *finder) value(v fieldtable.Value) (whole bool) {
	before := len(f.spans)
	if t, ok := v.Table(); ok {
		whole = f.elements(t.Scan(), v.End())
	} else if a, ok := v.Array(); ok {
		whole = f.elements(a.Scan(), v.End())
	} else {
		text := v.Kind() == fieldtable.KindLongStr || v.Kind() == fieldtable.KindShortStr
		whole = len(v.Raw()) == 0 || isPlaceholder(v.Raw(), text)
	}
	if whole {
		f.spans = f.spans[:before]
		f.add(v.End()-len(v.Raw()), v.End())
	}
	return whole
}

// elements is value for the contents of a table or array that ends at offset end.
func (f *finder) elements(s fieldtable.Scanner, end int) (whole bool) {
	whole = true
	for s.Next() {
		hiddenName := len(s.Name()) == 0 || isPlaceholder(s.Name(), true)
		whole = f.value(s.Value()) && hiddenName && whole
	}
	f.unreadable(s.Offset(), end)
	return whole && s.Offset() >= end
}

// unreadable adds the asterisks at the end of bytes that could not be decoded.
func (f *finder) unreadable(from, end int) {
	if from < end && end <= len(f.table) {
		f.add(from+len(bytes.TrimRight(f.table[from:end], "*")), end)
	}
}

func isPlaceholder(raw []byte, text bool) bool {
	fill := "\x00"
	if text {
		fill = "*"
	}
	return len(raw) > 0 && len(bytes.TrimLeft(raw, fill)) == 0
}
