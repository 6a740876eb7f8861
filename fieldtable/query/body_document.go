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

// DocumentField is a member of an object, or an element of an array.
type DocumentField struct {
	// Path is its operand, such as $body.items[0].sku. It is "" if no filter can read it, or if it is very long.
	Path  string
	Value FacetValue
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

	r := documentReader{limit: limit}
	r.open(m, nil)
	text := body.Unquoted(r.bodyContent())
	if !r.walkBody(text, nil, r.add) {
		r.dropUnclosed(text)
	}

	if len(r.document.Fields) > 0 {
		r.document.Text = text.Bytes
	}
	return r.document
}

type documentReader struct {
	fieldWalker

	document  BodyDocument
	limit     int
	innerJSON int // bytes

	// repeatDepth is that of the member with a repeated name that is being read. Paths find only the first.
	repeatDepth int
	// lastPaths has the last field and those around it, the outermost first, and lastIndexes their indexes in Fields.
	lastPaths   []*walkedPath
	lastIndexes []int
}

func (r *documentReader) add() body.Next {
	r.keepPosition()
	if !r.read() {
		return body.Stop
	}

	d := &r.document
	holdsJSON := r.datum.class == classText && r.depth() < maxSteps && body.HoldsJSON(r.datum.bytes)
	if holdsJSON {
		r.innerJSON += len(r.datum.bytes)
	}
	if d.More = len(d.Fields) == r.limit || r.innerJSON > maxInnerJSON; d.More {
		return body.Stop
	}

	text := r.datum.bytes
	shown := FacetValue{Text: string(text[:min(len(text), maxFacetText)]), Cut: len(text) > maxFacetText, Kind: r.datum.jsonKind()}
	field := DocumentField{Value: shown, Depth: r.depth()}
	if operand := r.path().operand; !r.isInRepeat() && !r.datum.removed && len(operand) <= maxFacetText {
		field.Path = operand
	}
	if holdsJSON {
		field.JSON = bytes.Clone(text)
	}

	r.lastPaths = append(r.lastPaths[:r.depth()-1], r.path())
	r.lastIndexes = append(r.lastIndexes[:r.depth()-1], len(d.Fields))
	d.Fields = append(d.Fields, field)
	return body.Enter
}

// isInRepeat must be called for every field, in order.
func (r *documentReader) isInRepeat() bool {
	if r.depth() <= r.repeatDepth {
		r.repeatDepth = 0
	}
	if r.repeatDepth == 0 && r.isRepeat() {
		r.repeatDepth = r.depth()
	}
	return r.repeatDepth > 0
}

// dropUnclosed removes the paths of the objects and arrays in which the text ends or breaks, since a filter reads only
// whole values. They can only be those around the last field.
func (r *documentReader) dropUnclosed(text body.Text) {
	for i, index := range r.lastIndexes {
		if r.body.decoder.Find(text, r.lastPaths[i].steps, func(body.Value) bool { return false }) == body.Finished {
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
