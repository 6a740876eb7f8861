package routing

import (
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable"
)

// maxQuotedBytes is how much of a value a reason shows.
const maxQuotedBytes = 120

func withoutBackticks(text string) string { return strings.ReplaceAll(text, "`", `\x60`) }

// code marks a name or key in a sentence. It is quoted if some of it would be invisible.
func code(name string) string {
	quoted := strconv.Quote(name)
	if name == "" || quoted != `"`+strings.TrimSpace(name)+`"` {
		name = quoted
	}
	return "`" + withoutBackticks(name) + "`"
}

// valueText is a value without its type. A table or array has none, because a redacted name may be inside.
func valueText(v fieldtable.Value) string {
	switch v.Kind() {
	case fieldtable.KindTable, fieldtable.KindArray:
		return ""
	case fieldtable.KindLongStr, fieldtable.KindBytes:
		if len(v.Raw()) > maxQuotedBytes {
			return string(v.Raw()[:maxQuotedBytes]) + "…"
		}
		return string(v.Raw())
	}
	return string(v.AppendText(nil))
}

// describe names a value with its type, such as `the string "2"`. The width of an integer does not matter to routing.
func describe(v fieldtable.Value) string {
	text := valueText(v)
	switch v.Kind() {
	case fieldtable.KindTable:
		return "a table"
	case fieldtable.KindArray:
		return "an array"
	case fieldtable.KindVoid:
		return "void"
	case fieldtable.KindLongStr:
		return "the string " + withoutBackticks(strconv.Quote(text))
	case fieldtable.KindBytes:
		return "the byte array " + withoutBackticks(strconv.Quote(text))
	case fieldtable.KindBool:
		return "the boolean " + text
	}

	if _, ok := v.Int64(); ok {
		return "the integer " + text
	}
	return "the " + v.Kind().String() + " " + text
}
