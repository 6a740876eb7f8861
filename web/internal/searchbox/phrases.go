package searchbox

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/headerglass/headerglass/fieldtable/archive"
	"github.com/headerglass/headerglass/fieldtable/query"
)

// condition is the range of input between two of AND and OR, without parentheses and NOT around it.
type condition struct{ from, to int }

// withPhrases applies the rule for the whole input to each condition within AND and OR, as in
// "tenant = acme AND not found". It leaves single words to asFilter.
func (b Box) withPhrases(ctx context.Context, typed string, names []archive.KeyCount) string {
	conditions, hasKeyword := splitConditions(typed)
	read := func(c condition) query.Input { return query.ReadInput(typed[c.from:c.to], names) }
	isFilter := func(c condition) bool {
		in := read(c)
		return in.Known && in.Err == nil
	}

	// Sentences have "and" and "or" too.
	if len(conditions) < 2 || (!hasKeyword && !slices.ContainsFunc(conditions, isFilter)) {
		return typed
	}

	for _, c := range slices.Backward(conditions) {
		in := read(c)
		if in.Typed == "" || in.IsOneWord || isFilter(c) {
			continue
		}

		isText := in.Err != nil && !in.Known
		if !isText {
			isText, _ = b.occurs(ctx, in.AsText(time.Time{}), b.View.Budget())
		}
		if isText {
			typed = typed[:c.from] + in.AsPhrase() + typed[c.to:]
		}
	}
	return typed
}

// splitConditions also works on input that the filter's lexer refuses. hasKeyword says that an AND or OR is in capitals.
func splitConditions(typed string) (conditions []condition, hasKeyword bool) {
	// A quote that follows a letter is an apostrophe. The first bound of BETWEEN may be a date, a time and a zone.
	landmarks := regexp.MustCompile(`(?i)\B'[^']*'|"[^"]*"|\sBETWEEN\s+\S+(?: \d+:\S+(?: \S+)??)?\s+AND\b|\s(AND|OR)\s`)

	from := 0
	for _, at := range landmarks.FindAllStringSubmatchIndex(typed, -1) {
		if at[2] < 0 {
			continue
		}

		keyword := typed[at[2]:at[3]]
		hasKeyword = hasKeyword || keyword == strings.ToUpper(keyword)
		conditions = append(conditions, trimmed(typed, from, at[0]))
		from = at[1]
	}
	return append(conditions, trimmed(typed, from, len(typed))), hasKeyword
}

func trimmed(typed string, from, to int) condition {
	for {
		text := typed[from:to]
		unclosed := strings.Count(text, "(") - strings.Count(text, ")")
		isEnclosed := strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")")

		switch {
		case strings.HasPrefix(text, " "), strings.HasPrefix(text, "(") && (unclosed > 0 || isEnclosed):
			from++
		case strings.HasSuffix(text, " "), strings.HasSuffix(text, ")") && unclosed < 0:
			to--
		case strings.HasPrefix(text, "NOT "):
			from += len("NOT ")
		default:
			return condition{from, to}
		}
	}
}
