package capture

import (
	"bytes"

	jsonv2 "github.com/go-json-experiment/json"
	jsonv1 "github.com/go-json-experiment/json/v1"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
	"github.com/headerglass/headerglass/fieldtable/wire"
)

// lineParser parses the messages of a JSON file. It is for one goroutine.
type lineParser struct {
	options  jsonv2.Options
	dialects []*fieldtable.Dialect
	scratch  []byte
}

func newLineParser() *lineParser {
	return &lineParser{
		// It accepts what encoding/json does, but scans a line only once.
		options:  jsonv2.JoinOptions(jsonv1.DefaultOptionsV1(), jsonv1.ReportErrorsWithLegacySemantics(false)),
		dialects: fieldtable.Dialects(),
	}
}

// decode returns the members up to the first one that is wrong. It leaves out readable members that only repeat the
// bytes: they are half of a line, and comparing them costs less than parsing them.
func (p *lineParser) decode(text []byte) (*exportLine, error) {
	e := new(exportLine)
	if readable, ok := p.decodeBytes(text, e); ok && p.repeats(readable, e) {
		return e, nil
	}

	e = new(exportLine)
	return e, jsonv2.Unmarshal(text, e, p.options)
}

// decodeBytes decodes all members but the readable ones, and returns the text of those.
func (p *lineParser) decodeBytes(text []byte, into *exportLine) (readable []byte, ok bool) {
	before, readable, after, ok := cutReadable(text)
	if !ok {
		return nil, false
	}
	p.scratch = append(append(p.scratch[:0], before...), after...)
	return readable, jsonv2.Unmarshal(p.scratch, into, p.options) == nil
}

// cutReadable finds what typedjson.AppendReadable has written, if nothing before it is nested.
func cutReadable(text []byte) (before, readable, after []byte, ok bool) {
	from := bytes.Index(text, []byte(`,"properties":{`))
	if from < 0 || bytes.LastIndexByte(text[:from], '{') != 0 {
		return nil, nil, nil, false
	}

	// The next member is header_bytes. A search is fastest from a rare character on.
	readable, _, _ = bytes.Cut(text[from:], []byte(`_bytes":`))
	readable, ok = bytes.CutSuffix(readable, []byte(`,"header`))
	return text[:from], readable, text[from+len(readable):], ok
}

// repeats reports whether readable is what an export writes for the bytes of e, and e has no other readable members.
func (p *lineParser) repeats(readable []byte, e *exportLine) bool {
	if e.ContentHeader == nil || e.Properties != nil || e.Headers != nil || e.Dialect != nil {
		return false
	}

	_, name, _ := bytes.Cut(readable, []byte(`,"dialect":"`))
	name, _, _ = bytes.Cut(name, []byte(`"`))
	for _, d := range p.dialects {
		if d.Name() == string(name) {
			p.scratch = typedjson.AppendReadable(p.scratch[:0], wire.ViewContentHeader(e.ContentHeader), d)
			return bytes.Equal(p.scratch, readable)
		}
	}
	return false
}
