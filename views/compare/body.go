package compare

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

const (
	bodyBytes = 64 << 10 // of a body that is looked into
	bodyParts = 200      // values of it that are compared one by one
	pathBytes = 1 << 10  // of a path that is followed further; each value below it repeats it
)

// part is a value within a body, as JSON writes it.
type part struct{ name, text string }

// partsOf are the values of a JSON body by their paths, or a text as a whole; none of other bytes.
func partsOf(body []byte) (all []part) {
	if len(body) == 0 || len(body) > bodyBytes || !utf8.Valid(body) {
		return nil
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	var whole any
	if d.Decode(&whole) != nil || d.More() {
		return []part{{"text", string(body)}}
	}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		if len(all) == bodyParts {
			return
		}
		if len(path) > pathBytes {
			all = appendPart(all, path, v)
			return
		}

		switch v := v.(type) {
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(v)) {
				walk(strings.TrimPrefix(path+"."+name, "."), v[name])
			}
		case []any:
			for i, one := range v {
				walk(path+"["+strconv.Itoa(i)+"]", one)
			}
		default:
			all = appendPart(all, path, v)
		}
	}
	walk("", whole)
	return all
}

func appendPart(all []part, path string, v any) []part {
	text, _ := json.Marshal(v) // it was decoded from JSON
	return append(all, part{path, string(text)})
}
