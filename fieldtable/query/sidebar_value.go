package query

import (
	"encoding/hex"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/encode"
)

// countedValue is a value of a facet in a form that a filter's literal can be tested on. So the filter language
// itself decides which values a checkbox stands for, and which boxes a typed filter ticks.
type countedValue struct {
	FacetValue

	datum datum
	// listed is set once an option stands for it.
	listed bool
	// rank is the count of that option.
	rank uint64
}

// newCountedValue gives a printable byte array the text that a row shows. prop is nil for a header.
func newCountedValue(v FacetValue, prop *property) countedValue {
	d := datum{bytes: []byte(v.Text)}

	switch kind := kindOf(v, prop); {
	case kind == fieldtable.KindLongStr || kind == fieldtable.KindShortStr:
		d.class = classText
	case kind == fieldtable.KindBool:
		d.class = classBool
		d.bool = v.Text == "true"
	case kind == fieldtable.KindFloat32:
		d.class = classFloat
		d.narrow = true
		d.float, _ = strconv.ParseFloat(v.Text, 32) // the digits are our own
	case kind == fieldtable.KindFloat64:
		d.class = classFloat
		d.float, _ = strconv.ParseFloat(v.Text, 64)
	case isNumberKind(kind):
		d.class = classNumber
	case kind == fieldtable.KindTimestamp:
		count, _ := strconv.ParseInt(v.Text, 10, 64)
		d.setTimestamp(fieldtable.Timestamp{Value: count, Unit: v.unit})
		if at, isInstant := parseTime(v.Text); isInstant {
			d.setInstant(at.UnixNano())
		}
	case kind == fieldtable.KindBytes || kind == fieldtable.KindChar8:
		raw, _ := hex.DecodeString(v.Text)
		table := encode.Table(func(e *encode.Encoder) { e.Bytes("value", raw) })
		value, _ := fieldtable.View(table, fieldtable.Lenient()).Lookup("value")
		d.setValue(&value)
		if text, isText := d.asText(); isText {
			v.Text = string(text)
		}
	}
	return countedValue{FacetValue: v, datum: d, rank: v.Count}
}

// kindOf returns the closest kind for the value of a property, which has none.
func kindOf(v FacetValue, prop *property) fieldtable.Kind {
	switch {
	case v.Kind != fieldtable.KindInvalid || prop == nil:
		return v.Kind
	case prop.kind == propertyNumber:
		return fieldtable.KindInt64
	case prop.kind == propertyTime:
		return fieldtable.KindTimestamp
	case prop.kind == propertyBool:
		return fieldtable.KindBool
	}
	return fieldtable.KindLongStr
}

// isContainer reports whether no literal names the value, so that only its type selects it.
func (v *countedValue) isContainer() bool { return isContainerKind(v.Kind) && !v.isEmptyArray() }

// literal returns what selects the value, or nil if nothing does.
func (v *countedValue) literal(operand string) *literal {
	filter := v.Filter(operand)
	if _, isText := v.datum.asText(); isText && filter != "" {
		filter = equal("value", fieldtable.KindLongStr, 0, v.Text)
	}

	root, _, err := parse(filter)
	if err != nil {
		return nil
	}
	if terms := includedTerms(root); len(terms) == 1 {
		return terms[0].value
	}
	return nil
}

// family is the same for the values that are one option if they are equal, such as an int32 and an int64.
func (v *countedValue) family() string {
	if _, isText := v.datum.asText(); isText {
		return "string"
	}
	return familyOf(v.Kind)
}

// familyOf returns the name by which type() knows a kind, together with those like it.
func familyOf(kind fieldtable.Kind) string {
	switch {
	case isNumberKind(kind):
		return "number"
	case kind == fieldtable.KindLongStr || kind == fieldtable.KindShortStr:
		return "string"
	}
	return kind.String()
}

func typesNamed(names ...string) *typeCheck {
	check := &typeCheck{}
	for _, name := range names {
		named, _ := newTypeName(name) // the names are our own
		check.types = append(check.types, named)
	}
	return check
}

// selects reports whether a term with a value or a start holds for the messages that have v.
func (t term) selects(s *Scratch, v *countedValue) bool {
	if t.start != nil {
		return strings.HasPrefix(v.Text, t.startText())
	}
	if t.value == nil || v.Cut || v.isContainer() {
		return false
	}

	tag, kind := v.Tag, v.Kind
	if v.inArray {
		tag, kind = 'A', fieldtable.KindArray
	}
	return (t.types == nil || t.types.is(tag, kind) == isYes) && t.value.equals(s, &v.datum) == isYes
}
