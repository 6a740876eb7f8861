package query

import (
	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

// fieldWalker visits the headers of a message, or the fields of its JSON body, depth first. The visitor asks it about the
// current field, and says whether to go into that. A table may have thousands of fields, so no value is decoded and no
// path is written until the visitor asks for it.
//
// It leaves out what no filter can name: fields more than maxSteps deep, and those of a redacted table, whose names are
// asterisks. The zero value is ready once it has a Scratch with a message.
type fieldWalker struct {
	*Scratch

	// levels lead to the current field, which is the last of them. The first is a header, or an outermost field of the body.
	levels []walkLevel
	inBody bool
	// header is the current value unless inBody is set, and json has it otherwise.
	header fieldtable.Value
	json   body.Walker

	paths pathCache
}

// walkLevel is a field of a table or an object, or an element of an array.
type walkLevel struct {
	name  []byte
	index int // of an element; byName for a field
	// positional is set if the path has the element's index, and not [*].
	positional bool
	path       *walkedPath // nil until it is asked for
}

// open makes m the current message, for a walker that shares no Scratch with a scan. The dialect may be nil.
func (w *fieldWalker) open(m archive.Message, d *fieldtable.Dialect) {
	if w.Scratch == nil {
		w.Scratch = new(Scratch)
	}
	w.message = m
	w.start(orLenient(d), nil, nil)
}

// walkHeaders reports whether it has seen the last header, which damage and the visitor can prevent.
func (w *fieldWalker) walkHeaders(visit func() body.Next) (all bool) {
	if state := w.tableState(); state != present {
		return state == absent
	}

	w.begin(false)
	scan := w.table().Scan()
	return w.walkScanner(&scan, w.message.Redacted(), visit) && scan.Err() == nil
}

// walkValue visits what a table or an array holds, as if that were a header with an empty name. It ignores redaction.
func (w *fieldWalker) walkValue(v *fieldtable.Value, visit func() body.Next) {
	w.begin(false)
	w.moveTo(1, nil, byName)
	w.header = *v
	w.enterHeader(false, visit)
}

// walkBody visits what the values at a path hold; nil is the whole text. Levels and paths begin there. It reports whether
// it has come to the end.
func (w *fieldWalker) walkBody(text body.Text, at []body.Step, visit func() body.Next) (whole bool) {
	w.begin(true)
	return w.json.Walk(&w.bodyCache().decoder, text, at, func() body.Next {
		w.moveTo(w.json.Depth, w.json.Name, w.json.Index)
		next := visit()
		if next == body.Enter && w.depth()+len(at) >= maxSteps {
			return body.Skip
		}
		return next
	})
}

func (w *fieldWalker) begin(inBody bool) {
	w.inBody = inBody
	w.levels = w.levels[:0]
	w.paths.begin()
}

// moveTo makes a field the current one. It fills the level in place, which is much faster than to copy one there.
func (w *fieldWalker) moveTo(depth int, name []byte, index int) {
	if depth > cap(w.levels) {
		w.levels = append(w.levels[:depth-1], walkLevel{})
	}
	w.levels = w.levels[:depth]

	level := &w.levels[depth-1]
	level.name, level.index = name, index
	level.positional, level.path = false, nil
}

func (w *fieldWalker) walkScanner(scan *fieldtable.Scanner, isRedacted bool, visit func() body.Next) (more bool) {
	depth := w.depth() + 1
	for scan.Next() {
		name, index := scan.Name(), byName
		if name == nil {
			index = scan.Index()
		} else if isRedacted && isNameRedacted(&w.message, new(scan.Field())) {
			continue
		}
		w.moveTo(depth, name, index)
		w.header = scan.Value()

		if next := visit(); next == body.Stop || (next == body.Enter && !w.enterHeader(isRedacted, visit)) {
			return false
		}
	}
	return true
}

func (w *fieldWalker) enterHeader(isRedacted bool, visit func() body.Next) (more bool) {
	if !isContainer(&w.header) || w.depth() > maxSteps {
		return true
	}

	var scan fieldtable.Scanner
	if table, isTable := w.header.Table(); isTable {
		scan = table.Scan()
	} else {
		array, _ := w.header.Array()
		scan = array.Scan()
	}
	return w.walkScanner(&scan, isRedacted, visit)
}

// isNameRedacted looks at the name alone. A table also counts as redacted if just one of its values is.
func isNameRedacted(m *archive.Message, field *fieldtable.Field) bool {
	table := m.Header().HeaderTableOffset()
	return m.RemovedWithin(table+field.Offset, table+field.Value.Offset())
}

// depth is 1 for a header, and for an outermost field of the body.
func (w *fieldWalker) depth() int { return len(w.levels) }

func (w *fieldWalker) level() *walkLevel { return &w.levels[len(w.levels)-1] }

// isElement reports whether the current field is in an array, and so has no name.
func (w *fieldWalker) isElement() bool { return w.level().index != byName }

// kind takes every number in a body for a decimal.
func (w *fieldWalker) kind() fieldtable.Kind {
	if w.inBody {
		kind, _ := closestType(w.json.Kind)
		return kind
	}
	return w.header.Kind()
}

// tag returns the type on the wire, or the closest one for a field of the body.
func (w *fieldWalker) tag() byte {
	if w.inBody {
		_, tag := closestType(w.json.Kind)
		return tag
	}
	return w.header.Tag()
}

// closestType returns the field table type for a kind of JSON value.
func closestType(jsonKind byte) (kind fieldtable.Kind, tag byte) {
	switch jsonKind {
	case '"':
		return fieldtable.KindLongStr, 'S'
	case '0':
		return fieldtable.KindDecimal, 'd'
	case 't', 'f':
		return fieldtable.KindBool, 't'
	case '{':
		return fieldtable.KindTable, 'F'
	case '[':
		return fieldtable.KindArray, 'A'
	}
	return fieldtable.KindVoid, 'V'
}

// read puts the current value into w.datum. It reports false if the body ends or breaks there, which ends the walk.
// Of an object or an array in a body, it reads only the opening bracket.
func (w *fieldWalker) read() (ok bool) {
	if !w.inBody {
		w.load(&w.header)
		return true
	}

	v, ok := w.json.Value()
	w.datum.setJSON(v)
	if w.message.BodyValuesRedacted() {
		w.datum.removed = (&bodyPath{w.path().steps}).isPlaceholder(&w.message, v)
	}
	return ok
}
