package api

import (
	_ "embed"
	"encoding/json"
	"reflect"
	"strings"
	"time"
)

// messageSchemas describes what the streaming writers produce: messages, tables and cells.
//
//go:embed messages.schema.json
var messageSchemas []byte

type object = map[string]any

// components names the structs that have a schema of their own in the OpenAPI document. Generated
// clients use these names, so they do not change.
type components map[reflect.Type]string

func newComponents() components {
	return components{
		reflect.TypeFor[listing]():        "Listing",
		reflect.TypeFor[explanation]():    "Explanation",
		reflect.TypeFor[passage]():        "Passage",
		reflect.TypeFor[names]():          "Names",
		reflect.TypeFor[completions]():    "Completions",
		reflect.TypeFor[sourceList]():     "Sources",
		reflect.TypeFor[sourceStatus]():   "Source",
		reflect.TypeFor[preflight]():      "Preflight",
		reflect.TypeFor[watchList]():      "Watches",
		reflect.TypeFor[watchCount]():     "Watch",
		reflect.TypeFor[status]():         "Status",
		reflect.TypeFor[history]():        "History",
		reflect.TypeFor[actionList]():     "Actions",
		reflect.TypeFor[matchCount]():     "Count",
		reflect.TypeFor[valueCounts]():    "Values",
		reflect.TypeFor[histogram]():      "Histogram",
		reflect.TypeFor[coverage]():       "Coverage",
		reflect.TypeFor[failureGroups]():  "FailureGroups",
		reflect.TypeFor[messageFailure](): "MessageFailure",
		reflect.TypeFor[messageRoute]():   "MessageRoute",
		reflect.TypeFor[failure]():        "Failure",
	}
}

// schemas returns all JSON Schemas of the API by name.
func schemas() (object, error) {
	all := object{"OpenAPI": object{"type": "object", "required": []string{"openapi", "info", "paths"}}}
	if err := json.Unmarshal(messageSchemas, &all); err != nil {
		return nil, err
	}
	c := newComponents()
	for t, name := range c {
		all[name] = c.ofStruct(t)
	}
	return all, nil
}

// ofStruct derives a schema from the tags of a struct's fields: json, doc for the description and
// enum for the values, separated by commas. A pointer may be null, unless it is omitted instead.
func (c components) ofStruct(t reflect.Type) object {
	properties, required := object{}, []string{}
	for _, field := range reflect.VisibleFields(t) {
		if field.Anonymous {
			continue
		}
		name, optional := strings.CutSuffix(field.Tag.Get("json"), ",omitempty")
		if !optional {
			required = append(required, name)
		} else if field.Type.Kind() == reflect.Pointer {
			field.Type = field.Type.Elem()
		}
		schema := c.of(field.Type)
		if values, ok := field.Tag.Lookup("enum"); ok {
			schema = object{"enum": strings.Split(values, ",")}
		}
		if doc, ok := field.Tag.Lookup("doc"); ok {
			schema["description"] = doc
		}
		properties[name] = schema
	}
	return object{"type": "object", "additionalProperties": false, "required": required, "properties": properties}
}

// of returns the schema of a type. A type that marshals itself supplies its own.
func (c components) of(t reflect.Type) object {
	if t.Kind() == reflect.Pointer {
		return orNull(c.of(t.Elem()))
	}
	if name, ok := c[t]; ok {
		return ref(name)
	}
	switch v := reflect.Zero(t).Interface().(type) {
	case interface{ schema() object }:
		return v.schema()
	case time.Time:
		return dateTime()
	case string:
		return object{"type": "string"}
	case bool:
		return object{"type": "boolean"}
	case float64:
		return object{"type": "number"}
	case int, int64, uint16, uint64:
		return count()
	}
	switch t.Kind() {
	case reflect.Slice:
		return object{"type": "array", "items": c.of(t.Elem())}
	case reflect.Map:
		return object{"type": "object", "additionalProperties": c.of(t.Elem())}
	case reflect.Struct:
		return c.ofStruct(t)
	}
	panic("api: no schema for " + t.String()) // any test of the OpenAPI document finds this
}

func ref(name string) object { return object{"$ref": "#/components/schemas/" + name} }

// count is the schema of an integer. None in the API is negative.
func count() object { return object{"type": "integer", "minimum": 0} }

func dateTime() object { return object{"type": "string", "format": "date-time"} }

func orNull(schema object) object {
	if kind, ok := schema["type"].(string); ok && schema["format"] == nil {
		schema["type"] = []string{kind, "null"}
		return schema
	}
	return object{"oneOf": []object{schema, {"type": "null"}}}
}
