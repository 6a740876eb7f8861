package query

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// BodyDocument is the JSON that the paths of $body read, with its first fields. The zero value is that of any other body.
type BodyDocument struct {
	// Text is what is inside the body's encodings. It may end early.
	Text []byte
	// Fields has each object and array before its content, in the order of Text. More reports whether Text has others.
	Fields []DocumentField
	More   bool
}

// DocumentField is a member of an object, or an element of an array. Its Path is "" if no filter can read it.
type DocumentField struct {
	BodyField
	// Depth is the number of steps in its path.
	Depth int
	// JSON is set for a string that holds JSON, whose fields follow.
	JSON []byte
}

// maxInnerJSON bounds the JSON inside the strings of one document. A string within a string counts again.
const maxInnerJSON = 4 << 20

// DocumentOf reads up to limit fields of m's body.
func DocumentOf(m archive.Message, limit int) BodyDocument {
	if m.BodyRedacted() {
		return BodyDocument{}
	}

	r := documentReader{limit: limit, seen: map[string]bool{}}
	r.message = m.Unwrapped()
	text := body.Unquoted(r.bodyContent())
	if !r.body.decoder.Walk(text, maxSteps, r.add) {
		r.dropUnclosed(text)
	}

	if len(r.document.Fields) > 0 {
		r.document.Text = text.Bytes
	}
	return r.document
}

type documentReader struct {
	Scratch

	document  BodyDocument
	limit     int
	innerJSON int // bytes

	seen map[string]bool // paths
	// repeatDepth is that of the member with a repeated name that is being read. Paths find only the first.
	repeatDepth int
	// lastPath leads to the last field, and lastIndexes has the index in Fields for each of its steps.
	lastPath    []body.Step
	lastIndexes []int
}

func (r *documentReader) add(path []body.Step, v body.Value) (more bool) {
	d := &r.document
	holdsJSON := v.Kind == '"' && len(path) < maxSteps && body.HoldsJSON(v.Text)
	if holdsJSON {
		r.innerJSON += len(v.Text)
	}
	if d.More = len(d.Fields) == r.limit || r.innerJSON > maxInnerJSON; d.More {
		return false
	}

	field := DocumentField{BodyField: r.bodyField(path, v), Depth: len(path)}
	isRedacted := (&bodyPath{path}).isPlaceholder(&r.message, v)
	if r.isRepeat(&field) || isRedacted {
		field.Path = ""
	}
	if holdsJSON {
		field.JSON = bytes.Clone(v.Text)
	}

	r.lastPath = append(r.lastPath[:0], path...)
	r.lastIndexes = append(r.lastIndexes[:len(path)-1], len(d.Fields))
	d.Fields = append(d.Fields, field)
	return true
}

// isRepeat must be shown every field, in order.
func (r *documentReader) isRepeat(field *DocumentField) bool {
	if field.Depth <= r.repeatDepth {
		r.repeatDepth = 0
	}
	if r.repeatDepth == 0 && r.seen[field.Path] {
		r.repeatDepth = field.Depth
	}

	r.seen[field.Path] = true
	return r.repeatDepth > 0
}

// dropUnclosed removes the paths of the objects and arrays in which the text ends or breaks, since a filter reads only
// whole values. They can only be those around the last field.
func (r *documentReader) dropUnclosed(text body.Text) {
	for i, index := range r.lastIndexes {
		if r.body.decoder.Find(text, r.lastPath[:i+1], func(body.Value) bool { return false }) == body.Finished {
			return
		}
		r.document.Fields[index].Path = ""
	}
}

// IsContainer reports whether the field is an object or an array.
func (f *DocumentField) IsContainer() bool {
	return f.Value.Kind == fieldtable.KindTable || f.Value.Kind == fieldtable.KindArray
}

// Condition selects the messages that have the field's value, as the sidebar does: a long text stands for all that
// begin like it. An object or an array stands for any.
func (f *DocumentField) Condition() string {
	switch {
	case f.Value.Cut && f.Value.Kind == fieldtable.KindLongStr:
		return Choices{}.with(choice{operand: f.Path, included: []term{startTerm(f.Value.Text)}})
	case f.Value.Cut || f.IsContainer():
		return PresenceCondition(f.Path)
	}
	return f.Value.Filter(f.Path)
}
