package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
)

// Shared is the most frequent value of each header, property and field of a JSON body among some failed messages.
type Shared struct {
	// Values has one for each field. The one that says most about the messages is first, and the folded ones are last.
	Values []SharedValue
	// Others counts the failures of other causes.
	Others uint64
	// Partial is set if the messages have too many names or values, so that some may be missing. The counts are exact.
	Partial bool
}

// CountedOthers returns Others, or nil if nothing was counted, as for a group that was not explained.
func (s Shared) CountedOthers() *uint64 {
	if s.Others == 0 && len(s.Values) == 0 {
		return nil
	}
	return &s.Others
}

// SharedValue is the most frequent value of one field.
type SharedValue struct {
	// Path is the field as an operand, and Value is the value as displayed.
	Path, Value string
	// Type is set if the field has several types among the failures. Filter then names it too.
	Type   string
	Filter string
	// Count is how many of the messages Filter selects, and OtherCount how many of the other failures.
	Count, OtherCount uint64
	Fold              Fold
	// SetsApart is set if most of the messages have it and most other failures do not, and that speaks against this cause.
	SetsApart bool
}

// Fold is the reason why a value says little about a cause.
type Fold uint8

// The reasons.
const (
	NotFolded Fold = iota
	// FoldedOthersDefect is for a value that only shows that the messages lack the defect of another cause.
	FoldedOthersDefect
	// FoldedSame is for a value that is no more frequent than among the other failures.
	FoldedSame
	// FoldedIncidental is for an id, a time, or a header that records the failure.
	FoldedIncidental
)

// With returns the values that have a fold, in their order.
func (s *Shared) With(fold Fold) []SharedValue {
	return slices.DeleteFunc(slices.Clone(s.Values), func(v SharedValue) bool { return v.Fold != fold })
}

// Leading returns the first three values that are not folded. It skips those with a filter that was said already.
func (s *Shared) Leading(said ...string) []SharedValue {
	const most = 3

	values := slices.DeleteFunc(s.With(NotFolded), func(v SharedValue) bool { return slices.Contains(said, v.Filter) })
	return values[:min(len(values), most)]
}

// Says returns what follows the field's name in a sentence, such as "= hooli".
func (v *SharedValue) Says() string {
	text := "= " + v.Value
	if v.Value == "" {
		text = `= ""`
	}
	if v.Type != "" {
		text += " as " + v.Type
	}
	return text
}

// NewSharedValue returns the value of a key of [Inspection.Values], without its counts. typed makes its filter leave out
// the equal values of other types.
func NewSharedValue(path, key string, typed bool) SharedValue {
	kind := KindOfKey(key)
	v := SharedValue{Path: path, Value: key[valueKeyHead:]}

	inBody := IsBodyField(path)
	typeName := kind.String()
	if inBody {
		typeName = JSONTypeName(kind)
	}

	switch {
	case kind == fieldtable.KindVoid:
		v.Filter = "type(" + path + ") = " + typeName
		return v
	case key[1] == keyIsText:
		v.Filter = equal(path, fieldtable.KindLongStr, 0, v.Value)
	default:
		v.Filter = equal(path, kind, fieldtable.Unit(key[2]), v.Value)
	}

	if typed && (inBody || !strings.HasPrefix(path, "$")) {
		v.Type = typeName
		v.Filter += " AND type(" + path + ") = " + v.Type
	}
	return v
}

// KindOfKey returns the type of the value that a key of [Inspection.Values] stands for.
func KindOfKey(key string) fieldtable.Kind { return fieldtable.Kind(key[0]) }

// KeyAs returns the key of the same number in another type.
func KeyAs(key string, kind fieldtable.Kind) string { return string([]byte{byte(kind)}) + key[1:] }

// IsBodyField reports whether the path of a [SharedValue] is in the body.
func IsBodyField(path string) bool { return strings.HasPrefix(path, "$"+bodyProperty+".") }
