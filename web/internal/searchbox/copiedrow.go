package searchbox

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/query"
)

// rowOffers is for a row that was copied from an open message. A browser pastes its cells with spaces or tabs between them.
func (b Box) rowOffers(ctx context.Context, typed string) []query.Note {
	filter := b.headerRow(ctx, typed)
	if filter == "" {
		filter = b.untypedRow(ctx, typed)
	}
	if filter == "" {
		return nil
	}
	return []query.Note{{Text: "This looks like a name and its value.", Readings: []string{filter}}}
}

// headerRow reads "tenant longstr acme". A narrow table, and the one beside the raw bytes, also has the type's letter.
func (b Box) headerRow(ctx context.Context, typed string) string {
	const kinds = `bool|u?int\d+|float\d+|decimal|longstr|shortstr|bytes|char8|timestamp|void|table|array`
	cells := regexp.MustCompile(`(?s)^(.+?)\s+(?:\S\s+)?(` + kinds + `)\s+(.+)$`).FindStringSubmatch(typed)
	if cells == nil {
		return ""
	}
	kind, shown := cells[2], cells[3]
	tests := testsOfCell(kind, shown)

	// Marks may follow the name, such as that of a duplicate.
	names := leadingWords(cells[1])
	if i := slices.IndexFunc(names, b.isHeader); i >= 0 {
		filters := combined([]string{query.Name([]byte(names[i]))}, tests)
		if found := b.firstFound(ctx, filters); found != "" {
			return found
		}
		return cmp.Or(b.nestedRow(ctx, cells[1], shown, tests), filters[0])
	}
	return b.nestedRow(ctx, cells[1], shown, tests)
}

// nestedRow looks for the header around a row, because a row shows only the last step of its path.
func (b Box) nestedRow(ctx context.Context, name, shown string, tests []string) string {
	step := "." + query.Name([]byte(name))
	clue := name
	if strings.Trim(name, "[]0123456789") == "" {
		step = "[*]"
		clue = shown
	}

	var filters []string
	for _, header := range b.operandsWith(ctx, []string{clue}) {
		table := header
		if !strings.HasPrefix(header, `"`) {
			table = `"` + header + `"`
		}

		filters = append(filters, combined([]string{table + step, header + "[*]" + step}, tests)...)
		filters = append(filters, header+" CONTAINS "+asValue(shown))
	}
	return b.firstFound(ctx, filters)
}

// untypedRow reads the row of a property or of a body's field, such as "content_type text/plain".
func (b Box) untypedRow(ctx context.Context, typed string) string {
	const longestLabel = 3 // words

	var filters []string
	for _, gap := range regexp.MustCompile(`\s+`).FindAllStringIndex(typed, longestLabel) {
		label, shown := typed[:gap[0]], typed[gap[1]:]
		operands := b.operandsLabelled(label)
		if typed[gap[0]] == '\t' {
			operands = append(operands, "$body."+label)
		}
		filters = append(filters, combined(operands, equalities(shown))...)
	}
	return b.firstFound(ctx, filters)
}

// testsOfCell returns the tests that may select what a cell shows, the likeliest first.
func testsOfCell(kind, shown string) []string {
	switch kind {
	case "void":
		return []string{" = void"}
	case "table", "array":
		return []string{" IS NOT NULL"}
	case "longstr", "shortstr", "bytes", "char8":
		tests := equalities(shown)
		if dump := regexp.MustCompile(`\b(?:[0-9a-f]{2} +)+`).FindAllString(shown, -1); dump != nil {
			tests = slices.Insert(tests, 1, " = 0x"+strings.ReplaceAll(strings.Join(dump, ""), " ", ""))
		}
		return slices.Compact(append(tests, " CONTAINS "+asValue(shown), " CONTAINS "+asValue(unescaped(shown)))) // a long value is cut
	}
	return []string{" = " + asValue(regexp.MustCompile(`^\S*`).FindString(shown))}
}

// equalities also tries a cell without its last words, which may be notes such as "persistent" or "3 min ago".
func equalities(shown string) (tests []string) {
	const mostTries = 8

	values := leadingWords(shown)
	for _, value := range values[:min(len(values), mostTries)] {
		if value == `""` {
			value = ""
		}
		tests = append(tests, " = "+asValue(value))
	}
	if value := unescaped(shown); value != shown {
		tests = append(tests, " = "+asValue(value))
	}
	return tests
}

// unescaped reverses how the page shows invisible characters. It is only tried, because a backslash is shown as it is.
func unescaped(shown string) string {
	return regexp.MustCompile(`\\(?:[nrt]|x[[:xdigit:]]{2}|u[[:xdigit:]]{4})`).ReplaceAllStringFunc(shown, func(escape string) string {
		character, err := strconv.Unquote(`"` + escape + `"`)
		if err != nil {
			return escape
		}
		return character
	})
}

// leadingWords returns "a b c", "a b" and "a".
func leadingWords(text string) []string {
	texts := []string{text}
	for _, gap := range slices.Backward(regexp.MustCompile(`\s+`).FindAllStringIndex(text, -1)) {
		texts = append(texts, text[:gap[0]])
	}
	return texts
}

func combined(operands, tests []string) (filters []string) {
	for _, test := range tests {
		for _, operand := range operands {
			filters = append(filters, operand+test)
		}
	}
	return filters
}
