package query

import (
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
)

// Shared is the most frequent value of each header and property among some failed messages.
type Shared struct {
	// Values has one for each field. The folded ones are last. The value whose share is furthest above that among the
	// other failures is first.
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
}

// Fold is the reason why a value says little about a cause.
type Fold uint8

// The reasons.
const (
	NotFolded Fold = iota
	// FoldedSame is for a value that every failure has, if there are several causes.
	FoldedSame
	// FoldedIncidental is for an id, a time, or a header that records the failure.
	FoldedIncidental
)

// With returns the values that have a fold, in their order.
func (s *Shared) With(fold Fold) []SharedValue {
	return slices.DeleteFunc(slices.Clone(s.Values), func(v SharedValue) bool { return v.Fold != fold })
}

// Leading returns the first three values that are not folded.
func (s *Shared) Leading() []SharedValue {
	const most = 3

	values := s.With(NotFolded)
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
	kind := fieldtable.Kind(key[0])
	v := SharedValue{Path: path, Value: key[valueKeyHead:]}

	switch {
	case kind == fieldtable.KindVoid:
		v.Filter = "type(" + path + ") = " + kind.String()
		return v
	case key[1] == keyIsText:
		v.Filter = equal(path, fieldtable.KindLongStr, 0, v.Value)
	default:
		v.Filter = equal(path, kind, fieldtable.Unit(key[2]), v.Value)
	}

	if typed && !strings.HasPrefix(path, "$") {
		v.Type = kind.String()
		v.Filter += " AND type(" + path + ") = " + v.Type
	}
	return v
}
