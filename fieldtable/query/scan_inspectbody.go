package query

import (
	"bytes"
	"cmp"
	"strconv"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/internal/body"
)

const (
	// longestBodyValue is in bytes. A longer text is prose, or data of its own.
	longestBodyValue = 64
	// exactDigits is how many digits a float keeps apart.
	exactDigits = 15
	// mostBodyValues are shown of one body, which may have ids as its keys.
	mostBodyValues = 1024
)

// BodyValues is Values for the members of a JSON object and of the objects in it. A member with a long text, an array
// or an object is shown without a Key.
//
// only has sorted paths, the same in each call of a pass. Reading ends with the last of them. If it is nil, all are shown.
func (i *Inspection) BodyValues(only []string, visit func(*InspectedValue)) {
	w := &i.values
	w.Scratch = i.scratch
	w.visit = visit
	if f, _ := w.failure(); w.message.BodyRedacted() || (f != nil && string(f.Convention) == "easynetq") { // it is all report
		return
	}

	text := w.bodyContent()
	if !beginsLikeJSON(text.Bytes) {
		return
	}

	wrapped := i.Wrapped()
	missing := cmp.Or(len(only), mostBodyValues)
	w.walkBody(text, nil, func() body.Next {
		if w.isElement() && w.depth() == 1 {
			return body.Stop
		}
		if w.isElement() || w.path().operand == "" {
			return body.Skip
		}

		role := w.role(only)
		if w.isRepeat() || role.echoes || (wrapped && role.inReport) {
			return body.Skip
		}

		enters := role.leadsToAsked && w.depth() < valueDepth && w.kind() != fieldtable.KindArray
		if role.isAsked && w.read() && (enters || w.json.Finish()) {
			missing--
			w.showMember()
		}

		switch {
		case missing == 0:
			return body.Stop
		case enters:
			return body.Enter
		}
		return body.Skip
	})
}

// showMember visits the member that has been read.
func (w *valueLister) showMember() {
	if w.datum.removed {
		return
	}

	kind, text := w.kind(), w.datum.bytes
	key := append(w.current.Key[:0], byte(kind), 0, 0)
	switch {
	case isContainerKind(kind) || len(text) > longestBodyValue:
		key = key[:0]
	case kind == fieldtable.KindDecimal:
		key = appendJSONNumber(key, text)
	case kind == fieldtable.KindLongStr:
		key[1] = keyIsText
		fallthrough
	default:
		key = append(key, text...)
	}

	w.current = InspectedValue{Path: w.path().operand, Key: key, Kind: kind}
	w.visit(&w.current)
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
