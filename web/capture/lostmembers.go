package capture

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
)

const (
	maxLostNames = 20

	mergeBodies = `run jq -c 'if .body then .body = (((.body_base64 | @base64d | fromjson | objects) * .body)? // .body) else . end' on this file`
	// jq's * does not merge the items of arrays.
	decodeFirst = `edit the export again, as in jq -c '.body = (.body_base64 | @base64d | fromjson) | .body.items[0].price = 2'`
)

// warnOfLostMembers catches jq '.body.price = 2'. An export has no "body", so that makes {"price":2} the whole of it.
func (e *exportLine) warnOfLostMembers(original fileBody, truncated bool) {
	if original.omitted > 0 {
		if beginsObject(original.kept) && beginsObject(e.NewBody) {
			e.warnings = append(e.warnings, `"body" replaces the whole of a large JSON body; publish --dry-run names the members that it loses`)
		}
		return
	}

	var stored, added map[string]any
	if decodeJSON(e.NewBody, &added) != nil {
		return
	}
	if decodeJSON(e.Body, &stored) != nil {
		if truncated && beginsObject(e.Body) {
			e.warnings = append(e.warnings, `"body" replaces the whole of a truncated JSON body; to keep its other members, export the queue itself`)
		}
		return
	}

	var lost lostMembers
	lost.find("", stored, added, false)
	if lost.count == 0 {
		return
	}

	names := strings.Join(lost.names, ", ")
	if more := lost.count - len(lost.names); more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	remedy := mergeBodies
	if lost.inArray {
		remedy = decodeFirst
	}
	e.warnings = append(e.warnings, `"body" replaces the whole body, which loses `+names+"; to keep them, "+remedy)
}

func beginsObject(text []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) }

type lostMembers struct {
	names   []string
	count   int
	inArray bool
}

func (l *lostMembers) add(path string, inArray bool) {
	if l.count < maxLostNames {
		l.names = append(l.names, fmt.Sprintf("%q", strings.TrimPrefix(path, ".")))
	}
	l.count++
	l.inArray = l.inArray || inArray
}

func (l *lostMembers) find(path string, stored, added any, inArray bool) {
	switch added := added.(type) {
	case map[string]any:
		members, _ := stored.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(members)) {
			inner := fmt.Sprintf("%.200s.%.80s", path, name)
			if value, kept := added[name]; kept {
				l.find(inner, members[name], value, inArray)
			} else {
				l.add(inner, inArray)
			}
		}
	case []any:
		items, _ := stored.([]any)
		for i, item := range items {
			inner := fmt.Sprintf("%.200s[%d]", path, i)
			if i < len(added) && (added[i] != nil || item == nil) { // jq fills the items before an edited one with null
				l.find(inner, item, added[i], true)
			} else {
				l.add(inner, true)
			}
		}
	}
}
