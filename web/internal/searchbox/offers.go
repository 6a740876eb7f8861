package searchbox

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
	"github.com/headerglass/headerglass/fieldtable/spelled"
	"github.com/headerglass/headerglass/web/sources"
)

// Offers returns the filters that a searched text may have meant, if it is written as other tools' searches are: a list of
// ids, a pattern with *, or name:value. It also reads the page's own labels and rows.
// matched says that the search has found something.
func (b Box) Offers(ctx context.Context, filter string, matched bool) []query.Note {
	if filter == "" {
		return nil
	}

	typed := query.InputOf(filter)
	if !matched && isArray(typed) {
		return b.listOffers(ctx, listedIDs(typed)) // as a filter, it is one header's name in brackets
	}
	if offers := b.labelOffers(ctx, typed); offers != nil {
		return offers
	}
	if !matched && (typed != filter || !isValid(filter)) { // a value with = makes a row an invalid filter
		if offers := b.rowOffers(ctx, typed); offers != nil {
			return offers
		}
	}
	if typed == filter { // nothing in it is searched for
		return nil
	}

	if comparisons := asComparisons(typed, b.View.Names()); comparisons != "" {
		return []query.Note{{Text: "This is searched for as text. To test one header, compare it.", Readings: []string{comparisons}}}
	}
	if offers := b.fieldOffers(ctx, typed, matched); offers != nil {
		return offers
	}
	if compiled, err := query.Compile(filter); matched || err != nil || !IsSearch(compiled) {
		return nil
	}

	if _, isTime := spelled.Time(typed, time.UTC); isTime { // its parts are no list
		return nil
	}
	if ids := listedIDs(typed); len(ids) > 1 {
		return b.listOffers(ctx, ids)
	}
	if pieces := betweenWildcards(typed); pieces != nil {
		return b.ifFound(ctx, "A search has no wildcards, and finds a part of a value without them.", searches(pieces, " AND "))
	}
	return nil
}

func isArray(typed string) bool {
	items, opens := strings.CutPrefix(typed, "[")
	items, closes := strings.CutSuffix(items, "]")
	return opens && closes && strings.Contains(items, ",") && !strings.ContainsAny(items, "[]{}")
}

// ifFound leaves out an offer that would lead to another empty list.
func (b Box) ifFound(ctx context.Context, text, filter string) []query.Note {
	if occurs, certain := b.occurs(ctx, filter, b.View.Budget()); !occurs && certain {
		return nil
	}
	return []query.Note{{Text: text, Readings: []string{filter}}}
}

func searches(texts []string, joiner string) string {
	calls := make([]string, len(texts))
	for i, text := range texts {
		calls[i] = (&query.Input{Typed: text}).AsText(time.Time{})
	}
	return strings.Join(calls, joiner)
}

// asComparisons rewrites "tenant:acme region:eu*" as a filter. It returns "" unless every name is known.
func asComparisons(typed string, names []archive.KeyCount) string {
	var parts []string
	needsJoiner := false
	for word := range strings.FieldsSeq(typed) {
		if keyword := strings.ToUpper(word); keyword == "AND" || keyword == "OR" {
			parts = append(parts, keyword)
			needsJoiner = false
			continue
		}
		if needsJoiner {
			parts = append(parts, "AND")
		}

		comparison := asComparison(word, names)
		if comparison == "" {
			return ""
		}
		parts = append(parts, comparison)
		needsJoiner = true
	}

	filter := strings.Join(parts, " ")
	if _, err := query.Compile(filter); err != nil {
		return ""
	}
	return filter
}

// asComparison tries each colon, because names such as cloudEvents:type and values such as urn:order:7 have them too.
func asComparison(word string, names []archive.KeyCount) string {
	for at, r := range word {
		if r != ':' || at == len(word)-1 {
			continue
		}

		operand := word[:at]
		if slices.ContainsFunc(names, func(k archive.KeyCount) bool { return k.Key == operand }) {
			operand = query.Name([]byte(operand))
		} else if in := query.ReadInput(operand, names); !in.Known || in.Err != nil {
			continue
		}

		return comparedWith(operand, word[at+1:])
	}
	return ""
}

// comparedWith writes the test for a value in which * stands for any text.
func comparedWith(operand, value string) string {
	if !strings.Contains(value, "*") {
		return operand + " = " + asValue(value)
	}

	pattern := strings.NewReplacer("*", "%", "%", "!%", "_", "!_", "!", "!!").Replace(value)
	if strings.Contains(pattern, "!") {
		return operand + " LIKE " + query.Text(pattern) + " ESCAPE '!'"
	}
	return operand + " LIKE " + query.Text(pattern)
}

// asValue writes a value so that it equals what is displayed as it, whatever its type.
func asValue(text string) string {
	if text != "" && text[0] != '0' && strings.Trim(text, "0123456789") == "" {
		return text
	}
	return query.Name([]byte(text))
}

// betweenWildcards returns the texts around the * and % of a pattern, or nil if it has none.
func betweenWildcards(typed string) []string {
	if !strings.ContainsAny(typed, "*%") {
		return nil
	}

	pattern := strings.ReplaceAll(strings.Trim(typed, `"'`), ".*", "*")
	var pieces []string
	for piece := range strings.FieldsFuncSeq(pattern, func(r rune) bool { return r == '*' || r == '%' }) {
		if piece = strings.TrimSpace(piece); piece != "" {
			pieces = append(pieces, piece)
		}
	}
	return pieces
}

// listedIDs returns the distinct items of a list from a spreadsheet, a log or a program, or nil for a sentence. Words
// that only white space separates are a list if each has a digit.
func listedIDs(typed string) (ids []string) {
	items := regexp.MustCompile(`"([^"]+)"|'([^']+)'|([^\s,;|"'()\[\]]+)`).FindAllStringSubmatchIndex(typed, -1)
	isSeparated := func(from, to int) bool { return strings.ContainsAny(typed[from:to], ",;|\n\t") }

	seen := map[string]bool{}
	for i, at := range items {
		item := typed[at[0]:at[1]]
		isBare := at[6] >= 0
		if strings.EqualFold(item, "OR") {
			continue
		}

		isSetOff := (i == 0 || isSeparated(items[i-1][1], at[0])) && (i == len(items)-1 || isSeparated(at[1], items[i+1][0]))
		if isBare && !isSetOff && !strings.ContainsAny(item, "0123456789") && len(items) <= query.MaxConditions {
			return nil
		}

		if id := strings.Trim(item, `"'*`); id != "" && !seen[id] {
			seen[id] = true
			ids = append(ids, id)
		}
	}
	return ids
}

func (b Box) listOffers(ctx context.Context, ids []string) []query.Note {
	if len(ids) == 0 {
		return nil
	}

	anyOf := searches(ids, " OR ")
	if _, err := query.Compile(anyOf); err == nil {
		return b.ifFound(ctx, "The whole list was taken for one value.", anyOf)
	}

	note := query.Note{Text: fmt.Sprintf(
		"These %d values were searched for as one text. A filter can have at most %d conditions and %d bytes, and each search is a condition. "+
			"IN is one condition for up to 1,000 values of a header or a field.", len(ids), query.MaxConditions, query.MaxSource)}

	values := make([]string, len(ids))
	for i, id := range ids {
		values[i] = asValue(id)
	}
	for _, operand := range b.operandsWith(ctx, ids) {
		filter := operand + " IN (" + strings.Join(values, ",") + ")"
		if occurs, _ := b.occurs(ctx, filter, b.View.Budget()); occurs {
			note.Readings = []string{filter}
			return []query.Note{note}
		}
	}

	// The ids are in bodies, or are parts of values.
	for n := min(len(ids), query.MaxConditions); n > 0; n = n * 3 / 4 {
		first := searches(ids[:n], " OR ")
		if _, err := query.Compile(first); err == nil {
			note.Text += fmt.Sprintf(" The offer searches for only the first %d, up to %s.", n, ids[n-1])
			note.Readings = []string{first}
			break
		}
	}
	return []query.Note{note}
}

// operandsWith returns the headers and properties in which the first of a few ids is found.
func (b Box) operandsWith(ctx context.Context, ids []string) (operands []string) {
	const tries = 4
	for i := 0; i < tries && operands == nil; i++ {
		id := ids[i*(len(ids)-1)/(tries-1)]
		search, err := query.Compile(searches([]string{id}, ""))
		if err != nil {
			continue
		}

		places, _ := b.View.Locate(ctx, sources.Query{Filter: search, Dialect: b.Dialect}, id, b.View.Budget()) // an offer is optional
		for _, place := range places {
			operands = append(operands, place.Operand)
		}
	}
	return operands
}
