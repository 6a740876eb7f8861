package explain

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/stamps"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

const (
	valueBytes = 80 // a longer value is prose
	pathBytes  = 120
	// headerShare of a row is for headers, so that they leave a part to the body.
	headerShare = 0.75

	malformedFilter = "malformed($body)"
)

// rowReader turns messages into rows of about limit bytes at most. It serves one worker.
type rowReader struct {
	limit           int
	malformed       *query.Filter
	fields, summary []byte
}

func newRowReader(limit int) *rowReader {
	malformed, _ := query.Compile(malformedFilter) // it is valid
	return &rowReader{limit: limit, malformed: malformed}
}

func (r *rowReader) read(i *query.Inspection, row *contrast.Row) {
	r.fields = r.fields[:0]
	if i.Matches(r.malformed) {
		r.fields = contrast.AppendField(r.fields, []byte(contrast.MalformedPath), contrast.Property, 0, contrast.Opaque, nil)
	}
	allHeaders, wholeBody := i.Fields(r.add)

	row.Seq = i.Seq
	row.Wrapped = i.Wrapped()
	row.Fields = string(r.fields)
	row.Partial[contrast.Header] = !allHeaders
	row.Partial[contrast.Body] = !wholeBody
}

func (r *rowReader) add(f query.InspectedField) (more bool) {
	section := contrast.Header
	if bytes.HasPrefix(f.Path, []byte("$body")) {
		section = contrast.Body
	} else if bytes.HasPrefix(f.Path, []byte("$")) {
		section = contrast.Property
	}

	if len(f.Path) <= pathBytes && !isStamp(f.Path) {
		form, value := r.valueOf(&f)
		r.fields = contrast.AppendField(r.fields, f.Path, section, uint8(f.Kind), form, value)
	}

	if section == contrast.Body {
		return len(r.fields) < r.limit
	}
	return float64(len(r.fields)) < headerShare*float64(r.limit)
}

func (r *rowReader) valueOf(f *query.InspectedField) (contrast.Form, []byte) {
	isText := f.Kind == fieldtable.KindLongStr || f.Kind == fieldtable.KindShortStr

	switch {
	case f.Kind == fieldtable.KindVoid:
		return contrast.Null, nil
	case f.Kind == fieldtable.KindArray:
		return contrast.List, nil
	case f.Text == nil || (len(f.Text) > valueBytes && !isText):
		return contrast.Opaque, nil
	case len(f.Text) > valueBytes:
		r.summary = contrast.AppendSummary(r.summary[:0], f.Text)
		return contrast.Prose, r.summary
	case f.Number:
		return contrast.Number, f.Text
	case isText:
		return contrast.Text, f.Text
	}
	return contrast.Symbol, f.Text
}

// isStamp reports whether a queue writes a header on delivery.
func isStamp(path []byte) bool { return stamps.Named(path) || string(path) == "x-stream-offset" }
