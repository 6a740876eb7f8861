package query

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
)

// typeCheck is a condition such as
//
//	type(retries) = int32
//
// with = or <> or IN, and a tag letter or the name of a type. The operand is a header or a field of a JSON body.
type typeCheck struct {
	not   bool
	many  bool // written with IN
	types []typeName
}

// typeName is one tag, or every tag of some kinds.
type typeName struct {
	tag   byte
	name  string // "" for a tag
	kinds []fieldtable.Kind
}

// jsonTypes are the names of JSON's types. Each stands for the kinds that are closest to it.
func jsonTypes() []typeName {
	var numbers []fieldtable.Kind
	for k := fieldtable.KindBool; k <= fieldtable.KindArray; k++ {
		if isNumberKind(k) {
			numbers = append(numbers, k)
		}
	}
	return []typeName{
		{name: "string", kinds: []fieldtable.Kind{fieldtable.KindLongStr, fieldtable.KindShortStr}},
		{name: "number", kinds: numbers},
		{name: "boolean", kinds: []fieldtable.Kind{fieldtable.KindBool}},
		{name: "null", kinds: []fieldtable.Kind{fieldtable.KindVoid}},
		{name: "object", kinds: []fieldtable.Kind{fieldtable.KindTable}},
	}
}

func isNumberKind(k fieldtable.Kind) bool {
	switch k {
	case fieldtable.KindInt8, fieldtable.KindUint8, fieldtable.KindInt16, fieldtable.KindUint16,
		fieldtable.KindInt32, fieldtable.KindUint32, fieldtable.KindInt64, fieldtable.KindUint64,
		fieldtable.KindFloat32, fieldtable.KindFloat64, fieldtable.KindDecimal:
		return true
	}
	return false
}

func namedTypes() (all []typeName) {
	for k := fieldtable.KindBool; k <= fieldtable.KindArray; k++ {
		all = append(all, typeName{name: k.String(), kinds: []fieldtable.Kind{k}})
	}
	return append(all, jsonTypes()...)
}

// newTypeName has ok false for what is neither one character nor a type's name.
func newTypeName(s string) (typeName, bool) {
	if len(s) == 1 {
		return typeName{tag: s[0]}, true
	}
	for _, t := range namedTypes() {
		if strings.EqualFold(t.name, s) {
			return t, true
		}
	}
	return typeName{}, false
}

// typeNames lists what newTypeName knows, for messages.
func typeNames() string {
	var names []string
	for _, t := range namedTypes() {
		names = append(names, t.name)
	}
	return strings.Join(names, ", ")
}

func (t *typeCheck) holds(_ *Scratch, d *datum) truths {
	if d.value == nil { // a field of the body
		return t.is(0, d.jsonKind())
	}
	return t.is(d.value.Tag(), d.value.Kind())
}

func (t *typeCheck) is(tag byte, kind fieldtable.Kind) truths {
	for _, n := range t.types {
		if slices.Contains(n.kinds, kind) || n.name == "" && n.tag == tag {
			return truthOf(!t.not)
		}
	}
	return truthOf(t.not)
}

func (*typeCheck) absent() truths { return isUnknown }

func (t *typeCheck) tag(tag byte, d *fieldtable.Dialect) truths { return t.is(tag, d.Kind(tag)) }

func (t *typeCheck) append(dst []byte, left string) []byte {
	dst = append(append(append(dst, "type("...), left...), ')')
	switch {
	case !t.many && t.not:
		dst = append(dst, " <> "...)
	case !t.many:
		dst = append(dst, " = "...)
	case t.not:
		dst = append(dst, " NOT IN ("...)
	default:
		dst = append(dst, " IN ("...)
	}
	for i, n := range t.types {
		if i > 0 {
			dst = append(dst, ", "...)
		}
		switch {
		case n.name != "":
			dst = appendText(dst, n.name)
		case n.tag < utf8.RuneSelf && unicode.IsPrint(rune(n.tag)):
			dst = appendText(dst, string(rune(n.tag)))
		default:
			dst = appendQuoted(dst, string([]byte{n.tag}))
		}
	}
	if t.many {
		dst = append(dst, ')')
	}
	return dst
}
