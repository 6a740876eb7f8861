package contract

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// Draft writes a JSON Schema of the headers of messages from their names and types, to begin a
// contract with: what each message has is required. No value is in it. d is the dialect that the
// tags are read under.
func Draft(names query.Names, d *fieldtable.Dialect) ([]byte, error) {
	properties := map[string]any{}
	required := []string{}
	for _, k := range names.Keys {
		if addedInTransit(k.Key) { // no publisher sends it
			continue
		}
		property := map[string]any{}
		if types := typesOf(k.Tags, d); len(types) > 0 {
			property["type"] = types
		}
		properties[k.Key] = property
		if k.Count == names.Matched {
			required = append(required, k.Key)
		}
	}
	slices.Sort(required)
	comment := fmt.Sprintf("Drafted from %d messages.", names.Matched)
	if !names.Complete {
		comment = fmt.Sprintf("Drafted from %d messages, not all that match.", names.Matched)
	}
	return json.MarshalIndent(map[string]any{
		"$schema": "http://json-schema.org/draft-07/schema#", "$comment": comment,
		"type": "object", "required": required, "properties": properties,
	}, "", "  ")
}

// typesOf are the types that JSON Schema has for the values of these tags, in order; none where it
// has no one type for the values of a tag.
func typesOf(tags map[byte]uint64, d *fieldtable.Dialect) []string {
	var types []string
	for tag := range tags {
		one := typeOf(d.Kind(tag))
		if one == "" {
			return nil
		}
		if !slices.Contains(types, one) {
			types = append(types, one)
		}
	}
	slices.Sort(types)
	return types
}

func typeOf(k fieldtable.Kind) string {
	switch k {
	case fieldtable.KindInvalid, fieldtable.KindChar8:
		return ""
	case fieldtable.KindBool:
		return "boolean"
	case fieldtable.KindVoid:
		return "null"
	case fieldtable.KindTable:
		return "object"
	case fieldtable.KindArray:
		return "array"
	case fieldtable.KindShortStr, fieldtable.KindLongStr, fieldtable.KindBytes:
		return "string"
	case fieldtable.KindDecimal, fieldtable.KindFloat32, fieldtable.KindFloat64:
		return "number"
	}
	return "integer"
}
