package query

import (
	"bytes"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query/internal/body"
)

// BodyDocument is the JSON that the paths of $body read, with its first fields. The zero value is that of any other body.
type BodyDocument struct {
	// Text is what is inside the body's encodings. It may end early.
	Text []byte
	// Fields has each object and array before its content, in the order of Text. More reports whether Text has others.
	Fields []DocumentField
	More   bool
}

// DocumentField is a member of an object, or an element of an array. Its Path is "" if no filter can name it.
type DocumentField struct {
	BodyField
	// Depth is the number of steps in its path.
	Depth int
	// JSON is set for a string that holds JSON, whose fields follow.
	JSON []byte
}

// DocumentOf reads up to limit fields of m's body.
func DocumentOf(m archive.Message, limit int) (d BodyDocument) {
	if m.BodyRedacted() {
		return d
	}

	var s Scratch
	s.message = m
	text := body.Unquoted(s.bodyContent())
	seen := map[string]bool{}
	repeatDepth := 0 // of the member with a repeated name that is being read. Paths find only the first.

	s.body.decoder.Walk(text, maxSteps, func(path []body.Step, v body.Value) bool {
		if d.More = len(d.Fields) == limit; d.More {
			return false
		}

		field := DocumentField{BodyField: s.bodyField(path, v), Depth: len(path)}
		if field.Depth <= repeatDepth {
			repeatDepth = 0
		}
		if repeatDepth == 0 && seen[field.Path] {
			repeatDepth = field.Depth
		}
		seen[field.Path] = true
		if repeatDepth > 0 || len(field.Path) > maxFacetText {
			field.Path = ""
		}

		if v.Kind == '"' && len(path) < maxSteps && body.HoldsJSON(v.Text) {
			field.JSON = bytes.Clone(v.Text)
		}
		d.Fields = append(d.Fields, field)
		return true
	})

	if len(d.Fields) > 0 {
		d.Text = text.Bytes
	}
	return d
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
