package headeredit

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/typedjson"
)

// Edits are found by comparing two trees of decoded JSON: what an export would say of the bytes, and what the line
// says. An element is a field or an array's item, as an object with key, tag, type, value, offset and end.

func decodeTree(text []byte) (tree any) {
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	_ = in.Decode(&tree) // it was part of a valid line, or is our own
	return tree
}

func sameTable(table []byte, hasTable bool, written json.RawMessage, d *fieldtable.Dialect) bool {
	if !hasTable {
		return string(written) == "null" || sameValue(decodeTree([]byte(`{"fields":[]}`)), decodeTree(written))
	}
	own := typedjson.AppendTable(nil, fieldtable.View(table, d))
	return bytes.Equal(own, written) || sameValue(decodeTree(own), decodeTree(written))
}

// sameValue disregards what other programs change when they write JSON again, and the members that only describe.
func sameValue(own, written any) bool {
	switch own := own.(type) {
	case json.Number:
		other, ok := written.(json.Number)
		a, _ := own.Float64()
		b, err := other.Float64()
		return ok && err == nil && a == b
	case []any:
		other, ok := written.([]any)
		return ok && slices.EqualFunc(own, other, sameElement)
	case map[string]any:
		other, ok := written.(map[string]any)
		for name := range other {
			_, known := own[name]
			ok = ok && (known || name == "error")
		}
		for name, v := range own {
			_, there := other[name]
			switch name {
			case "error":
			case "time":
				ok = ok && (!there || sameTime(v, other[name]))
			case "fields", "items":
				ok = ok && (sameValue(v, other[name]) || (other["error"] != nil && sameValue(beforeDamage(v, other["error"]), other[name])))
			default:
				ok = ok && sameValue(v, other[name])
			}
		}
		return ok
	}
	return own == written // nil, a bool or a string
}

// beforeDamage returns the elements that end before the damage that a line names. The release that wrote the line may
// have stopped at a tag that its dialect has gained since.
func beforeDamage(elements, damage any) any {
	list, _ := elements.([]any)
	at, damaged := numberIn(damage, "offset")
	return slices.DeleteFunc(slices.Clone(list), func(element any) bool {
		end, _ := numberIn(element, "end")
		return damaged && end > at
	})
}

func numberIn(object any, name string) (n int64, ok bool) {
	members, _ := object.(map[string]any)
	number, _ := members[name].(json.Number)
	n, err := number.Int64()
	return n, err == nil
}

func sameElement(own, written any) bool {
	a, _ := own.(map[string]any)
	b, ok := written.(map[string]any)
	return ok && sameValue(a["key"], b["key"]) && sameValue(a["key_hex"], b["key_hex"]) && sameTypeAndValue(a, b)
}

func sameTypeAndValue(own, written map[string]any) bool {
	kept := func(name string) bool { return written[name] == nil || sameValue(own[name], written[name]) }
	_, hasValue := written["value"]
	return own != nil && kept("tag") && kept("type") && (hasValue || own["value"] == nil) && sameValue(own["value"], written["value"])
}

// tableEditor encodes an edited table. What was not touched is copied from the original.
type tableEditor struct {
	original []byte
	dialect  *fieldtable.Dialect
	// bytesEdited says that the original is newer than the JSON, whose offsets therefore do not apply.
	bytesEdited bool
}

// edit returns nil for a table that was set to null.
func (e tableEditor) edit(table []byte, member json.RawMessage) ([]byte, error) {
	d := e.dialect
	e.original = table

	written := decodeTree(member)
	if written == nil {
		return nil, nil
	}
	var own any
	if table != nil {
		if err := fieldtable.View(table, d).Valid(); err != nil && !e.bytesEdited {
			return nil, fmt.Errorf("its headers were edited, but the table is damaged, so some of it would be lost: %w", err)
		}
		own = decodeTree(typedjson.AppendTable(nil, fieldtable.View(table, d)))
	}
	edited, err := e.container(nil, "fields", own, written)
	if err == nil {
		err = fieldtable.View(edited, d).Valid()
	}
	if err != nil {
		return nil, fmt.Errorf("the edited headers: %w", err)
	}
	return edited, nil
}

// container appends a table, whose list is named "fields", or an array with its "items".
func (e tableEditor) container(dst []byte, list string, own, written any) (_ []byte, err error) {
	members, _ := written.(map[string]any)
	elements, ok := members[list].([]any)
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(members)), func(name string) bool { return name == list || name == "error" })
	if !ok || len(others) > 0 {
		return nil, fmt.Errorf(`write {%q: […]} and nothing beside it, with entries such as {"key": "tenant", "type": "longstr", "value": "acme"}`, list)
	}
	if members["error"] != nil {
		return nil, errors.New("the export could not read all of them, so some would be lost")
	}
	originals, start := indexElements(own, list), len(dst)
	dst = append(dst, 0, 0, 0, 0)
	for i, one := range elements {
		element, ok := one.(map[string]any)
		if !ok {
			return nil, fmt.Errorf("%s[%d] must be an object with a value", list, i)
		}
		var name []byte
		if list == "fields" {
			if name, err = nameOf(element); err != nil {
				return nil, fmt.Errorf("%s[%d]: %w", list, i, err)
			}
			dst = AppendName(dst, string(name))
		}
		// The offset also finds the original of a renamed header, and tells duplicates apart.
		original := originals[fmt.Sprint("at ", element["offset"])]
		if (element["offset"] == nil || e.bytesEdited) && list == "fields" {
			original = originals["named "+string(name)]
		} else if e.bytesEdited {
			original = originals[fmt.Sprint("item ", i)]
		}
		if dst, err = e.value(dst, original, element); err != nil {
			return nil, fmt.Errorf("%.80s: %w", cmp.Or(string(name), fmt.Sprintf("[%d]", i)), err)
		}
	}
	binary.BigEndian.PutUint32(dst[start:], uint32(len(dst)-start-4)) // #nosec G115 -- less than a line
	return dst, nil
}

func indexElements(container any, list string) map[string]map[string]any {
	members, _ := container.(map[string]any)
	elements, _ := members[list].([]any)
	index := map[string]map[string]any{}
	for i, one := range slices.Backward(elements) {
		element, _ := one.(map[string]any)
		name, _ := nameOf(element)
		index[fmt.Sprint("at ", element["offset"])], index["named "+string(name)] = element, element
		index[fmt.Sprint("item ", i)] = element
	}
	return index
}

func nameOf(field map[string]any) (name []byte, err error) {
	key := field["key"]
	if key == nil {
		key = map[string]any{"hex": field["key_hex"]}
	}
	if name, err = textBytes(key); err != nil || len(name) > 255 {
		return nil, errors.New(`it needs a "key" of at most 255 bytes`)
	}
	return name, nil
}

// value appends a tag and its payload. own is nil for a new element.
func (e tableEditor) value(dst []byte, own, written map[string]any) ([]byte, error) {
	if sameTypeAndValue(own, written) {
		from, _ := numberIn(own, "offset")
		to, _ := numberIn(own, "end")
		if _, named := own["key"]; named {
			from += 1 + int64(e.original[from])
		}
		return append(dst, e.original[from:to]...), nil
	}
	tag, err := e.tagOf(own, written)
	if err != nil {
		return nil, err
	}
	value, ok := written["value"]
	switch kind := e.dialect.Kind(tag); {
	case !ok && kind != fieldtable.KindVoid:
		return nil, errors.New(`it has no "value"`)
	case kind == fieldtable.KindTable:
		return e.container(append(dst, tag), "fields", own["value"], value)
	case kind == fieldtable.KindArray:
		return e.container(append(dst, tag), "items", own["value"], value)
	}
	payload, err := scalarBytes(tag, value, own["value"], e.dialect)
	if err != nil {
		return nil, fmt.Errorf(`its type is %s, but %w; to change the type, change "type" too`, e.dialect.Kind(tag), err)
	}
	return append(append(dst, tag), payload...), nil
}

// tagOf keeps the type of an element unless its "tag" or its "type" was edited.
func (e tableEditor) tagOf(own, written map[string]any) (byte, error) {
	tag, _ := written["tag"].(string)
	kind, _ := written["type"].(string)
	kind = strings.ToLower(strings.TrimSpace(kind))
	ownTag, _ := own["tag"].(string)
	ownKind, _ := own["type"].(string)
	switch newTag, newKind := tag != "" && tag != ownTag, kind != "" && kind != ownKind; {
	case newTag && !newKind:
		kind = ""
	case newKind && !newTag:
		tag = ""
	case !newTag && own != nil:
		tag, kind = ownTag, ""
	case !newTag:
		switch written["value"].(type) {
		case string:
			kind = fieldtable.KindLongStr.String()
		case bool:
			kind = fieldtable.KindBool.String()
		default:
			return 0, errors.New(`a new value that is no string or boolean needs a "type", such as int32, int64, float64 or table`)
		}
	}
	for _, r := range cmp.Or(tag, "SIltfdDTFAVxbBsuiULk") { // the tags that most clients read come first
		if known := e.dialect.Kind(byte(r)); r < 256 && len([]rune(tag)) < 2 && known != fieldtable.KindInvalid && (kind == "" || kind == known.String()) { // #nosec G115 -- checked
			return byte(r), nil // #nosec G115 -- checked
		}
	}
	if tag == "" {
		return 0, fmt.Errorf("the dialect %s has no type %.20q; use one such as longstr, int32, int64, float64 or bool", e.dialect.Name(), kind)
	}
	return 0, fmt.Errorf("the dialect %s has no tag %.10q of type %.20q", e.dialect.Name(), tag, kind)
}
