package explain

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/headerglass/headerglass/fieldtable"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/web/sources/internal/contrast"
)

const goneWords = " (changed over time: no longer in live traffic)"

const equalSign = "= "

func filterOf(conditions []contrast.Condition) string {
	var parts []string
	for _, c := range conditions {
		parts = append(parts, conditionOf(c))
	}
	return strings.Join(parts, " AND ")
}

func conditionOf(c contrast.Condition) string {
	switch property := c.Section == contrast.Property; {
	case c.Path == contrast.MalformedPath && c.Test == contrast.Missing:
		return "NOT " + malformedFilter
	case c.Path == contrast.MalformedPath:
		return malformedFilter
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
	case c.Test == contrast.Longer:
		return "length(" + c.Path + ") > " + c.Value
	case c.Test == contrast.Shorter:
		return "length(" + c.Path + ") < " + c.Value
	case c.Test == contrast.Fraction:
		return c.Path + ` LIKE "%.%"`
	case c.Test == contrast.Contains:
		return c.Path + " MATCHES " + query.Text(characterOf(c.Value).pattern)
	case c.Test == contrast.Lacks:
		return c.Path + " NOT MATCHES " + query.Text(characterOf(c.Value).pattern)
	case c.Test == contrast.Unequal:
		return c.Path + " <> " + literalsOf(c, c.Value)
	case c.Test == contrast.OneOf:
		return c.Path + " IN (" + literalsOf(c, c.Values...) + ")"
	}
	return equalTo(c, c.Value)
}

func equalTo(c contrast.Condition, value string) string {
	return query.FacetValue{Text: value, Kind: fieldtable.Kind(c.Type)}.Filter(c.Path)
}

// literalsOf writes values of a condition's field as a filter has them.
func literalsOf(c contrast.Condition, values ...string) string {
	literals := make([]string, len(values))
	for i, value := range values {
		literals[i] = strings.TrimPrefix(equalTo(c, value), c.Path+" = ")
	}
	return strings.Join(literals, ", ")
}

// character is a character or a class of them, as a regular expression and in words.
type character struct{ pattern, words string }

func characterOf(name string) character {
	switch name {
	case contrast.Digit:
		return character{"[0-9]", "a digit"}
	case contrast.Letter:
		return character{"[A-Za-z]", "a letter"}
	case contrast.Control:
		return character{"[[:cntrl:]]", "a line break or another control character"}
	case contrast.NonASCII:
		return character{"[[:^ascii:]]", "a character outside ASCII"}
	case " ":
		return character{name, "a space"}
	}
	return character{regexp.QuoteMeta(name), "“" + name + "”"}
}

// typeName returns a type as type() takes it.
func typeName(section contrast.Section, code uint8) string {
	if section == contrast.Body {
		return query.JSONTypeName(fieldtable.Kind(code))
	}
	return fieldtable.Kind(code).String()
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
		if c.Gone && c.Test != contrast.HasType { // a null or another type is a defect, however old
			clause.Says += goneWords
		}
		clauses, parts = append(clauses, clause), append(parts, clause.Path+" "+clause.Says)
	}
	return clauses, strings.Join(parts, " and ")
}

func clauseOf(c contrast.Condition) Clause {
	switch array, isElement := strings.CutSuffix(c.Path, "[*]"); {
	case c.Path == contrast.MalformedPath && c.Test == contrast.Missing:
		return Clause{Path: "$body", Says: "is not malformed"}
	case c.Path == contrast.MalformedPath:
		return Clause{Path: "$body", Says: "does not parse as its content type"}
	case isElement && c.Test == contrast.Missing:
		return Clause{Path: array, Says: "has no elements"}
	case c.Test == contrast.HasType && c.Was == 0:
		return Clause{Path: c.Path, Says: "is " + typeWords(c.Section, c.Type)}
	case c.Test == contrast.Equal && c.Value == "":
		return Clause{Path: c.Path, Says: "is empty"}
	}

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
		clause.Says = equalSign + c.Value
		if !utf8.ValidString(c.Value) || strings.ContainsFunc(c.Value, func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' }) {
			clause.Says = strings.TrimPrefix(conditionOf(c), c.Path+" ")
		}
	case contrast.Unequal:
		clause.Says = "is not " + literalsOf(c, c.Value)
	case contrast.OneOf:
		clause.Says = "is one of " + literalsOf(c, c.Values...)
	case contrast.Fraction:
		clause.Says = "has a decimal point"
	case contrast.Contains:
		clause.Says = "contains " + characterOf(c.Value).words
	case contrast.Lacks:
		clause.Says = "does not contain " + characterOf(c.Value).words
	case contrast.Longer:
		clause.Says = "is longer than " + c.Value + " characters"
	case contrast.Shorter:
		clause.Says = "is shorter than " + c.Value + " characters"
	case contrast.Above, contrast.Below:
		clause.Says = strings.TrimPrefix(conditionOf(c), c.Path+" ")
	}
	return clause
}

func isConvertible(code uint8) bool {
	kind := fieldtable.Kind(code)
	return kind != fieldtable.KindTable && kind != fieldtable.KindArray && kind != fieldtable.KindVoid
}
