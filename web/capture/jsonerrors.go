package capture

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// explainJSON rewords the error of decoding text into a T, because encoding/json names Go's types. It finds the
// member at fault by decoding each alone: the errors of times and of base64 do not name theirs.
func explainJSON[T any](text []byte, err error) error {
	if !json.Valid(text) {
		return err
	}

	var members map[string]json.RawMessage
	if json.Unmarshal(text, &members) != nil {
		return errors.New("a message must be a JSON object")
	}

	for _, name := range slices.Sorted(maps.Keys(members)) {
		alone, _ := json.Marshal(map[string]json.RawMessage{name: members[name]}) // it was valid
		if err := json.Unmarshal(alone, new(T)); err != nil {
			return fmt.Errorf("%s must be %s", name, expectedForm(strings.ToLower(name), err))
		}
	}
	return errors.New("a repeated member has a value of the wrong kind")
}

func expectedForm(member string, err error) string {
	wrong, known := errors.AsType[*json.UnmarshalTypeError](err)
	switch {
	case strings.HasSuffix(member, "_base64"):
		return "a string in base64"
	case strings.Contains(member, "received"):
		return "a time such as 2026-12-25T14:05:01Z"
	case member == "routing_keys":
		return "an array of strings"
	case !known:
		return `a string or {"hex": "…"}`
	}

	switch wrong.Type.Kind() {
	case reflect.Bool:
		return "true or false"
	case reflect.Uint64:
		return "a whole number that is not negative"
	case reflect.Map, reflect.Struct:
		return "an object"
	default:
		return "a string"
	}
}
