package query

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
	"github.com/headerglass/headerglass/fieldtable/internal/failure"
)

const (
	// longestBodyValue is in bytes. A longer text is prose, or data of its own.
	longestBodyValue = 64
	// exactDigits is how many digits a float keeps apart.
	exactDigits = 15
)

// bodyWalker is the working memory of Inspection.BodyValues.
type bodyWalker struct {
	*Scratch
	visit   func(*InspectedValue)
	current InspectedValue
	cursor  body.Cursor
	root    walkedMember
	members int
	// only is sorted, and nil for all paths. missing counts those that the current message has not shown yet.
	only     []string
	missing  int
	wrapped  bool
	messages uint64
}

// walkedMember caches what is known about a name in an object. See walkedField.
type walkedMember struct {
	name, path  string
	steps       bodyPath
	first, next *walkedMember
	inside      map[string]*walkedMember
	lastMessage uint64
	// shown is set if its value is asked for, and entered if those inside it are.
	shown, entered bool
	// inReport is set if it describes the failure, should the body be an envelope.
	inReport bool
}

// BodyValues is Values for the members of a JSON object and of the objects in it. A member with a long text, an array
// or an object is shown without a Key.
//
// only has sorted paths, the same in each call of a pass. Reading ends with the last of them. If it is nil, all are shown.
func (i *Inspection) BodyValues(only []string, visit func(*InspectedValue)) {
	w := &i.bodyValues
	w.Scratch = i.scratch
	if f, _ := w.failure(); w.message.BodyRedacted() || (f != nil && string(f.Convention) == "easynetq") { // it is all report
		return
	}

	w.visit = visit
	w.only = only
	w.missing = len(only)
	w.wrapped = i.Wrapped()
	w.messages++
	if w.root.path == "" || w.members > mostWalkedFields {
		w.root = walkedMember{path: "$" + bodyProperty}
		w.members = 0
	}

	text := w.bodyContent()
	var isObject bool
	if w.cursor, isObject = w.body.decoder.Object(text); isObject {
		w.showMembers(&w.root)
	}
}

func (w *bodyWalker) showMembers(parent *walkedMember) {
	expected := &parent.first
	for w.only == nil || w.missing > 0 {
		name, ok := w.cursor.Name()
		if !ok {
			return
		}
		if *expected == nil || (*expected).name != string(name) {
			found := w.memberOf(parent, name)
			if found == nil {
				w.cursor.Skip()
				continue
			}
			*expected = found
		}
		member := *expected
		expected = &member.next

		repeated := member.lastMessage == w.messages
		member.lastMessage = w.messages
		if repeated || (w.wrapped && member.inReport) {
			w.cursor.Skip()
		} else {
			w.showMember(member)
		}
	}
}

func (w *bodyWalker) showMember(member *walkedMember) {
	if !member.shown && !member.entered {
		w.cursor.Skip()
		return
	}

	if member.entered && w.cursor.Kind() == '{' {
		w.show(member, body.Value{Kind: '{'})
		w.cursor.Enter()
		w.showMembers(member)
		return
	}

	v, ok := w.cursor.Value()
	if !ok {
		return
	}
	w.show(member, v)
	if member.entered {
		w.showWithin(member, v)
	}
}

// showWithin shows the members of the JSON in a string.
func (w *bodyWalker) showWithin(member *walkedMember, v body.Value) {
	outer := w.cursor
	if inner, ok := outer.Within(v); ok {
		w.cursor = inner
		w.showMembers(member)
		w.cursor = outer
	}
}

// memberOf returns nil for a member that is not worth its memory.
func (w *bodyWalker) memberOf(parent *walkedMember, name []byte) *walkedMember {
	if member := parent.inside[string(name)]; member != nil {
		return member
	}
	if len(parent.path)+len(name) > longestWalkedPath {
		return nil
	}

	member := &walkedMember{name: string(name)}
	member.steps.steps = append(slices.Clip(parent.steps.steps), body.Step{Name: member.name, Index: body.ByName})
	member.path = "$" + bodyName(member.steps.steps)
	member.inReport = parent == &w.root && failure.EchoesInEnvelope(member.name)
	if !failure.NamesException(member.name) {
		_, listed := slices.BinarySearch(w.only, member.path)
		member.shown = listed || w.only == nil
		member.entered = len(member.steps.steps) < walkedDepth && (w.only == nil || hasPathBelow(w.only, member.path))
	}

	w.members++
	if asked := w.only != nil && (member.shown || member.entered); w.members > mostWalkedFields && !asked {
		return nil
	}

	if parent.inside == nil {
		parent.inside = map[string]*walkedMember{}
	}
	parent.inside[member.name] = member
	return member
}

func hasPathBelow(sorted []string, parent string) bool {
	at, _ := slices.BinarySearch(sorted, parent+".")
	return at < len(sorted) && strings.HasPrefix(sorted[at], parent+".")
}

func (w *bodyWalker) show(member *walkedMember, v body.Value) {
	if !member.shown {
		return
	}

	w.missing--
	if member.steps.isPlaceholder(&w.message, v) {
		return
	}

	kind := kindOfJSON(v.Kind)
	key := append(w.current.Key[:0], byte(kind), 0, 0)
	switch {
	case isContainerKind(kind) || len(v.Text) > longestBodyValue:
		key = key[:0]
	case kind == fieldtable.KindDecimal:
		key = appendJSONNumber(key, v.Text)
	case kind == fieldtable.KindLongStr:
		key[1] = keyIsText
		fallthrough
	default:
		key = append(key, v.Text...)
	}

	w.current.Path = member.path
	w.current.Key = key
	w.current.Kind = kind
	w.visit(&w.current)
}

// kindOfJSON takes every number for a decimal.
func kindOfJSON(first byte) fieldtable.Kind {
	switch first {
	case '"':
		return fieldtable.KindLongStr
	case '0':
		return fieldtable.KindDecimal
	case 't', 'f':
		return fieldtable.KindBool
	case 'n':
		return fieldtable.KindVoid
	case '[':
		return fieldtable.KindArray
	}
	return fieldtable.KindTable
}

// appendJSONNumber writes equal numbers alike, since a filter takes 1.50 and 15e-1 for 1.5. It empties the key of a
// fraction that is too long for that.
func appendJSONNumber(key, number []byte) []byte {
	if !bytes.ContainsAny(number, ".eE") && string(number) != "-0" {
		return append(key, number...)
	}

	n, err := strconv.ParseFloat(string(number), 64)
	if n == 0 {
		n = 0 // and not -0
	}
	key = strconv.AppendFloat(key, n, 'f', -1, 64)
	if err != nil || len(key)-valueKeyHead > exactDigits {
		return key[:0]
	}
	return key
}

// JSONTypeName returns the type of a field of a body as type() takes it.
func JSONTypeName(kind fieldtable.Kind) string {
	switch kind {
	case fieldtable.KindLongStr:
		return "string"
	case fieldtable.KindDecimal:
		return "number"
	case fieldtable.KindBool:
		return "boolean"
	case fieldtable.KindVoid:
		return "null"
	case fieldtable.KindTable:
		return "object"
	}
	return kind.String()
}
