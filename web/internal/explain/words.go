package explain

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/internal/contrast"
)

func filterOf(conditions []contrast.Condition) string {
	var parts []string
	for _, c := range conditions {
		parts = append(parts, conditionOf(c))
	}
	return strings.Join(parts, " AND ")
}

func conditionOf(c contrast.Condition) string {
	switch property := c.Section == contrast.Property; {
	case c.Test == contrast.HasType:
		return "type(" + c.Path + ") = " + typeName(c.Section, c.Type)
	case c.Test == contrast.Missing && property:
		return c.Path + " IS NULL"
	case c.Test == contrast.Missing:
		return "NOT EXISTS(" + c.Path + ")"
	case c.Test == contrast.Present && property:
		return c.Path + " IS NOT NULL"
	case c.Test == contrast.Present:
		return "EXISTS(" + c.Path + ")"
	case c.Test == contrast.Above:
		return c.Path + " > " + c.Value
	case c.Test == contrast.Below:
		return c.Path + " < " + c.Value
	}
	return query.FacetValue{Text: c.Value, Kind: fieldtable.Kind(c.Type)}.Filter(c.Path)
}

// typeName returns a type as type() takes it.
func typeName(section contrast.Section, code uint8) string {
	kind := fieldtable.Kind(code)
	if name, ok := map[fieldtable.Kind]string{
		fieldtable.KindLongStr: "string", fieldtable.KindDecimal: "number", fieldtable.KindBool: "boolean",
		fieldtable.KindVoid: "null", fieldtable.KindTable: "object",
	}[kind]; ok && section == contrast.Body {
		return name
	}
	return kind.String()
}

// typeWords returns a type as it is said after "is".
func typeWords(section contrast.Section, code uint8) string {
	switch name := typeName(section, code); name {
	case "longstr", "string":
		return "a string"
	case "number", "boolean", "table":
		return "a " + name
	case "array", "object":
		return "an " + name
	default:
		return name
	}
}

func wordsOf(conditions []contrast.Condition) (clauses []Clause, text string) {
	var parts []string
	for _, c := range conditions {
		clause := clauseOf(c)
		clauses, parts = append(clauses, clause), append(parts, clause.Path+" "+clause.Says)
	}
	return clauses, strings.Join(parts, " and ")
}

func clauseOf(c contrast.Condition) Clause {
	clause := Clause{Path: c.Path}
	switch c.Test {
	case contrast.HasType:
		clause.Says = "is " + typeWords(c.Section, c.Type) + ", was " + typeWords(c.Section, c.Was)
		if c.Section == contrast.Header && !strings.Contains(c.Path, "[*]") && isConvertible(c.Type) && isConvertible(c.Was) {
			clause.Restore = fieldtable.Kind(c.Was).String()
		}
	case contrast.Missing:
		clause.Says = "is missing"
	case contrast.Present:
		clause.Says = "is set"
	case contrast.Equal:
		clause.Says = "= " + c.Value
		if c.Value == "" || !utf8.ValidString(c.Value) || strings.ContainsFunc(c.Value, func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' }) {
			clause.Says = strings.TrimPrefix(conditionOf(c), c.Path+" ")
		}
	case contrast.Above, contrast.Below:
		clause.Says = strings.TrimPrefix(conditionOf(c), c.Path+" ")
	}
	return clause
}

func isConvertible(code uint8) bool {
	kind := fieldtable.Kind(code)
	return kind != fieldtable.KindTable && kind != fieldtable.KindArray && kind != fieldtable.KindVoid
}
